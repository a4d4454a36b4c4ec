package dev.isochrone.wire.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.api.v1.DescribeAnswer;
import dev.isochrone.api.v1.Partition;
import dev.isochrone.api.v1.SlotRange;
import java.util.List;
import org.junit.jupiter.api.Test;

class SplitWireTest {
  @Test
  void withoutSplits_childAndGrandchild_belongToTheOriginalPartition() {
    DescribeAnswer split =
        answer(
            partition(0, 0, 99, "a"),
            partition(1, 400, 16_383, "a").setLog(0),
            partition(2, 200, 299, "a").setParent(0),
            partition(3, 300, 399, "c").setParent(2),
            partition(4, 100, 199, "b").setParent(0));

    List<Partition> seen =
        SplitWire.withoutSplits(split).getDirectory().getRegion(0).getPartitionList();

    assertThat(seen).hasSize(2).noneMatch(Partition::hasLog);
    assertThat(seen.get(0).getNodeList()).containsExactly("a", "b", "c");
    assertThat(seen.get(0).getSlotsList())
        .extracting(SlotRange::getFirst)
        .containsExactly(0, 100, 200, 300);
  }

  @Test
  void withoutSplits_noSplit_changesNothing() {
    DescribeAnswer whole =
        answer(partition(0, 0, 99, "a"), partition(1, 100, 16_383, "a").setLog(0));

    assertThat(SplitWire.withoutSplits(whole)).isEqualTo(whole);
  }

  private static Partition.Builder partition(int id, int first, int last, String node) {
    return Partition.newBuilder()
        .setId(id)
        .addNode(node)
        .addSlots(SlotRange.newBuilder().setFirst(first).setLast(last));
  }

  private static DescribeAnswer answer(Partition.Builder... partitions) {
    DescribeAnswer.Builder answer = DescribeAnswer.newBuilder();
    List.of(partitions).forEach(answer.getDirectoryBuilder().addRegionBuilder()::addPartition);
    return answer.build();
  }
}
