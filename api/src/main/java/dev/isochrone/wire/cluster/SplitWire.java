package dev.isochrone.wire.cluster;

import dev.isochrone.api.v1.DescribeAnswer;
import dev.isochrone.api.v1.MergeAnswer;
import dev.isochrone.api.v1.Partition;
import dev.isochrone.api.v1.RegionEntry;
import dev.isochrone.api.v1.SplitAnswer;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.wire.FieldPath;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** Converts splits and merges of partitions to and from protobuf. */
public final class SplitWire {
  private SplitWire() {}

  public static SplitAnswer toProto(PartitionSplit split) {
    SplitAnswer.Builder answer =
        SplitAnswer.newBuilder()
            .setNumber(split.number())
            .setParent(split.parent())
            .setChild(split.child())
            .setEnded(split.hasEnded());
    split.slots().forEach(it -> answer.addSlotsBuilder().setFirst(it.first()).setLast(it.last()));
    return answer.build();
  }

  public static MergeAnswer toProto(PartitionMerge merge) {
    return MergeAnswer.newBuilder()
        .setPartition(merge.partition())
        .setInto(merge.into())
        .setMoving(merge.stage() == PartitionMerge.Stage.MOVING)
        .setEnded(merge.stage() == PartitionMerge.Stage.ENDED)
        .build();
  }

  public static Outcome<PartitionMerge> fromProto(MergeAnswer answer) {
    PartitionMerge.Stage underWay =
        answer.getMoving() ? PartitionMerge.Stage.MOVING : PartitionMerge.Stage.COPYING;
    return Outcome.done(
        new PartitionMerge(
            answer.getPartition(),
            answer.getInto(),
            answer.getEnded() ? PartitionMerge.Stage.ENDED : underWay));
  }

  public static Outcome<PartitionSplit> fromProto(SplitAnswer answer) {
    return FieldPath.toOutcome("slots", () -> read(answer));
  }

  private static PartitionSplit read(SplitAnswer answer) {
    return new PartitionSplit(
        answer.getNumber(),
        answer.getParent(),
        answer.getChild(),
        answer.getSlotsList().stream()
            .map(slots -> new SlotRange(slots.getFirst(), slots.getLast()))
            .toList(),
        answer.getEnded());
  }

  /**
   * Converts a description of the cluster for a caller that knows no splits. The partitions that
   * splits have created (children) are removed, and each original partition gets the slots and
   * nodes of its descendants.
   *
   * <p>That works although the caller numbers its writes in one session for each partition that it
   * sees, so that a repeated write is recognized: a child continues the sessions of its parent.
   */
  public static DescribeAnswer withoutSplits(DescribeAnswer answer) {
    if (!answer.hasDirectory()) {
      return answer;
    }
    DescribeAnswer.Builder joined = answer.toBuilder();
    joined.getDirectoryBuilder().getRegionBuilderList().forEach(SplitWire::join);
    return joined.build();
  }

  /**
   * Folds each child into its parent. Children have greater ids than their parents, so this goes
   * from the last partition backwards.
   */
  private static void join(RegionEntry.Builder region) {
    int last = region.getPartitionCount() - 1;
    if (region.getPartition(last).hasParent()) {
      // The parents get their children's nodes, but partitions of one log must have the same nodes.
      // So no partition shares a log any more.
      region.getPartitionBuilderList().forEach(Partition.Builder::clearLog);
    }
    for (; region.getPartition(last).hasParent(); last--) {
      Partition child = region.getPartition(last);
      Partition.Builder parent = region.getPartitionBuilder(child.getParent());
      var slots = new ArrayList<>(parent.getSlotsList());
      slots.addAll(child.getSlotsList());
      slots.sort(Comparator.comparingInt(range -> range.getFirst()));
      SortedSet<String> nodes = new TreeSet<>(parent.getNodeList());
      nodes.addAll(child.getNodeList());
      parent.clearSlots().addAllSlots(slots).clearNode().addAllNode(List.copyOf(nodes));
      region.removePartition(last);
    }
  }
}
