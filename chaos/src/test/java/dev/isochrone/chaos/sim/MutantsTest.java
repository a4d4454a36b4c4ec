package dev.isochrone.chaos.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.Freeze;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowKey;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.placement.Residency;
import dev.isochrone.replication.Inbox;
import dev.isochrone.replication.OutboxSlice;
import dev.isochrone.replication.driver.PartitionDelivery;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.partition.retention.PartitionSweeper;
import dev.isochrone.zone.partition.retention.RetentionCommand;
import dev.isochrone.zone.store.memory.StoreSnapshot;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tests that the simulator detects deliberate bugs. */
@Tag("full")
class MutantsTest {
  /** Deliberate bugs, each inserted at one mutation point. */
  enum Mutant implements MutationPoints {
    /** The receiver's cursor skips a change that was never applied. */
    SKIPPED_CURSOR {
      @Override
      public PartitionDelivery delivery(PartitionDelivery original, SimulatedRegion region) {
        return (partition, origin, part) ->
            original.deliver(
                partition,
                origin,
                part.map(batch -> batch.changes().size() > 2 ? withoutFirstChange(batch) : batch));
      }
    },

    /** The receiver acknowledges changes before they are in its log. */
    ACK_BEFORE_APPLY {
      @Override
      public PartitionDelivery delivery(PartitionDelivery original, SimulatedRegion region) {
        return (partition, origin, part) -> {
          CompletableFuture<Outcome<Inbox.Applied>> applied =
              original.deliver(partition, origin, part);
          return part.map(batch ->
                  CompletableFuture.completedFuture(
                      Outcome.done(new Inbox.Applied(batch.interval().to(), batch.closed()))))
              .orElse(applied);
        };
      }
    },

    /**
     * A new stream repeats changes that were already applied, and the receiver treats them as new.
     */
    UNFILTERED_RESEND {
      @Override
      public PartitionDelivery delivery(PartitionDelivery original, SimulatedRegion region) {
        return (partition, origin, part) ->
            original
                .deliver(partition, origin, Optional.empty())
                .thenCompose(outcome ->
                    outcome instanceof Outcome.Done<Inbox.Applied> done
                        ? deliverAgain(original, partition, origin, part, done.value())
                        : CompletableFuture.completedFuture(outcome));
      }
    },

    /** A writer that has read nothing claims to have read every version. */
    BLIND_CONTEXT {
      @Override
      public Optional<CausalContext> context(
          Operation.Request request, InvariantChecker invariantChecker) {
        CausalContext all = request.context().orElse(CausalContext.EMPTY);
        for (RowVersion version : invariantChecker.versions(request.keys().get(0))) {
          all = all.with(version.version().stamp());
        }
        return Optional.of(all);
      }
    },

    /** Each region prefers its own version in a conflict. */
    WRONG_TIE_BREAK {
      @Override
      public PartitionDelivery delivery(PartitionDelivery original, SimulatedRegion region) {
        return (partition, origin, part) ->
            original.deliver(
                partition,
                origin,
                part.map(batch ->
                    region
                        .partitions()
                        .get(partition)
                        .leader()
                        .map(simulatedReplica -> withoutCompetingVersions(batch, simulatedReplica))
                        .orElse(batch)));
      }
    },

    /**
     * A batch that ends inside an entry announces a closed timestamp that covers the missing
     * changes.
     */
    CLOSED_TOO_FAR {
      @Override
      public OutboxSlice outbox(OutboxSlice original) {
        return new OutboxSlice(
            original.from(),
            original.to(),
            original.endsInsideEntry(),
            original.closed().plus(AHEAD_TICKS),
            original.changes());
      }
    },

    /** A sender ignores residency domains. */
    IGNORED_RESIDENCY {
      @Override
      public Residency residency(Residency original) {
        return Residency.ANYWHERE;
      }
    },

    /** A region that gets a copy of all rows misses one of them. */
    INCOMPLETE_COPY {
      @Override
      public OutboxSlice outbox(OutboxSlice original) {
        boolean isCopy = original.closed().equals(HlcTimestamp.MIN) && !original.endsInsideEntry();
        return isCopy && original.changes().size() > 1
            ? new OutboxSlice(
                original.from(),
                original.to(),
                /* endsInsideEntry= */ false,
                original.closed(),
                original.changes().subList(1, original.changes().size()))
            : original;
      }
    },

    /** Regions forget deletions of multi-master rows, while older writes may still arrive. */
    FORGOTTEN_DELETIONS {
      @Override
      public void sweep(PartitionSweeper sweeper, PartitionReplica replica) {
        List<RowKey> deleted = new ArrayList<>();
        try (StoreSnapshot snapshot = replica.store().snapshot()) {
          snapshot
              .rows(StoredKeyRange.ofTable(Tables.LWW))
              .forEachRemaining(row -> {
                if (RecordCodec.isTombstone(row.row().record())) {
                  deleted.add(new RowKey(row.key(), row.row().version()));
                }
              });
        }
        if (!deleted.isEmpty()) {
          var _ = replica.propose(new RetentionCommand.Remove(deleted, List.of()));
        }
      }
    },

    /** The outbox omits the first of several changes and fills the gap with the next one. */
    SKIPPED_CHANGE {
      @Override
      public OutboxSlice outbox(OutboxSlice original) {
        if (original.changes().size() < 3) {
          return original;
        }
        List<Change> changes = new ArrayList<>(original.changes());
        Change second = changes.get(1);
        changes.set(
            0, new Change(second.sequence() - 1, second.kind(), second.key(), second.record()));
        return new OutboxSlice(
            original.from(), original.to(), original.endsInsideEntry(), original.closed(), changes);
      }
    };

    /** 200 ms. */
    private static final long AHEAD_TICKS = 200L << 16;
  }

  private static CompletableFuture<Outcome<Inbox.Applied>> deliverAgain(
      PartitionDelivery original,
      int partition,
      OriginPartition origin,
      Optional<ChangeBatch> part,
      Inbox.Applied applied) {
    return part.isPresent()
        ? original.deliver(partition, origin, Optional.of(renumbered(part.get(), applied.cursor())))
        : CompletableFuture.completedFuture(
            Outcome.done(new Inbox.Applied(Math.max(0, applied.cursor() - 1), applied.frontier())));
  }

  private static final Logger LOG = LoggerFactory.getLogger(MutantsTest.class);
  private static final int SEEDS = 200;

  @ParameterizedTest
  @EnumSource(Mutant.class)
  void run_withMutant_fails(Mutant mutant) {
    OptionalLong firstSeed =
        LongStream.rangeClosed(1, SEEDS).filter(seed -> isDetected(mutant, seed)).findFirst();

    LOG.info("{} was detected by seed {}", mutant, firstSeed);
    assertThat(firstSeed).as("the first seed that detects the mutant").isPresent();
  }

  private static boolean isDetected(Mutant mutant, long seed) {
    try {
      var _ = SimulationResult.run(Scenario.of(seed), seed, mutant);
      return false;
    } catch (AssertionError e) {
      LOG.debug("{}", e.getMessage(), e);
      return true;
    }
  }

  private static ChangeBatch withoutFirstChange(ChangeBatch batch) {
    ChangeBatch.Interval all = batch.interval();
    return with(
        batch,
        new ChangeBatch.Interval(all.from(), all.to(), all.heldBack() + 1, all.elsewhere()),
        batch.changes().subList(1, batch.changes().size()));
  }

  private static ChangeBatch withoutCompetingVersions(
      ChangeBatch batch, SimulatedReplica simulatedReplica) {
    List<Change> others =
        batch.changes().stream()
            .filter(change ->
                Tables.isHomed(change.key().tableId())
                    || simulatedReplica
                        .replica()
                        .store()
                        .newest(change.key())
                        .filter(row -> isOwn(row, simulatedReplica))
                        .isEmpty())
            .toList();
    ChangeBatch.Interval all = batch.interval();
    long removed = (long) batch.changes().size() - others.size();
    return with(
        batch,
        new ChangeBatch.Interval(all.from(), all.to(), all.heldBack() + removed, all.elsewhere()),
        others);
  }

  private static boolean isOwn(StoredRow row, SimulatedReplica simulatedReplica) {
    return row.version().stamp().origin().equals(simulatedReplica.partition().self().origin());
  }

  private static ChangeBatch renumbered(ChangeBatch batch, long cursor) {
    long shift = cursor - batch.interval().from();
    if (shift <= 0 || batch.interval().heldBack() + batch.interval().elsewhere() > 0) {
      return batch;
    }
    List<Change> shifted = new ArrayList<>();
    for (Change change : batch.changes()) {
      shifted.add(
          new Change(change.sequence() + shift, change.kind(), change.key(), change.record()));
    }
    return with(
        batch, ChangeBatch.Interval.complete(cursor, batch.interval().to() + shift), shifted);
  }

  private static ChangeBatch with(
      ChangeBatch batch, ChangeBatch.Interval interval, List<Change> changes) {
    return new ChangeBatch(
        batch.source(),
        interval,
        batch.endsInsideEntry(),
        batch.closed(),
        batch.settled(),
        changes,
        Freeze.NONE);
  }
}
