package dev.isochrone.region.directory;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Zone;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.Move;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.server.encryption.RegionKeys;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The region directory: a region's nodes and the placement of its partitions. The region's
 * controllers keep it, and <b>publish</b> it in the global directory, where other regions read it.
 * Immutable.
 *
 * <p>A new directory takes two commands before all others: {@code Bind} says to which cluster and
 * region it belongs, and {@code Place} puts the first partitions on the nodes that have registered
 * in between.
 *
 * <p>Invariants: each change raises the version by one, and nothing else does; recorded logs are
 * the exception, because nodes and clients do not need them. A node id belongs to one data
 * directory permanently. Partitions are on known nodes, with at most one replica per zone.
 *
 * @param version 0 before the region is bound to its cluster
 * @param binding empty before the region is bound to its cluster
 * @param layout empty before the partitions are placed
 * @param logs by node and partition, the last committed entry that the node is known to have had on
 *     its disk. A disk that ends earlier was replaced by an older copy
 * @param moves by Raft log, which several partitions can share, the changes of its nodes that are
 *     under way
 * @param leaving the nodes that shall store nothing, because an operator takes them away
 * @param former the removed nodes, each with the id of its disk. Another disk must never get such a
 *     name, because a paused leader may still count its votes as those of the former node
 * @param keys the wrapped keys that encrypt the nodes' disks
 */
public record RegionDirectoryState(
    long version,
    Optional<RegionBinding> binding,
    SortedMap<NodeId, RegisteredNode> nodes,
    Optional<Layout> layout,
    SortedMap<NodeId, SortedMap<Integer, LogPosition>> logs,
    SortedMap<Integer, Move> moves,
    SortedSet<NodeId> leaving,
    SortedMap<NodeId, InstanceId> former,
    Optional<RegionKeys> keys) {

  /** The state before the first command. */
  public static final RegionDirectoryState EMPTY =
      new RegionDirectoryState(
          0,
          Optional.empty(),
          new TreeMap<>(),
          Optional.empty(),
          new TreeMap<>(),
          new TreeMap<>(),
          new TreeSet<>(),
          new TreeMap<>(),
          Optional.empty());

  public RegionDirectoryState {
    nodes = Collections.unmodifiableSortedMap(new TreeMap<>(nodes));
    logs = Collections.unmodifiableSortedMap(new TreeMap<>(logs));
    moves = Collections.unmodifiableSortedMap(new TreeMap<>(moves));
    leaving = Collections.unmodifiableSortedSet(new TreeSet<>(leaving));
    former = Collections.unmodifiableSortedMap(new TreeMap<>(former));
    if (version < 0 || binding.isPresent() != version > 0) {
      throw new IllegalArgumentException(
          "version " + version + " does not match binding " + binding);
    }
  }

  /** Applies a command. A pure function with the same result on every member. */
  public CommandResult<RegionDirectoryState> apply(RegionDirectoryCommand command) {
    if (command instanceof RegionDirectoryCommand.Bind bind) {
      return bind(bind.binding());
    } else if (command instanceof RegionDirectoryCommand.Restore restore) {
      return CommandResult.done(binding.isPresent() ? this : restore.copy().skippingVersions());
    } else if (binding.isEmpty()) {
      return refused(RefusalCode.NOT_READY, "this region has not joined a cluster yet");
    } else if (command instanceof RegionDirectoryCommand.Place place) {
      return place(binding.get(), place.partitions());
    }
    return ((RegionDirectoryCommand.Feature) command).applyTo(this);
  }

  /**
   * The state after a restore from this copy. The copy may lack the last changes, so its version
   * jumps beyond any that a node can have.
   */
  private RegionDirectoryState skippingVersions() {
    return copy(next -> next.version += GlobalDirectoryState.SKIPPED_VERSIONS);
  }

  /** The state after a change, which raises the version by one. */
  public RegionDirectoryState change(Consumer<RegionDraft> change) {
    return copy(change.andThen(next -> next.version++));
  }

  /** An edited copy. It has the same version, unless the edit sets another one. */
  public RegionDirectoryState copy(Consumer<RegionDraft> edit) {
    RegionDraft draft = new RegionDraft(this);
    edit.accept(draft);
    return draft.build();
  }

  /** The region with Raft endpoints, for its own nodes; empty before its partitions are placed. */
  public Optional<RegionEntry> entry() {
    return layout.map(placed -> {
      RegionBinding bound = binding.orElseThrow();
      return new RegionEntry(bound.region(), bound.origin(), placed, entries()).moving(moves);
    });
  }

  /** The region as published to other regions; empty before its partitions are placed. */
  public Optional<PublishedRegion> published() {
    SortedMap<NodeId, NodeEntry> publicNodes = new TreeMap<>();
    entries().forEach((id, node) -> publicNodes.put(id, withoutRaft(node)));
    return layout.map(placed -> new PublishedRegion(version, placed, publicNodes));
  }

  private SortedMap<NodeId, NodeEntry> entries() {
    SortedMap<NodeId, NodeEntry> entries = new TreeMap<>();
    nodes.forEach((id, node) -> entries.put(id, node.entry()));
    return entries;
  }

  private static NodeEntry withoutRaft(NodeEntry node) {
    return new NodeEntry(
        node.id(), node.zone(), node.client(), node.internal(), Optional.empty(), node.weight());
  }

  private CommandResult<RegionDirectoryState> bind(RegionBinding requested) {
    if (binding.isEmpty()) {
      return CommandResult.done(change(next -> next.binding = Optional.of(requested)));
    }
    return binding.get().equals(requested)
        ? CommandResult.done(this)
        : refused(
            RefusalCode.WRONG_CLUSTER,
            "this directory belongs to "
                + describe(binding.get())
                + ", not to "
                + describe(requested));
  }

  private static String describe(RegionBinding binding) {
    return binding.region() + " (" + binding.origin() + ") in cluster " + binding.cluster();
  }

  /** The disk that this name belongs to for good; empty if the name is free. */
  public Optional<InstanceId> instance(NodeId node) {
    return Optional.ofNullable(nodes.get(node))
        .map(RegisteredNode::instance)
        .or(() -> Optional.ofNullable(former.get(node)));
  }

  public boolean holdsReplicas(NodeId node) {
    return layout.stream()
        .flatMap(placed -> placed.partitions().stream())
        .anyMatch(partition -> hosts(partition).contains(node));
  }

  /** The nodes that store a partition; during a move, the old and the new ones. */
  public List<NodeId> hosts(PartitionEntry partition) {
    Move move = moves.get(partition.log());
    return move == null ? partition.replicas() : move.hosts();
  }

  private CommandResult<RegionDirectoryState> place(
      RegionBinding bound, List<PartitionEntry> partitions) {
    if (layout.isPresent()) {
      return layout.get().partitions().equals(partitions)
          ? CommandResult.done(this)
          : refused(
              RefusalCode.NOT_SUPPORTED,
              "the partitions of " + bound.region() + " are already placed");
    } else if (partitions.size() != bound.topology().partitions()) {
      return refused(
          RefusalCode.INVALID_REQUEST,
          "expected " + bound.topology().partitions() + " partitions, not " + partitions.size());
    }
    for (PartitionEntry partition : partitions) {
      Optional<String> problem = checkPlacement(partition, bound.topology().replicas());
      if (problem.isPresent()) {
        return refused(RefusalCode.INVALID_REQUEST, problem.get());
      }
    }
    try {
      Layout placed = new Layout(1, partitions);
      return CommandResult.done(change(next -> next.layout = Optional.of(placed)));
    } catch (IllegalArgumentException e) {
      return refused(RefusalCode.INVALID_REQUEST, String.valueOf(e.getMessage()));
    }
  }

  /** What is wrong with the nodes of a partition, if anything. */
  public Optional<String> checkPlacement(PartitionEntry partition, int replicas) {
    List<Zone> zones =
        partition.replicas().stream()
            .flatMap(id -> Optional.ofNullable(nodes.get(id)).stream())
            .map(node -> node.entry().zone())
            .toList();
    // `zones` has an entry for each known node. So all nodes must be known, their number must be
    // right, and no two may share a zone.
    boolean fits =
        zones.size() == replicas
            && partition.replicas().size() == replicas
            && Set.copyOf(zones).size() == replicas;
    return fits
        ? Optional.empty()
        : Optional.of(
            "partition "
                + partition.id()
                + " needs "
                + replicas
                + " known nodes in different zones, not "
                + partition.replicas());
  }

  /**
   * Checks the disk of a starting node. Refused if it lacks log entries that the node had.
   *
   * @param ends where the logs on the disk end, by partition
   */
  public Optional<Refusal> checkLogs(NodeId node, SortedMap<Integer, LogPosition> ends) {
    return logs.getOrDefault(node, Collections.emptySortedMap()).entrySet().stream()
        .filter(known ->
            !ends.getOrDefault(known.getKey(), LogPosition.START).contains(known.getValue()))
        .findFirst()
        .map(known ->
            Refusal.of(
                RefusalCode.WRONG_CLUSTER,
                "the disk of node %s is an older copy: its log of partition %s ends at %s (term:index), but had reached %s, so it lacks acknowledged writes and votes"
                    .formatted(
                        node,
                        known.getKey(),
                        ends.getOrDefault(known.getKey(), LogPosition.START),
                        known.getValue())));
  }

  /**
   * Refuses this directory if it has gone back in time: the global directory has a later version of
   * it. A further change could then reuse the id of a partition that other regions know.
   */
  public Optional<Refusal> checkPublished(GlobalDirectoryState global) {
    return binding.flatMap(bound ->
        Optional.ofNullable(global.regions().get(bound.region()))
            .filter(known -> known.origin().equals(bound.origin()))
            .map(RegionRecord::publishedVersion)
            .filter(published -> published > version)
            .map(published ->
                Refusal.of(
                    RefusalCode.DIRECTORY_REVERTED,
                    "the directory of region %1$s ends at version %2$s, but had reached %3$s: its controllers have older copies of their disks. If its nodes have their newest disks, start the controllers with empty ones. Otherwise stop the region, and run 'isochrone region forget %1$s --lost'"
                        .formatted(bound.region(), version, published))));
  }

  public CommandResult<RegionDirectoryState> refused(RefusalCode code, String why) {
    return new CommandResult<>(this, Optional.of(Refusal.of(code, why)));
  }
}
