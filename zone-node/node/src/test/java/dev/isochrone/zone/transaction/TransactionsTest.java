package dev.isochrone.zone.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadRequest;
import dev.isochrone.model.request.RowWrite;
import dev.isochrone.model.request.TransactionLimits;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.request.WriteRequest;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.placement.Departure;
import dev.isochrone.server.Stalls;
import dev.isochrone.wire.cluster.Stall;
import dev.isochrone.zone.gateway.GatewayFixture;
import dev.isochrone.zone.partition.TwoRegions;
import dev.isochrone.zone.partition.homes.OwnershipCommand;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.partition.transaction.TransactionCommand;
import dev.isochrone.zone.transaction.TwoBanks.Fate;
import dev.isochrone.zone.transaction.coordinator.Transaction;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.CallCodec;
import dev.isochrone.zone.transaction.protocol.OpenTransaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The traces that transactions must survive. */
class TransactionsTest extends BankFixture {
  @Test
  void commit_withinOnePartition_isOneLogEntry() {
    long before = banks.eu.replicas.get(0).metadata().applied().index();

    done(commit(transfer(banks.eu, ann, amy)));

    assertThat(banks.eu.replicas.get(0).metadata().applied().index()).isEqualTo(before + 1);
    assertThat(balances(ann, amy)).containsExactly(9L, 11L);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void commit_overTwoRegions_takesTwoRoundTrips(boolean waives) {
    Transaction transfer = transfer(banks.eu.begin(waives), ann, chen);
    assertThat(transfer.roundTrips()).isEqualTo(1);
    banks.network = call -> Fate.DELAY;

    done(commit(transfer));

    assertThat(transfer.roundTrips()).isEqualTo(3);
    assertThat(balances(ann, chen)).containsExactly(9L, 11L);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void commit_replyBeforeTheNextCallLeaves_countsBothAsOneRoundTrip(boolean waives) {
    Transaction transfer = transfer(banks.eu.begin(waives), ann, chen);
    put(transfer, banks.account(TwoRegions.ASIA, 1, 0), 7);
    int ofReads = transfer.roundTrips();

    done(commit(transfer));

    assertThat(transfer.roundTrips()).isEqualTo(ofReads + 2);
  }

  @ParameterizedTest
  @CsvSource({"3, 4", "4, 2"})
  void commit_freshRowsInFourPartitions_takesTheRoundTripsOfItsLevel(int level, int roundTrips) {
    banks.formatLevel = level;
    String dai = banks.account(TwoRegions.ASIA, 1, 0);
    done(commit(transfer(banks.asia, ann, chen)));
    Transaction transfer = transfer(banks.eu, ann, chen);
    assertThat(scan(transfer, 0)).hasSize(4);
    int ofReads = transfer.roundTrips();
    List.of(bob, dai).forEach(account -> put(transfer, account, 7));
    banks.network = call -> Fate.DELAY;

    done(commit(transfer));

    assertThat(transfer.roundTrips()).isEqualTo(ofReads + roundTrips);
    assertThat(banks.asia.replicas).noneMatch(each -> each.transactions().hasPrepares());
    assertThat(balances(ann, chen, bob, dai)).containsExactly(8L, 12L, 7L, 7L);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void commit_writeSkew_failsTheSecond(boolean isOnePartition) {
    String other = isOnePartition ? amy : chen;
    Transaction first = banks.eu.begin();
    Transaction second = banks.asia.begin();
    List.of(first, second).forEach(each -> done(get(each, false, ann, other)));
    put(first, ann, 0);
    put(second, other, 0);

    done(commit(first));

    assertThat(codeOf(commit(second))).isEqualTo(RefusalCode.TRANSACTION_CONFLICT);
    assertThat(balances(ann, other)).containsExactly(0L, 10L);
  }

  @Test
  void readCommitted_seesEachCommitAndItsOwnWrites_andValidatesNoPlainRead() {
    Transaction reader = banks.eu.beginReadCommitted();
    assertThat(done(get(reader, false, ann, chen))).containsExactly(10L, 10L);
    assertThat(scan(reader, 2)).containsOnly(10L);
    put(reader, bob, 7);

    done(commit(transfer(banks.asia, ann, chen)));

    assertThat(done(get(reader, false, ann, chen, bob))).containsExactly(9L, 11L, 7L);
    assertThat(scan(reader, 2)).containsExactlyInAnyOrder(9L, 10L, 7L, 11L);
    done(commit(transfer(banks.asia, ann, chen)));
    put(reader, ann, done(get(reader, true, ann)).get(0) + 100);
    done(commit(reader));
    assertThat(balances(ann, bob)).containsExactly(108L, 7L);
  }

  @Test
  void readCommitted_commitBetweenPages_isNotInTheScan() {
    Transaction reader = banks.eu.beginReadCommitted();
    Bytes resume = Bytes.EMPTY;
    List<Long> amounts = new ArrayList<>();
    do {
      Transaction.Page page =
          done(reader.scan(TwoBanks.ACCOUNTS, ScanRange.ALL, resume, 1, banks.deadline()));
      amounts.addAll(amounts(page.rows()));
      resume = page.resume();
      done(commit(transfer(banks.eu, bob, chen)));
      assertThat(done(get(reader, false, bob)).get(0)).isLessThan(10);
    } while (!resume.isEmpty());
    done(commit(reader));

    assertThat(amounts).containsExactly(10L, 10L, 10L, 10L);
  }

  @Test
  void commit_rowHasAppearedInAScannedRange_fails() {
    Transaction counter = banks.eu.begin();
    put(counter, ann, scan(counter, 2).size());
    Transaction inserter = banks.asia.begin();
    put(inserter, banks.account(TwoRegions.ASIA, 1, 0), 1);
    done(commit(inserter));

    assertThat(codeOf(commit(counter))).isEqualTo(RefusalCode.TRANSACTION_CONFLICT);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 0})
  void scan_afterOwnWrites_showsThemOnceAndCommits(int pageRows) {
    Transaction writer = banks.eu.begin();
    String added = banks.account(TwoRegions.ASIA, 0, 1);
    put(writer, added, 1);
    put(writer, ann, 2);
    done(writer.write(name(bob), Optional.empty(), banks.deadline()));

    assertThat(scan(writer, pageRows)).containsExactlyInAnyOrder(1L, 2L, 10L, 10L);
    done(commit(writer));
  }

  @Test
  void scan_moreOwnWritesThanAPagePasses_showsEachOnce() {
    Transaction writer = banks.eu.begin();
    for (int id = 0; id < 20_000; id++) {
      String account = TwoRegions.EU + "/" + (1_000 + id);
      put(writer, account, 1);
      if (id % 2 == 0) {
        done(writer.write(name(account), Optional.empty(), banks.deadline()));
      }
    }

    assertThat(scan(writer, /* pageRows= */ 0).stream().mapToLong(amount -> amount).sum())
        .isEqualTo(10_040);
    writer.rollBack();
  }

  @Test
  void get_afterOthersHaveCommitted_staysAtItsSnapshotAndLogsNothing() {
    Transaction reader = banks.eu.begin();
    done(get(reader, false, amy, chen));
    done(commit(transfer(banks.asia, ann, chen)));
    banks.sent.clear();

    assertThat(done(get(reader, false, ann, chen))).containsExactly(10L, 10L);
    done(commit(reader));
    assertThat(banks.sent).noneMatch(Call::isLogged);
  }

  @Test
  void get_writeWasAcknowledgedByAClockThatIsAhead_seesIt() {
    banks.asia.offsetMillis = 400;
    Transaction writer = banks.asia.begin();
    put(writer, chen, 99);
    done(commit(writer));
    Transaction reader = banks.eu.begin();

    assertThat(done(get(reader, false, ann))).containsExactly(10L);
    assertThat(done(get(reader, false, chen))).containsExactly(99L);
  }

  @Test
  void get_newerRowWouldContradictAnEarlierRead_fails() {
    Transaction reader = banks.eu.begin();
    done(get(reader, false, ann));
    done(commit(transfer(banks.eu, ann, chen)));

    assertThat(codeOf(get(reader, false, chen))).isEqualTo(RefusalCode.TRANSACTION_CONFLICT);
    assertThat(reader.isOpen()).isFalse();
  }

  /** Without the entry, the next leader of Europe could write below the snapshot. */
  @Test
  void get_snapshotIsAheadOfALog_closesItThere() {
    banks.asia.offsetMillis = 400;
    Transaction writer = banks.asia.begin();
    put(writer, chen, 99);
    HlcTimestamp written = done(commit(writer)).time();

    done(get(banks.eu.begin(), false, ann, chen));

    assertThat(banks.eu.replicas.get(0).metadata().time().closed()).isGreaterThan(written);
  }

  @Test
  void reads_whileOnlyThePrimaryHasApplied_waitForTheOther() {
    Transaction transfer = transfer(banks.eu.begin(/* waivesStandbys= */ true), ann, chen);
    banks.network = call -> call instanceof Call.Conclude ? Fate.HOLD : Fate.DELIVER;
    var commit = commit(transfer);
    assertThat(balances(ann)).containsExactly(9L);

    var inTransaction = get(banks.eu.begin(), false, chen);
    var strong =
        banks.asia.gateway.read(
            new ReadRequest(
                GatewayFixture.header(),
                TwoBanks.ACCOUNTS,
                new KeyForm.Text(chen),
                Consistency.STRONG),
            banks.deadline());
    assertThat(List.of(commit, inTransaction, strong)).noneMatch(CompletableFuture::isDone);
    banks.heal();

    assertThat(done(inTransaction)).containsExactly(11L);
    assertThat(done(strong).document()).contains(money(11));
    done(commit);
  }

  @Test
  void lock_ofAHotRow_isGrantedInTurn() {
    List<Transaction> writers = Stream.generate(banks.asia::begin).limit(5).toList();
    List<CompletableFuture<Outcome<List<Long>>>> reads =
        writers.stream().map(writer -> get(writer, true, ann)).toList();
    banks.pass(Duration.ofSeconds(3));

    for (int i = 0; i < writers.size(); i++) {
      assertThat(reads.subList(i + 1, reads.size())).noneMatch(CompletableFuture::isDone);
      assertThat(done(reads.get(i))).containsExactly(10L + i);
      put(writers.get(i), ann, 11L + i);
      done(commit(writers.get(i)));
    }
  }

  @Test
  void put_ofALockedRow_waitsForTheHolder() {
    Transaction holder = transfer(banks.eu, ann, amy);
    var plain =
        banks.eu.gateway.write(
            new WriteRequest(
                GatewayFixture.header(),
                TwoBanks.ACCOUNTS,
                List.of(
                    new RowWrite(
                        new KeyForm.Text(ann), Optional.of(money(50)), Condition.None.NONE))),
            banks.deadline());

    done(commit(holder));
    done(plain);

    assertThat(balances(ann, amy)).containsExactly(50L, 11L);
  }

  @Test
  @Tag("ci")
  void puts_queuedBehindAHolderAndRefusedAtOnce_allEnd() {
    Transaction holder = transfer(banks.eu, ann, amy);
    RowWrite deletion =
        new RowWrite(new KeyForm.Text(ann), Optional.empty(), Condition.Absent.ABSENT);
    WriteRequest request =
        new WriteRequest(GatewayFixture.header(), TwoBanks.ACCOUNTS, List.of(deletion));
    var puts =
        Stream.generate(() -> banks.eu.gateway.write(request, banks.deadline()))
            .limit(5_000)
            .toList();

    holder.rollBack();

    assertThat(puts).allMatch(put -> put.isDone() && !put.isCompletedExceptionally());
  }

  @Test
  void get_missingRowAndHistoryBeginsAfterTheLastWrite_findsNothing() {
    banks.pass(Duration.ofSeconds(1));
    PartitionReplica idle = banks.eu.replicas.get(0);
    idle.log(new TransactionCommand.Mark(), HlcTimestamp.MIN).join();
    idle.store().historyLog().raiseFloor(1, idle.metadata().time().closed());
    Transaction reader = banks.eu.begin();

    var rows =
        done(
            reader.get(List.of(name(banks.account(TwoRegions.EU, 0, 2))), false, banks.deadline()));

    assertThat(rows.get(0).document()).isEmpty();
  }

  @Test
  void lock_inACycleOverRegions_endsOnlyTheYoungest() {
    List<String> accounts = List.of(ann, chen, bob);
    List<Transaction> ring = new ArrayList<>();
    for (TwoBanks.Node node : List.of(banks.eu, banks.asia, banks.eu)) {
      banks.pass(Duration.ofMillis(50));
      ring.add(node.begin());
    }
    IntStream.range(0, 3).forEach(i -> done(get(ring.get(i), true, accounts.get(i))));
    var waits =
        IntStream.range(0, 3)
            .mapToObj(i -> get(ring.get(i), true, accounts.get((i + 1) % 3)))
            .toList();

    assertThat(codeOf(waits.get(2))).isEqualTo(RefusalCode.DEADLOCK);
    for (int i = 1; i >= 0; i--) {
      done(waits.get(i));
      done(commit(ring.get(i)));
    }
  }

  @Test
  void commit_inOnePhaseAndItsAnswerIsLost_takesEffectOnce() {
    Transaction transfer = transfer(banks.asia, ann, amy);
    banks.network =
        call ->
            call instanceof Call.Write write && !write.isRepeated()
                ? Fate.LOSE_REPLY
                : Fate.DELIVER;

    done(commit(transfer));

    assertThat(balances(ann, amy)).containsExactly(9L, 11L);
  }

  @Test
  void commit_answersOfBothDecisionsAreLost_isConfirmedByTheirRepetition() {
    Transaction transfer = transfer(banks.asia, ann, bob);
    Set<Call> seen = new HashSet<>();
    banks.network =
        call -> call instanceof Call.Conclude && seen.add(call) ? Fate.LOSE_REPLY : Fate.DELIVER;

    done(commit(transfer));

    assertThat(balances(ann, bob)).containsExactly(9L, 11L);
  }

  @Test
  void commit_answerOfAPrepareIsLost_abortsWithoutSendingItAgain() {
    Transaction transfer = transfer(banks.eu.begin(/* waivesStandbys= */ true), ann, chen);
    banks.network = call -> call instanceof Call.Prepare ? Fate.LOSE_REPLY : Fate.REFUSE;

    assertThat(codeOf(commit(transfer))).isEqualTo(RefusalCode.TRANSACTION_CONFLICT);

    assertThat(banks.sent).filteredOn(Call.Prepare.class::isInstance).hasSize(1);
    banks.heal();
    assertThat(balances(ann, chen)).containsExactly(10L, 10L);
  }

  /** The calls are two PREPAREs, COMMIT, DECIDE and FORGET. The held one arrives after recovery. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4})
  void coordinator_diesAfterSoManyCalls_leavesAllOrNothingWithinSeconds(int delivered) {
    Transaction transfer = transfer(banks.asia, ann, bob);
    AtomicInteger calls = new AtomicInteger();
    banks.network =
        call -> call.isLogged() && calls.getAndIncrement() >= delivered ? Fate.HOLD : Fate.DELIVER;
    var commit = commit(transfer);
    banks.asia.isDead = true;

    banks.pass(Duration.ofSeconds(4));

    assertThat(banks.eu.isClean()).isTrue();
    List<Long> recovered = balances(ann, bob);
    assertThat(recovered).isEqualTo(delivered > 2 ? List.of(9L, 11L) : List.of(10L, 10L));
    banks.asia.isDead = false;
    banks.heal();
    boolean isCommitted = banks.await(commit) instanceof Outcome.Done<?>;
    assertThat(isCommitted).isEqualTo(delivered != 1 && delivered != 2);
    assertThat(balances(ann, bob)).isEqualTo(isCommitted ? List.of(9L, 11L) : recovered);
  }

  @Test
  void commit_slowButItsCoordinatorAnswers_isNotAborted() {
    Transaction transfer = transfer(banks.asia, ann, bob);
    banks.network = call -> call instanceof Call.Conclude ? Fate.HOLD : Fate.DELIVER;
    var commit = commit(transfer);

    banks.pass(Duration.ofSeconds(8));
    banks.heal();

    done(commit);
  }

  @Test
  void commit_otherRegionIsCutOffAfterItsPrepare_isInDoubtUntilItReturns() {
    Transaction transfer = transfer(banks.eu.begin(/* waivesStandbys= */ true), ann, chen);
    banks.network = call -> call instanceof Call.Prepare ? Fate.DELIVER : Fate.REFUSE;

    assertThat(codeOf(commit(transfer))).isEqualTo(RefusalCode.COMMITTED_NOT_APPLIED);
    banks.pass(Duration.ofMinutes(2));

    assertThat(banks.asia.transactions.list())
        .singleElement()
        .satisfies(open -> {
          assertThat(open.state()).isEqualTo(OpenTransaction.State.IN_DOUBT);
          assertThat(open.reason()).contains("partition 0 of eu-west");
        });
    assertThat(banks.asia.replicas.get(0).checkSplittable()).isPresent();
    banks.heal();
    assertThat(balances(ann, chen)).containsExactly(9L, 11L);
  }

  @Test
  void verdict_participantReturnsAfterADay_isStillThere() {
    Transaction transfer = transfer(banks.eu.begin(/* waivesStandbys= */ true), ann, chen);
    banks.network = call -> call instanceof Call.Prepare ? Fate.DELIVER : Fate.REFUSE;
    assertThat(codeOf(commit(transfer))).isEqualTo(RefusalCode.COMMITTED_NOT_APPLIED);

    banks.skip(Duration.ofDays(1));
    banks.pass(Duration.ofSeconds(5));
    banks.heal();

    assertThat(balances(ann, chen)).containsExactly(9L, 11L);
  }

  /** A conflict would make the client run the transaction a second time. */
  @Test
  void commit_repeatedAfterItsVerdictIsForgotten_hasAnUnknownOutcome() {
    Transaction transfer = transfer(banks.asia, ann, bob);
    AtomicInteger commits = new AtomicInteger();
    banks.network =
        call ->
            call instanceof Call.Conclude
                ? (commits.getAndIncrement() == 0 ? Fate.LOSE_REPLY : Fate.HOLD)
                : Fate.DELIVER;
    var commit = commit(transfer);
    banks.pass(Duration.ofSeconds(2));
    assertThat(banks.eu.isClean()).isTrue();
    for (int others = 0; others < 4_096; others++) { // The primary remembers so many decisions.
      done(commit(transfer(banks.eu, amy, bob)));
    }

    banks.heal();

    assertThat(codeOf(commit)).isEqualTo(RefusalCode.OUTCOME_UNKNOWN);
    assertThat(balances(ann)).containsExactly(9L);
  }

  @Test
  void prepare_itsPrimaryHasAbortedAndDeparted_isAborted() {
    Transaction transfer = transfer(banks.eu.begin(/* waivesStandbys= */ true), ann, chen);
    banks.network = call -> call instanceof Call.Prepare ? Fate.LOSE_REPLY : Fate.REFUSE;
    assertThat(codeOf(commit(transfer))).isEqualTo(RefusalCode.TRANSACTION_CONFLICT);
    PartitionReplica primary = banks.eu.replicas.get(0);
    Origin leaving = banks.directory.region(TwoRegions.EU).orElseThrow().origin();
    done(primary.propose(new OwnershipCommand.Depart(Departure.leaving(TwoRegions.EU, leaving))));
    assertThat(banks.asia.isClean()).isFalse();

    banks.heal();

    assertThat(done(get(banks.asia.begin(), false, chen))).containsExactly(10L);
  }

  @Test
  void pausePrepares_commitIsUnderWay_waitsForItAndRefusesNewOnesForAWhile() {
    Transaction first = transfer(banks.eu.begin(/* waivesStandbys= */ true), ann, chen);
    banks.network = call -> call instanceof Call.Conclude ? Fate.HOLD : Fate.DELIVER;
    var commit = commit(first);

    var paused = banks.asia.replicas.get(0).pausePrepares();

    assertThat(paused).isNotDone();
    banks.heal();
    done(commit);
    assertThat(paused).isCompletedWithValue(Optional.empty());
    assertThat(codeOf(commit(transfer(banks.eu, ann, chen))))
        .isEqualTo(RefusalCode.TRANSACTION_CONFLICT);
    banks.pass(Duration.ofSeconds(5));
    done(commit(transfer(banks.eu, ann, chen)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void commit_diskIsFull_namesItAndHasNoEffect(boolean isAtThePrimary) {
    Transaction transfer = transfer(banks.eu, ann, chen);
    (isAtThePrimary ? banks.eu : banks.asia).isDiskFull = true;

    assertThat(banks.await(commit(transfer)).<String>fold(done -> "done", Refusal::message))
        .contains("the disk of the leader is full");

    assertThat(balances(ann, chen)).containsExactly(10L, 10L);
    Transaction deleter = banks.eu.begin();
    List.of(ann, chen)
        .forEach(row -> done(deleter.write(name(row), Optional.empty(), banks.deadline())));
    done(commit(deleter));
  }

  @Test
  void commit_disksFillAfterItsPrepares_endsOnThem() {
    Transaction transfer = transfer(banks.asia, ann, bob);
    banks.network = call -> call instanceof Call.Conclude ? Fate.HOLD : Fate.DELIVER;
    var commit = commit(transfer);

    banks.eu.isDiskFull = true;
    banks.heal();

    done(commit);
    assertThat(balances(ann, bob)).containsExactly(9L, 11L);
  }

  @Test
  void rollBackTo_savepoint_undoesOnlyLaterWrites() {
    Transaction writer = banks.eu.begin();
    put(writer, ann, 1);
    assertThat(writer.savepoint("a")).isEmpty();
    put(writer, ann, 2);
    assertThat(writer.savepoint("b")).isEmpty();
    put(writer, chen, 3);

    assertThat(writer.rollBackTo("a")).isEmpty();

    assertThat(writer.release("b")).isPresent();
    done(commit(writer));
    assertThat(balances(ann, chen)).containsExactly(1L, 10L);
  }

  @Test
  @Tag("ci")
  void write_pastTheLimit_isRefusedAndTheRestCommitsInParts() {
    Transaction writer = banks.asia.begin();
    Optional<Document> large = Optional.of(Document.of(Map.of("filler", "x".repeat(1_000_000))));
    IntStream.range(0, 33)
        .forEach(i -> done(writer.write(name("eu-west/" + (1_000 + i)), large, banks.deadline())));

    assertThat(codeOf(writer.write(name(ann), large, banks.deadline())))
        .isEqualTo(RefusalCode.TOO_LARGE);

    done(commit(writer));
    assertThat(banks.sent).allMatch(call -> CallCodec.encode(call).length() < 2 << 20);
    Transaction reader = banks.eu.begin();
    assertThat(
            done(reader.get(List.of(name("eu-west/1032")), false, banks.deadline()))
                .get(0)
                .document())
        .isEqualTo(large);
    assertThat(
            codeOf(
                get(
                    reader,
                    false,
                    IntStream.range(1_000, 1_033)
                        .mapToObj(i -> "eu-west/" + i)
                        .toArray(String[]::new))))
        .isEqualTo(RefusalCode.TOO_LARGE);
  }

  @Test
  void findBlockers_oldLocks_namesOnlyAHolderThatKeptAWriterWaiting() {
    Transaction holder = transfer(banks.eu, ann, amy);
    banks.pass(Stalls.PATIENCE.plusSeconds(1));
    assertThat(banks.eu.transactions.findBlockers()).isEmpty();

    Transaction writer = banks.eu.begin();
    var waiting = get(writer, true, ann);
    assertThat(banks.eu.transactions.findBlockers())
        .map(Stall::says)
        .singleElement()
        .asString()
        .contains(holder.id().toString(), "default.accounts");

    holder.rollBack();
    done(waiting);
    assertThat(banks.eu.transactions.findBlockers()).isEmpty();
    writer.rollBack();
  }

  @Test
  @Tag("ci")
  void transaction_tooOld_endsAndFreesItsLocks() {
    Transaction forgotten = transfer(banks.eu, ann, chen);

    banks.pass(TransactionLimits.AGE_MAX.plusSeconds(1));

    assertThat(codeOf(commit(forgotten))).isEqualTo(RefusalCode.TRANSACTION_ENDED);
    done(commit(transfer(banks.eu, ann, chen)));
  }

  @Test
  void begin_tooManyAreOpen_isRefused() {
    List<Transaction> open =
        Stream.generate(banks.eu::begin).limit(TransactionLimits.OPEN_MAX).toList();
    Transaction.Options options = new Transaction.Options(Optional.empty(), false);

    assertThat(banks.eu.transactions.coordinator().begin(options).toOptional()).isEmpty();
    open.forEach(Transaction::rollBack);
    assertThat(banks.eu.transactions.coordinator().begin(options).toOptional()).isPresent();
  }

  @Test
  void statement_tableIsNotTransactional_isRefusedAndTheTransactionGoesOn() {
    Transaction writer = transfer(banks.eu, ann, bob);

    var refused =
        writer.write(
            new Transaction.RowName(TwoBanks.PLAIN, new KeyForm.Text(ann)),
            Optional.empty(),
            banks.deadline());

    assertThat(codeOf(refused)).isEqualTo(RefusalCode.NOT_SUPPORTED);
    done(commit(writer));
  }

  @Test
  void commit_concernOfMoreRegionsThanExist_isRefusedWithoutEffect() {
    assertThat(
            codeOf(transfer(banks.eu, ann, chen).commit(WriteConcern.regions(3), banks.deadline())))
        .isEqualTo(RefusalCode.INVALID_REQUEST);
    banks.unlinked.addAll(banks.eu.replicas);
    assertThat(codeOf(transfer(banks.eu, ann, chen).commit(WriteConcern.ALL, banks.deadline())))
        .isEqualTo(RefusalCode.TOO_FEW_REGIONS);

    assertThat(balances(ann, chen)).containsExactly(9L, 11L);
  }
}
