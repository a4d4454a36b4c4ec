package dev.isochrone.zone.partition.retention;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.testing.ForSeeds;
import java.util.function.BinaryOperator;
import java.util.function.LongConsumer;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Deleted rows of multi-master tables never come back, unless a condition is left out. */
class DeletionHorizonTest {
  private static final int SEEDS = 300;

  /** A write replaces a deletion in a region to which the deleted version is sent again. */
  private static final long RARE_SEED = 466;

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
    int _ = run(seed, (own, other) -> other);
  }

  /** Otherwise the test above would prove nothing. */
  @Test
  void model_forgetsDeletions() {
    assertThat(LongStream.range(0, 20).map(seed -> run(seed, (own, other) -> other)).sum())
        .isGreaterThan(60);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("ci")
  void onSurvey_withMistake_isDetected(Mistake mistake) {
    assertDetected(seed -> run(seed, mistake));
  }

  @ForSeeds(200)
  @Tag("ci")
  void onSurvey_randomHistoryWithSiblings_allRegionsKeepTheSameOnes(long seed) {
    int _ = runVector(seed, (own, other) -> other, VectorRows.Mistake.NONE);
  }

  @Test
  void onSurvey_deletedVersionIsSentAgain_doesNotComeBack() {
    int _ = runVector(RARE_SEED, (own, other) -> other, VectorRows.Mistake.NONE);
  }

  @Test
  void model_withSiblings_forgetsDeletions() {
    assertThat(
            LongStream.range(0, 20)
                .map(seed -> runVector(seed, (own, other) -> other, VectorRows.Mistake.NONE))
                .sum())
        .isGreaterThan(60);
  }

  @Tag("full")
  @ParameterizedTest
  @EnumSource
  void onSurvey_withSiblingsAndMistake_isDetected(Mistake mistake) {
    assertDetected(seed -> runVector(seed, mistake, VectorRows.Mistake.NONE));
  }

  @Tag("full")
  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void forget_withSiblingsAndMistake_isDetected(VectorRows.Mistake mistake) {
    assertDetected(seed -> runVector(seed, (own, other) -> other, mistake));
  }

  private static void assertDetected(LongConsumer run) {
    assertThatThrownBy(() ->
            LongStream.concat(LongStream.of(RARE_SEED), LongStream.rangeClosed(1, SEEDS))
                .forEach(run))
        .isInstanceOf(AssertionError.class);
  }

  private static int run(long seed, BinaryOperator<PartitionProgress> mistake) {
    RandomGenerator random = random(seed);
    return new MultiMasterRetentionModel<>(random, new LwwRows(random), mistake).run(2_000);
  }

  private static int runVector(
      long seed, BinaryOperator<PartitionProgress> inSurvey, VectorRows.Mistake inRows) {
    RandomGenerator random = random(seed);
    return new MultiMasterRetentionModel<>(random, new VectorRows(random, inRows), inSurvey)
        .run(2_000);
  }

  private static RandomGenerator random(long seed) {
    return RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
  }
}
