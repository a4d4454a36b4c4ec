package dev.isochrone.zone.gateway;

import static dev.isochrone.zone.gateway.GatewayFixture.CITY;
import static dev.isochrone.zone.gateway.GatewayFixture.DEADLINE;
import static dev.isochrone.zone.gateway.GatewayFixture.LYON;
import static dev.isochrone.zone.gateway.GatewayFixture.NOTES;
import static dev.isochrone.zone.gateway.GatewayFixture.VISITS;
import static dev.isochrone.zone.gateway.GatewayFixture.closedIn;
import static dev.isochrone.zone.gateway.GatewayFixture.done;
import static dev.isochrone.zone.gateway.GatewayFixture.header;
import static dev.isochrone.zone.gateway.GatewayFixture.refusal;
import static dev.isochrone.zone.gateway.GatewayFixture.routedBy;
import static dev.isochrone.zone.partition.TwoRegions.ASIA;
import static dev.isochrone.zone.partition.TwoRegions.CITIES;
import static dev.isochrone.zone.partition.TwoRegions.EU;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.consensus.Confirmation;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.AnswerHeader;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.ContextToken;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.request.ReadRequest;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.request.RowWrite;
import dev.isochrone.model.request.Sibling;
import dev.isochrone.model.request.WriteRequest;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.Freeze;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.scan.EncodedRow;
import dev.isochrone.model.scan.ScanPage;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.scan.ScanRequest;
import dev.isochrone.model.table.TableName;
import dev.isochrone.wire.conflict.Conflict;
import dev.isochrone.wire.conflict.ConflictListQuery;
import dev.isochrone.wire.conflict.ConflictQuery;
import dev.isochrone.zone.conflicts.ConflictView;
import dev.isochrone.zone.routing.RequestForwarder;
import dev.isochrone.zone.scan.Scan;
import dev.isochrone.zone.scan.ScanManager;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Rows of multi-master tables, at the gateway of one region. */
@Timeout(120)
class GatewayMultiMasterTest {
  private static final String NOTE = "FR/1";
  private static final Document REMOTE_DOCUMENT =
      Document.of(Map.of("name", new Value.Text("Delhi")));

  private GatewayFixture node;

  @BeforeEach
  void open() throws Exception {
    node = GatewayFixture.open();
  }

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void put_isServedByLocalRegion() {
    AnswerHeader written = put(NOTES, RowWrite.put(key(NOTE), CITY));

    ReadAnswer read = done(read(NOTES, NOTE, Optional.empty()));

    assertThat(written.home()).isEqualTo(new AnswerHeader.HomeOf(EU, 0));
    assertThat(read.document()).contains(CITY);
    assertThat(read.siblings()).isEmpty();
    assertThat(read.context()).isPresent();
    assertThat(read.header().version()).isEqualTo(written.version()).isPresent();
    assertThat(read.header().home()).isEqualTo(new AnswerHeader.HomeOf(EU, 0));
    assertThat(node.forwarder.targets).isEmpty();
  }

  @Test
  void write_twiceWithContextOfMissingRow_keepsBothVersions() {
    ContextToken nothingSeen = done(read(NOTES, NOTE, Optional.empty())).context().orElseThrow();

    put(NOTES, RowWrite.put(key(NOTE), CITY).withContext(nothingSeen));
    put(NOTES, RowWrite.put(key(NOTE), REMOTE_DOCUMENT).withContext(nothingSeen));

    assertThat(done(read(NOTES, NOTE, Optional.empty())).documents())
        .containsExactly(CITY, REMOTE_DOCUMENT);
  }

  @Test
  void read_deletedRow_hasContext() {
    put(NOTES, RowWrite.put(key(NOTE), CITY));
    put(NOTES, RowWrite.delete(key(NOTE)));

    ReadAnswer deleted = done(read(NOTES, NOTE, Optional.empty()));

    assertThat(deleted.isFound()).isFalse();
    assertThat(deleted.context()).isPresent();
  }

  @Test
  void read_strongOrLeased_isRefused() {
    for (Consistency level : List.of(Consistency.STRONG, Consistency.LEASED)) {
      assertThat(refusal(read(NOTES, NOTE, Optional.of(level))).code())
          .isEqualTo(RefusalCode.NO_SINGLE_HOME);
    }
  }

  @Test
  void read_noConsistency_isRegionStrong() {
    node.group.confirmation = Confirmation.NOT_CONFIRMED;

    assertThat(refusal(read(NOTES, NOTE, Optional.empty())).code())
        .isEqualTo(RefusalCode.NOT_CONFIRMED);
  }

  @Test
  void requestsOnFollower_areForwardedWithinRegion() {
    node.group.isLeader = false;

    done(read(NOTES, NOTE, Optional.empty()));
    put(NOTES, RowWrite.put(key(NOTE), CITY));

    RequestForwarder.Target target = new RequestForwarder.Target(EU, 0);
    assertThat(node.forwarder.targets).containsExactly(target, target);
  }

  @Test
  void write_routedByOtherRule_isRefused() {
    assertThat(refusal(node.gateway.write(request(routedBy(rule(2)), put(NOTE)), DEADLINE)).code())
        .isEqualTo(RefusalCode.RULE_CHANGED);
    done(node.gateway.write(request(routedBy(rule(1)), put(NOTE)), DEADLINE));
  }

  @Test
  void write_withContextOfSiblings_replacesThem() throws Exception {
    Version version = put(NOTES, put(NOTE)).version().orElseThrow();
    Version remote = receive(NOTE, REMOTE_DOCUMENT);

    ReadAnswer read = done(read(NOTES, NOTE, Optional.empty()));
    Refusal withoutContext = refusal(node.gateway.write(request(header(), put(NOTE)), DEADLINE));
    put(NOTES, put(NOTE).withContext(read.context().orElseThrow()));
    ReadAnswer settled = done(read(NOTES, NOTE, Optional.empty()));

    assertThat(read.siblings())
        .containsExactly(
            new Sibling(remote, Optional.of(REMOTE_DOCUMENT)),
            new Sibling(version, Optional.of(CITY)));
    assertThat(read.document()).isEmpty();
    assertThat(read.header().version()).contains(version);
    assertThat(withoutContext.code()).isEqualTo(RefusalCode.UNREAD);
    assertThat(settled.document()).contains(CITY);
    assertThat(settled.siblings()).isEmpty();
  }

  @Test
  void siblings_areReturnedByEventualReadsAndScans() throws Exception {
    put(NOTES, put(NOTE));
    receive(NOTE, REMOTE_DOCUMENT);
    put(NOTES, put("FR/2"));

    assertThat(done(read(NOTES, NOTE, Optional.of(Consistency.EVENTUAL))).documents())
        .containsExactly(REMOTE_DOCUMENT, CITY);
    ScanPage<EncodedRow> page = firstPage(scan(Optional.of(Consistency.EVENTUAL)));
    assertThat(page.rows()).hasSize(2);
    EncodedRow withSiblings = page.rows().get(0);
    assertThat(withSiblings.document()).isEqualTo(Bytes.EMPTY);
    assertThat(withSiblings.siblings())
        .extracting(EncodedRow.EncodedSibling::document)
        .containsExactly(
            Optional.of(DocumentCodec.encode(REMOTE_DOCUMENT)),
            Optional.of(DocumentCodec.encode(CITY)));
    assertThat(page.rows().get(1).siblings()).isEmpty();
    assertThat(page.rows().get(1).document()).isEqualTo(DocumentCodec.encode(CITY));
    assertThat(page.rows())
        .extracting(EncodedRow::context)
        .containsExactly(
            done(read(NOTES, NOTE, Optional.empty())).context(),
            done(read(NOTES, "FR/2", Optional.empty())).context());
  }

  @Test
  void scan_supportsRegionStrongButNotStrong() {
    assertThat(scanRefusal(scan(Optional.of(Consistency.STRONG))))
        .isEqualTo(RefusalCode.NO_SINGLE_HOME);
    node.group.confirmation = Confirmation.NOT_CONFIRMED;
    assertThat(scanRefusal(scan(Optional.empty()))).isEqualTo(RefusalCode.NOT_CONFIRMED);
    assertThat(scanRefusal(scan(Optional.of(Consistency.REGION_STRONG))))
        .isEqualTo(RefusalCode.NOT_CONFIRMED);
    assertThat(firstPage(scan(Optional.of(Consistency.EVENTUAL))).rows()).isEmpty();
  }

  @Test
  void write_invalidContext_isRefused() {
    put(NOTES, put(NOTE));
    ContextToken token = done(read(NOTES, NOTE, Optional.empty())).context().orElseThrow();
    byte[] damaged = token.bytes().toArray();
    damaged[7] ^= 1;

    assertInvalid(NOTES, put("FR/2").withContext(token));
    assertInvalid(NOTES, put(NOTE).withContext(new ContextToken(Bytes.wrap(damaged))));
    assertInvalid(CITIES, RowWrite.put(key(LYON), CITY).withContext(token));
  }

  @Test
  void condition_isCheckedOnLocalCopy() {
    put(NOTES, put(NOTE).onlyIf(Condition.Absent.ABSENT));

    Refusal exists =
        refusal(
            node.gateway.write(
                request(header(), put(NOTE).onlyIf(Condition.Absent.ABSENT)), DEADLINE));

    assertThat(exists.code()).isEqualTo(RefusalCode.CONDITION_FAILED);
    assertThat(exists.current().orElseThrow().document()).contains(CITY);
  }

  @Test
  void batch_rowsHaveTheirOwnContexts() {
    put(NOTES, put(NOTE));
    ContextToken token = done(read(NOTES, NOTE, Optional.empty())).context().orElseThrow();

    AnswerHeader written = put(NOTES, put(NOTE).withContext(token), put("FR/2"));
    Refusal otherPartitionKey =
        refusal(node.gateway.write(request(header(), put(NOTE), put("BE/1")), DEADLINE));
    Refusal otherRowsContext =
        refusal(
            node.gateway.write(
                request(header(), put("FR/3"), put("FR/2").withContext(token)), DEADLINE));

    for (String key : List.of(NOTE, "FR/2")) {
      assertThat(done(read(NOTES, key, Optional.empty())).header().version())
          .isEqualTo(written.version());
    }
    assertThat(otherPartitionKey.code()).isEqualTo(RefusalCode.INVALID_REQUEST);
    assertThat(otherRowsContext.code()).isEqualTo(RefusalCode.INVALID_REQUEST);
    assertThat(otherRowsContext.message()).startsWith("row[1]");
  }

  @Test
  void staleness_isThatOfStalestRegion() {
    assertThat(done(read(NOTES, NOTE, Optional.empty())).header().staleness()).isEmpty();
    node.replica.receive(closedIn(new Origin(2), node.wallMillis - 50)).join();
    put(NOTES, put(NOTE));
    node.wallMillis += 200;

    assertThat(done(read(NOTES, NOTE, Optional.empty())).header().staleness())
        .contains(Duration.ofMillis(250));
    node.replica.receive(closedIn(new Origin(2), node.wallMillis)).join();
    node.wallMillis += 150;
    for (Consistency level : List.of(Consistency.REGION_STRONG, Consistency.EVENTUAL)) {
      assertThat(done(read(NOTES, NOTE, Optional.of(level))).header().staleness())
          .contains(Duration.ofMillis(150));
    }
  }

  @Test
  void lastWriteWinsTable_keepsLatestDocument() throws Exception {
    put(VISITS, RowWrite.put(key("1"), CITY));
    node.wallMillis += 10;
    StoredKey row = node.gateway.findPlace(VISITS, key("1")).orThrow().key();
    receive(row, REMOTE_DOCUMENT, node.wallMillis);

    ReadAnswer read = done(read(VISITS, "1", Optional.empty()));

    assertThat(read.document()).contains(REMOTE_DOCUMENT);
    assertThat(read.siblings()).isEmpty();
    assertThat(read.context()).isPresent();
  }

  @Test
  void lostWrite_isListedAsConflict() throws Exception {
    Version loser = put(VISITS, RowWrite.put(key("1"), CITY)).version().orElseThrow();
    node.wallMillis += 10;
    StoredKey row = node.gateway.findPlace(VISITS, key("1")).orThrow().key();
    Version winner = receive(row, REMOTE_DOCUMENT, node.wallMillis);
    ConflictView view =
        ConflictView.of(
            node.localNode(),
            node.gateway,
            node.clock(),
            partition -> partition == 0 ? Optional.of(node.replica) : Optional.empty());

    List<Conflict> listed =
        view.list(new ConflictListQuery(header(), VISITS, Bytes.EMPTY, 0, Optional.empty()))
            .orThrow()
            .conflicts();

    assertThat(listed).hasSize(1);
    Conflict conflict = listed.get(0);
    assertThat(conflict.loser()).isEqualTo(new Conflict.Writing(loser, Optional.of(EU)));
    assertThat(conflict.winner()).isEqualTo(new Conflict.Writing(winner, Optional.of(ASIA)));
    assertThat(conflict.document()).contains(CITY);
    assertThat(view.show(new ConflictQuery(header(), VISITS, conflict.id())).orThrow().conflict())
        .contains(conflict);
    assertThat(
            view.list(new ConflictListQuery(header(), NOTES, Bytes.EMPTY, 0, Optional.empty()))
                .orThrow()
                .conflicts())
        .isEmpty();
  }

  private static RequestHeader.RoutedBy rule(int rule) {
    return new RequestHeader.RoutedBy(0, rule, 0);
  }

  private static KeyForm key(String text) {
    return new KeyForm.Text(text);
  }

  private static RowWrite put(String key) {
    return RowWrite.put(key(key), CITY);
  }

  private static WriteRequest request(RequestHeader header, RowWrite... rows) {
    return new WriteRequest(header, NOTES, List.of(rows));
  }

  private AnswerHeader put(TableName table, RowWrite... rows) {
    return done(node.gateway.write(new WriteRequest(header(), table, List.of(rows)), DEADLINE))
        .header();
  }

  private CompletableFuture<Outcome<ReadAnswer>> read(
      TableName table, String key, Optional<Consistency> level) {
    return node.gateway.read(
        new ReadRequest(header(), table, key(key), level.map(ReadLevel::of)), DEADLINE);
  }

  private void assertInvalid(TableName table, RowWrite row) {
    Refusal refusal =
        refusal(node.gateway.write(new WriteRequest(header(), table, List.of(row)), DEADLINE));

    assertThat(refusal.code()).isEqualTo(RefusalCode.INVALID_REQUEST);
    assertThat(refusal.message()).startsWith("causal_context");
  }

  /**
   * Receives a version that the other region wrote a little earlier, concurrently with this one.
   */
  private Version receive(String note, Document document) throws Exception {
    StoredKey row = node.gateway.findPlace(NOTES, key(note)).orThrow().key();
    return receive(row, document, node.wallMillis - 10);
  }

  private Version receive(StoredKey row, Document document, long millis) throws Exception {
    Version version = new Version(0, new Stamp(HlcTimestamp.of(millis, 0), new Origin(2)));
    RowVersion rowVersion =
        new RowVersion(
            version,
            false,
            new RowVersion.WrittenBy(1, 1),
            RowVersion.CauseOf.WRITE,
            CausalContext.EMPTY,
            DocumentCodec.encode(document));
    ChangeBatch batch =
        new ChangeBatch(
            new ChangeBatch.Source(new OriginPartition(new Origin(2), 0), 1, 1),
            ChangeBatch.Interval.complete(0, 1),
            false,
            HlcTimestamp.of(millis, 0),
            0,
            List.of(new Change(1, row, RecordCodec.encode(row, rowVersion))),
            Freeze.NONE);
    done(node.replica.receive(batch));
    return version;
  }

  private static ScanRequest scan(Optional<Consistency> level) {
    return new ScanRequest(
        header(),
        NOTES,
        ScanRange.of(Key.of(new KeyPart.Text("FR"))),
        level.map(ReadLevel::of),
        ScanRequest.Limits.ALL,
        Optional.empty(),
        Optional.empty());
  }

  private ScanPage<EncodedRow> firstPage(ScanRequest request) {
    try (ScanManager scans = node.scans();
        Scan scan = scans.open(request, end -> {}).join().orThrow()) {
      return scan.next().orThrow();
    } catch (RefusedException e) {
      throw new AssertionError(e.refusal().message());
    }
  }

  private RefusalCode scanRefusal(ScanRequest request) {
    try (ScanManager scans = node.scans()) {
      return scans
          .open(request, end -> {})
          .join()
          .fold(
              opened -> {
                throw new AssertionError("opened");
              },
              Refusal::code);
    }
  }
}
