package dev.isochrone.client;

import static dev.isochrone.client.FakeTransactions.Reaction.ACCEPT;
import static dev.isochrone.client.FakeTransactions.Reaction.BREAK_STREAM;
import static dev.isochrone.client.FakeTransactions.Reaction.CONFLICT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.api.v1.Statement;
import dev.isochrone.api.v1.TransactionRequest;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.WriteConcern;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Where the client runs transactions, and when it repeats them. */
class TransactTest {
  private static final KeyForm BOSTON = KeyForm.of("US", 1);

  private final FakeCluster cluster = FakeCluster.start();
  private final IsochroneClient client = cluster.connect();
  private final Table cities = client.table("cities");
  private final FakeTransactions leader = cluster.node("us-1").transactions();
  private final FakeTransactions follower = cluster.node("us-2").transactions();
  private int runs;

  TransactTest() throws Exception {}

  @AfterEach
  void stop() {
    client.close();
    cluster.close();
  }

  private void readAndWrite(Transaction tx) throws RefusedException {
    runs++;
    tx.put(cities, BOSTON, tx.get(cities, BOSTON).orElse(Document.EMPTY));
  }

  @Test
  void transact_twice_sendsTwoRequestsEachToTheRowsHome_onOneStream() throws Exception {
    client.transact(this::readAndWrite);
    client.transact(this::readAndWrite);

    assertThat(leader.requests)
        .map(request ->
            request.getStatementList().stream().map(Statement::getStatementCase).toList())
        .hasToString("[[BEGIN, GET], [PUT, COMMIT], [BEGIN, GET], [PUT, COMMIT]]");
    assertThat(leader.streams).hasValue(1);
  }

  @Test
  void transact_homeNodesLeaveBeforeFirstRequest_asksNeitherOfThem() throws Exception {
    int newPort = cluster.node("eu-3").endpoint().port();
    List.of("us-1", "us-2").forEach(id -> cluster.move(id, newPort));

    client.transact(tx -> {
      tx.put(cities, BOSTON, Document.EMPTY);
      cluster.publish(2, 1);
      assertThat(client.refreshDirectory().version()).isEqualTo(2);
    });

    assertThat(leader.requests).isEmpty();
    assertThat(follower.requests).isEmpty();
  }

  @Test
  void transact_conflict_repeatsWithLocks() throws Exception {
    leader.script.addAll(List.of(ACCEPT, CONFLICT));

    assertThat(client.transact(this::readAndWrite).attempts()).isEqualTo(2);

    assertThat(leader.requests)
        .map(request -> request.getStatement(0))
        .filteredOn(Statement::hasBegin)
        .map(first -> first.getBegin().getLocksAll())
        .containsExactly(false, true);
  }

  @Test
  void transact_withWaiver_sendsItInEachAttempt() throws Exception {
    leader.script.addAll(List.of(ACCEPT, CONFLICT));

    client.transact(Transaction.Options.WAIVE_STANDBYS, this::readAndWrite);
    client.transact(this::readAndWrite);

    assertThat(leader.requests)
        .map(request -> request.getStatement(0))
        .filteredOn(Statement::hasBegin)
        .map(first -> first.getBegin().getWaivesStandbys())
        .containsExactly(true, true, false);
  }

  @Test
  void transact_nodeIsDown_beginsAtAnotherWithoutRepeating() throws Exception {
    cluster.crash("us-1");

    client.transact(this::readAndWrite);

    assertThat(runs).isEqualTo(1);
    assertThat(follower.requests).hasSize(2);
  }

  @Test
  void transact_gatewayIsLostBeforeTheCommit_repeatsAtAnother() throws Exception {
    leader.script.addAll(List.of(ACCEPT, BREAK_STREAM));

    client.transact(tx -> {
      readAndWrite(tx);
      tx.flush();
    });

    assertThat(runs).isEqualTo(2);
    assertThat(follower.requests).hasSize(3);
  }

  @Test
  void transact_gatewayIsLostDuringTheCommit_isUnknownAndNotRepeated() {
    leader.script.addAll(List.of(ACCEPT, BREAK_STREAM, BREAK_STREAM));

    assertThatThrownBy(() -> client.transact(this::readAndWrite))
        .hasMessageStartingWith("OUTCOME_UNKNOWN");

    assertThat(runs).isEqualTo(1);
  }

  @Test
  void transact_firstRequestCommitsAndIsLost_goesToNoOtherNode() {
    leader.script.add(BREAK_STREAM);

    assertThatThrownBy(() -> client.transact(tx -> tx.delete(cities, BOSTON)))
        .hasMessageStartingWith("OUTCOME_UNKNOWN");

    assertThat(follower.requests).isEmpty();
  }

  @Test
  void transact_bodyThrowsARefusalOfItsOwn_rollsBackAndIsNotRepeated() {
    RefusedException own = Refusal.of(RefusalCode.CONDITION_FAILED, "elsewhere").asException();

    assertThatThrownBy(() ->
            client.transact(tx -> {
              readAndWrite(tx);
              if (runs == 1) {
                throw own;
              }
            }))
        .isSameAs(own);

    assertThat(lastStatement().hasRollback()).isTrue();
  }

  @Test
  void commit_hasTheHighestConcernOfItsTables() throws Exception {
    client.transact(tx -> {
      tx.delete(cities.with(WriteConcern.regions(2)), BOSTON);
      tx.delete(cities, BOSTON);
    });

    assertThat(lastStatement().getCommit().getConcern().getCount()).isEqualTo(2);
  }

  private Statement lastStatement() {
    TransactionRequest last = leader.requests.get(leader.requests.size() - 1);
    return last.getStatement(last.getStatementCount() - 1);
  }
}
