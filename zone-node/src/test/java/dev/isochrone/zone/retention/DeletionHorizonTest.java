package dev.isochrone.zone.retention;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.testing.ForSeeds;
import java.util.function.BinaryOperator;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Deleted rows of {@code lww} tables never come back, unless a condition is left out. */
class DeletionHorizonTest {
  private static final int SEEDS = 300;

  /** What the horizon could overlook. */
  enum Mistake implements BinaryOperator<PartitionProgress> {
    UNKNOWN_REGION,
    PEER_LACKS_DELETION,
    CHANGES_ON_THEIR_WAY,
    CHANGES_SENT_AGAIN;

    @Override
    public PartitionProgress apply(PartitionProgress own, PartitionProgress other) {
      return new PartitionProgress(
          other.partition(),
          this == UNKNOWN_REGION ? own.regions() : other.regions(),
          this == PEER_LACKS_DELETION ? HlcTimestamp.MAX : other.complete(),
          other.offset(),
          this == CHANGES_ON_THEIR_WAY ? 0 : other.written(),
          this == CHANGES_SENT_AGAIN ? Long.MAX_VALUE : other.trimmed());
    }
  }

  @ForSeeds(100)
  void onSurvey_randomHistory_noDeletedRowComesBack(long seed) {
    int unused = run(seed, (own, other) -> other);
  }

  /** Otherwise the test above would prove nothing. */
  @Test
  void model_forgetsDeletions() {
    assertThat(LongStream.range(0, 20).map(seed -> run(seed, (own, other) -> other)).sum())
        .isGreaterThan(60);
  }

  @ParameterizedTest
  @EnumSource
  void onSurvey_withMistake_isDetected(Mistake mistake) {
    assertThatThrownBy(() -> LongStream.rangeClosed(1, SEEDS).forEach(seed -> run(seed, mistake)))
        .isInstanceOf(AssertionError.class);
  }

  private static int run(long seed, BinaryOperator<PartitionProgress> mistake) {
    return new LwwRetentionModel(
            RandomGeneratorFactory.of("L64X128MixRandom").create(seed), mistake)
        .run(2_000);
  }
}
