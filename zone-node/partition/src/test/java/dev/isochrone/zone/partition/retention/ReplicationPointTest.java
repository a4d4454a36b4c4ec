package dev.isochrone.zone.partition.retention;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.conflict.ForgottenDeletions;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.Freeze;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.placement.Departure;
import dev.isochrone.testing.ForSeeds;
import dev.isochrone.zone.store.record.Cursor;
import dev.isochrone.zone.store.record.Departures;
import dev.isochrone.zone.store.record.Lineage;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.PeerProgress;
import dev.isochrone.zone.store.record.PeerProgress.State;
import dev.isochrone.zone.store.record.SplitProgress;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Deleted rows never come back, and the model detects it if a region forgets them too early. */
class ReplicationPointTest {
  private static final int STEPS = 1_000;
  private static final int SEEDS = 500;

  /** Conditions that {@link ReplicationPoint} could lack. */
  enum Mistake implements UnaryOperator<PartitionMetadata> {
    /** A peer counts although it has not acknowledged the deletion. */
    PEER_BEHIND {
      @Override
      PeerProgress peer(PeerProgress peer) {
        return peer.acknowledged(Long.MAX_VALUE);
      }
    },

    /** A peer counts although it lacks trimmed changes. */
    PEER_WITHOUT_COPY {
      @Override
      PeerProgress peer(PeerProgress peer) {
        return peer.state() == State.NEEDS_BOOTSTRAP || peer.lacksRows()
            ? new PeerProgress(State.ACTIVE, Long.MAX_VALUE)
            : peer;
      }
    },

    /** Only this region has applied a deletion of another region. */
    ORIGIN_MAY_REPEAT {
      @Override
      Cursor cursor(Cursor cursor) {
        return new Cursor(
            cursor.sequence(),
            cursor.frontier(),
            1,
            1,
            Long.MAX_VALUE,
            Cursor.Freezes.NONE,
            HlcTimestamp.MAX);
      }
    };

    PeerProgress peer(PeerProgress peer) {
      return peer;
    }

    Cursor cursor(Cursor cursor) {
      return cursor;
    }

    @Override
    public PartitionMetadata apply(PartitionMetadata metadata) {
      TreeMap<Origin, PeerProgress> peers = new TreeMap<>(metadata.parts().peers());
      peers.replaceAll((origin, peer) -> peer(peer));
      TreeMap<OriginPartition, Cursor> cursors = new TreeMap<>(metadata.parts().cursors());
      cursors.replaceAll((from, cursor) -> cursor(cursor));
      return new PartitionMetadata(
          metadata.applied(),
          metadata.identity(),
          metadata.time(),
          metadata.outbox(),
          Lineage.INTACT,
          metadata.digest(),
          0,
          new PartitionMetadata.Parts(
              cursors,
              peers,
              new TreeMap<>(),
              new TreeMap<>(),
              Departures.NONE,
              ForgottenDeletions.NONE,
              Freeze.NONE,
              SplitProgress.NONE));
    }
  }

  @ForSeeds(SEEDS)
  void isAppliedByAll_randomHistory_noDeletedRowComesBack(long seed) {
    var _ = forgottenBy(seed, UnaryOperator.identity());
  }

  @Test
  void isAppliedByAll_senderHasMerged_needsANewPoint() {
    OriginPartition child = new OriginPartition(new Origin(2), 1);
    Cursor waiting =
        new Cursor(5, HlcTimestamp.MIN, 2, 2, 4, Cursor.Freezes.NONE, HlcTimestamp.MAX);
    ReplicationPoint point = ReplicationPoint.of(with(child, waiting));
    PartitionMetadata merged = with(child, waiting.merged(new ChangeBatch.Source(child, 3, 2)));

    assertThat(point.isAppliedByAll(merged)).isFalse();
    assertThat(point.isOutdated(merged)).isTrue();
    assertThat(ReplicationPoint.of(merged).isAppliedByAll(merged)).isTrue();
    assertThat(ReplicationPoint.of(merged).isOutdated(merged)).isFalse();
  }

  private static PartitionMetadata with(OriginPartition sender, Cursor cursor) {
    PartitionMetadata none = PartitionMetadata.EMPTY;
    return new PartitionMetadata(
        none.applied(),
        none.identity(),
        none.time(),
        none.outbox(),
        Lineage.INTACT,
        none.digest(),
        0,
        new PartitionMetadata.Parts(
            new TreeMap<>(Map.of(sender, cursor)),
            new TreeMap<>(),
            new TreeMap<>(),
            new TreeMap<>(),
            Departures.NONE,
            ForgottenDeletions.NONE,
            Freeze.NONE,
            SplitProgress.NONE));
  }

  /** Otherwise the test with random histories would prove nothing. */
  @Test
  @Tag("ci")
  void model_forgetsDeletions() {
    assertThat(
            LongStream.range(0, 100).map(seed -> forgottenBy(seed, UnaryOperator.identity())).sum())
        .isGreaterThan(500);
  }

  @Test
  void isAppliedByAll_duringDeparture_waitsForItsEnd() {
    Departure lost =
        new Departure(new Region("lost"), new Origin(9), Departure.Stage.LOST, HlcTimestamp.MIN);
    ReplicationPoint point = ReplicationPoint.of(PartitionMetadata.EMPTY);

    assertThat(point.isAppliedByAll(emptyWith(lost))).isFalse();
    assertThat(point.isAppliedByAll(emptyWith(lost.ended()))).isTrue();
  }

  private static PartitionMetadata emptyWith(Departure departure) {
    PartitionMetadata empty = PartitionMetadata.EMPTY;
    return new PartitionMetadata(
        empty.applied(),
        empty.identity(),
        empty.time(),
        empty.outbox(),
        Lineage.INTACT,
        empty.digest(),
        0,
        new PartitionMetadata.Parts(
            new TreeMap<>(),
            new TreeMap<>(),
            new TreeMap<>(),
            new TreeMap<>(),
            Departures.NONE.with(departure),
            ForgottenDeletions.NONE,
            Freeze.NONE,
            SplitProgress.NONE));
  }

  @ParameterizedTest
  @EnumSource
  void isAppliedByAll_withMistake_isDetected(Mistake mistake) {
    assertThat(
            LongStream.rangeClosed(1, SEEDS).filter(seed -> comesBack(seed, mistake)).findFirst())
        .as("the first seed that detects the mistake")
        .isPresent();
  }

  private static boolean comesBack(long seed, Mistake mistake) {
    try {
      var _ = forgottenBy(seed, mistake);
      return false;
    } catch (AssertionError e) {
      return true;
    }
  }

  private static int forgottenBy(long seed, UnaryOperator<PartitionMetadata> mistake) {
    RetentionModel model =
        new RetentionModel(RandomGeneratorFactory.of("L64X128MixRandom").create(seed), mistake);
    for (int i = 0; i < STEPS; i++) {
      model.step();
    }
    model.finish();
    return model.forgotten();
  }
}
