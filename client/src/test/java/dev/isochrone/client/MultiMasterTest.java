package dev.isochrone.client;

import static dev.isochrone.client.FakeCluster.EU;
import static dev.isochrone.client.FakeCluster.LYON;
import static dev.isochrone.client.FakeCluster.US;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.isochrone.api.v1.Operation;
import dev.isochrone.client.FakeNode.ReceivedRequest;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.ContextToken;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.RowWrite;
import dev.isochrone.model.request.Sibling;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.testing.TestPorts;
import dev.isochrone.wire.conflict.Conflict;
import dev.isochrone.wire.conflict.ConflictPage;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests multi-master tables and region-strong reads. */
@Timeout(120)
class MultiMasterTest {
  private static final Document NAME = Document.of(Map.of("name", new Value.Text("Lyon")));
  private static final ContextToken SEEN = new ContextToken(Bytes.wrap(new byte[] {1, 2, 3}));
  private static final Refusal UNKNOWN =
      Refusal.of(RefusalCode.OUTCOME_UNKNOWN, "the leader was lost");
  private static final Refusal CHANGED = Refusal.of(RefusalCode.CONDITION_FAILED, "the row exists");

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
  void write_isSentToClientsRegion() throws Exception {
    for (Region region : List.of(EU, US)) {
      try (IsochroneClient client = cluster.connect(cluster.config().withRegion(region))) {
        client.table("visits").put(LYON, NAME);
      }
    }

    ReceivedRequest inEurope = onlyRequest("eu-1", "eu-2", "eu-3");
    ReceivedRequest inAmerica = onlyRequest("us-1", "us-2");
    assertThat(inEurope.header().getRuleVersion()).isEqualTo(1);
    assertThat(inEurope.header().getHomeEpoch()).isZero();
    assertThat(inAmerica.operation().getPut().getCausalContext()).isEqualTo(ByteString.EMPTY);
  }

  @Test
  void read_withoutConsistency_usesTableDefault() throws Exception {
    try (IsochroneClient client = connect(cluster.config().withRegion(US))) {
      client.table("visits").get(LYON);
      client.table("cities").get(LYON);
    }

    assertThat(onlyRequest("us-1", "us-2").operation().getGet().hasConsistency()).isFalse();
    assertThat(onlyRequest("eu-1", "eu-2", "eu-3").operation().getGet().hasConsistency()).isFalse();
  }

  @Test
  void regionStrongRead_asksLeaderInClientsRegion() throws Exception {
    cluster
        .node("us-1")
        .defaultReaction(
            it -> it.refuse(Refusal.notLeader(US, Optional.of(cluster.node("us-2").endpoint()))));

    try (IsochroneClient client = connect(cluster.config().withRegion(US))) {
      Table cities = client.table("cities");
      cities.get(LYON, Consistency.REGION_STRONG);
      cities.get(LYON, Consistency.REGION_STRONG);
      cities.put(LYON, NAME);
    }

    assertThat(cluster.requestCount("us-1")).isEqualTo(1);
    assertThat(cluster.requestCount("us-2")).isEqualTo(2);
    assertThat(cluster.requestCount("eu-1", "eu-2", "eu-3")).isEqualTo(1);
  }

  @Test
  void write_afterReadingSiblings_sendsCausalContext() throws Exception {
    Sibling sibling = new Sibling(version(1, 1), Optional.of(NAME));
    Sibling remoteSibling = new Sibling(version(2, 2), Optional.empty());
    cluster.node("eu-1").then(it -> it.answerWithSiblings(List.of(sibling, remoteSibling), SEEN));

    try (IsochroneClient client = connect(cluster.config())) {
      Table visits = client.table("visits");
      ReadAnswer read = visits.get(LYON);
      assertThat(read.siblings()).containsExactly(sibling, remoteSibling);
      assertThat(read.document()).isEmpty();
      assertThat(read.isFound()).isTrue();
      assertThat(read.documents()).containsExactly(NAME);
      ContextToken context = read.context().orElseThrow();
      visits.put(LYON, NAME, context);
      visits.delete(LYON, context);
      visits.write(
          List.of(
              RowWrite.put(new KeyForm.Text("FR/1"), NAME).withContext(context),
              RowWrite.put(new KeyForm.Text("FR/2"), NAME)));
    }

    ByteString token = ByteString.copyFrom(SEEN.bytes().toArray());
    List<Operation> requests =
        cluster.node("eu-1").requests().stream().map(ReceivedRequest::operation).skip(1).toList();
    assertThat(requests.get(0).getPut().getCausalContext()).isEqualTo(token);
    assertThat(requests.get(1).getDelete().getCausalContext()).isEqualTo(token);
    assertThat(requests.get(2).getWrite().getRow(0).getCausalContext()).isEqualTo(token);
    assertThat(requests.get(2).getWrite().getRow(1).getCausalContext()).isEqualTo(ByteString.EMPTY);
  }

  @Test
  void update_rowChangesMeanwhile_readsStronglyAndMergesAgain() throws Exception {
    List<Sibling> siblings =
        List.of(
            new Sibling(version(1, 1), Optional.of(NAME)),
            new Sibling(version(2, 2), Optional.of(Document.EMPTY)));
    cluster
        .node("eu-1")
        .then(ReceivedRequest::answer) // Like a node of 0.2.0: no row, and no context.
        .then(it -> it.refuse(CHANGED))
        .then(it -> it.answerWithSiblings(siblings, SEEN));
    List<List<Document>> given = new ArrayList<>();

    try (IsochroneClient client = connect(cluster.config())) {
      client
          .table("visits")
          .update(
              LYON,
              documents -> {
                given.add(documents);
                return NAME;
              });
    }

    List<Operation> requests =
        cluster.node("eu-1").requests().stream().map(ReceivedRequest::operation).toList();
    assertThat(given).containsExactly(List.of(), List.of(NAME, Document.EMPTY));
    assertThat(requests).hasSize(4);
    assertThat(requests.get(1).getPut().getCondition().getAbsent()).isTrue();
    assertThat(requests.get(2).getGet().getConsistency().getLevel().name())
        .isEqualTo("REGION_STRONG");
    assertThat(requests.get(3).getPut().getCausalContext().toByteArray())
        .isEqualTo(SEEN.bytes().toArray());
  }

  @Test
  void update_outcomeUnknown_doesNotStartAgain() throws Exception {
    cluster.node("eu-1").then(ReceivedRequest::answer).then(it -> it.refuse(UNKNOWN));

    try (IsochroneClient client = connect(cluster.config().withoutSessions())) {
      Table visits = client.table("visits");
      assertThat(refused(() -> visits.update(LYON, documents -> NAME)))
          .isEqualTo(RefusalCode.OUTCOME_UNKNOWN);
    }

    assertThat(cluster.requestCount("eu-1", "eu-2", "eu-3")).isEqualTo(2);
  }

  @Test
  void update_othersAreFasterUntilTimeout_isRefused() throws Exception {
    cluster.node("eu-1").then(ReceivedRequest::answer).then(it -> it.refuse(CHANGED));

    try (IsochroneClient client = connect(cluster.config())) {
      Table visits = client.table("visits");
      Function<List<Document>, Document> slow =
          documents -> {
            cluster.advanceClock(FakeCluster.TIMEOUT);
            return NAME;
          };
      assertThat(refused(() -> visits.update(LYON, slow))).isEqualTo(RefusalCode.CONDITION_FAILED);
    }
  }

  @Test
  void write_outcomeUnknown_isRepeatedOnlyInItsRegion() throws Exception {
    for (String node : List.of("eu-1", "eu-2", "eu-3")) {
      cluster.node(node).defaultReaction(it -> it.refuse(UNKNOWN));
    }

    try (IsochroneClient client = connect(cluster.config())) {
      Table visits = client.table("visits");
      cluster.shortenNextRequest(Duration.ofMillis(300));
      assertThat(refused(() -> visits.put(LYON, NAME))).isEqualTo(RefusalCode.OUTCOME_UNKNOWN);
    }

    assertThat(cluster.requestCount("eu-1", "eu-2", "eu-3")).isGreaterThan(3);
    assertThat(cluster.requestCount("us-1", "us-2")).isZero();
  }

  @Test
  void write_tableMovedToAnotherRegion_continuesWithNewSequence() throws Exception {
    cluster.node("eu-1").then(ReceivedRequest::answer).then(this::moveVisitsToAmerica);

    try (IsochroneClient client = connect(cluster.config())) {
      client.table("visits").put(LYON, NAME);
      client.table("visits").put(LYON, NAME);
    }

    ReceivedRequest refused = cluster.node("eu-1").requests().get(1);
    ReceivedRequest redirected = onlyRequest("us-1", "us-2");
    assertThat(refused.header().getSequence()).isEqualTo(2);
    assertThat(redirected.header().getSession()).isEqualTo(refused.header().getSession());
    assertThat(redirected.header().getSequence()).isEqualTo(1);
  }

  @Test
  void write_outcomeUnknownAndTableMoved_staysUnknown() throws Exception {
    cluster.node("eu-1").then(it -> it.refuse(UNKNOWN));
    for (String node : List.of("eu-1", "eu-2", "eu-3")) {
      cluster.node(node).defaultReaction(this::moveVisitsToAmerica);
    }

    try (IsochroneClient client = connect(cluster.config())) {
      Table visits = client.table("visits");
      assertThat(refused(() -> visits.put(LYON, NAME))).isEqualTo(RefusalCode.OUTCOME_UNKNOWN);
    }

    assertThat(cluster.requestCount("us-1", "us-2")).isZero();
  }

  @Test
  void conflicts_areListedPageByPage() throws Exception {
    Conflict conflict = conflict(1);
    Conflict secondConflict = conflict(2);
    Refusal notLeader = Refusal.notLeader(EU, Optional.of(cluster.node("eu-3").endpoint()));
    for (String node : List.of("eu-1", "eu-2")) {
      cluster.node(node).conflicts().refuse(notLeader);
    }
    for (String node : List.of("eu-1", "eu-2", "eu-3")) {
      cluster.node(node).conflicts().add(conflict);
      cluster.node(node).conflicts().add(secondConflict);
    }

    try (IsochroneClient client = connect(cluster.config())) {
      Table visits = client.table("visits");
      ConflictPage first = visits.conflicts(Bytes.EMPTY, 0);
      ConflictPage second = visits.conflicts(first.next(), 0);

      assertThat(first.conflicts()).containsExactly(conflict);
      assertThat(second.conflicts()).containsExactly(secondConflict);
      assertThat(second.next()).isEqualTo(Bytes.EMPTY);
      assertThat(visits.conflict(secondConflict.id())).contains(secondConflict);
      assertThat(visits.conflict(Bytes.wrap(new byte[] {9}))).isEmpty();
    }
  }

  @Test
  void conflicts_allKnownNodesOfTheRegionAreGone_areListedByALaterCall() throws Exception {
    List<String> america = List.of("us-1", "us-2");
    america.forEach(node -> cluster.move(node, TestPorts.free()));
    cluster.publish(2, 1);

    try (IsochroneClient client = connect(cluster.config().withRegion(US))) {
      Table visits = client.table("visits");
      america.forEach(node -> cluster.move(node, cluster.node(node).endpoint().port()));
      cluster.publish(3, 1);

      await()
          .atMost(FakeCluster.TIMEOUT)
          .ignoreException(RefusedException.class)
          .until(() -> visits.conflicts(Bytes.EMPTY, 0).conflicts().isEmpty());
    }
  }

  private void moveVisitsToAmerica(ReceivedRequest request) {
    cluster.bindVisits(US);
    cluster.publish(2, 2);
    request.refuse(Refusal.of(RefusalCode.RULE_CHANGED, "the rule is version 2"));
  }

  /** Returns the only request that these nodes have received. */
  private ReceivedRequest onlyRequest(String... nodes) {
    List<ReceivedRequest> requests =
        List.of(nodes).stream().flatMap(node -> cluster.node(node).requests().stream()).toList();
    assertThat(requests).hasSize(1);
    return requests.get(0);
  }

  private static Conflict conflict(int number) {
    return new Conflict(
        Bytes.wrap(new byte[] {1, (byte) number}),
        Key.of(new KeyPart.Text("FR"), new KeyPart.Int64(number)),
        new Conflict.Writing(version(number, 1), Optional.of(EU)),
        Optional.of(NAME),
        new Conflict.Writing(version(number + 5, 2), Optional.of(US)),
        new Conflict.Policy(ConflictPolicy.LWW, 1),
        number % 2 == 0);
  }

  private static Version version(long millis, int origin) {
    return new Version(0, new Stamp(HlcTimestamp.of(millis, 0), new Origin(origin)));
  }

  private IsochroneClient connect(ClientConfig config) throws RefusedException {
    return cluster.connect(config);
  }

  private static RefusalCode refused(ThrowingCallable request) {
    return catchThrowableOfType(RefusedException.class, request).refusal().code();
  }
}
