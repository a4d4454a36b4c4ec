package dev.isochrone.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.AnswerHeader;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.request.SessionToken;
import dev.isochrone.model.scan.EncodedRow;
import dev.isochrone.model.scan.ResumeToken;
import dev.isochrone.model.scan.ScanHeader;
import dev.isochrone.model.scan.ScanPage;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.scan.ScannedRow;
import dev.isochrone.wire.ScanWire;
import dev.isochrone.wire.grpc.GrpcRefusals;
import io.grpc.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests scans against servers that follow a script. */
@Timeout(120)
class RowScanTest {
  private static final ScanRange FRANCE = ScanRange.of(Key.of(new KeyPart.Text("FR")));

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
  void scan_returnsPagesFromHomeRegion() throws Exception {
    scans("eu-1")
        .then(stream -> {
          page(stream, 1, true, 1, 2);
          lastPage(stream, 1, 3);
        });
    try (IsochroneClient client = connect();
        RowScan scan = client.table("trips").scan(FRANCE)) {
      assertThat(ids(scan)).containsExactly(1L, 2L, 3L);
      assertThat(scan.next()).isEmpty();
      assertThat(scan.resumeToken()).isEqualTo(Bytes.EMPTY);
      assertThat(scan.resumeCount()).isZero();
      assertThat(scan.header().orElseThrow().at()).isEqualTo(HlcTimestamp.of(1, 0));
    }
    var scanRequest = scans("eu-1").requests().get(0);
    assertThat(scanRequest.header().noForward()).isTrue();
    assertThat(scanRequest.header().routedBy().orElseThrow().ruleVersion()).isEqualTo(1);
    assertThat(scanRequest.range()).isEqualTo(FRANCE);
    assertThat(scanRequest.level()).isEmpty();
  }

  @Test
  void scan_streamBreaks_continuesAtAnotherServer() throws Exception {
    scans("eu-1")
        .then(stream -> {
          page(stream, 1, true, 1, 2);
          stream.observer().onError(Status.UNAVAILABLE.asRuntimeException());
        });
    scans("eu-2").then(stream -> lastPage(stream, 9, 3));
    try (IsochroneClient client = connect();
        RowScan scan = client.table("trips").scan(FRANCE, ScanOptions.DEFAULT.withLimit(10))) {
      assertThat(ids(scan)).containsExactly(1L, 2L, 3L);
      assertThat(scan.resumeCount()).isEqualTo(1);
      assertThat(scan.header().orElseThrow().at()).isEqualTo(HlcTimestamp.of(9, 0));
    }
    var second = scans("eu-2").requests().get(0);
    assertThat(second.resume()).contains(token(2));
    assertThat(second.limits().rows()).isEqualTo(8);
  }

  @Test
  void scan_streamEndsEarly_continues() throws Exception {
    scans("eu-1")
        .then(stream -> {
          page(stream, 1, true, 1);
          stream.observer().onCompleted();
        });
    scans("eu-2").then(stream -> lastPage(stream, 2, 2));
    try (IsochroneClient client = connect();
        RowScan scan = client.table("trips").scan(FRANCE)) {
      assertThat(ids(scan)).containsExactly(1L, 2L);
    }
  }

  @Test
  void scan_serverLacksNextPartition_continuesAtAnotherServer() throws Exception {
    for (String id : List.of("eu-1", "eu-2", "eu-3")) {
      scans(id)
          .then(stream -> {
            if (stream.request().resume().isEmpty()) {
              page(stream, 1, new ResumeToken(2, ScanRange.ALL, new Slot(9_000)).encode(), 1, 2);
              refuse(stream, Refusal.heldBy(FakeCluster.EU, cluster.node("eu-2").endpoint()));
            } else {
              lastPage(stream, 5, 3);
            }
          })
          .then(stream -> lastPage(stream, 5, 3));
    }
    try (IsochroneClient client = connect();
        RowScan scan = client.table("trips").scan(ScanRange.ALL)) {
      assertThat(ids(scan)).containsExactly(1L, 2L, 3L);
      assertThat(scan.resumeCount()).isZero(); // No partition was read at two log positions.
    }
  }

  @Test
  void scan_redirected_cachesLeader() throws Exception {
    scans("eu-1")
        .then(stream ->
            refuse(
                stream,
                Refusal.notLeader(FakeCluster.EU, Optional.of(cluster.node("eu-3").endpoint()))));
    scans("eu-3").then(stream -> lastPage(stream, 1, 1)).then(stream -> lastPage(stream, 1, 1));
    try (IsochroneClient client = connect()) {
      for (int i = 0; i < 2; i++) {
        try (RowScan scan = client.table("trips").scan(FRANCE)) {
          assertThat(ids(scan)).containsExactly(1L);
        }
      }
    }
    assertThat(scans("eu-1").requests()).hasSize(1);
    assertThat(scans("eu-3").requests()).hasSize(2);
  }

  @Test
  void eventualScan_usesCallersRegion() throws Exception {
    for (String id : List.of("us-1", "us-2")) {
      scans(id).then(stream -> lastPage(stream, 1, 1));
    }
    try (IsochroneClient client = cluster.connect(cluster.config().withRegion(FakeCluster.US));
        RowScan scan =
            client
                .table("trips")
                .scan(ScanRange.ALL, ScanOptions.DEFAULT.withConsistency(Consistency.EVENTUAL))) {
      assertThat(ids(scan)).containsExactly(1L);
    }
    assertThat(scans("eu-1").requests()).isEmpty();
  }

  @Test
  void boundedScan_nearbyReplicaTooStale_usesHomeRegion() throws Exception {
    Refusal tooStale = Refusal.notCaughtUp(FakeCluster.US, FakeCluster.EU, 1);
    for (String id : List.of("us-1", "us-2")) {
      scans(id).then(stream -> refuse(stream, tooStale));
    }
    scans("eu-1").then(stream -> lastPage(stream, 1, 1));
    ScanOptions bounded = ScanOptions.DEFAULT.withMaxStaleness(Duration.ofSeconds(5));
    try (IsochroneClient client = cluster.connect(cluster.config().withRegion(FakeCluster.US));
        RowScan scan = client.table("trips").scan(FRANCE, bounded)) {
      assertThat(ids(scan)).containsExactly(1L);
    }
    assertThat(scans("us-1").requests().size() + scans("us-2").requests().size()).isEqualTo(1);
    assertThat(scans("eu-1").requests().get(0).level())
        .contains(ReadLevel.within(Duration.ofSeconds(5)));
  }

  @Test
  void boundedScan_snapshotBecomesStale_continues() throws Exception {
    Consumer<FakeScans.Stream> reaction =
        stream -> {
          if (stream.request().resume().isEmpty()) {
            page(stream, 1, true, 1, 2);
            refuse(stream, Refusal.later(RefusalCode.STALE, "too old by now", Duration.ZERO));
          } else {
            lastPage(stream, 2, 3);
          }
        };
    List.of("eu-1", "eu-2", "eu-3").forEach(id -> scans(id).then(reaction).then(reaction));
    try (IsochroneClient client = connect();
        RowScan scan =
            client
                .table("trips")
                .scan(FRANCE, ScanOptions.DEFAULT.withMaxStaleness(Duration.ofMillis(1)))) {
      assertThat(ids(scan)).containsExactly(1L, 2L, 3L);
      assertThat(scan.resumeCount()).isEqualTo(1);
    }
  }

  @Test
  void sessionScan_sendsAndUpdatesToken() throws Exception {
    scans("eu-1").then(stream -> lastPage(stream, 1, 7));
    scans("eu-2").then(stream -> lastPage(stream, 1, 7));
    scans("eu-3").then(stream -> lastPage(stream, 1, 7));
    try (IsochroneClient client = connect()) {
      Session session = client.session();
      String before = session.token();
      try (RowScan scan = session.table("trips").scan(FRANCE)) {
        assertThat(ids(scan)).containsExactly(7L);
      }
      var scanRequests =
          Stream.of("eu-1", "eu-2", "eu-3").flatMap(id -> scans(id).requests().stream()).toList();
      assertThat(scanRequests).hasSize(1);
      assertThat(scanRequests.get(0).level()).contains(ReadLevel.of(Consistency.SESSION));
      assertThat(scanRequests.get(0).header().sessionToken().orElseThrow().text())
          .isEqualTo(before);
      assertThat(SessionToken.parse(session.token()).orThrow().seen().latest())
          .isEqualTo(HlcTimestamp.of(7, 0));
    }
  }

  @Test
  void scan_permanentRefusalOrInvalidRange_isReported() throws Exception {
    scans("eu-1").then(stream -> refuse(stream, Refusal.of(RefusalCode.NOT_SUPPORTED, "not so")));
    try (IsochroneClient client = connect()) {
      assertThat(refusal(client.table("trips").scan(FRANCE))).isEqualTo(RefusalCode.NOT_SUPPORTED);
      assertThat(refusal(client.table("trips").scan(ScanRange.of(Key.of(new KeyPart.Int64(1))))))
          .isEqualTo(RefusalCode.INVALID_KEY);
    }
  }

  @Test
  void scan_serverSendsNothing_usesAnotherServer() throws Exception {
    for (int round = 0; round < 30; round++) { // On a slow machine eu-2 can be too late as well.
      scans("eu-1").then(stream -> {});
      scans("eu-2").then(stream -> lastPage(stream, 1, 1));
    }
    try (IsochroneClient client = connect();
        RowScan scan = client.table("trips").scan(FRANCE)) {
      cluster.shortenNextRequest(Duration.ofSeconds(2));
      assertThat(ids(scan)).containsExactly(1L);
    }
  }

  @Test
  void scan_limitReached_stops() throws Exception {
    scans("eu-1").then(stream -> page(stream, 1, true, 1, 2));
    try (IsochroneClient client = connect();
        RowScan scan = client.table("trips").scan(FRANCE, ScanOptions.DEFAULT.withLimit(2))) {
      assertThat(ids(scan)).containsExactly(1L, 2L);
      assertThat(scan.resumeToken()).isEqualTo(token(2).encode());
    }
  }

  @Test
  void scan_homeIsFailedOverBetweenPages_continuesAtTheHeir() throws Exception {
    scans("eu-1").then(stream -> page(stream, 1, true, 1, 2));
    scans("us-1").then(stream -> lastPage(stream, 9, 3));
    try (IsochroneClient client = connect();
        RowScan scan = client.table("trips").scan(FRANCE)) {
      assertThat(scan.next()).isPresent();
      cluster.publishMoveOfTrips(3, FakeCluster.US);
      cluster.crash("eu-1", "eu-2", "eu-3");

      assertThat(ids(scan)).containsExactly(2L, 3L);
    }
    assertThat(scans("us-1").requests().get(0).resume()).contains(token(2));
  }

  @Test
  void scan_homeMovesTwice_followsIt() throws Exception {
    Refusal moved = Refusal.of(RefusalCode.RULE_CHANGED, "moved");
    scans("eu-1")
        .then(stream -> {
          cluster.publishMoveOfTrips(3, FakeCluster.US);
          refuse(stream, moved);
        })
        .then(stream -> lastPage(stream, 1, 1));
    scans("us-1")
        .then(stream -> {
          cluster.publishMoveOfTrips(4, FakeCluster.EU);
          refuse(stream, moved);
        });
    try (IsochroneClient client = connect();
        RowScan scan = client.table("trips").scan(FRANCE)) {
      assertThat(ids(scan)).containsExactly(1L);
    }
  }

  private IsochroneClient connect() throws RefusedException {
    return cluster.connect();
  }

  private static RefusalCode refusal(RowScan scan) {
    try (scan) {
      return catchThrowableOfType(RefusedException.class, scan::next).refusal().code();
    }
  }

  private static List<Long> ids(RowScan scan) throws RefusedException {
    List<Long> ids = new ArrayList<>();
    for (Optional<ScannedRow> row = scan.next(); row.isPresent(); row = scan.next()) {
      ids.add(((KeyPart.Int64) row.get().key().parts().get(1)).value());
    }
    return ids;
  }

  private static void refuse(FakeScans.Stream stream, Refusal refusal) {
    stream
        .observer()
        .onError(GrpcRefusals.toStatus(refusal, stream.request().header().requestId()));
  }

  private FakeScans scans(String node) {
    return cluster.node(node).scans();
  }

  /** Sends the last page and ends the stream normally. */
  private static void lastPage(FakeScans.Stream stream, long at, long... ids) {
    page(stream, at, /* more= */ false, ids);
    stream.observer().onCompleted();
  }

  private static void page(FakeScans.Stream stream, long at, boolean more, long... ids) {
    page(stream, at, more ? token(ids[ids.length - 1]).encode() : Bytes.EMPTY, ids);
  }

  private static void page(FakeScans.Stream stream, long at, Bytes token, long... ids) {
    List<EncodedRow> rows = new ArrayList<>();
    for (long id : ids) {
      rows.add(row(id));
    }
    ScanHeader header =
        new ScanHeader(
            HlcTimestamp.of(at, 0),
            new AnswerHeader.Served(new Region("eu-west"), new NodeId("eu-1")),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            stream.request().header().requestId(),
            Optional.empty());
    try {
      stream.observer().onNext(ScanWire.toProto(new ScanPage<>(header, rows, token), true));
    } catch (FormatException e) {
      throw new AssertionError(e);
    }
  }

  private static EncodedRow row(long id) {
    try {
      return new EncodedRow(
          KeyTuple.encode(key(id)),
          DocumentCodec.encode(Document.of(Map.of("name", new Value.Text("city")))),
          new Version(1, new Stamp(HlcTimestamp.of(id, 0), new Origin(1))));
    } catch (FormatException e) {
      throw new AssertionError(e);
    }
  }

  private static ResumeToken token(long id) {
    return new ResumeToken(2, FRANCE, StoredKey.row(2, new Slot(7), KeyTuple.encode(key(id))));
  }

  private static Key key(long id) {
    return Key.of(new KeyPart.Text("FR"), new KeyPart.Int64(id));
  }
}
