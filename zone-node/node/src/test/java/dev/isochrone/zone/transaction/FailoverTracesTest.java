package dev.isochrone.zone.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.request.ReadRequest;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.table.Cut;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.zone.gateway.GatewayFixture;
import dev.isochrone.zone.partition.TwoRegions;
import dev.isochrone.zone.partition.transaction.TransactionCommand;
import dev.isochrone.zone.transaction.TwoBanks.Fate;
import dev.isochrone.zone.transaction.coordinator.Transaction;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.PlacedKey;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Europe fails, and Asia inherits its accounts. Each transfer must be whole or gone. */
@Tag("ci")
class FailoverTracesTest extends BankFixture {
  @Test
  void cut_heirHasADebitWithoutItsCredit_revertsAndRecordsIt() {
    done(commit(transfer(banks.eu, ann, bob)));
    banks.pass(Duration.ofSeconds(1));
    banks.unlinked.add(banks.eu.replicas.get(1));
    done(commit(transfer(banks.eu, ann, bob)));
    done(commit(transfer(banks.eu, ann, amy))); // It has spent what the torn one left.
    banks.pass(Duration.ofSeconds(1));

    loseEurope();

    assertThat(inAsia(ann, amy, bob)).containsExactly(9L, 10L, 11L);
    assertThat(conflicts()).isEqualTo(3);
    returnEurope();
    assertThat(conflicts()).isEqualTo(4);
    assertThat(inAsia(ann, amy, bob)).containsExactly(9L, 10L, 11L);
  }

  @Test
  void cut_rowWasCreatedAfterIt_isDeleted() {
    String added = banks.account(TwoRegions.EU, 0, 2);
    banks.unlinked.add(banks.eu.replicas.get(1));
    Transaction writer = banks.eu.begin();
    List.of(added, bob).forEach(account -> put(writer, account, 5));
    done(commit(writer));
    banks.pass(Duration.ofSeconds(1));

    loseEurope();

    assertThat(scan(banks.asia.begin(), 0)).containsExactly(10L, 10L, 10L, 10L);
  }

  @Test
  void cut_manyLargeVersionsAndRepeated_recordsEachOnce() {
    banks.unlinked.add(banks.eu.replicas.get(1));
    for (int i = 0; i < 150; i++) {
      Transaction writer = banks.eu.begin();
      Document large = Document.of(Map.of("amount", (long) i, "filler", "x".repeat(10_000)));
      done(writer.write(name(ann), Optional.of(large), banks.deadline()));
      done(commit(writer));
    }
    banks.pass(Duration.ofSeconds(1));
    cutOffEurope();
    banks.failOverEurope();
    assertThat(banks.advanceCut()).isEmpty();
    Cut cut = banks.openCut();
    done(banks.asia.transactions.serve(0, cut, HomeVersions.FIRST));
    Cut again = cut.withTime(new HlcTimestamp(cut.at().orElseThrow().packed() - 1));
    banks.publish(again); // As a new leader would, this one begins anew.

    assertThat(banks.advanceCut()).isEmpty();

    assertThat(inAsia(ann)).containsExactly(10L);
    assertThat(conflicts()).isEqualTo(150);
  }

  @ParameterizedTest
  @ValueSource(strings = {"get", "scan", "lock"})
  void commit_readCommittedHasCopiedARowThatNoStandbyHas_isRefused(String read) {
    banks.unlinked.addAll(banks.eu.replicas);
    done(commit(transfer(banks.eu, ann, amy)));
    Transaction copy = banks.asia.beginReadCommitted();
    switch (read) {
      case "get" -> done(get(copy, false, amy));
      case "scan" -> assertThat(scan(copy, 0)).contains(11L);
      default -> {
        done(get(copy, true, amy));
        done(copy.locking().unlockSince(0));
      }
    }
    put(copy, chen, 11);

    assertThat(codeOf(commit(copy))).isEqualTo(RefusalCode.TRANSACTION_CONFLICT);

    loseEurope();
    assertThat(inAsia(amy, chen)).containsExactly(10L, 10L);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void commit_readCommittedHasReadBeforeAFailover_needsTheCutToKeepTheRow(boolean isLost) {
    banks.unlinked.addAll(isLost ? banks.eu.replicas : List.of());
    done(commit(transfer(banks.eu, ann, amy)));
    banks.pass(Duration.ofSeconds(1));
    Transaction copy = banks.asia.beginReadCommitted();
    put(copy, chen, done(get(copy, false, amy)).get(0));

    loseEurope();

    assertThat(banks.await(commit(copy)).toOptional().isEmpty()).isEqualTo(isLost);
    assertThat(inAsia(amy, chen)).containsOnly(isLost ? 10L : 11L);
  }

  @Test
  void commit_readCommittedHasReadInAnotherRegion_asksOnceForEachNewRow() {
    done(commit(transfer(banks.eu, ann, amy)));
    for (int i = 0; i < 3; i++) {
      Transaction copy = banks.asia.beginReadCommitted();
      put(copy, chen, done(get(copy, false, amy)).get(0));
      done(commit(copy));

      assertThat(copy.roundTrips()).isEqualTo(i == 0 ? 2 : 1);
    }
  }

  /** Otherwise a cut between the two times would keep the copy, and revert the original. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void commit_readCommittedHasReadFromAFasterClock_takesALaterTime(int partitions) {
    banks.eu.offsetMillis = 400;
    HlcTimestamp original = done(commit(transfer(banks.eu, ann, amy))).time();
    Transaction copy = banks.eu.begin(/* waivesStandbys= */ true, /* isReadCommitted= */ true);
    done(get(copy, false, amy));
    IntStream.range(0, partitions)
        .forEach(i -> put(copy, banks.account(TwoRegions.ASIA, i, 0), 11));

    assertThat(done(commit(copy)).time()).isGreaterThan(original);
  }

  @Test
  void commit_homeHasMovedSinceAWrite_placesItsKeyAgain() {
    Transaction before = banks.asia.begin();
    Transaction across = banks.asia.begin();
    put(before, ann, 1);
    put(across, amy, 2);

    loseEurope();
    put(across, bob, 3);
    done(commit(before));
    done(commit(across));

    assertThat(inAsia(ann, amy, bob)).containsExactly(1L, 2L, 3L);
  }

  @Test
  void lock_homeHasMovedSinceTheKeyWasPlaced_asksTheHeir() throws RefusedException {
    PlacedKey placed = place(ann);

    loseEurope();
    Transaction reader = banks.asia.begin();

    assertThat(amounts(done(reader.lock(List.of(placed), banks.deadline())))).containsExactly(10L);
    reader.rollBack();
  }

  @Test
  void lock_rowHasLeftTheDomainSinceTheKeyWasPlaced_isRefused() throws RefusedException {
    PlacedKey placed = place(ann);
    loseEurope();
    returnEurope();
    Directory free = banks.directory;
    SortedMap<DomainName, ResidencyDomain> domains = new TreeMap<>();
    for (Region region : free.regions().keySet()) {
      DomainName name = new DomainName(region.name());
      domains.put(name, new ResidencyDomain(name, new TreeSet<>(List.of(region))));
    }
    TableSpec bound =
        placed.table().with(placed.table().placement().withResidencyByHome(domains.keySet()));
    SortedMap<TableName, TableSpec> tables = new TreeMap<>(free.tables());
    tables.put(bound.name(), bound);
    banks.directory =
        new Directory(
            free.version() + 1, free.cluster(), free.regions(), tables, domains, free.overrides());
    Transaction reader = banks.eu.begin();

    assertThat(codeOf(reader.lock(List.of(placed), banks.deadline())))
        .isEqualTo(RefusalCode.NOT_HOME);
    reader.rollBack();
  }

  @Test
  void rows_whileTheCutIsOpen_areNotServed() {
    cutOffEurope();
    banks.failOverEurope();

    assertThat(codeOf(get(banks.asia.begin(), false, ann))).isEqualTo(RefusalCode.HOME_MOVING);
    assertThat(inAsia(chen)).containsExactly(10L);
    endCut();
  }

  @Test
  void scan_otherTableChangesWhileTheFailoverIsOpen_commits() {
    loseEurope();
    Transaction writer = banks.asia.begin();
    assertThat(scan(writer, 0)).hasSize(4);
    put(writer, chen, 4);

    banks.raiseHomeVersion();
    done(commit(writer));

    assertThat(inAsia(chen)).containsExactly(4L);
  }

  @Test
  void readAsOf_timeBetweenCutAndItsEnd_isRefused() {
    HlcTimestamp before = done(commit(transfer(banks.eu, ann, bob))).time();
    banks.pass(Duration.ofSeconds(1));
    banks.unlinked.add(banks.eu.replicas.get(1));
    HlcTimestamp torn = done(commit(transfer(banks.eu, ann, bob))).time();
    banks.pass(Duration.ofSeconds(1));

    loseEurope();

    assertThat(done(asOf(bob, before)).document()).contains(money(11));
    assertThat(codeOf(asOf(ann, torn))).isEqualTo(RefusalCode.HISTORY_GONE);
  }

  @Test
  void get_afterReadingWhatTheCutTookBack_fails() {
    banks.unlinked.add(banks.eu.replicas.get(1));
    done(commit(transfer(banks.eu, ann, bob)));
    Transaction reader = banks.asia.begin();
    assertThat(done(get(reader, false, ann))).containsExactly(9L);

    loseEurope();

    assertThat(codeOf(get(reader, false, bob))).isEqualTo(RefusalCode.TRANSACTION_CONFLICT);
  }

  @Test
  void cut_historyIsGone_waitsUntilAllIsKept() {
    banks.unlinked.add(banks.eu.replicas.get(1));
    done(commit(transfer(banks.eu, ann, bob)));
    banks.pass(Duration.ofSeconds(1));
    banks.asia.replicas.get(0).store().history().purge(1);
    cutOffEurope();
    banks.failOverEurope();
    assertThat(banks.advanceCut()).isEmpty();

    assertThat(banks.advanceCut().orElseThrow().message()).contains("--keep-all");
    banks.publish(banks.openCut().withTime(HlcTimestamp.MAX));
    assertThat(banks.advanceCut()).isEmpty();

    assertThat(inAsia(ann, bob)).containsExactly(9L, 10L);
  }

  @Test
  void cut_heirIsNewAndLacksItsFirstCopy_waitsUntilAllIsKept() {
    try (TwoBanks young = new TwoBanks()) {
      young.unlinked.addAll(young.eu.replicas);
      young.failOverEurope();
      young.markAsiaAsNew();

      assertThat(young.advanceCut())
          .hasValueSatisfying(why -> assertThat(why.message()).contains("is new", "--keep-all"));
      young.publish(young.openCut().withTime(HlcTimestamp.MAX));
      young.markAsiaAsNew();
      assertThat(young.advanceCut()).isEmpty();
    }
  }

  @Test
  void concernAll_anotherPartitionLags_isNotConfirmed() {
    banks.unlinked.add(banks.eu.replicas.get(1));

    var commit = transfer(banks.eu, ann, amy).commit(WriteConcern.ALL, banks.deadline());
    banks.pass(Duration.ofSeconds(2));
    assertThat(commit).isNotDone();

    banks.unlinked.clear();
    done(commit);
    loseEurope();
    assertThat(inAsia(ann, amy)).containsExactly(9L, 11L);
  }

  @ParameterizedTest
  @CsvSource({"true,true", "true,false", "false,true", "false,false"})
  void commitOverRegions_cutIsBeforeIt_isCompleted(boolean isPrimaryLost, boolean hasArrived) {
    banks.unlinked.addAll(banks.eu.replicas.subList(hasArrived ? 1 : 0, 2));
    done(commit(transfer(isPrimaryLost ? banks.eu : banks.asia, ann, chen)));
    banks.pass(Duration.ofSeconds(5));

    loseEurope();

    assertThat(inAsia(ann, chen)).containsExactly(9L, 11L);
    returnEurope();
    assertThat(conflicts()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"true,true", "true,false", "false,true", "false,false"})
  void commitOverRegions_completedAndThenOverwritten_hasNoRecord(
      boolean isPrimaryLost, boolean isDeletion) {
    banks.unlinked.addAll(banks.eu.replicas);
    Transaction writer = (isPrimaryLost ? banks.eu : banks.asia).begin();
    done(
        writer.write(
            name(ann), Optional.of(money(9)).filter(any -> !isDeletion), banks.deadline()));
    put(writer, chen, 11);
    done(commit(writer));
    write(banks.eu, ann, 8); // This one is lost.

    loseEurope();
    write(banks.asia, ann, 500);
    returnEurope();

    assertThat(inAsia(ann, chen)).containsExactly(500L, 11L);
    assertThat(conflicts(banks.asia)).isEqualTo(1);
    assertThat(conflicts(banks.eu)).isEqualTo(1);
  }

  /** Europe learns the verdict only when it returns, before or after it gets the heir's rows. */
  @ParameterizedTest
  @CsvSource({"true", "false"})
  void commitOverRegions_onlyPreparedInEuropeAndThenOverwritten_hasNoRecord(boolean areRowsFirst) {
    Transaction transfer = transfer(banks.eu, ann, chen);
    banks.network =
        call ->
            call instanceof Call.Conclude last
                    && last.command() instanceof TransactionCommand.Decide
                ? Fate.REFUSE
                : Fate.DELIVER;
    banks.unlinked.addAll(banks.eu.replicas);
    var _ = commit(transfer);
    banks.pass(Duration.ofSeconds(1));

    loseEurope();
    if (!areRowsFirst) {
      banks.unlinked.addAll(banks.asia.replicas);
    }
    write(banks.asia, ann, 500);
    banks.pass(Duration.ofSeconds(1));
    banks.heal();
    banks.pass(Duration.ofSeconds(5));
    returnEurope();

    assertThat(inAsia(ann, chen)).containsExactly(500L, 11L);
    assertThat(conflicts(banks.asia) + conflicts(banks.eu)).isZero();
  }

  /** A node that has not heard of the failover would then forget a verdict that the heir needs. */
  @Test
  void awaitStandbys_regionIsFailedOver_confirmsNothing() {
    banks.failOverEurope();

    var reply =
        banks.eu.transactions.serve(0, new Call.AwaitStandbys(HlcTimestamp.MAX), banks.deadline());

    assertThat(codeOf(reply)).isEqualTo(RefusalCode.HOME_MOVING);
  }

  @Test
  void commitsOverRegions_writeOneRowBlindly_areCompletedInTheirOrder() {
    banks.unlinked.addAll(banks.eu.replicas);
    List<Transaction> writers = List.of(banks.eu.begin(), banks.eu.begin());
    for (int i = 1; i >= 0; i--) {
      put(writers.get(i), ann, i);
      put(writers.get(i), chen, i);
      done(commit(writers.get(i)));
    }

    loseEurope();

    assertThat(inAsia(ann, chen)).containsExactly(0L, 0L);
  }

  /** The logged calls between the regions are PREPARE, INTENT, and COMMIT at the deputy. */
  @ParameterizedTest
  @CsvSource({"true,0", "true,1", "true,2", "true,3", "false,0", "false,1", "false,2", "false,3"})
  void commitOverRegions_europeFailsAfterSoManyCalls_isAllOrNothing(
      boolean isPrimaryLost, int delivered) {
    Transaction transfer = transfer(isPrimaryLost ? banks.eu : banks.asia, ann, chen);
    AtomicInteger calls = new AtomicInteger();
    banks.network =
        call ->
            call.isLogged() && calls.getAndIncrement() >= delivered ? Fate.REFUSE : Fate.DELIVER;
    var _ = commit(transfer);
    banks.pass(Duration.ofSeconds(1)); // The links deliver what Europe has written.

    loseEurope();

    List<Long> expected =
        delivered >= (isPrimaryLost ? 3 : 2) ? List.of(9L, 11L) : List.of(10L, 10L);
    assertThat(inAsia(ann, chen)).isEqualTo(expected);
    returnEurope();
    assertThat(inAsia(ann, chen)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"true,3", "true,4", "false,3", "false,4"})
  void commitOverRegions_readsWhatACutCouldRevert_isRefused(boolean isPrimaryLost, int level) {
    banks.formatLevel = level;
    banks.unlinked.add(banks.eu.replicas.get(1));
    done(commit(transfer(banks.eu, bob, ann)));

    Outcome<Transaction.Committed> spent =
        banks.await(commit(transfer(isPrimaryLost ? banks.eu : banks.asia, ann, chen)));

    assertThat(((Outcome.Refused<?>) spent).refusal().message())
        .contains(TwoRegions.ASIA + " lacks writes of " + TwoRegions.EU);
    loseEurope();
    assertThat(inAsia(ann, bob, chen)).containsExactly(10L, 10L, 10L);
  }

  private void write(TwoBanks.Node region, String account, long amount) {
    Transaction writer = region.begin();
    put(writer, account, amount);
    done(commit(writer));
  }

  private CompletableFuture<Outcome<ReadAnswer>> asOf(String account, HlcTimestamp time) {
    return banks.asia.gateway.read(
        new ReadRequest(
            GatewayFixture.header(),
            TwoBanks.ACCOUNTS,
            new KeyForm.Text(account),
            Optional.of(ReadLevel.asOf(time))),
        banks.deadline());
  }

  private long conflicts() {
    return conflicts(banks.asia);
  }

  private long conflicts(TwoBanks.Node region) {
    return region.replicas.stream()
        .mapToLong(replica ->
            replica
                .records()
                .conflicts(1, Optional.empty(), 1_000)
                .toOptional()
                .orElseThrow()
                .size())
        .sum();
  }
}
