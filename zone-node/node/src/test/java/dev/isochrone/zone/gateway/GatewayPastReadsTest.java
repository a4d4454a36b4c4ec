package dev.isochrone.zone.gateway;

import static dev.isochrone.zone.gateway.GatewayFixture.DEADLINE;
import static dev.isochrone.zone.gateway.GatewayFixture.DELHI;
import static dev.isochrone.zone.gateway.GatewayFixture.LYON;
import static dev.isochrone.zone.gateway.GatewayFixture.batch;
import static dev.isochrone.zone.gateway.GatewayFixture.delete;
import static dev.isochrone.zone.gateway.GatewayFixture.done;
import static dev.isochrone.zone.gateway.GatewayFixture.header;
import static dev.isochrone.zone.gateway.GatewayFixture.put;
import static dev.isochrone.zone.gateway.GatewayFixture.refusal;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Version;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.request.ReadRequest;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.request.RowWrite;
import dev.isochrone.model.request.VersionPage;
import dev.isochrone.model.request.VersionPage.Entry;
import dev.isochrone.model.request.VersionsRequest;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.scan.EncodedRow;
import dev.isochrone.model.scan.ResumeToken;
import dev.isochrone.model.scan.ScanPage;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.scan.ScanRequest;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.zone.partition.TwoRegions;
import dev.isochrone.zone.scan.ScanManager;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class GatewayPastReadsTest {
  private static final Duration WINDOW = Duration.ofMinutes(10);
  private static final Origin ASIA = new Origin(2);

  private GatewayFixture node;

  @BeforeEach
  void open() throws IOException {
    node = GatewayFixture.open();
    TableAttributes history = TableAttributes.NONE.withHistory(WINDOW);
    node.learnOf(TwoRegions.directory(TwoRegions.cities("FR", "BE").with(history)));
  }

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void get_asOfEachWrite_returnsThatVersion() throws Exception {
    HlcTimestamp before = node.clock().now();
    List<Version> versions = List.of(write(put(LYON)), write(delete(LYON)), write(put(LYON)));

    assertThat(get(LYON, ReadLevel.asOf(before)).orThrow().header().version()).isEmpty();
    for (Version version : versions) {
      ReadAnswer answer = get(LYON, ReadLevel.asOf(version.stamp().at())).orThrow();

      assertThat(answer.header().version()).contains(version);
      assertThat(answer.isFound()).isEqualTo(!version.equals(versions.get(1)));
      assertThat(answer.moment()).contains(version.stamp().at());
    }
  }

  @Test
  void get_asOfNowAtAnIdleLeader_closesTheTime() throws Exception {
    Version written = write(put(LYON));
    node.wallMillis += 500;

    ReadAnswer answer = get(LYON, ReadLevel.asOf(node.clock().now())).orThrow();

    assertThat(answer.header().version()).contains(written);
  }

  @Test
  void get_copyLacksTheMoment_goesHome() throws Exception {
    receive(GatewayFixture.closedIn(ASIA, 999_000));
    ReadLevel later = ReadLevel.asOf(HlcTimestamp.of(999_000, 1));

    assertThat(code(get(DELHI, later, header().withoutForwarding())))
        .isEqualTo(RefusalCode.NOT_CAUGHT_UP);
    assertThat(get(DELHI, later).orThrow().header().served().region()).isEqualTo(TwoRegions.ASIA);
  }

  @Test
  void get_snapshot_readsTheCopyAndStatesMomentAndAge() throws Exception {
    receive(GatewayFixture.closedIn(ASIA, 997_000));

    ReadAnswer answer = get(DELHI, ReadLevel.SNAPSHOT).orThrow();

    assertThat(answer.moment()).contains(HlcTimestamp.of(997_000, 0));
    assertThat(answer.header().staleness()).contains(Duration.ofSeconds(3));
    assertThat(node.forwarder.targets).isEmpty();
  }

  @Test
  void get_snapshotWhileTheHomeHasAPrepare_staysBelowIt() throws Exception {
    ChangeBatch closed = GatewayFixture.closedIn(ASIA, 999_000);
    HlcTimestamp resolved = HlcTimestamp.of(990_000, 0);
    receive(
        new ChangeBatch(
            closed.source(),
            closed.interval(),
            false,
            closed.closed(),
            resolved,
            0,
            List.of(),
            closed.freeze()));

    assertThat(get(DELHI, ReadLevel.SNAPSHOT).orThrow().moment()).contains(resolved);
  }

  @Test
  void get_outsideTheWindow_isRefused() {
    HlcTimestamp written = write(put(LYON)).stamp().at();
    node.wallMillis += WINDOW.toMillis() + 1;

    assertThat(code(get(LYON, ReadLevel.asOf(written)))).isEqualTo(RefusalCode.HISTORY_GONE);
    assertThat(code(get(LYON, ReadLevel.asOf(HlcTimestamp.of(node.wallMillis + 60_000, 0)))))
        .isEqualTo(RefusalCode.CLOCK_BEHIND);
  }

  @Test
  void get_tableWithoutHistory_namesTheNextStep() {
    node.learnOf(TwoRegions.directory(TwoRegions.cities("FR", "BE")));

    assertThat(refusal(completedFuture(get(LYON, ReadLevel.SNAPSHOT))).message())
        .contains("table alter default.cities --history");
  }

  @Test
  void get_threadsAreBusy_readsNothingOnTheCaller() {
    write(put(LYON));
    node.historyReads =
        task -> {
          throw new RejectedExecutionException();
        };

    assertThat(code(get(LYON, ReadLevel.SNAPSHOT))).isEqualTo(RefusalCode.OVERLOADED);
  }

  @Test
  void listVersions_inPages_hasEachVersionThatTheWindowReaches() {
    write(put(LYON));
    Version atWindowStart = write(put(LYON));
    node.wallMillis += WINDOW.toMillis();
    Version deleted = write(delete(LYON));
    Version newest = write(put(LYON));

    VersionPage first = list(Optional.empty());
    VersionPage second = list(first.next());

    assertThat(first.versions()).extracting(Entry::version).containsExactly(newest, deleted);
    assertThat(first.versions().get(1).document()).isEmpty();
    assertThat(second.versions()).extracting(Entry::version).containsExactly(atWindowStart);
    assertThat(second.next()).isEmpty();
  }

  @Test
  void scan_snapshotResumedAfterWrites_keepsTheLeastSafeTime() throws Exception {
    List<Version> then = List.of(write(put("FR/1")), write(put("FR/2")), write(put("BE/3")));
    receive(GatewayFixture.closedIn(ASIA, ++node.wallMillis));
    HlcTimestamp moment = HlcTimestamp.of(node.wallMillis, 0);
    write(put("FR/1"), delete("FR/2"), put("FR/4"));

    List<Version> scanned = new ArrayList<>();
    Optional<ResumeToken> resume = Optional.empty();
    do {
      ScanPage<EncodedRow> page = firstPage(ReadLevel.SNAPSHOT, resume).orThrow();
      assertThat(page.header().at()).isEqualTo(moment);
      page.rows().forEach(row -> scanned.add(row.version()));
      resume =
          page.resume().isEmpty()
              ? Optional.empty()
              : Optional.of(ResumeToken.decode(page.resume()));
      write(delete("BE/3"));
      receive(GatewayFixture.closedIn(ASIA, node.wallMillis));
    } while (resume.isPresent());

    assertThat(scanned).containsExactlyInAnyOrderElementsOf(then);
  }

  @Test
  void scan_oneHomeLags_isRefusedAsStale() {
    receive(GatewayFixture.closedIn(ASIA, 999_000));
    HlcTimestamp written = write(put(LYON)).stamp().at();

    assertThat(code(firstPage(ReadLevel.asOf(written), Optional.empty())))
        .isEqualTo(RefusalCode.STALE);
  }

  private Version write(RowWrite... rows) {
    node.wallMillis += 10;
    return done(node.gateway.write(batch(header(), rows), DEADLINE))
        .header()
        .version()
        .orElseThrow();
  }

  private void receive(ChangeBatch batch) {
    done(node.replica.receive(batch));
  }

  private Outcome<ReadAnswer> get(String key, ReadLevel level) {
    return get(key, level, header());
  }

  private Outcome<ReadAnswer> get(String key, ReadLevel level, RequestHeader header) {
    var read =
        new ReadRequest(header, TwoRegions.CITIES, new KeyForm.Text(key), Optional.of(level));
    return node.gateway.read(read, DEADLINE).join();
  }

  private VersionPage list(Optional<Version> before) {
    var request =
        new VersionsRequest(header(), TwoRegions.CITIES, new KeyForm.Text(LYON), before, 2);
    return done(node.gateway.listVersions(request, DEADLINE));
  }

  /** The first page of a new stream, with one row. */
  private Outcome<ScanPage<EncodedRow>> firstPage(ReadLevel level, Optional<ResumeToken> resume) {
    var request =
        new ScanRequest(
            header(),
            TwoRegions.CITIES,
            ScanRange.ALL,
            Optional.of(level),
            new ScanRequest.Limits(0, 1),
            resume,
            Optional.empty());
    try (ScanManager scans = node.scans()) {
      return scans
          .open(request, refusal -> {})
          .join()
          .flatMap(scan -> {
            try (scan) {
              return scan.next();
            }
          });
    }
  }

  private static <T> RefusalCode code(Outcome<T> outcome) {
    return refusal(completedFuture(outcome)).code();
  }
}
