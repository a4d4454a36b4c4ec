package dev.isochrone.server.directory;

import dev.isochrone.placement.Layout;
import dev.isochrone.placement.Move;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.SlotRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Computes the layout of a region after a split or a merge. The layout lists the region's
 * partitions with their slots, and a partition's id is its position in that list. A split gives the
 * upper half of a partition's slots to a new <b>child</b>. A merge returns all slots of a child to
 * an ancestor; the child stays in the list, without slots.
 *
 * <p>In both, a <b>giver</b> passes slots to a <b>taker</b>. The rows are copied first. Meanwhile
 * the layout is unchanged, and the directory only notes the transfer in its {@code moves}, by log.
 * Controllers and nodes compute the same layouts. Pure.
 */
public final class SlotChanges {
  private SlotChanges() {}

  /** The split or merge whose rows are being copied. A region has at most one. */
  public static Optional<Move.Transfer> findCopy(Map<Integer, Move> moves) {
    return moves.values().stream().flatMap(move -> move.copy().stream()).findAny();
  }

  /**
   * The layout with the child of a split that is still copying its rows, if there is one. Such a
   * child has the next free id.
   */
  public static Layout withPlannedChild(Layout layout, Map<Integer, Move> moves) {
    return findCopy(moves)
        .filter(copy -> copy.taker() == layout.entries().size())
        .map(copy -> after(layout, copy))
        .orElse(layout);
  }

  public static RegionEntry withPlannedChild(RegionEntry region) {
    return findCopy(region.moves()).isEmpty()
        ? region
        : new RegionEntry(
            region.region(),
            region.origin(),
            withPlannedChild(region.layout(), region.moves()),
            region.nodes(),
            region.coordinates(),
            region.moves());
  }

  /** The layout in which the slots have changed hands. */
  public static Layout after(Layout layout, Move.Transfer transfer) {
    return transfer.isMerge()
        ? merge(layout, transfer)
        : halve(layout, transfer.giver(), transfer.isFork());
  }

  public static int count(List<SlotRange> slots) {
    return slots.stream().mapToInt(SlotRange::size).sum();
  }

  /**
   * Splits the partition {@code id}.
   *
   * @param isFork whether the child begins in its parent's Raft log, with its parent's files.
   *     Otherwise it gets a log of its own
   */
  private static Layout halve(Layout layout, int id, boolean isFork) {
    PartitionEntry parent = layout.partition(id);
    List<SlotRange> kept = new ArrayList<>();
    List<SlotRange> given = new ArrayList<>();
    int toKeep = (count(parent.slots()) + 1) / 2;
    for (SlotRange range : parent.slots()) {
      int keeping = Math.min(toKeep, range.size());
      toKeep -= keeping;
      if (keeping > 0) {
        kept.add(new SlotRange(range.first(), range.first() + keeping - 1));
      }
      if (keeping < range.size()) {
        given.add(new SlotRange(range.first() + keeping, range.last()));
      }
    }
    List<PartitionEntry> partitions = new ArrayList<>(layout.entries());
    int child = partitions.size();
    partitions.set(id, parent.withSlots(kept));
    partitions.add(
        new PartitionEntry(
            child, given, parent.replicas(), isFork ? parent.log() : child, id, isFork));
    return new Layout(layout.version() + 1, partitions);
  }

  private static Layout merge(Layout layout, Move.Transfer transfer) {
    PartitionEntry child = layout.partition(transfer.giver());
    PartitionEntry target = layout.partition(transfer.taker());
    List<PartitionEntry> entries = new ArrayList<>(layout.entries());
    entries.set(child.id(), child.withSlots(List.of()));
    entries.set(target.id(), target.withSlots(union(target.slots(), child.slots())));
    return new Layout(layout.version() + 1, entries);
  }

  /** Ascending, with adjacent ranges joined. */
  private static List<SlotRange> union(List<SlotRange> one, List<SlotRange> other) {
    List<SlotRange> union = new ArrayList<>();
    for (SlotRange next :
        Stream.concat(one.stream(), other.stream())
            .sorted(Comparator.comparingInt(SlotRange::first))
            .toList()) {
      int last = union.size() - 1;
      if (last >= 0 && union.get(last).last() + 1 == next.first()) {
        union.set(last, new SlotRange(union.get(last).first(), next.last()));
      } else {
        union.add(next);
      }
    }
    return union;
  }
}
