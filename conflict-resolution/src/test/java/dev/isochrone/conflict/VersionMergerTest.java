package dev.isochrone.conflict;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.row.SiblingSet;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.testing.ForSeeds;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class VersionMergerTest {
  private static final int STEPS = 60;
  private static final SiblingLimits BOUNDS = SiblingLimits.forRegions(3);
  private static final Stamp A5 = stamp(1, 5);
  private static final Stamp B7 = stamp(2, 7);
  private static final Stamp A9 = stamp(1, 9);

  /** No version vanishes before a writer has seen it, and no overwritten version returns. */
  @ForSeeds
  void vector_randomHistory_rowHasAllMaximalVersions(long seed) {
    ThreeRegionRow threeRegionRow = threeRegions(ConflictPolicy.VECTOR, seed, BOUNDS);
    for (int i = 0; i < STEPS; i++) {
      threeRegionRow.step();
      for (int region = 0; region < ThreeRegionRow.REGIONS; region++) {
        Set<Stamp> row =
            threeRegionRow.row(region).<Set<Stamp>>map(r -> r.versions().keySet()).orElse(Set.of());
        assertThat(row)
            .as("step %d, region %d", i, region)
            .isEqualTo(threeRegionRow.maximalVersions(region));
      }
    }
    threeRegionRow.replicateAll();
    assertThat(Set.copyOf(threeRegionRow.rows())).hasSize(1);
  }

  @ForSeeds
  void lww_randomHistory_rowHasGreatestStamp(long seed) {
    ThreeRegionRow threeRegionRow = threeRegions(ConflictPolicy.LWW, seed, BOUNDS);
    for (int i = 0; i < STEPS; i++) {
      threeRegionRow.step();
      for (int region = 0; region < ThreeRegionRow.REGIONS; region++) {
        if (threeRegionRow.row(region).isPresent()) {
          assertThat(threeRegionRow.row(region).get().isSingle()).isTrue();
          assertThat(threeRegionRow.row(region).get().newest().version().stamp())
              .isEqualTo(Collections.max(threeRegionRow.received(region)));
        }
      }
    }
    threeRegionRow.replicateAll();
    assertThat(Set.copyOf(threeRegionRow.rows())).hasSize(1);
  }

  /**
   * The limit on what one region adds also limits its versions in the row of every other region.
   */
  @ForSeeds
  void vector_randomHistory_rowStaysWithinLimitPerRegion(long seed) {
    ThreeRegionRow threeRegionRow =
        threeRegions(ConflictPolicy.VECTOR, seed, new SiblingLimits(2, 1 << 20));
    for (int i = 0; i < 2 * STEPS; i++) {
      threeRegionRow.step();
      for (SiblingSet row : threeRegionRow.rows()) {
        for (int origin = 1; origin <= ThreeRegionRow.REGIONS; origin++) {
          assertThat(row.versionsFrom(new Origin(origin))).hasSizeLessThanOrEqualTo(2);
        }
      }
    }
    threeRegionRow.replicateAll();
    assertThat(Set.copyOf(threeRegionRow.rows())).hasSize(1);
  }

  @Test
  void lww_concurrentVersions_displacesSmallerStampInAnyOrder() {
    SiblingSet first = row(A5, CausalContext.EMPTY);
    SiblingSet second = row(B7, CausalContext.EMPTY);

    MergedRow mergedRow = mergeRemote(ConflictPolicy.LWW, first, second);
    MergedRow reversed = mergeRemote(ConflictPolicy.LWW, second, first);

    assertThat(mergedRow).isEqualTo(new MergedRow(second, List.of(first.newest())));
    assertThat(reversed).isEqualTo(mergedRow);
    assertThat(mergedRow.lostVersions(A5.origin())).containsExactly(first.newest());
    assertThat(mergedRow.lostVersions(B7.origin())).isEmpty();
  }

  @Test
  void lww_lateOverwrite_displacesNothing() {
    SiblingSet first = row(A5, CausalContext.EMPTY);
    SiblingSet overwrite = row(B7, CausalContext.EMPTY.with(A5));

    assertThat(mergeRemote(ConflictPolicy.LWW, first, overwrite).displaced()).isEmpty();
    assertThat(mergeRemote(ConflictPolicy.LWW, overwrite, first))
        .isEqualTo(new MergedRow(overwrite, List.of()));
  }

  @Test
  void vector_concurrentVersions_keepsBoth() {
    MergedRow merged =
        mergeRemote(
            ConflictPolicy.VECTOR, row(A5, CausalContext.EMPTY), row(B7, CausalContext.EMPTY));

    assertThat(merged.row().versions().keySet()).containsExactly(A5, B7);
    assertThat(merged.displaced()).isEmpty();
  }

  @Test
  void vector_writeWithContext_replacesSiblings() {
    SiblingSet siblings =
        mergeRemote(
                ConflictPolicy.VECTOR, row(A5, CausalContext.EMPTY), row(B7, CausalContext.EMPTY))
            .row();

    LocalWriteResult result =
        VersionMerger.mergeLocal(
            ConflictPolicy.VECTOR,
            Optional.of(siblings),
            newVersion(A9, Optional.of(siblings.context())),
            BOUNDS);

    assertThat(((MergedRow) result).row().versions().keySet()).containsExactly(A9);
  }

  @Test
  void mergeLocal_blindWriteOverSiblings_requiresRead() {
    SiblingSet siblings =
        mergeRemote(
                ConflictPolicy.VECTOR, row(A5, CausalContext.EMPTY), row(B7, CausalContext.EMPTY))
            .row();

    assertThat(blindWrite(ConflictPolicy.VECTOR, siblings))
        .isEqualTo(LocalWriteResult.ReadRequired.SIBLINGS);
  }

  @ParameterizedTest
  @EnumSource
  void mergeLocal_blindWrite_coversStoredRow(ConflictPolicy policy) {
    Stamp before = stamp(3, 2);
    SiblingSet stored = row(B7, CausalContext.EMPTY.with(before));

    MergedRow merged = (MergedRow) blindWrite(policy, stored);

    assertThat(merged.row().newest().context())
        .isEqualTo(CausalContext.EMPTY.with(before).with(B7));
    assertThat(merged.displaced()).isEmpty();
  }

  @Test
  void mergeLocal_contextWithoutStoredVersion_conflictsWithIt() {
    SiblingSet stored = row(B7, CausalContext.EMPTY);
    NewVersion newVersion = newVersion(A9, Optional.of(CausalContext.EMPTY));

    MergedRow lww =
        (MergedRow)
            VersionMerger.mergeLocal(ConflictPolicy.LWW, Optional.of(stored), newVersion, BOUNDS);
    MergedRow vector =
        (MergedRow)
            VersionMerger.mergeLocal(
                ConflictPolicy.VECTOR, Optional.of(stored), newVersion, BOUNDS);

    assertThat(lww.row().versions().keySet()).containsExactly(A9);
    assertThat(lww.displaced()).containsExactly(stored.newest());
    assertThat(vector.row().versions().keySet()).containsExactly(B7, A9);
  }

  @ParameterizedTest
  @EnumSource
  void mergeLocal_contextNotOlderThanWrite_isContextTooNew(ConflictPolicy policy) {
    for (Stamp stamp : List.of(stamp(3, 9), stamp(3, 10), stamp(1, 9))) {
      NewVersion newVersion = newVersion(A9, Optional.of(CausalContext.EMPTY.with(stamp)));

      assertThat(VersionMerger.mergeLocal(policy, Optional.empty(), newVersion, BOUNDS))
          .isEqualTo(new LocalWriteResult.ContextTooNew(stamp.at()));
    }
  }

  @Test
  void mergeLocal_tooManySiblings_requiresRead() {
    Optional<SiblingSet> row = Optional.empty();
    for (int i = 0; i < SiblingLimits.VERSIONS_MAX; i++) {
      NewVersion blind = newVersion(stamp(1, 20 + i), Optional.of(CausalContext.EMPTY));
      row =
          Optional.of(
              ((MergedRow) VersionMerger.mergeLocal(ConflictPolicy.VECTOR, row, blind, BOUNDS))
                  .row());
    }
    Stamp next = stamp(1, 99);

    assertThat(
            VersionMerger.mergeLocal(
                ConflictPolicy.VECTOR,
                row,
                newVersion(next, Optional.of(CausalContext.EMPTY)),
                BOUNDS))
        .isEqualTo(LocalWriteResult.ReadRequired.TOO_MANY);
    assertThat(
            VersionMerger.mergeLocal(
                ConflictPolicy.VECTOR, row, newVersion(next, row.map(SiblingSet::context)), BOUNDS))
        .isInstanceOf(MergedRow.class);
  }

  @Test
  void mergeLocal_tooManyBytes_isRefused() {
    SiblingLimits narrow = new SiblingLimits(16, 100);
    SiblingSet stored = row(A5, CausalContext.EMPTY);
    Bytes large = Bytes.wrap(new byte[200]);
    NewVersion tooLarge =
        new NewVersion(
            A9,
            Optional.of(large),
            new RowVersion.WrittenBy(1, 1),
            Optional.empty(),
            RowVersion.CauseOf.WRITE);

    assertThat(
            VersionMerger.mergeLocal(
                ConflictPolicy.VECTOR,
                Optional.of(stored),
                newVersion(A9, Optional.of(CausalContext.EMPTY)),
                new SiblingLimits(16, 60)))
        .isEqualTo(LocalWriteResult.ReadRequired.TOO_MANY);
    assertThat(
            VersionMerger.mergeLocal(ConflictPolicy.VECTOR, Optional.of(stored), tooLarge, narrow))
        .isEqualTo(new LocalWriteResult.TooLarge(100));
    assertThat(VersionMerger.mergeLocal(ConflictPolicy.LWW, Optional.of(stored), tooLarge, narrow))
        .isInstanceOf(MergedRow.class);
  }

  @ParameterizedTest
  @EnumSource
  void mergeRemote_sameStampOtherContent_isStampCollision(ConflictPolicy policy) {
    SiblingSet stored = row(B7, CausalContext.EMPTY);
    SiblingSet other = row(B7, CausalContext.EMPTY.with(A5));

    assertThat(VersionMerger.mergeRemote(policy, Optional.of(stored), other))
        .isEqualTo(new RemoteMergeResult.StampCollision(B7));
    assertThat(VersionMerger.mergeRemote(policy, Optional.of(stored), stored))
        .isEqualTo(new MergedRow(stored, List.of()));
  }

  @ParameterizedTest
  @EnumSource
  void mergeRemote_unknownRow_storesArrivingVersions(ConflictPolicy policy) {
    SiblingSet first = row(B7, CausalContext.EMPTY);

    assertThat(VersionMerger.mergeRemote(policy, Optional.empty(), first))
        .isEqualTo(new MergedRow(first, List.of()));
  }

  private static MergedRow mergeRemote(
      ConflictPolicy policy, SiblingSet stored, SiblingSet arriving) {
    return (MergedRow) VersionMerger.mergeRemote(policy, Optional.of(stored), arriving);
  }

  private static LocalWriteResult blindWrite(ConflictPolicy policy, SiblingSet stored) {
    return VersionMerger.mergeLocal(
        policy, Optional.of(stored), newVersion(A9, Optional.empty()), BOUNDS);
  }

  private static NewVersion newVersion(Stamp stamp, Optional<CausalContext> causalContext) {
    return new NewVersion(
        stamp,
        Optional.empty(),
        new RowVersion.WrittenBy(1, 1),
        causalContext,
        RowVersion.CauseOf.WRITE);
  }

  private static SiblingSet row(Stamp stamp, CausalContext context) {
    return SiblingSet.of(
        new RowVersion(
            new Version(0, stamp),
            /* tombstone= */ true,
            new RowVersion.WrittenBy(1, 1),
            RowVersion.CauseOf.WRITE,
            context,
            Bytes.EMPTY));
  }

  private static ThreeRegionRow threeRegions(
      ConflictPolicy policy, long seed, SiblingLimits bounds) {
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    return new ThreeRegionRow(policy, random, bounds);
  }

  private static Stamp stamp(int origin, long millis) {
    return new Stamp(HlcTimestamp.of(millis, 0), new Origin(origin));
  }
}
