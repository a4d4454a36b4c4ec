package dev.isochrone.client;

import static dev.isochrone.client.FakeCluster.LYON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.type;

import dev.isochrone.client.FakeNode.ReceivedRequest;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.testing.TestPorts;
import dev.isochrone.wire.grpc.Address;
import io.grpc.Status;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class IsochroneClientTest {
  // In a search for a leader, the 17th pause can be longer than 300 ms, and the 21st always is.
  private static final int ROUNDS_MIN = 17;
  private static final int ROUNDS_MAX = 21;

  private static final Document NAME = Document.of(Map.of("name", new Value.Text("Lyon")));
  private static final KeyForm LYON_KEY = new KeyForm.Text(LYON);

  private FakeCluster cluster;

  @BeforeEach
  void startCluster() throws IOException {
    cluster = FakeCluster.start();
  }

  @AfterEach
  void stopCluster() {
    cluster.close();
  }

  @Test
  void put_isSentToHomeRegion_withRoutingVersions() throws Exception {
    try (IsochroneClient client = connect(cluster.config())) {
      client.table("cities").put(LYON, NAME);
    }

    assertThat(cluster.requestCount("us-1", "us-2")).isZero();
    ReceivedRequest put = cluster.node("eu-1").requests().get(0);
    assertThat(put.header().getNoForward()).isTrue();
    assertThat(put.header().getRuleVersion()).isEqualTo(1);
    assertThat(put.header().getHomeEpoch()).isEqualTo(1);
    assertThat(put.header().getCallerRegion()).isEmpty();
  }

  @Test
  void redirect_isFollowedAndCached() throws Exception {
    cluster.node("eu-1").defaultReaction(it -> it.refuse(notLeader("eu-2")));

    try (IsochroneClient client = connect(cluster.config())) {
      Table cities = client.table("cities");
      WriteAnswer written = cities.put(LYON, NAME);
      cities.put(LYON, NAME);
      cities.get(LYON);

      assertThat(written.header().served().node()).isEqualTo(new NodeId("eu-2"));
    }
    assertThat(cluster.requestCount("eu-1")).isEqualTo(1);
    assertThat(cluster.requestCount("eu-2")).isEqualTo(3);
    assertThat(cluster.requestCount("eu-3")).isZero();
  }

  @Test
  void leaderInAnswer_isCached() throws Exception {
    cluster
        .node("eu-1")
        .then(it -> it.answerWithLeader(Optional.of(cluster.node("eu-3").endpoint())));

    try (IsochroneClient client = connect(cluster.config())) {
      Table cities = client.table("cities");
      cities.get(LYON);
      cities.put(LYON, NAME);
    }
    assertThat(cluster.requestCount("eu-1")).isEqualTo(1);
    assertThat(cluster.requestCount("eu-3")).isEqualTo(1);
  }

  @Test
  void redirectLoop_endsWithRefusal() throws Exception {
    cluster.node("eu-1").defaultReaction(it -> it.refuse(notLeader("eu-2")));
    cluster.node("eu-2").defaultReaction(it -> it.refuse(notLeader("eu-1")));

    try (IsochroneClient client = connect(cluster.config())) {
      Table cities = client.table("cities");
      cluster.shortenNextRequest(Duration.ofMillis(300));
      assertRefused(RefusalCode.NOT_LEADER, () -> cities.put(LYON, NAME));
    }
    assertThat(cluster.requestCount("eu-1", "eu-2")).isBetween(4 * ROUNDS_MIN, 4 * ROUNDS_MAX);
  }

  @Test
  void redirect_tooLateToFollow_isTheRefusal() throws Exception {
    cluster
        .node("eu-1")
        .then(it -> {
          cluster.advanceClock(FakeCluster.TIMEOUT.minusNanos(500_000));
          it.refuse(notLeader("eu-2"));
        });

    try (IsochroneClient client = connect(cluster.config().withoutSessions())) {
      Table cities = client.table("cities");
      assertRefused(RefusalCode.NOT_LEADER, () -> cities.put(LYON, NAME));
    }
    assertThat(cluster.requestCount("eu-2", "eu-3")).isZero();
  }

  @Test
  void temporaryRefusal_isRetriedUntilSuccess() throws Exception {
    cluster
        .node("eu-1")
        .then(it -> it.refuse(Refusal.later(RefusalCode.OVERLOADED, "full", Duration.ZERO)))
        .then(it -> it.refuse(Refusal.later(RefusalCode.WROTE_TOO_LATE, "late", Duration.ZERO)));

    try (IsochroneClient client = connect(cluster.config())) {
      client.table("cities").put(LYON, NAME);
    }
    assertThat(cluster.requestCount("eu-1")).isEqualTo(3);
    assertThat(cluster.requestCount("eu-2", "eu-3")).isZero();
  }

  @Test
  void temporaryRefusal_isRetriedUntilDeadline() throws Exception {
    for (String node : List.of("eu-1", "eu-2", "eu-3")) {
      cluster
          .node(node)
          .defaultReaction(it -> it.refuse(Refusal.notLeader(FakeCluster.EU, Optional.empty())));
    }

    try (IsochroneClient client = connect(cluster.config())) {
      Table cities = client.table("cities");
      cluster.shortenNextRequest(Duration.ofMillis(300));
      assertRefused(RefusalCode.NO_LEADER, () -> cities.put(LYON, NAME));
    }
    // Rounds of three attempts, 200 ms apart as the servers request.
    assertThat(cluster.requestCount("eu-1", "eu-2", "eu-3"))
        .isBetween(3 * ROUNDS_MIN, 3 * ROUNDS_MAX);
  }

  @Test
  void write_outcomeUnknownWithoutSession_isNotRepeated() throws Exception {
    cluster
        .node("eu-1")
        .defaultReaction(
            it -> it.refuse(Refusal.of(RefusalCode.OUTCOME_UNKNOWN, "the leader was lost")));

    try (IsochroneClient client = connect(cluster.config().withoutSessions())) {
      Table cities = client.table("cities");
      assertRefused(RefusalCode.OUTCOME_UNKNOWN, () -> cities.put(LYON, NAME));
    }
    assertThat(cluster.requestCount("eu-1", "eu-2", "eu-3")).isEqualTo(1);
  }

  @Test
  void write_streamFailsWithoutSession_isUnknown() throws Exception {
    cluster.node("eu-1").defaultReaction(it -> it.fail(Status.UNAVAILABLE));

    try (IsochroneClient client = connect(cluster.config().withoutSessions())) {
      Table cities = client.table("cities");
      assertRefused(RefusalCode.OUTCOME_UNKNOWN, () -> cities.delete(LYON));
    }
    assertThat(cluster.requestCount("eu-1", "eu-2", "eu-3")).isEqualTo(1);
  }

  @Test
  void write_serverCrashesWithoutSession_isUnknown() throws Exception {
    cluster.node("eu-1").defaultReaction(it -> it.node().close());

    try (IsochroneClient client = connect(cluster.config().withoutSessions())) {
      Table cities = client.table("cities");
      assertRefused(RefusalCode.OUTCOME_UNKNOWN, () -> cities.put(LYON, NAME));
    }
    assertThat(cluster.requestCount("eu-1", "eu-2", "eu-3")).isEqualTo(1);
  }

  @Test
  void write_withoutAnswerOrSession_isUnknown() throws Exception {
    cluster.node("eu-1").defaultReaction(it -> cluster.advanceClock(FakeCluster.TIMEOUT));

    try (IsochroneClient client = connect(cluster.config().withoutSessions())) {
      Table cities = client.table("cities");
      assertRefused(RefusalCode.OUTCOME_UNKNOWN, () -> cities.put(LYON, NAME));
    }
    assertThat(cluster.requestCount("eu-1", "eu-2", "eu-3")).isEqualTo(1);
  }

  @Test
  void read_serverCrashes_isSentToAnotherServer() throws Exception {
    cluster.node("eu-1").defaultReaction(it -> it.node().close());

    try (IsochroneClient client = connect(cluster.config())) {
      assertThat(client.table("cities").get(LYON).header().served().node())
          .isEqualTo(new NodeId("eu-2"));
    }
  }

  @Test
  void read_withoutAnswer_isSentToAnotherServer() throws Exception {
    cluster.node("eu-1").defaultReaction(it -> cluster.expireAttempt());

    try (IsochroneClient client = connect(cluster.config())) {
      assertThat(client.table("cities").get(LYON).header().served().node())
          .isEqualTo(new NodeId("eu-2"));
    }
  }

  @Test
  void write_nodeRefusesConnections_isSentToAnotherServer() throws Exception {
    try (IsochroneClient client = connect(cluster.config())) {
      cluster.crash("eu-1");

      WriteAnswer written = client.table("cities").put(LYON, NAME);

      assertThat(written.header().served().node()).isEqualTo(new NodeId("eu-2"));
    }
  }

  /**
   * A machine that hangs accepts connections and never answers, so the write is never sent to it.
   */
  @Test
  @Tag("ci")
  void write_nodeHangs_isSentToAnotherServer() throws Exception {
    try (ServerSocket hanging = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      cluster.move("eu-1", hanging.getLocalPort());
      cluster.publish(2, 1);

      try (IsochroneClient client = connect(cluster.config())) {
        WriteAnswer written = client.table("cities").put(LYON, NAME);

        assertThat(written.header().served().node()).isEqualTo(new NodeId("eu-2"));
      }
    }
  }

  @Test
  void eventualReads_areSpreadOverCallersRegion() throws Exception {
    try (IsochroneClient client = connect(cluster.config().withRegion(FakeCluster.US))) {
      Table cities = client.table("cities");
      for (int i = 0; i < 10; i++) {
        assertThat(cities.get(LYON, Consistency.EVENTUAL).header().served().region())
            .isEqualTo(FakeCluster.US);
      }
    }
    assertThat(cluster.requestCount("us-1")).isEqualTo(5);
    assertThat(cluster.requestCount("us-2")).isEqualTo(5);
    assertThat(cluster.node("us-1").requests().get(0).header().getCallerRegion())
        .isEqualTo("us-east");
  }

  @Test
  void eventualReads_callersRegionDown_useAnotherRegion() throws Exception {
    try (IsochroneClient client = connect(cluster.config().withRegion(FakeCluster.US))) {
      cluster.crash("us-1", "us-2");

      assertThat(client.table("cities").get(LYON, Consistency.EVENTUAL).header().served().region())
          .isEqualTo(FakeCluster.EU);
    }
  }

  @Test
  void ruleChanged_directoryIsRefreshed() throws Exception {
    cluster
        .node("eu-1")
        .then(it -> {
          cluster.publish(2, 7);
          it.refuse(Refusal.of(RefusalCode.RULE_CHANGED, "the rule is version 7"));
        });

    try (IsochroneClient client = connect(cluster.config())) {
      client.table("cities").put(LYON, NAME);

      assertThat(client.directory().version()).isEqualTo(2);
    }
    assertThat(cluster.node("eu-1").requests())
        .extracting(it -> it.header().getRuleVersion())
        .containsExactly(1, 7);
  }

  @Test
  void ruleChanged_withoutNewerDirectory_isReported() throws Exception {
    cluster
        .node("eu-1")
        .defaultReaction(
            it -> it.refuse(Refusal.of(RefusalCode.RULE_CHANGED, "the rule is version 7")));

    try (IsochroneClient client = connect(cluster.config())) {
      Table cities = client.table("cities");
      assertRefused(RefusalCode.RULE_CHANGED, () -> cities.put(LYON, NAME));
    }
    assertThat(cluster.requestCount("eu-1")).isEqualTo(2);
  }

  @Test
  void refreshDirectory_whileAnEarlierFetchIsUnderWay_getsTheLaterChange() throws Exception {
    try (IsochroneClient client = connect(cluster.config())) {
      CompletableFuture<Runnable> held = new CompletableFuture<>();
      cluster.node("eu-1").descriptions = held::complete;
      cluster.publish(2, 1);
      new Thread(new FutureTask<>(client::refreshDirectory)).start();
      Runnable earlierAnswer = held.get(60, TimeUnit.SECONDS);
      cluster.node("eu-1").descriptions = Runnable::run;
      cluster.publish(3, 1);
      var later = new FutureTask<>(client::refreshDirectory);
      Thread asking = new Thread(later);
      asking.start();
      Awaitility.await()
          .atMost(FakeCluster.TIMEOUT)
          .until(() -> asking.getState() != Thread.State.RUNNABLE);

      earlierAnswer.run();

      assertThat(later.get().version()).isEqualTo(3);
    }
  }

  @Test
  void undropTable_ofSqlWithoutAnAnswer_hasAnUnknownOutcome() throws Exception {
    try (IsochroneClient client = connect(cluster.config())) {
      TableSpec cities = client.findTable(TableName.parse("cities"));
      TableSpec defined = cities.with(cities.attributes().withDefinition(Bytes.wrap(new byte[1])));

      assertRefused(RefusalCode.OUTCOME_UNKNOWN, () -> client.schema().undropTable(defined));
    }
  }

  /** A table of SQL takes the path of calls that are not idempotent. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void undropTable_duringAnElection_getsTheNextLeadersAnswer(boolean isOfSql) throws Exception {
    refuseUndrops(RefusalCode.NO_LEADER);
    refuseUndrops(RefusalCode.NO_SUCH_TABLE);
    try (IsochroneClient client = connect(cluster.config())) {
      TableSpec cities = client.findTable(TableName.parse("cities"));
      TableSpec defined = cities.with(cities.attributes().withDefinition(Bytes.wrap(new byte[1])));

      assertRefused(
          RefusalCode.NO_SUCH_TABLE, () -> client.schema().undropTable(isOfSql ? defined : cities));
    }
  }

  @Test
  void undropTable_unknownOutcomeDuringAnElection_isNotRepeated() throws Exception {
    refuseUndrops(RefusalCode.NO_LEADER);
    refuseUndrops(RefusalCode.NO_SUCH_TABLE);
    cluster.node("eu-3").undropRefusals.clear();
    try (IsochroneClient client = connect(cluster.config())) {
      TableSpec cities = client.findTable(TableName.parse("cities"));
      TableSpec defined = cities.with(cities.attributes().withDefinition(Bytes.wrap(new byte[1])));

      assertRefused(RefusalCode.OUTCOME_UNKNOWN, () -> client.schema().undropTable(defined));
    }
  }

  @Test
  void undropTable_idempotentWithUnknownOutcome_isRepeated() throws Exception {
    refuseUndrops(RefusalCode.OUTCOME_UNKNOWN);
    refuseUndrops(RefusalCode.NO_SUCH_TABLE);
    try (IsochroneClient client = connect(cluster.config())) {
      TableSpec cities = client.findTable(TableName.parse("cities"));

      assertRefused(RefusalCode.NO_SUCH_TABLE, () -> client.schema().undropTable(cities));
    }
  }

  /** The last refusal would tell the caller that nothing has happened. */
  @Test
  void undropTable_noAnswerAfterUnknownOutcome_staysUnknown() throws Exception {
    refuseUndrops(RefusalCode.OUTCOME_UNKNOWN);
    try (IsochroneClient client = connect(cluster.config())) {
      TableSpec cities = client.findTable(TableName.parse("cities"));

      assertRefused(RefusalCode.OUTCOME_UNKNOWN, () -> client.schema().undropTable(cities));
    }
  }

  private void refuseUndrops(RefusalCode code) {
    for (String node : List.of("eu-1", "eu-2", "eu-3", "us-1", "us-2")) {
      cluster.node(node).undropRefusals.add(Refusal.of(code, "as the test says"));
    }
  }

  @Test
  void invalidRequest_isNotSent() throws Exception {
    try (IsochroneClient client = connect(cluster.config())) {
      Table cities = client.table("cities");

      assertRefused(RefusalCode.NO_SUCH_TABLE, () -> client.table("towns"));
      assertRefused(RefusalCode.NO_SUCH_TABLE, () -> client.table("Not a name"));
      assertRefused(RefusalCode.INVALID_KEY, () -> cities.get("FR/Lyon"));
      assertRefused(RefusalCode.NO_HOME, () -> cities.get("XX/1"));
      assertRefused(
          RefusalCode.INVALID_DOCUMENT,
          () -> cities.put(LYON, Document.of(Map.of("", Value.Null.NULL))));
    }
    assertThat(cluster.requestCount("eu-1", "eu-2", "eu-3", "us-1", "us-2")).isZero();
  }

  @Test
  void requestsAboveInFlightLimit_areRefusedOrWait() throws Exception {
    CompletableFuture<ReceivedRequest> first = new CompletableFuture<>();
    cluster.node("eu-1").then(first::complete);

    try (IsochroneClient client = connect(cluster.config().withMaxInFlight(1))) {
      Table cities = client.table("cities");
      CompletableFuture<WriteAnswer> inFlight =
          cities.putAsync(LYON_KEY, NAME, Condition.None.NONE);
      first.get(60, TimeUnit.SECONDS);

      CompletableFuture<WriteAnswer> aboveLimit =
          cities.putAsync(LYON_KEY, NAME, Condition.None.NONE);
      CompletableFuture<WriteAnswer> waiting = new CompletableFuture<>();
      Thread blocking = new Thread(() -> complete(waiting, () -> cities.put(LYON, NAME)));
      blocking.start();
      Awaitility.await()
          .atMost(FakeCluster.TIMEOUT)
          .until(() -> blocking.getState() == Thread.State.TIMED_WAITING);

      assertThat(refusal(aboveLimit).code()).isEqualTo(RefusalCode.OVERLOADED);
      assertThat(cluster.requestCount("eu-1")).isEqualTo(1);
      first.get().answer();
      inFlight.get(60, TimeUnit.SECONDS);
      waiting.get(60, TimeUnit.SECONDS);
    }
    assertThat(cluster.requestCount("eu-1")).isEqualTo(2);
  }

  @Test
  void close_endsRequestsWithTheirLastKnownOutcome() throws Exception {
    CompletableFuture<ReceivedRequest> sent = new CompletableFuture<>();
    cluster
        .node("eu-1")
        .then(
            it -> it.refuse(Refusal.later(RefusalCode.OVERLOADED, "full", Duration.ofSeconds(59))))
        .then(ReceivedRequest::answer)
        .then(sent::complete);

    IsochroneClient client = connect(cluster.config());
    Table cities = client.table("cities");
    CompletableFuture<WriteAnswer> delayedWrite =
        cities.putAsync(LYON_KEY, NAME, Condition.None.NONE);
    Awaitility.await().atMost(FakeCluster.TIMEOUT).until(() -> cluster.requestCount("eu-1") == 1);
    cities.get(LYON); // The answer arrives after the refusal.
    CompletableFuture<WriteAnswer> sentWrite = cities.putAsync(LYON_KEY, NAME, Condition.None.NONE);
    sent.get(60, TimeUnit.SECONDS);
    client.close();

    assertThat(refusal(delayedWrite).code()).isEqualTo(RefusalCode.OVERLOADED);
    assertThat(refusal(sentWrite).code()).isEqualTo(RefusalCode.OUTCOME_UNKNOWN);
  }

  @Test
  void connect_usesFirstEndpointThatAnswers() throws Exception {
    ClientConfig config =
        ClientConfig.forEndpoints(
            new Address("127.0.0.1", TestPorts.free()).toString(),
            Address.of(cluster.node("us-1").endpoint()).toString());

    try (IsochroneClient client = connect(config.withTimeout(FakeCluster.TIMEOUT))) {
      assertThat(client.directory()).isEqualTo(cluster.directoryNow());
      // No region is configured, so the client uses the region of the node that answered.
      assertThat(client.table("cities").get(LYON, Consistency.EVENTUAL).header().served().region())
          .isEqualTo(FakeCluster.US);
    }
  }

  @Test
  void connect_noEndpointAnswers_isRefused() throws Exception {
    ClientConfig config =
        ClientConfig.forEndpoints(new Address("127.0.0.1", TestPorts.free()).toString());

    assertRefused(RefusalCode.HOME_UNREACHABLE, () -> connect(config).close());
  }

  @Test
  void status_anotherNodeAtTheAddress_isNotCountedAsThisOne() throws Exception {
    try (IsochroneClient client = connect(cluster.config())) {
      cluster.node("us-2").idInStatus = new NodeId("us-2-disk2");

      Awaitility.await()
          .until(() ->
              client.status().get(new NodeId("us-2")) instanceof Outcome.Refused<?> refused
                  && refused.refusal().message().equals("us-2-disk2 answers at its address"));
    }
  }

  @Test
  void status_nodeDown_containsRefusal() throws Exception {
    try (IsochroneClient client = connect(cluster.config())) {
      cluster.crash("us-2");

      // A node has only two seconds to answer.
      var status =
          Awaitility.await()
              .until(client::status, all -> all.get(new NodeId("eu-2")) instanceof Outcome.Done);

      assertThat(status.keySet())
          .extracting(NodeId::name)
          .containsExactly("eu-1", "eu-2", "eu-3", "us-1", "us-2");
      assertThat(status.get(new NodeId("us-2"))).isInstanceOf(Outcome.Refused.class);
    }
  }

  @Test
  void locate_asksNearbyNode() throws Exception {
    try (IsochroneClient client = connect(cluster.config().withRegion(FakeCluster.US))) {
      assertThat(client.table("cities").locate(LYON).home().region())
          .isEqualTo(FakeCluster.US); // A fake node returns its own region.
    }
  }

  @Test
  void future_refused_completesWithRefusedException() throws Exception {
    try (IsochroneClient client = connect(cluster.config())) {
      CompletableFuture<Throwable> seen = new CompletableFuture<>();
      var unused =
          client
              .table("cities")
              .getAsync(new KeyForm.Text("XX/1"), Consistency.STRONG)
              .whenComplete((answer, failure) -> seen.complete(failure));

      assertThat(seen.get(60, TimeUnit.SECONDS)).isInstanceOf(RefusedException.class);
    }
  }

  private IsochroneClient connect(ClientConfig config) throws RefusedException {
    return cluster.connect(config);
  }

  private Refusal notLeader(String leader) {
    Region region = FakeCluster.EU;
    return Refusal.notLeader(region, Optional.of(cluster.node(leader).endpoint()));
  }

  private static void assertRefused(RefusalCode code, ThrowingCallable call) {
    assertThatThrownBy(call)
        .asInstanceOf(type(RefusedException.class))
        .extracting(refused -> refused.refusal().code())
        .isEqualTo(code);
  }

  private static Refusal refusal(CompletableFuture<?> future) throws Exception {
    try {
      throw new AssertionError("answered: " + future.get(60, TimeUnit.SECONDS));
    } catch (ExecutionException e) {
      if (e.getCause() instanceof RefusedException refused) {
        return refused.refusal();
      }
      throw e;
    }
  }

  /** A call that may be refused. */
  private interface Call<V> {
    V call() throws RefusedException;
  }

  private static <V> void complete(CompletableFuture<V> future, Call<V> call) {
    try {
      future.complete(call.call());
    } catch (RefusedException e) {
      future.completeExceptionally(e);
    }
  }
}
