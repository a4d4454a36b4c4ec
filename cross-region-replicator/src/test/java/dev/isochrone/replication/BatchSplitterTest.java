package dev.isochrone.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.Freeze;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.testing.ForSeeds;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;

class BatchSplitterTest {
  private static final Origin ORIGIN = new Origin(1);

  @ForSeeds(200)
  void split_assignsEachChangeToItsOwner(long seed) {
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    Layout layout = layout(1 + random.nextInt(5), random);
    ChangeBatch batch = batch(random.nextInt(20), random);

    SortedMap<Integer, List<Change>> parts = BatchSplitter.split(batch, layout);

    List<Change> together = new ArrayList<>();
    for (int partition : parts.keySet()) {
      ChangeBatch part = BatchSplitter.part(batch, 2, parts.getOrDefault(partition, List.of()));
      assertThat(part.changes())
          .isNotEmpty()
          .allMatch(change -> owner(change, layout) == partition)
          .isSortedAccordingTo(Comparator.comparingLong(Change::sequence));
      assertThat(part.interval().from()).isEqualTo(2);
      assertThat(part.interval().to()).isEqualTo(batch.interval().to());

      assertThat(part.closed()).isEqualTo(batch.closed());
      assertThat(part.source()).isEqualTo(batch.source());
      assertThat(part.settled()).isEqualTo(batch.settled());
      assertThat(part.endsInsideEntry()).isEqualTo(batch.endsInsideEntry());
      together.addAll(part.changes());
    }
    together.sort(Comparator.comparingLong(Change::sequence));
    assertThat(together).isEqualTo(batch.changes());
  }

  private static int owner(Change change, Layout layout) {
    return layout.owner(change.key().slot().orElseThrow()).id();
  }

  static Layout layout(int partitions, RandomGenerator random) {
    List<PartitionEntry> entries = new ArrayList<>();
    int first = 0;
    for (int i = 0; i < partitions; i++) {
      int left = partitions - 1 - i;
      int last =
          left == 0 ? Slot.COUNT - 1 : first + random.nextInt((Slot.COUNT - first) / (left + 1));
      entries.add(
          new PartitionEntry(i, List.of(new SlotRange(first, last)), List.of(new NodeId("a"))));
      first = last + 1;
    }
    return new Layout(1, entries);
  }

  /** A batch that begins after sequence 5. About every fourth change is held back. */
  static ChangeBatch batch(int changes, RandomGenerator random) {
    ModelOutbox outbox = new ModelOutbox(ORIGIN, 2);
    outbox.append(5, random);
    outbox.append(changes, random);
    List<Change> present =
        outbox.upTo(5 + changes).stream()
            .filter(change -> change.sequence() > 5 && random.nextInt(4) > 0)
            .toList();
    return new ChangeBatch(
        new ChangeBatch.Source(new OriginPartition(ORIGIN, 0), 1, 1),
        new ChangeBatch.Interval(5, 5 + changes, changes - present.size(), 0),
        random.nextBoolean(),
        outbox.announced().closed(),
        3,
        present,
        Freeze.NONE);
  }
}
