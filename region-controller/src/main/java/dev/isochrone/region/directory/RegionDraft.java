package dev.isochrone.region.directory;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.model.NodeId;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.Move;
import dev.isochrone.server.encryption.RegionKeys;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A mutable copy of a {@link RegionDirectoryState}, the directory of one region's nodes and
 * partitions. A change sets some fields, and {@code build} then makes the next immutable state.
 * Each field is the component of the same name in that record.
 */
public final class RegionDraft {
  public long version;
  public Optional<RegionBinding> binding;
  public final SortedMap<NodeId, RegisteredNode> nodes;
  public Optional<Layout> layout;
  public final SortedMap<NodeId, SortedMap<Integer, LogPosition>> logs;
  public final SortedMap<Integer, Move> moves;
  public final SortedSet<NodeId> leaving;
  public final SortedMap<NodeId, InstanceId> former;
  public Optional<RegionKeys> keys;

  RegionDraft(RegionDirectoryState state) {
    version = state.version();
    binding = state.binding();
    nodes = new TreeMap<>(state.nodes());
    layout = state.layout();
    logs = new TreeMap<>(state.logs());
    moves = new TreeMap<>(state.moves());
    leaving = new TreeSet<>(state.leaving());
    former = new TreeMap<>(state.former());
    keys = state.keys();
  }

  RegionDirectoryState build() {
    return new RegionDirectoryState(
        version, binding, nodes, layout, logs, moves, leaving, former, keys);
  }
}
