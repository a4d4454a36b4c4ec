package dev.isochrone.zone.comparison;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.testing.ForSeeds;
import dev.isochrone.wire.comparison.RowDifference;
import dev.isochrone.wire.comparison.RowDifference.Kind;
import dev.isochrone.zone.comparison.RegionRows.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the rows of two stores while both change between any two reads. */
class CopyComparisonTest {
  private static final SlotSpan ALL = SlotSpan.of(1, SlotRange.ALL);
  private static final List<Kind> KINDS = List.of(Kind.values());
  private static final Departure GONE = Departure.leaving(new Region("gone"), new Origin(9));
  private static final long START = HlcTimestamp.of(1_000_000, 0).packed();

  private final RegionRows home = new RegionRows(/* isHome= */ true);
  private final RegionRows copy = new RegionRows(/* isHome= */ false);

  /** Changes of the home region, in their order; the copy has the first {@link #applied}. */
  private final List<Write> changes = new ArrayList<>();

  private final Map<StoredKey, Kind> planted = new TreeMap<>();
  private RowScope scope = RegionRows.SCOPE;
  private int applied;
  private long time = START;
  private int digestCalls;
  private int listCalls;

  @AfterEach
  void close() {
    home.close();
    copy.close();
  }

  @ForSeeds(200)
  @Tag("ci")
  void compare_whileRowsChange_findsExactlyWhatIsWrong(long seed) throws RefusedException {
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    int slots = random.nextBoolean() ? 4 : Slot.COUNT;
    int rows = random.nextInt(600);
    for (int i = 0; i < rows; i++) {
      write(key(i, slots), i, random.nextInt(10) == 0);
    }
    for (int i = random.nextInt(20); i > 0; i--) {
      plant(key(1_000 + i, slots), KINDS.get(random.nextInt(KINDS.size())));
    }
    forgetDeletion(key(2_000, slots), home, copy);
    forgetDeletion(key(2_001, slots), copy, home);
    Runnable change =
        () -> {
          for (int i = random.nextInt(4); i > 0 && rows > 0; i--) {
            write(key(random.nextInt(rows), slots), random.nextInt(), random.nextInt(5) == 0);
          }
          replicate(random.nextInt(changes.size() - applied + 1));
        };

    Map<StoredKey, Kind> found = compare(change, random);

    assertThat(found).isEqualTo(planted);
  }

  @Test
  void compare_equalRows_exchangesOneDigestCall() throws RefusedException {
    for (int i = 0; i < 5_000; i++) {
      write(key(i, Slot.COUNT), i, false);
    }
    replicate(changes.size());

    CopyComparison comparison = new CopyComparison(source(home, () -> {}), () -> false);
    Optional<Bytes> next = comparison.compare(ALL, source(copy, () -> {}));

    assertThat(next).isEmpty();
    assertThat(comparison.rows()).isEqualTo(5_000);
    assertThat(comparison.differences()).isEmpty();
    assertThat(digestCalls).isEqualTo(2); // One for each region.
    assertThat(listCalls).isZero();
  }

  @Test
  void compare_copyFarBehind_isStarved() throws RefusedException {
    write(key(1, 1), 1, false);
    replicate(1);
    long received = time;
    time = HlcTimestamp.of(new HlcTimestamp(time).millis() + 11_000, 0).packed();
    write(key(2, 1), 1, false);

    CopyComparison comparison = new CopyComparison(source(home, () -> {}), () -> false);
    Optional<Bytes> next = comparison.compare(ALL, source(copy, () -> {}));

    assertThat(next).isEmpty();
    assertThat(comparison.staleFrontier()).contains(new HlcTimestamp(received));
    assertThat(comparison.differences()).isEmpty();
  }

  @Test
  void compare_rowsOfRemovedRegion_areComparedByTheirNewHomeOnly() throws RefusedException {
    home.writer = GONE.origin();
    copy.writer = GONE.origin();
    depart(GONE, home, copy);
    KINDS.forEach(kind -> plant(key(kind.number(), 4), kind));
    StoredKey ofOtherHeir = key(20, 4);
    home.apply(time, new Write(ofOtherHeir, time, 1, false));
    write(key(21, 4), 1, false);
    replicate(1);
    assertThat(compare(() -> {}, new Random(1))).as("while it departs").isEmpty();

    depart(GONE.ended(), home, copy);
    scope =
        new RowScope(
            RegionRows.HOME,
            1,
            (key, writer) ->
                Optional.of(key.equals(ofOtherHeir) ? new Origin(3) : RegionRows.HOME.origin()));
    home.writer = RegionRows.HOME.origin();
    write(key(21, 4), 2, false); // On its way.

    assertThat(compare(() -> {}, new Random(1))).isEqualTo(planted);
  }

  @Test
  void compare_writesOfNextHomeHaveReachedOneSide_findsOnlyWhatIsWrong() throws RefusedException {
    for (int i = 1; i <= 3; i++) {
      write(key(i, 4), i, false);
    }
    plant(key(4, 4), Kind.MISSING);
    for (RegionRows region : List.of(home, copy)) {
      region.writer = RegionRows.NEXT_HOME;
      region.epoch = 3;
    }
    time++;
    copy.apply(time, new Write(key(1, 4), time, 9, false));
    home.apply(time, new Write(key(2, 4), time, 9, false), new Write(key(3, 4), time, 0, true));

    assertThat(compare(() -> {}, new Random(1))).isEqualTo(planted);

    copy.nextHomeFrontier = time;
    copy.apply(time);
    planted.put(key(3, 4), Kind.OLDER); // The next home finds the other row.
    assertThat(compare(() -> {}, new Random(1))).isEqualTo(planted);
  }

  @Test
  void compare_onlyOneSideKnowsOfRemoval_isRefused() {
    home.apply(time);
    depart(GONE.ended(), copy);

    assertThatThrownBy(() -> compare(() -> {}, new Random(1))).isInstanceOf(RefusedException.class);
  }

  @Test
  void compare_homeDoesNotKnowOfItsDeparture_isRefused() {
    home.apply(time);
    depart(Departure.leaving(GONE.region(), RegionRows.HOME.origin()), copy);

    assertThatThrownBy(() -> compare(() -> {}, new Random(1))).isInstanceOf(RefusedException.class);
  }

  private void depart(Departure departure, RegionRows... regions) {
    for (RegionRows region : regions) {
      region.departures = region.departures.with(departure);
      region.apply(time);
    }
  }

  /** Compares all rows in steps of random length. */
  private Map<StoredKey, Kind> compare(Runnable change, RandomGenerator random)
      throws RefusedException {
    Map<StoredKey, Kind> found = new TreeMap<>();
    Optional<Bytes> next = Optional.of(ALL.keys().from());
    while (next.isPresent()) {
      CopyComparison comparison =
          new CopyComparison(source(home, change), () -> random.nextInt(3) == 0);
      next = comparison.compare(ALL.atOrAbove(next.get()), source(copy, change));
      for (RowDifference difference : comparison.differences()) {
        assertThat(found.put(difference.key(), difference.kind())).as("found twice").isNull();
      }
    }
    return found;
  }

  private RowSource source(RegionRows region, Runnable change) {
    RowSource stored =
        new StoredRows(region.store, scope, new StoredRows.Limits(2_000_000, 7, 1_000));
    return new RowSource() {
      @Override
      public Outcome<Digests> digests(List<StoredKeyRange> ranges, HlcTimestamp cut) {
        change.run();
        digestCalls++;
        return stored.digests(ranges, cut);
      }

      @Override
      public Outcome<RowList> list(StoredKeyRange range) {
        change.run();
        listCalls++;
        return stored.list(range);
      }
    };
  }

  private void write(StoredKey key, int content, boolean isDeleted) {
    time++;
    Write write = new Write(key, time, content, isDeleted);
    changes.add(write);
    home.apply(time, write);
  }

  private void replicate(int count) {
    for (int i = 0; i < count; i++) {
      Write next = changes.get(applied++);
      copy.apply(next.at(), next);
    }
  }

  /** Makes the copy of a row wrong. No later change mends it. */
  private void plant(StoredKey key, Kind kind) {
    replicate(changes.size() - applied);
    time += 3;
    Write first = new Write(key, time - 2, 1, false);
    Write second = new Write(key, time - 1, 2, false);
    switch (kind) {
      case MISSING -> home.apply(time, first);
      case OLDER -> {
        home.apply(time, first, second);
        copy.apply(time, first);
      }
      case ALTERED -> {
        home.apply(time, first);
        copy.apply(time, first.altered());
      }
      case EXTRA -> copy.apply(time, first);
      case NEWER -> {
        home.apply(time, first);
        copy.apply(time, second);
      }
    }
    home.apply(time);
    copy.apply(time);
    planted.put(key, kind);
  }

  /** Deletes a row; one region has forgotten the deletion. */
  private void forgetDeletion(StoredKey key, RegionRows remembers, RegionRows forgets) {
    replicate(changes.size() - applied);
    time++;
    remembers.apply(time, new Write(key, time, 0, true));
    forgets.apply(time);
  }

  /** A key in one of the first slots. */
  private static StoredKey key(int n, int slots) {
    Bytes tuple = Bytes.wrap(new byte[] {0x02, 'k', (byte) (n >> 8), (byte) n, 0, 1});
    return StoredKey.row(1, new Slot(n * 7_919 % slots), tuple);
  }
}
