package dev.isochrone.zone.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Placement;
import dev.isochrone.zone.partition.TwoRegions;
import dev.isochrone.zone.transaction.coordinator.Transaction;
import dev.isochrone.zone.transaction.protocol.PlacedKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/**
 * Four accounts of 10. Ann and Amy share a partition in Europe, Bob has the other one, and Chen is
 * in Asia.
 */
abstract class BankFixture {
  final TwoBanks banks;
  final String ann;
  final String amy;
  final String bob;
  final String chen;

  BankFixture() {
    this(new TwoBanks());
  }

  BankFixture(TwoBanks banks) {
    this.banks = banks;
    this.ann = banks.account(TwoRegions.EU, 0, 0);
    this.amy = banks.account(TwoRegions.EU, 0, 1);
    this.bob = banks.account(TwoRegions.EU, 1, 0);
    this.chen = banks.account(TwoRegions.ASIA, 0, 0);
  }

  @BeforeEach
  void openAccounts() {
    Transaction first = banks.eu.begin();
    List.of(ann, amy, bob, chen).forEach(account -> put(first, account, 10));
    done(commit(first));
    banks.pass(Duration.ofSeconds(3));
    banks.sent.clear();
  }

  @AfterEach
  void nothingIsLeft() {
    banks.heal();
    banks.unlinked.clear();
    banks.pass(Duration.ofSeconds(5));
    assertThat(List.of(banks.eu, banks.asia)).allMatch(TwoBanks.Node::isClean);
    banks.close();
  }

  /** Locks both accounts, and moves 1. The caller commits. */
  Transaction transfer(TwoBanks.Node node, String from, String to) {
    return transfer(node.begin(), from, to);
  }

  Transaction transfer(Transaction transfer, String from, String to) {
    List<Long> before = done(get(transfer, true, from, to));
    put(transfer, from, before.get(0) - 1);
    put(transfer, to, before.get(1) + 1);
    return transfer;
  }

  Transaction pinned() {
    Transaction reader = banks.eu.begin();
    done(
        reader.pin(
            reader.newView(),
            Set.of(banks.eu.region.origin(), banks.asia.region.origin()),
            banks.deadline()));
    return reader;
  }

  List<Long> balances(String... accounts) {
    Transaction reader = banks.eu.begin();
    List<Long> balances = done(get(reader, false, accounts));
    done(commit(reader));
    return balances;
  }

  CompletableFuture<Outcome<List<Long>>> get(
      Transaction transaction, boolean lock, String... accounts) {
    return transaction
        .get(Stream.of(accounts).map(BankFixture::name).toList(), lock, banks.deadline())
        .thenApply(outcome -> outcome.map(BankFixture::amounts));
  }

  List<Long> scan(Transaction transaction, int pageRows) {
    List<Long> amounts = new ArrayList<>();
    Bytes resume = Bytes.EMPTY;
    do {
      Transaction.Page page =
          done(
              transaction.scan(
                  TwoBanks.ACCOUNTS, ScanRange.ALL, resume, pageRows, banks.deadline()));
      amounts.addAll(amounts(page.rows()));
      resume = page.resume();
    } while (!resume.isEmpty());
    return amounts;
  }

  void put(Transaction transaction, String account, long amount) {
    done(transaction.write(name(account), Optional.of(money(amount)), banks.deadline()));
  }

  CompletableFuture<Outcome<Transaction.Committed>> commit(Transaction transaction) {
    return transaction.commit(WriteConcern.HOME, banks.deadline());
  }

  void cutOffEurope() {
    banks.network = call -> TwoBanks.Fate.REFUSE;
    banks.unlinked.addAll(banks.eu.replicas);
  }

  void loseEurope() {
    cutOffEurope();
    banks.failOverEurope();
    endCut();
  }

  void endCut() {
    assertThat(banks.advanceCut()).isEmpty();
    banks.pass(Duration.ofSeconds(4));
    assertThat(banks.advanceCut()).isEmpty();
  }

  void returnEurope() {
    banks.heal();
    banks.unlinked.clear();
    banks.pass(Duration.ofSeconds(5));
  }

  List<Long> inAsia(String... accounts) {
    Transaction reader = banks.asia.begin();
    List<Long> balances = done(get(reader, false, accounts));
    done(commit(reader));
    return balances;
  }

  PlacedKey place(String account) {
    TableSpec table = banks.directory.table(TwoBanks.ACCOUNTS).orElseThrow();
    Key key = new KeyForm.Text(account).in(table).toOptional().orElseThrow();
    return new PlacedKey(
        banks.directory,
        table,
        key,
        Placement.place(banks.directory, table, key).toOptional().orElseThrow());
  }

  static Transaction.RowName name(String account) {
    return new Transaction.RowName(TwoBanks.ACCOUNTS, new KeyForm.Text(account));
  }

  static Document money(long amount) {
    return Document.of(Map.of("amount", new Value.Int64(amount)));
  }

  static List<Long> amounts(List<Transaction.Row> rows) {
    return rows.stream()
        .map(row ->
            ((Value.Int64)
                    Objects.requireNonNull(row.document().orElseThrow().fields().get("amount")))
                .value())
        .toList();
  }

  @CanIgnoreReturnValue
  <T> T done(CompletableFuture<Outcome<T>> outcome) {
    return banks
        .await(outcome)
        .fold(
            value -> value,
            refusal -> {
              throw new AssertionError(refusal.code() + ": " + refusal.message());
            });
  }

  <T> RefusalCode codeOf(CompletableFuture<Outcome<T>> outcome) {
    return ((Outcome.Refused<T>) banks.await(outcome)).refusal().code();
  }
}
