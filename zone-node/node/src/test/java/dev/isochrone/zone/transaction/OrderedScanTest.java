package dev.isochrone.zone.transaction;

import static dev.isochrone.model.key.ScanDirection.ASCENDING;
import static dev.isochrone.model.key.ScanDirection.DESCENDING;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.testing.ForSeeds;
import dev.isochrone.zone.partition.TwoRegions;
import dev.isochrone.zone.transaction.coordinator.OrderedScan;
import dev.isochrone.zone.transaction.coordinator.Transaction;
import dev.isochrone.zone.transaction.coordinator.WriteMark;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Refusals;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Scans in the order of keys, over two homes with two partitions each. */
@Tag("ci")
class OrderedScanTest extends BankFixture {
  private static final List<String> HOMES = List.of(TwoRegions.EU.name(), TwoRegions.ASIA.name());

  @ForSeeds(10)
  void scan_ownHiddenUndoneAndLaterWrites_agreesWithASortedMap(long seed) {
    Random random = new Random(seed);
    Map<Key, Long> model = new HashMap<>();
    for (int i = 0; i < 2; i++) {
      Transaction writer = banks.eu.begin();
      change(writer, model, random);
      done(commit(writer));
    }
    banks.pass(Duration.ofSeconds(1)); // Each home now has copies of the other's rows.
    Transaction reader = banks.eu.begin();
    for (int i = 0; i < 6; i++) {
      change(reader, model, random);
      assertThat(reader.savepoint("s")).isEmpty();
      try (WriteMark mark = reader.markWrites()) {
        change(reader, new HashMap<>(), random);
        compare(reader, reader.newView().asOf(mark), model, random);
      }
      assertThat(reader.rollBackTo("s")).isEmpty();
      Transaction later = banks.asia.begin();
      change(later, new HashMap<>(), random);
      done(commit(later));
      compare(reader, reader.newView(), model, random);
    }
    reader.rollBack();
  }

  @ParameterizedTest
  @CsvSource({
    "ASCENDING, 101, false",
    "ASCENDING, 297, true",
    "DESCENDING, 999, false",
    "DESCENDING, 297, false",
    "DESCENDING, 101, true"
  })
  void commit_rowHasAppeared_failsOnlyInThePartThatWasRead(
      ScanDirection direction, int id, boolean commits) {
    fillEurope();
    Transaction reader = banks.eu.begin();
    done(inEurope(reader, direction).next(banks.deadline()));
    put(reader, chen, 1);
    done(commit(insert(banks.eu, id)));

    assertThat(banks.await(commit(reader)).toOptional().isPresent()).isEqualTo(commits);
  }

  OrderedScanTest() {
    super(new TwoBanks(/* sharesLogs= */ true));
  }

  @Test
  void next_fromAnotherRegion_takesOneRoundTrip() {
    fillEurope();
    Transaction reader = banks.asia.begin();

    assertThat(amounts(done(inEurope(reader, DESCENDING).next(banks.deadline()))))
        .startsWith(298L, 296L, 294L)
        .hasSizeLessThan(7);
    assertThat(reader.roundTrips()).isEqualTo(1);
  }

  @Test
  void next_commitComesBetweenTheReplies_showsNoneOfIt() {
    fillEurope();
    Transaction writer = banks.eu.begin();
    IntStream.range(900, 920).forEach(id -> put(writer, TwoRegions.EU + "/" + id, id));
    AtomicInteger scans = new AtomicInteger();
    banks.network =
        call ->
            (call instanceof Call.Scan && scans.incrementAndGet() == 2)
                ? TwoBanks.Fate.HOLD
                : TwoBanks.Fate.DELIVER;
    var page = inEurope(banks.asia.begin(), DESCENDING).next(banks.deadline());
    done(commit(writer));
    banks.heal();

    assertThat(amounts(done(page))).startsWith(298L, 296L, 294L);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void next_writerIsCommittedElsewhereAndPreparedHere_waitsForItsRow(boolean isLeased) {
    Transaction writer = insert(banks.asia, 500);
    put(writer, chen, 1);
    holdDecisions();
    var committed = commit(writer);
    Transaction reader = banks.eu.begin();
    if (isLeased) {
      reader.newView().trustLeases();
    }
    assertThat(done(get(reader, false, chen))).containsExactly(1L);

    var page = inEurope(reader, DESCENDING).next(banks.deadline());
    banks.heal();

    assertThat(amounts(done(page))).containsExactly(500L);
    done(committed);
  }

  @Test
  void write_readerIsPrepared_waitsOnlyInThePartThatWasRead() {
    fillEurope();
    Transaction reader = banks.asia.begin(/* waivesStandbys= */ true);
    done(inEurope(reader, DESCENDING).next(banks.deadline()));
    put(reader, chen, 1);
    holdDecisions();
    var committed = commit(reader);

    done(commit(insert(banks.eu, 101)));
    var phantom = commit(insert(banks.eu, 999));
    assertThat(phantom).isNotDone();
    banks.heal();
    done(committed);
    done(phantom);
  }

  @Test
  void next_ddlAndLostRepliesBetweenPages_continues() {
    fillEurope();
    OrderedScan scan = inEurope(banks.asia.begin(), ASCENDING);
    int count = done(scan.next(banks.deadline())).size();
    banks.raiseHomeVersion();
    banks.network = call -> TwoBanks.Fate.LOSE_REPLY;
    var page = scan.next(banks.deadline());
    banks.heal();
    assertThat(amounts(done(page))).startsWith(100L + 2L * count);
  }

  @Test
  void next_homeHasMovedBetweenPages_isAConflict() {
    fillEurope();
    OrderedScan scan = inEurope(banks.asia.begin(), ASCENDING);
    done(scan.next(banks.deadline()));
    banks.failOverEurope();

    assertThat(banks.await(scan.next(banks.deadline())))
        .isEqualTo(Outcome.refused(Refusals.RANGE_MOVED));
  }

  private void holdDecisions() {
    banks.network =
        call -> call instanceof Call.Conclude ? TwoBanks.Fate.HOLD : TwoBanks.Fate.DELIVER;
  }

  private void change(Transaction writer, Map<Key, Long> model, Random random) {
    for (int i = 0; i < 60; i++) {
      String home = HOMES.get(random.nextInt(2));
      long id = random.nextInt(100, 200);
      Optional<Long> amount =
          Optional.of(id * 1_000 + random.nextInt(1_000)).filter(any -> random.nextInt(4) > 0);
      done(writer.write(name(home + "/" + id), amount.map(BankFixture::money), banks.deadline()));
      model.compute(Key.of(home, id), (key, old) -> amount.orElse(null));
    }
  }

  /** Reads the same ids of both homes, either as two ranges or as one for each row. */
  private void compare(
      Transaction reader, Transaction.View view, Map<Key, Long> model, Random random) {
    long from = random.nextInt(100, 150);
    long to = random.nextInt(151, 400);
    int skipped = random.nextInt(2);
    ScanDirection direction = random.nextBoolean() ? ASCENDING : DESCENDING;
    List<Key> keys =
        HOMES.stream()
            .flatMap(home -> LongStream.range(from, to).mapToObj(id -> Key.of(home, id)))
            .toList();
    Function<String, ScanRange> base =
        home -> skipped == 0 ? ScanRange.ALL : ScanRange.of(Key.of(home));
    List<ScanRange> ranges =
        random.nextInt(4) == 0
            ? Lists.transform(keys, ScanRange::of)
            : Lists.transform(
                HOMES, home -> base.apply(home).from(Key.of(home, from)).to(Key.of(home, to)));
    var scan =
        new OrderedScan(
            reader,
            view,
            new OrderedScan.Request(accounts(), ranges, skipped, direction, random.nextInt(9)));
    List<Long> found = new ArrayList<>();
    while (!scan.hasEnded()) {
      found.addAll(amounts(done(scan.next(banks.deadline()))));
    }
    Comparator<Key> order =
        Comparator.comparing(
            key -> KeyTuple.encode(new Key(key.parts().subList(skipped, 2))),
            direction.<Bytes>order());
    assertThat(found)
        .isEqualTo(keys.stream().filter(model::containsKey).sorted(order).map(model::get).toList());
  }

  /** Adds the even ids from 100 to 298. */
  private void fillEurope() {
    Transaction writer = banks.eu.begin();
    for (int id = 100; id < 300; id += 2) {
      put(writer, TwoRegions.EU + "/" + id, id);
    }
    done(commit(writer));
  }

  private Transaction insert(TwoBanks.Node node, int id) {
    Transaction writer = node.begin(/* waivesStandbys= */ true);
    put(writer, TwoRegions.EU + "/" + id, id);
    return writer;
  }

  private OrderedScan inEurope(Transaction reader, ScanDirection direction) {
    String home = TwoRegions.EU.name();
    ScanRange range = ScanRange.of(Key.of(home)).from(Key.of(home, 100L));
    return new OrderedScan(
        reader,
        reader.newView(),
        new OrderedScan.Request(accounts(), List.of(range), 0, direction, 3));
  }

  private TableSpec accounts() {
    return banks.directory.table(TwoBanks.ACCOUNTS).orElseThrow();
  }
}
