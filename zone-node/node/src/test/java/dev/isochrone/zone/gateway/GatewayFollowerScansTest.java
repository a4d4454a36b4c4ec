package dev.isochrone.zone.gateway;

import static dev.isochrone.zone.gateway.GatewayFixture.LYON;
import static dev.isochrone.zone.gateway.GatewayFixture.VISITS;
import static dev.isochrone.zone.gateway.GatewayFixture.closedIn;
import static dev.isochrone.zone.gateway.GatewayFixture.done;
import static dev.isochrone.zone.gateway.GatewayFixture.header;
import static dev.isochrone.zone.partition.TwoRegions.ASIA;
import static dev.isochrone.zone.partition.TwoRegions.CITIES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.isochrone.consensus.Confirmation;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.request.RowWrite;
import dev.isochrone.model.request.SessionToken;
import dev.isochrone.model.request.WriteRequest;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.Freeze;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.scan.EncodedRow;
import dev.isochrone.model.scan.ResumeToken;
import dev.isochrone.model.scan.ScanPage;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.scan.ScanRequest;
import dev.isochrone.model.table.TableName;
import dev.isochrone.placement.Departure;
import dev.isochrone.testing.ForSeeds;
import dev.isochrone.zone.partition.homes.OwnershipCommand;
import dev.isochrone.zone.scan.Scan;
import dev.isochrone.zone.scan.ScanManager;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Scans with bounded staleness or a session, on a node in Europe. */
class GatewayFollowerScansTest {
  private static final Origin ASIA_ORIGIN = new Origin(2);
  private static final ScanRange FRANCE = ScanRange.of(Key.of(new KeyPart.Text("FR")));
  private static final ScanRange INDIA = ScanRange.of(Key.of(new KeyPart.Text("IN")));

  private GatewayFixture node;
  private ScanManager scans;

  @BeforeEach
  void open() throws IOException {
    node = GatewayFixture.open();
    scans = node.scans();
  }

  @AfterEach
  void close() {
    scans.close();
    node.close();
  }

  /**
   * Compares with a model of two numbers: the time of the clock, and the closed timestamp received
   * from Asia. Rows of Europe are always fresh, because this node leads.
   */
  @ForSeeds
  void scan_isServedLocally_onlyIfReplicaIsFreshEnough(long seed) throws Exception {
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    long closedMillis = 0;
    for (int step = 0; step < 60; step++) {
      switch (random.nextInt(3)) {
        case 0 -> node.wallMillis += random.nextInt(400);
        case 1 -> {
          closedMillis = Math.max(closedMillis, node.wallMillis - random.nextInt(300));
          node.replica.receive(closedIn(ASIA_ORIGIN, closedMillis)).join();
        }
        default -> {
          ScanRange range = random.nextBoolean() ? INDIA : ScanRange.ALL;
          RefusalCode old = range.equals(INDIA) ? RefusalCode.NOT_CAUGHT_UP : RefusalCode.STALE;
          if (random.nextBoolean()) {
            long bound = 1L + random.nextInt(500);
            boolean isFresh =
                closedMillis > 0 && node.clock().now().millis() - closedMillis <= bound;
            assertServed(isFresh, old, scanWithin(bound, range));
          } else {
            long seen = Math.max(1, node.wallMillis - random.nextInt(300));
            assertServed(
                seen <= closedMillis, old, scanInSession(token().with(asianVersion(seen)), range));
          }
        }
      }
    }
  }

  private void assertServed(boolean isServed, RefusalCode otherwise, ScanRequest request)
      throws Exception {
    if (!isServed) {
      assertThat(refusal(request).code()).isEqualTo(otherwise);
      return;
    }
    Optional<Duration> stalenessMax = request.level().orElseThrow().stalenessMax();
    Duration age = firstPage(request).header().staleness().orElseThrow();
    stalenessMax.ifPresent(bound -> assertThat(age).isLessThanOrEqualTo(bound));
  }

  @Test
  void scan_staleReplica_namesHomeOrNextStep() {
    Refusal india = refusal(scanWithin(1, INDIA));
    Refusal all = refusal(scanWithin(1, ScanRange.ALL));
    Refusal visits = refusal(scan(VISITS, ScanRange.ALL, ReadLevel.within(Duration.ofMillis(1))));

    assertThat(india.code()).isEqualTo(RefusalCode.NOT_CAUGHT_UP);
    assertThat(india.region()).contains(ASIA);
    assertThat(all.code()).isEqualTo(RefusalCode.STALE);
    assertThat(all.message()).contains("one partition key");
    assertThat(visits.code()).isEqualTo(RefusalCode.STALE);
    assertThat(visits.message()).contains("every region writes");
  }

  @Test
  void scan_logLacksRemovalThatDirectoryHas_refusesTablesWithNumberOfCopies() throws Exception {
    Departure removal = Departure.leaving(new Region("gone"), new Origin(9)).ended();
    ReadLevel eventual = ReadLevel.of(Consistency.EVENTUAL);
    node.replica.receive(closedIn(ASIA_ORIGIN, node.wallMillis)).join();
    node.learnOfRemoval(removal);

    assertThat(refusal(scan(CITIES, INDIA, eventual)).code()).isEqualTo(RefusalCode.NOT_CAUGHT_UP);
    assertThat(refusal(scan(CITIES, FRANCE, eventual)).code()).isEqualTo(RefusalCode.STALE);
    assertThat(firstPage(scan(VISITS, ScanRange.ALL, eventual)).rows()).isEmpty();
    done(node.replica.propose(new OwnershipCommand.Depart(removal)));
    assertThat(firstPage(scan(CITIES, INDIA, eventual)).rows()).isEmpty();
  }

  @Test
  void scan_confirmedHomeLeader_isAlwaysFreshEnough() throws Exception {
    done(node.write(LYON, header()));
    node.wallMillis += 700;

    ScanPage<EncodedRow> bounded = firstPage(scanWithin(1, FRANCE));
    assertThat(firstPage(scan(CITIES, FRANCE, ReadLevel.of(Consistency.LEASED))).rows()).hasSize(1);
    node.group.confirmation = Confirmation.NOT_CONFIRMED;

    assertThat(bounded.rows()).hasSize(1);
    assertThat(bounded.header().staleness()).contains(Duration.ZERO);
    assertThat(refusal(scanWithin(1, FRANCE)).code()).isEqualTo(RefusalCode.NOT_CONFIRMED);
    assertThat(firstPage(scanWithin(700, FRANCE)).rows())
        .as("fresh enough without a confirmation")
        .hasSize(1);
    node.group.isLeader = false;
    assertThat(refusal(scanWithin(1, FRANCE)).code()).isEqualTo(RefusalCode.NO_LEADER);
  }

  @Test
  void next_slowReader_isRefusedWhenRowsBecomeStale() throws Exception {
    for (String city : List.of("FR/1", "FR/2", "FR/3")) {
      done(node.write(city, header()));
    }
    ScanRequest request = scanWithin(100, FRANCE);
    try (Scan scan = scans.open(request, end -> {}).join().orThrow()) {
      ScanPage<EncodedRow> first = scan.next().orThrow();
      node.wallMillis += 99;
      ScanPage<EncodedRow> second = scan.next().orThrow();
      node.wallMillis += 2;
      Refusal third =
          Objects.requireNonNull(
                  catchThrowableOfType(RefusedException.class, () -> scan.next().orThrow()))
              .refusal();

      assertThat(third.code()).isEqualTo(RefusalCode.STALE);
      assertThat(third.message()).contains("last page's token");
      assertThat(first.rows()).hasSize(1);
      ScanPage<EncodedRow> rest = firstPage(request, ResumeToken.decode(second.resume()));
      assertThat(rest.rows()).hasSize(1).doesNotContainAnyElementsOf(second.rows());
    }
  }

  @Test
  void sessionScan_tokenCoversDeletions() throws Exception {
    done(node.write(LYON, header()));
    Version deletion =
        done(node.gateway.write(
                new WriteRequest(
                    header(),
                    CITIES,
                    List.of(
                        new RowWrite(
                            new KeyForm.Text(LYON), Optional.empty(), Condition.None.NONE))),
                GatewayFixture.DEADLINE))
            .header()
            .version()
            .orElseThrow();
    SessionToken before = token().with(asianVersion(7));
    node.replica.receive(closedIn(ASIA_ORIGIN, node.wallMillis)).join();

    ScanPage<EncodedRow> page = firstPage(scanInSession(before, FRANCE));

    SessionToken sessionToken = page.header().seen().orElseThrow();
    assertThat(page.rows()).isEmpty();
    assertThat(sessionToken.seen().covers(deletion.stamp())).isTrue();
    assertThat(sessionToken.seen().covers(asianVersion(7).stamp()))
        .as("what was seen before")
        .isTrue();
    assertThat(sessionToken.seen().covers(asianVersion(8).stamp()))
        .as("of no French row")
        .isFalse();
    assertThat(
            firstPage(scanWithin(100, FRANCE))
                .header()
                .seen()
                .orElseThrow()
                .seen()
                .covers(deletion.stamp()))
        .as("a scan without a token begins a session")
        .isTrue();
    RequestHeader ofJavaClient = GatewayFixture.routedBy(new RequestHeader.RoutedBy(1, 1, 1));
    assertThat(
            firstPage(scan(ofJavaClient, CITIES, FRANCE, ReadLevel.of(Consistency.EVENTUAL)))
                .header()
                .seen())
        .isEmpty();
  }

  @Test
  void sessionScan_deletionBeyondFrontier_isInToken() throws Exception {
    Version deletion = asianVersion(node.wallMillis - 10);
    StoredKey key =
        node.gateway.findPlace(CITIES, new KeyForm.Text(GatewayFixture.DELHI)).orThrow().key();
    RowVersion tombstone =
        new RowVersion(
            deletion,
            /* tombstone= */ true,
            new RowVersion.WrittenBy(1, 1),
            RowVersion.CauseOf.WRITE,
            CausalContext.EMPTY,
            Bytes.EMPTY);
    ChangeBatch earlier = closedIn(ASIA_ORIGIN, node.wallMillis - 50);
    done(
        node.replica.receive(
            new ChangeBatch(
                earlier.source(),
                ChangeBatch.Interval.complete(0, 1),
                /* endsInsideEntry= */ false,
                earlier.closed(),
                0,
                List.of(new Change(1, key, RecordCodec.encode(key, tombstone))),
                Freeze.NONE)));

    ScanPage<EncodedRow> page = firstPage(scanInSession(token(), ScanRange.ALL));

    assertThat(page.header().seen().orElseThrow().seen().covers(deletion.stamp())).isTrue();
  }

  @Test
  void sessionScan_withoutToken_isRefused() {
    Refusal none = refusal(scan(CITIES, FRANCE, ReadLevel.of(Consistency.SESSION)));

    assertThat(none.code()).isEqualTo(RefusalCode.INVALID_REQUEST);
    assertThat(none.message()).contains("session_token");
  }

  private static ScanRequest scanWithin(long millis, ScanRange range) {
    return scan(CITIES, range, ReadLevel.within(Duration.ofMillis(millis)));
  }

  private static ScanRequest scanInSession(SessionToken token, ScanRange range) {
    return scan(header().withSessionToken(token), CITIES, range, ReadLevel.of(Consistency.SESSION));
  }

  private static ScanRequest scan(TableName table, ScanRange range, ReadLevel level) {
    return scan(header(), table, range, level);
  }

  private static ScanRequest scan(
      RequestHeader header, TableName table, ScanRange range, ReadLevel level) {
    return new ScanRequest(
        header,
        table,
        range,
        Optional.of(level),
        new ScanRequest.Limits(0, /* pageRows= */ 1),
        Optional.empty(),
        Optional.empty());
  }

  private ScanPage<EncodedRow> firstPage(ScanRequest request, ResumeToken token) throws Exception {
    return firstPage(
        new ScanRequest(
            request.header(),
            request.table(),
            request.range(),
            request.level(),
            request.limits(),
            Optional.of(token),
            Optional.empty()));
  }

  private ScanPage<EncodedRow> firstPage(ScanRequest request) throws RefusedException {
    try (Scan scan = scans.open(request, end -> {}).join().orThrow()) {
      return scan.next().orThrow();
    }
  }

  private Refusal refusal(ScanRequest request) {
    return Objects.requireNonNull(
            catchThrowableOfType(RefusedException.class, () -> firstPage(request)))
        .refusal();
  }

  private static Version asianVersion(long millis) {
    return new Version(1, new Stamp(HlcTimestamp.of(millis, 0), ASIA_ORIGIN));
  }

  private SessionToken token() {
    return SessionToken.empty(node.gateway.directory().cluster().id());
  }
}
