package dev.isochrone.client;

import static dev.isochrone.client.FakeCluster.LYON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.assertj.core.api.InstanceOfAssertFactories.type;

import dev.isochrone.api.v1.RequestHeader;
import dev.isochrone.client.FakeNode.ReceivedRequest;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.RowWrite;
import dev.isochrone.model.request.WriteAnswer;
import io.grpc.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests repeated writes in a write session. */
@Timeout(120)
class SessionWritesTest {
  private static final Document NAME = Document.of(Map.of("name", new Value.Text("Lyon")));
  private static final KeyForm LYON_KEY = new KeyForm.Text(LYON);
  private static final Refusal UNKNOWN =
      Refusal.of(RefusalCode.OUTCOME_UNKNOWN, "the leader was lost");

  /** Simulates the log of the home partition: the executed sequences and the number of effects. */
  private final Set<Long> executed = ConcurrentHashMap.newKeySet();

  private final AtomicInteger effects = new AtomicInteger();

  private FakeCluster cluster;

  @BeforeEach
  void startCluster() throws IOException {
    cluster = FakeCluster.start();
  }

  @AfterEach
  void stopCluster() {
    cluster.close();
  }

  private void execute(ReceivedRequest write) {
    if (executed.add(write.header().getSequence())) {
      effects.incrementAndGet();
    }
  }

  @Test
  void writes_shareASession_andReportAnsweredSequences() throws Exception {
    try (IsochroneClient client = cluster.connect()) {
      Table cities = client.table("cities");
      cities.put(LYON, NAME);
      cities.get(LYON);
      cities.delete(LYON);
      cities.put(LYON, NAME);
    }

    assertThat(cluster.node("eu-1").requests())
        .extracting(
            it -> it.header().getSession(),
            it -> it.header().getSequence(),
            it -> it.header().getLowestUnanswered())
        .containsExactly(
            tuple(FakeNode.SESSION, 1L, 1L),
            tuple(0L, 0L, 0L),
            tuple(FakeNode.SESSION, 2L, 2L),
            tuple(FakeNode.SESSION, 3L, 3L));
  }

  @Test
  void write_serverCrashes_takesEffectOnce() throws Exception {
    cluster
        .node("eu-1")
        .defaultReaction(it -> {
          execute(it);
          it.node().close();
        });
    cluster
        .node("eu-2")
        .defaultReaction(it -> {
          execute(it);
          it.answer();
        });

    try (IsochroneClient client = cluster.connect()) {
      WriteAnswer written = client.table("cities").put(LYON, NAME);

      assertThat(written.header().served().node()).isEqualTo(new NodeId("eu-2"));
    }
    assertThat(cluster.requestCount("eu-1", "eu-2")).isEqualTo(2);
    assertThat(effects).hasValue(1);
  }

  @Test
  void writes_streamBreaks_takeEffectOnceEach() throws Exception {
    AtomicInteger received = new AtomicInteger();
    cluster
        .node("eu-1")
        .defaultReaction(it -> {
          int nth = received.incrementAndGet();
          if (nth % 3 > 0 || nth > 40) {
            execute(it); // The others are lost before they are executed.
          }
          if (nth == 40) {
            it.fail(Status.UNAVAILABLE);
          } else if (nth > 40) {
            it.answer();
          }
        });
    cluster.node("eu-2").defaultReaction(it -> it.refuse(notLeader("eu-1")));
    cluster.node("eu-3").defaultReaction(it -> it.refuse(notLeader("eu-1")));

    try (IsochroneClient client = cluster.connect()) {
      List<CompletableFuture<WriteAnswer>> all = new ArrayList<>();
      for (int i = 0; i < 40; i++) {
        all.add(client.table("cities").putAsync(LYON_KEY, NAME, Condition.None.NONE));
      }
      for (CompletableFuture<WriteAnswer> write : all) {
        write.get(60, TimeUnit.SECONDS);
      }
    }
    assertThat(receivedSequences("eu-1")).hasSize(40);
    assertThat(effects).hasValue(40);
  }

  @Test
  void write_outcomeUnknown_isRepeatedWithSameSequence() throws Exception {
    cluster.node("eu-1").then(it -> it.refuse(UNKNOWN));

    try (IsochroneClient client = cluster.connect()) {
      client.table("cities").put(LYON, NAME);
    }
    assertThat(cluster.requestCount("eu-1", "eu-2", "eu-3")).isEqualTo(2);
    assertThat(receivedSequences("eu-1", "eu-2", "eu-3")).containsExactly(1L);
  }

  @Test
  void write_leaderSilent_isSentToAnotherServer() throws Exception {
    cluster.node("eu-1").defaultReaction(it -> cluster.expireAttempt());

    try (IsochroneClient client = cluster.connect()) {
      WriteAnswer written = client.table("cities").put(LYON, NAME);

      assertThat(written.header().served().node()).isEqualTo(new NodeId("eu-2"));
    }
  }

  /** If all servers are slow, repeating the request does not make any of them faster. */
  @Test
  void write_slowLeaderAnswersLate_answerIsUsed() throws Exception {
    CompletableFuture<ReceivedRequest> first = overdueAtLeader();
    cluster.node("eu-2").defaultReaction(it -> first.join().answer());
    cluster.node("eu-3").defaultReaction(it -> {});

    try (IsochroneClient client = cluster.connect()) {
      WriteAnswer written = client.table("cities").put(LYON, NAME);

      assertThat(written.header().served().node()).isEqualTo(new NodeId("eu-1"));
    }
    assertThat(cluster.requestCount("eu-2")).isEqualTo(1);
  }

  /** Only a failed condition is stored with the sequence, so another attempt may still succeed. */
  @ParameterizedTest
  @EnumSource(names = {"SESSION_EXPIRED", "UNREAD"})
  void write_lateRefusalOfOneAttempt_isIgnored(RefusalCode code) throws Exception {
    CompletableFuture<ReceivedRequest> first = overdueAtLeader();
    cluster
        .node("eu-2")
        .defaultReaction(it -> {
          first.join().refuse(Refusal.of(code, ""));
          it.answer();
        });

    try (IsochroneClient client = cluster.connect()) {
      WriteAnswer written = client.table("cities").put(LYON, NAME);

      assertThat(written.header().served().node()).isEqualTo(new NodeId("eu-2"));
    }
  }

  /** The partition looks up the write's sequence first, so this refusal applies to all attempts. */
  @Test
  void write_lateConditionFailed_isReported() throws Exception {
    CompletableFuture<ReceivedRequest> first = overdueAtLeader();
    Refusal failed = Refusal.of(RefusalCode.CONDITION_FAILED, "exists");
    cluster.node("eu-2").defaultReaction(it -> first.join().refuse(failed));
    cluster.node("eu-3").defaultReaction(it -> {});

    try (IsochroneClient client = cluster.connect()) {
      assertRefused(
          RefusalCode.CONDITION_FAILED,
          () -> client.table("cities").put(LYON_KEY, NAME, Condition.Absent.ABSENT));
    }
  }

  @Tag("ci")
  @Test
  void write_staysUnknown_completesItsSequence() throws Exception {
    for (String node : List.of("eu-1", "eu-2", "eu-3")) {
      cluster.node(node).defaultReaction(it -> it.refuse(UNKNOWN));
    }

    try (IsochroneClient client = cluster.connect()) {
      Table cities = client.table("cities");
      cluster.shortenNextRequest(Duration.ofMillis(300));
      assertRefused(RefusalCode.OUTCOME_UNKNOWN, () -> cities.put(LYON, NAME));
      for (String node : List.of("eu-1", "eu-2", "eu-3")) {
        cluster.node(node).defaultReaction(ReceivedRequest::answer);
      }
      cities.put(LYON, NAME);
    }
    RequestHeader last = lastWrite().header();
    assertThat(last.getSequence()).isEqualTo(2);
    assertThat(last.getLowestUnanswered()).isEqualTo(2);
  }

  /**
   * After the unknown outcome the leader is gone, and the later refusals are about attempts without
   * effect.
   */
  @Tag("ci")
  @Test
  void write_unknownThenRefused_staysUnknown() throws Exception {
    cluster.node("eu-1").then(it -> it.refuse(UNKNOWN));
    for (String node : List.of("eu-1", "eu-2", "eu-3")) {
      cluster
          .node(node)
          .defaultReaction(it -> it.refuse(Refusal.notLeader(FakeCluster.EU, Optional.empty())));
    }

    try (IsochroneClient client = cluster.connect()) {
      Table cities = client.table("cities");
      cluster.shortenNextRequest(Duration.ofMillis(300));
      assertRefused(RefusalCode.OUTCOME_UNKNOWN, () -> cities.put(LYON, NAME));
    }
  }

  @Test
  void write_conditionFailed_returnsCurrentRow() throws Exception {
    Refusal.CurrentRow currentRow = new Refusal.CurrentRow(Optional.empty(), Optional.of(NAME));
    cluster
        .node("eu-1")
        .then(it -> it.refuse(UNKNOWN))
        .defaultReaction(it ->
            it.refuse(
                Refusal.of(RefusalCode.CONDITION_FAILED, "exists").withCurrentRow(currentRow)));
    cluster.node("eu-2").defaultReaction(it -> it.refuse(notLeader("eu-1")));

    try (IsochroneClient client = cluster.connect()) {
      assertThatThrownBy(() -> client.table("cities").put(LYON_KEY, NAME, Condition.Absent.ABSENT))
          .asInstanceOf(type(RefusedException.class))
          .extracting(refused -> refused.current().orElseThrow())
          .isEqualTo(currentRow);
    }
  }

  @Test
  void write_sessionExpired_isSentInNewSession() throws Exception {
    AtomicLong sessions = new AtomicLong(100);
    openSessionsOnAllNodes(() -> Outcome.done(sessions.incrementAndGet()));
    cluster
        .node("eu-1")
        .then(ReceivedRequest::answer)
        .then(it -> it.refuse(Refusal.of(RefusalCode.SESSION_EXPIRED, "idle")));

    try (IsochroneClient client = cluster.connect()) {
      Table cities = client.table("cities");
      cities.put(LYON, NAME);
      cities.put(LYON, NAME);
      cities.put(LYON, NAME);
    }
    assertThat(cluster.node("eu-1").requests())
        .extracting(it -> it.header().getSession(), it -> it.header().getSequence())
        .containsExactly(tuple(101L, 1L), tuple(101L, 2L), tuple(102L, 1L), tuple(102L, 2L));
  }

  @Test
  void write_unknownThenSessionExpired_staysUnknown() throws Exception {
    cluster.node("eu-1").then(it -> it.refuse(UNKNOWN));
    for (String node : List.of("eu-1", "eu-2", "eu-3")) {
      cluster
          .node(node)
          .defaultReaction(it -> it.refuse(Refusal.of(RefusalCode.SESSION_EXPIRED, "idle")));
    }

    try (IsochroneClient client = cluster.connect()) {
      assertRefused(RefusalCode.OUTCOME_UNKNOWN, () -> client.table("cities").put(LYON, NAME));
    }
    assertThat(cluster.requestCount("eu-1", "eu-2", "eu-3")).isEqualTo(2);
  }

  @Test
  void write_serversWithoutSessions_isNotRepeated() throws Exception {
    openSessionsOnAllNodes(
        () -> Outcome.refused(Refusal.of(RefusalCode.NOT_SUPPORTED, "no sessions")));
    cluster.node("eu-1").then(it -> it.refuse(UNKNOWN));

    try (IsochroneClient client = cluster.connect()) {
      Table cities = client.table("cities");
      assertRefused(RefusalCode.OUTCOME_UNKNOWN, () -> cities.put(LYON, NAME));
      cities.put(LYON, NAME);
    }
    assertThat(cluster.requestCount("eu-1", "eu-2", "eu-3")).isEqualTo(2);
    assertThat(lastWrite().header().getSession()).isZero();
  }

  @Test
  void write_sessionNotAvailableYet_waits() throws Exception {
    AtomicInteger attempts = new AtomicInteger();
    openSessionsOnAllNodes(() ->
        attempts.incrementAndGet() <= 7
            ? Outcome.refused(Refusal.later(RefusalCode.NOT_READY, "starts", Duration.ZERO))
            : Outcome.done(5L));

    try (IsochroneClient client = cluster.connect()) {
      client.table("cities").put(LYON, NAME);
    }
    assertThat(lastWrite().header().getSession()).isEqualTo(5);
  }

  @Tag("ci")
  @Test
  void write_sessionNotAvailableInTime_isRefused() throws Exception {
    AtomicInteger attempts = new AtomicInteger();
    openSessionsOnAllNodes(() -> {
      if (attempts.incrementAndGet() == 6) { // All five nodes have refused.
        cluster.advanceClock(FakeCluster.TIMEOUT);
      }
      return Outcome.refused(Refusal.later(RefusalCode.NOT_READY, "starts", Duration.ZERO));
    });

    try (IsochroneClient client = cluster.connect()) {
      Table cities = client.table("cities");
      assertRefused(RefusalCode.NOT_READY, () -> cities.put(LYON, NAME));
      cities.get(LYON); // Reads need no write session.
    }
    assertThat(cluster.requestCount("eu-1", "eu-2", "eu-3")).isEqualTo(1);
  }

  /** Another partition does not know the sequence, so the write must not be repeated there. */
  @Test
  void write_unknownThenHomeMoved_staysUnknown() throws Exception {
    cluster.node("eu-1").then(it -> it.refuse(UNKNOWN)).defaultReaction(it -> it.refuse(UNKNOWN));
    for (String node : List.of("eu-2", "eu-3")) {
      cluster
          .node(node)
          .defaultReaction(it -> {
            cluster.publishHomeOfFrance(2, FakeCluster.US);
            it.refuse(Refusal.of(RefusalCode.RULE_CHANGED, "the rule is version 2"));
          });
    }

    try (IsochroneClient client = cluster.connect()) {
      assertRefused(RefusalCode.OUTCOME_UNKNOWN, () -> client.table("cities").put(LYON, NAME));
    }
    assertThat(cluster.requestCount("us-1", "us-2")).isZero();
  }

  @Test
  void write_unknownThenFormerHomeSaysNever_goesToTheNewHome() throws Exception {
    cluster.node("eu-1").then(it -> it.refuse(UNKNOWN));
    for (String node : List.of("eu-2", "eu-3")) {
      cluster
          .node(node)
          .defaultReaction(it -> {
            cluster.publishHomeOfFrance(2, FakeCluster.US);
            boolean isAsked = it.header().getRepeatsUnknown();
            it.refuse(isAsked ? Refusal.of(RefusalCode.HOME_MOVED, "moved") : UNKNOWN);
          });
    }

    try (IsochroneClient client = cluster.connect()) {
      assertThat(client.table("cities").put(LYON, NAME).header().served().region())
          .isEqualTo(FakeCluster.US);
    }
  }

  @Test
  void batch_isSentAsOneOperationWithTypedKeys() throws Exception {
    try (IsochroneClient client = cluster.connect()) {
      client
          .table("trips")
          .write(
              List.of(
                  RowWrite.put(new KeyForm.Text("FR/1"), NAME),
                  RowWrite.delete(new KeyForm.Text("FR/2")).onlyIf(Condition.Absent.ABSENT)));
    }
    ReceivedRequest write = lastWrite();
    assertThat(write.operation().getWrite().getRowList())
        .hasSize(2)
        .allSatisfy(row -> assertThat(row.getKey().hasPacked()).isTrue());
    assertThat(write.operation().getWrite().getRow(1).getCondition().getAbsent()).isTrue();
    assertThat(write.header().getSequence()).isEqualTo(1);
  }

  @Test
  void invalidBatch_isNotSent() throws Exception {
    try (IsochroneClient client = cluster.connect()) {
      Table trips = client.table("trips");

      assertRefused(RefusalCode.INVALID_REQUEST, () -> trips.write(List.of()));
      assertRefused(
          RefusalCode.INVALID_REQUEST,
          () ->
              trips.write(
                  List.of(
                      RowWrite.put(new KeyForm.Text("FR/1"), NAME),
                      RowWrite.put(new KeyForm.Text("US/1"), NAME))));
      assertRefused(
          RefusalCode.INVALID_KEY,
          () ->
              trips.write(
                  List.of(
                      RowWrite.put(new KeyForm.Text("FR/1"), NAME),
                      RowWrite.put(new KeyForm.Text("FR/Lyon"), NAME))));
    }
    assertThat(cluster.requestCount("eu-1", "eu-2", "eu-3", "us-1", "us-2")).isZero();
  }

  /** Returns the first request to eu-1, which becomes overdue there. */
  private CompletableFuture<ReceivedRequest> overdueAtLeader() {
    CompletableFuture<ReceivedRequest> first = new CompletableFuture<>();
    cluster.node("eu-1").defaultReaction(first::complete);
    var unused = first.thenRun(cluster::expireAttempt);
    return first;
  }

  private void openSessionsOnAllNodes(Supplier<Outcome<Long>> session) {
    for (String node : List.of("eu-1", "eu-2", "eu-3", "us-1", "us-2")) {
      cluster.node(node).openSessions(session);
    }
  }

  private Set<Long> receivedSequences(String... nodes) {
    Set<Long> sequences = new TreeSet<>();
    for (String node : nodes) {
      cluster.node(node).requests().forEach(it -> sequences.add(it.header().getSequence()));
    }
    return sequences;
  }

  private ReceivedRequest lastWrite() {
    return List.of("eu-1", "eu-2", "eu-3").stream()
        .flatMap(node -> cluster.node(node).requests().stream())
        .filter(it -> !it.operation().hasGet())
        .max(Comparator.comparingLong(it -> it.header().getSequence()))
        .orElseThrow();
  }

  private Refusal notLeader(String leader) {
    return Refusal.notLeader(FakeCluster.EU, Optional.of(cluster.node(leader).endpoint()));
  }

  private static void assertRefused(RefusalCode code, ThrowingCallable call) {
    assertThatThrownBy(call)
        .asInstanceOf(type(RefusedException.class))
        .extracting(refused -> refused.refusal().code())
        .isEqualTo(code);
  }
}
