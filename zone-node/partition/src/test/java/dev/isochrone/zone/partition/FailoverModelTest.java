package dev.isochrone.zone.partition;

import static dev.isochrone.zone.partition.FailoverHarness.BEFORE;
import static dev.isochrone.zone.partition.FailoverHarness.FAILED_OVER;
import static dev.isochrone.zone.partition.FailoverHarness.FAILED_OVER_TWICE;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.placement.Directory;
import dev.isochrone.testing.ForSeeds;
import dev.isochrone.zone.partition.FailoverHarness.Member;
import dev.isochrone.zone.partition.homes.Ownership;
import dev.isochrone.zone.partition.rows.RowCommand;
import dev.isochrone.zone.store.record.KeyedRow;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Fails a region over while clients write, leaders with older directories take over, rows are
 * copied, and links deliver in any order.
 */
class FailoverModelTest {
  private static final int ROWS = 4;
  private static final int STEPS = 250;

  @ForSeeds(100)
  void failover_anyOrder_recordsExactlyTheWritesThatTheHeirLacked(long seed) {
    try (FailoverHarness regions = new FailoverHarness()) {
      Run run = new Run(seed, regions, List.of(BEFORE, FAILED_OVER));
      run.play();

      assertThat(regions.heir.losers())
          .containsExactlyInAnyOrderElementsOf(run.lacked(regions.heir, regions.old));
    }
  }

  @ForSeeds(100)
  void failover_heirFailsInTurn_losesNoWriteSilently(long seed) {
    try (FailoverHarness regions = new FailoverHarness()) {
      Run run = new Run(seed, regions, List.of(BEFORE, FAILED_OVER, FAILED_OVER_TWICE));
      run.play();

      // The last home serves what it has of the first one, unless the heir wrote over that.
      Set<Version> lost = new HashSet<>(run.lacked(regions.heir, regions.old));
      lost.removeAll(run.servedByThird());
      run.lacked(regions.third, regions.heir).stream()
          .filter(version -> !run.wasCopiedToThird(version))
          .forEach(lost::add);
      assertThat(regions.third.losers()).containsAll(lost).isSubsetOf(run.writes.keySet());
    }
  }

  @ForSeeds(100)
  void failover_heirFailsAfterItsCorrections_nextHeirServesWhatTheFirstOneDid(long seed) {
    try (FailoverHarness regions = new FailoverHarness()) {
      new Run(seed, regions, List.of(BEFORE)).act();
      regions.third.receive(regions.old);
      regions.heir.follow(FAILED_OVER);
      regions.third.follow(FAILED_OVER);
      var served = IntStream.range(0, ROWS).mapToObj(regions.heir::document).toList();

      regions.heir.correct(regions.third.copies(ROWS));
      regions.third.receive(regions.heir);
      regions.third.follow(FAILED_OVER_TWICE);
      regions.old.follow(FAILED_OVER_TWICE);
      regions.third.receive(regions.old);

      assertThat(IntStream.range(0, ROWS).mapToObj(regions.third::document)).isEqualTo(served);
    }
  }

  /** An acknowledged write, with its sequence in its region's outbox. */
  private record Write(Member region, int row, long sequence) {}

  /** What a region had when it froze the version that made it the home. */
  private record Inherited(Map<Member, Long> cursors, List<Optional<RowVersion>> rows) {}

  /** A row as a client of its home knows it. */
  private record Known(Optional<Bytes> document, Condition unchanged) {}

  private static final class Run {
    private final RandomGenerator random;
    private final FailoverHarness regions;
    private final List<Directory> directories;
    private final Map<Version, Write> writes = new HashMap<>();
    private final Map<Member, Inherited> inherited = new HashMap<>();
    private final Map<Member, Map<Integer, Known>> known = new HashMap<>();
    private int published = 1;

    /** The answer to a search for late writes, which is on its way. */
    private List<KeyedRow> page = List.of();

    Run(long seed, FailoverHarness regions, List<Directory> directories) {
      this.random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
      this.regions = regions;
      this.directories = directories;
    }

    void act() {
      for (int i = 0; i < STEPS; i++) {
        published = 1 + i * directories.size() / STEPS;
        step(anyRegion());
      }
    }

    void play() {
      act();
      Directory last = directories.get(directories.size() - 1);
      regions.all.forEach(region -> follow(region, last));
      regions.converge(last);
      regions.all.forEach(this::readStrongly);
      for (Member region : regions.all) {
        assertThat(region.metadata().digest()).isEqualTo(regions.heir.metadata().digest());
        assertThat(region.metadata().parts().rowCounts())
            .isEqualTo(regions.heir.metadata().parts().rowCounts());
      }
    }

    private void step(Member region) {
      Member other = anyRegion();
      switch (random.nextInt(17)) {
        case 0 -> region.directory = directories.get(random.nextInt(published));
        case 1 -> follow(region, directories.get(random.nextInt(published)));
        case 2 -> region.directory = directories.get(published - 1);
        case 3 -> {
          if (other != region) {
            region.copyTo(other, ROWS);
          }
        }
        case 4, 5, 6, 7, 8, 9, 10 -> deliver(other, region);
        case 11 -> {
          region.correct(page);
          page = other.copies(ROWS);
        }
        default -> write(region, random.nextInt(ROWS));
      }
      readStrongly(region);
    }

    private Member anyRegion() {
      return regions.all.get(random.nextInt(regions.all.size()));
    }

    private void follow(Member region, Directory directory) {
      region.follow(directory);
      int homeFrom = region == regions.heir ? 3 : 4;
      if (region.metadata().parts().freeze().homeVersion() >= homeFrom) {
        inherited.computeIfAbsent(
            region,
            it ->
                new Inherited(
                    regions.all.stream().collect(Collectors.toMap(from -> from, it::cursor)),
                    IntStream.range(0, ROWS).mapToObj(it::row).toList()));
      }
    }

    private void deliver(Member from, Member to) {
      if (from != to
          && to.classify(from, random.nextBoolean() ? 1 : 400)
              instanceof Outcome.Done<RowCommand.Remote> classified) {
        if (random.nextInt(8) == 0) { // A freeze overtakes the batch.
          follow(to, directories.get(published - 1));
        }
        to.apply(classified.value());
      }
    }

    /** Writes on the condition that no other client has, which always holds. */
    private void write(Member region, int row) {
      if (region.isServing() && !hasHeardOfHeir(region)) {
        Optional<Bytes> document =
            Optional.of(Entries.document(writes.size())).filter(any -> random.nextInt(4) > 0);
        ApplyResult result =
            region.apply(region.write(row, document, known(region, row).unchanged()));
        assertThat(result).isInstanceOf(ApplyResult.Written.class);
        Version version = ((ApplyResult.Written) result).version();
        writes.put(version, new Write(region, row, region.metadata().outbox().last()));
        knownAt(region).put(row, new Known(document, new Condition.IsVersion(version)));
      }
    }

    /** Only a home's own clients change its rows, until the next home's versions arrive. */
    private void readStrongly(Member region) {
      for (int row = 0; row < ROWS && region.isServing() && !hasHeardOfHeir(region); row++) {
        assertThat(region.document(row)).isEqualTo(known(region, row).document());
      }
    }

    private static boolean hasHeardOfHeir(Member region) {
      return new Ownership(region.region, region.directory, region.metadata()).isDirectoryBehind();
    }

    private Known known(Member region, int row) {
      Condition unchanged =
          region
              .row(row)
              .<Condition>map(it -> new Condition.IsVersion(it.version()))
              .orElse(Condition.Absent.ABSENT);
      return knownAt(region)
          .computeIfAbsent(row, any -> new Known(region.document(row), unchanged));
    }

    private Map<Integer, Known> knownAt(Member region) {
      return known.computeIfAbsent(region, any -> new HashMap<>());
    }

    /** The writes of a region that had not reached another one when that became the home. */
    List<Version> lacked(Member home, Member writer) {
      long cursor = inheritedBy(home).cursors().getOrDefault(writer, 0L);
      return select(write -> write.region() == writer && write.sequence() > cursor);
    }

    List<Version> servedByThird() {
      Inherited third = inheritedBy(regions.third);
      return select(write ->
          write.sequence() <= third.cursors().getOrDefault(write.region(), 0L)
              && third.rows().get(write.row()).orElseThrow().version().homeEpoch() == 1);
    }

    /** Whether the first home's copy had brought the heir's version of the row, or a later one. */
    boolean wasCopiedToThird(Version version) {
      int row = Objects.requireNonNull(writes.get(version)).row();
      return inheritedBy(regions.third)
          .rows()
          .get(row)
          .filter(had -> had.version().compareTo(version) >= 0)
          .isPresent();
    }

    private Inherited inheritedBy(Member home) {
      return Objects.requireNonNull(inherited.get(home));
    }

    private List<Version> select(Predicate<Write> isChosen) {
      return List.copyOf(Maps.filterValues(writes, isChosen::test).keySet());
    }
  }
}
