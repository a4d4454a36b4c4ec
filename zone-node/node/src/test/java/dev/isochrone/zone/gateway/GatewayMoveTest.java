package dev.isochrone.zone.gateway;

import static dev.isochrone.zone.gateway.GatewayFixture.DELHI;
import static dev.isochrone.zone.gateway.GatewayFixture.LYON;
import static dev.isochrone.zone.gateway.GatewayFixture.done;
import static dev.isochrone.zone.gateway.GatewayFixture.header;
import static dev.isochrone.zone.gateway.GatewayFixture.refusal;
import static dev.isochrone.zone.gateway.GatewayFixture.routedBy;
import static dev.isochrone.zone.partition.TwoRegions.ASIA;
import static dev.isochrone.zone.partition.TwoRegions.EU;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.OpenedSession;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.request.RequestHeader.RoutedBy;
import dev.isochrone.model.request.RequestId;
import dev.isochrone.model.request.SessionSequence;
import dev.isochrone.model.request.SessionToken;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.Freeze;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.scan.ScanHeader;
import dev.isochrone.model.scan.ScanPage;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.scan.ScanRequest;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.HomeOverrides;
import dev.isochrone.zone.partition.TwoRegions;
import dev.isochrone.zone.partition.homes.OwnershipCommand;
import dev.isochrone.zone.scan.Scan;
import dev.isochrone.zone.scan.ScanManager;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A node in Europe, which learns of a move from its directory, its log and its peer in any order.
 */
class GatewayMoveTest {
  private static final int VERSION = HomeVersions.FIRST;
  private static final RoutedBy BEFORE = new RoutedBy(0, 1, 1).followingMoves();

  private static final ReadLevel STRONG = ReadLevel.of(Consistency.STRONG);
  private static final ReadLevel RECENT = ReadLevel.within(Duration.ofSeconds(1));

  private GatewayFixture node;

  @BeforeEach
  void open() throws IOException {
    node = GatewayFixture.open();
  }

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void logIsAheadOfDirectory_refusesWritesAndStrongReads() {
    freeze();

    assertIsMoving(LYON);

    learnOfMove("BE", EU, ASIA);
    assertThat(done(node.write(LYON, routedBy(BEFORE))).header().home().region()).isEqualTo(EU);
  }

  @Test
  void newHome_waitsForTheLastWritesOfEveryPartition() {
    learnOfMove("IN", ASIA, EU);
    freeze();
    Freeze theirs = new Freeze(VERSION, at(0), false, List.of());

    receive(0, at(0), theirs);
    assertIsMoving(DELHI);
    receive(1, at(-1), theirs);
    assertIsMoving(DELHI);
    receive(1, at(0), theirs);

    assertThat(done(node.write(DELHI, header())).header().version().orElseThrow().homeEpoch())
        .isEqualTo(VERSION);
    assertThat(done(node.read(DELHI, Consistency.STRONG, header())).header().staleness())
        .contains(Duration.ZERO);
  }

  @Test
  void heir_waitsOnlyForItsOwnFreeze() {
    learnOfMove("IN", ASIA, EU, Map.of(ASIA, VERSION));
    assertIsMoving(DELHI);

    freeze();

    assertThat(done(node.write(DELHI, header())).header().home().region()).isEqualTo(EU);
  }

  @Test
  void staleness_beforeTheFreezeHasArrived_countsTheFormerHome() {
    receiveFromAll(at(-5_000), Freeze.NONE);
    learnOfMove("IN", ASIA, EU);
    freeze();

    assertThat(staleness(DELHI)).contains(Duration.ofSeconds(5));

    receiveFromAll(at(-4_000), new Freeze(VERSION, at(-4_000), false, List.of()));
    assertThat(staleness(DELHI)).contains(Duration.ZERO);
  }

  @Test
  void staleness_afterAMoveThatTheDirectoryLacks_countsAllRegions() {
    receiveFromAll(at(-5_000), Freeze.NONE);
    assertThat(staleness(LYON)).contains(Duration.ZERO);

    freeze();

    assertThat(staleness(LYON)).contains(Duration.ofSeconds(5));
  }

  @Test
  void callerKnowsOfALaterMove_waits() {
    RequestHeader ahead = routedBy(new RoutedBy(0, 1, VERSION));

    assertThat(code(node.write(DELHI, ahead))).isEqualTo(RefusalCode.HOME_MOVING);
    assertThat(code(node.read(DELHI, Consistency.STRONG, ahead)))
        .isEqualTo(RefusalCode.HOME_MOVING);
  }

  @Test
  void repeatedWrite_atTheFormerHome_isSettledOnceTheLogIsFrozen() {
    OpenedSession session = node.openSession();
    WriteAnswer first = done(node.write(LYON, attempt(session, 1, BEFORE)));
    learnOfMove("FR", EU, ASIA);
    RoutedBy repeated = BEFORE.repeatingUnknown();

    assertThat(code(node.write(LYON, attempt(session, 2, repeated))))
        .isEqualTo(RefusalCode.HOME_MOVING);
    freeze();

    WriteAnswer again = done(node.write(LYON, attempt(session, 1, repeated)));
    assertThat(again.header().version()).isEqualTo(first.header().version());
    assertThat(again.header().home()).isEqualTo(first.header().home());
    assertThat(code(node.write(LYON, attempt(session, 2, repeated))))
        .isEqualTo(RefusalCode.HOME_MOVED);
    assertThat(code(node.write(LYON, attempt(session, 2, BEFORE))))
        .isEqualTo(RefusalCode.RULE_CHANGED);
  }

  @Test
  void repeatedWrite_atAFailedRegion_isNotConfirmed() {
    OpenedSession session = node.openSession();
    done(node.write(LYON, attempt(session, 1, BEFORE)));
    learnOfMove("FR", EU, ASIA, Map.of(EU, VERSION));
    freeze();

    assertThat(code(node.write(LYON, attempt(session, 1, BEFORE.repeatingUnknown()))))
        .isEqualTo(RefusalCode.RULE_CHANGED);
  }

  @Test
  void writeConcern_regionWasFailedOverMeanwhile_isNotReportedAsMet() {
    var answer =
        node.gateway.write(
            GatewayFixture.batch(header(), GatewayFixture.put(LYON)).withConcern(WriteConcern.ALL),
            GatewayFixture.DEADLINE);
    learnOfMove("FR", EU, ASIA, Map.of(EU, VERSION));

    node.replica.recordAck(new Origin(2), node.replica.metadata().outbox().last());

    assertThat(code(answer)).isEqualTo(RefusalCode.OUTCOME_UNKNOWN);
  }

  @Test
  void tableScan_afterFailover_doesNotWaitForTheFailedRegion() throws RefusedException {
    receiveFromAll(at(-5_000), Freeze.NONE);
    learnOfFailover(ASIA, EU);
    assertThat(scanCode(ScanRange.ALL, RECENT, header())).isEqualTo(RefusalCode.STALE);

    freeze();

    assertThat(scan(ScanRange.ALL, RECENT, header()).orThrow().staleness()).contains(Duration.ZERO);
  }

  @Test
  void tableScan_allRowsHaveMovedAway_namesTheirHome() {
    learnOfFailover(EU, ASIA);
    freeze();
    receiveFromAll(at(-5_000), Freeze.NONE);

    Refusal refusal =
        refusal(CompletableFuture.completedFuture(scan(ScanRange.ALL, RECENT, header())));

    assertThat(refusal.code()).isEqualTo(RefusalCode.NOT_CAUGHT_UP);
    assertThat(refusal.region()).contains(ASIA);
  }

  @Test
  void scan_callerKnowsOfALaterMove_waitsUnlessItIsEventual() {
    RequestHeader ahead = routedBy(new RoutedBy(0, 1, VERSION));

    assertThat(scanCode(rangeOf(LYON), STRONG, ahead)).isEqualTo(RefusalCode.HOME_MOVING);
    assertThat(scan(rangeOf(LYON), ReadLevel.EVENTUAL, ahead)).isInstanceOf(Outcome.Done.class);
  }

  /** Nothing but the token says that Asia has written a row of Europe. */
  @Test
  void session_hasSeenAMoveThatTheNodeHasNot_waitsForAllRegions() {
    receiveFromAll(at(-5_000), Freeze.NONE);
    SessionToken token =
        SessionToken.empty(TwoRegions.CLUSTER)
            .with(new Version(VERSION, new Stamp(at(0), new Origin(2))));
    RequestHeader inSession = header().withSessionToken(token);

    assertThat(code(node.read(LYON, Consistency.SESSION, inSession)))
        .isEqualTo(RefusalCode.HOME_MOVING);
    assertThat(scanCode(rangeOf(LYON), ReadLevel.of(Consistency.SESSION), inSession))
        .isEqualTo(RefusalCode.STALE);

    receiveFromAll(at(0), Freeze.NONE);
    assertThat(done(node.read(LYON, Consistency.SESSION, inSession)).isFound()).isFalse();
  }

  @Test
  void newRegion_lacksTheCopyFromAFormerHome_doesNotAnswerThatRowsAreMissing() {
    node.joinLater();
    Directory joined = node.gateway.directory();
    learnOfMove("IN", ASIA, EU);
    node.learnOf(
        new Directory(
            9,
            joined.cluster(),
            joined.regions(),
            joined.tables(),
            joined.domains(),
            node.gateway.directory().overrides(),
            joined.lastTableId(),
            List.of(),
            joined.joinedLater(),
            joined.copyPlan()));

    assertThat(code(node.read(DELHI, Consistency.EVENTUAL, header())))
        .isEqualTo(RefusalCode.NOT_READY);
    assertThat(scanCode(rangeOf(DELHI), ReadLevel.EVENTUAL, header())).isEqualTo(RefusalCode.STALE);
  }

  private Outcome<ScanHeader> scan(ScanRange range, ReadLevel level, RequestHeader header) {
    ScanRequest request =
        new ScanRequest(
            header,
            TwoRegions.CITIES,
            range,
            Optional.of(level),
            new ScanRequest.Limits(0, 0),
            Optional.empty(),
            Optional.empty());
    try (ScanManager scans = node.scans()) {
      return scans
          .open(request, end -> {})
          .join()
          .fold(
              opened -> {
                try (Scan scan = opened) {
                  return scan.next().map(ScanPage::header);
                }
              },
              Outcome::refused);
    }
  }

  private RefusalCode scanCode(ScanRange range, ReadLevel level, RequestHeader header) {
    return code(CompletableFuture.completedFuture(scan(range, level, header)));
  }

  private static ScanRange rangeOf(String key) {
    return ScanRange.of(Key.of(new KeyPart.Text(key.substring(0, 2))));
  }

  private void learnOfFailover(Region from, Region to) {
    Directory known = node.gateway.directory();
    TableSpec cities = known.table(TwoRegions.CITIES).orElseThrow();
    Bytes secret = Bytes.wrap(new byte[HomeOverrides.SECRET_BYTES_MIN]);
    SortedMap<Region, Integer> failed = new TreeMap<>(Map.of(from, VERSION));
    SortedMap<Bytes, HomeOverrides.MovedHome> moved = new TreeMap<>();
    moved.put(
        new HomeOverrides(secret, new TreeMap<>()).tokenOfRuleHome(cities, from),
        new HomeOverrides.MovedHome(to, VERSION, failed));
    learnOf(
        new HomeOverrides(
            secret, new TreeMap<>(Map.of(cities.id(), moved)), new HomeVersions(VERSION, failed)));
  }

  @Test
  void repeatedWrite_afterTheFailoverHasEnded_isNotConfirmed() {
    OpenedSession session = node.openSession();
    done(node.write(LYON, attempt(session, 1, BEFORE)));
    done(
        node.replica.propose(
            new OwnershipCommand.FreezeHomes(
                VERSION, /* hasFailovers= */ true, VERSION, List.of())));
    learnOfMove("FR", EU, ASIA);

    assertThat(code(node.write(LYON, attempt(session, 1, BEFORE.repeatingUnknown()))))
        .isEqualTo(RefusalCode.ANSWER_FORGOTTEN);
  }

  @Test
  void newHome_whileLaterFreezesOutrunTheLink_getsItsRows() {
    learnOfMove("IN", ASIA, EU);
    receiveFromAll(at(-30), new Freeze(VERSION, at(-20), false, List.of()));
    assertIsMoving(DELHI);

    receiveFromAll(at(-20), new Freeze(VERSION + 1, at(-10), false, List.of()));

    assertThat(done(node.write(DELHI, header())).header().home().region()).isEqualTo(EU);
  }

  @Test
  void newHome_callerOfTheFirstRelease_isServedWithAnOlderEpoch() {
    learnOfMove("IN", ASIA, EU);
    receiveFromAll(at(0), new Freeze(VERSION, at(0), false, List.of()));
    OpenedSession session = node.openSession();

    assertThat(code(node.write(DELHI, attempt(session, 1, BEFORE))))
        .isEqualTo(RefusalCode.RULE_CHANGED);
    assertThat(
            done(node.write(DELHI, attempt(session, 1, new RoutedBy(0, 1, 1))))
                .header()
                .home()
                .region())
        .isEqualTo(EU);
  }

  @Test
  void newHome_unroutedWriteInAnOlderSession_isRefused() {
    OpenedSession older = node.openSession();
    learnOfMove("IN", ASIA, EU);
    receiveFromAll(at(0), new Freeze(VERSION, at(0), false, List.of()));
    node.wallMillis += 1_000;

    assertThat(code(node.write(DELHI, GatewayFixture.inSession(older, 1))))
        .isEqualTo(RefusalCode.SESSION_EXPIRED);
    assertThat(
            done(node.write(DELHI, GatewayFixture.inSession(node.openSession(), 1)))
                .header()
                .version())
        .isPresent();
  }

  private void assertIsMoving(String key) {
    assertThat(scanCode(rangeOf(key), STRONG, header())).isEqualTo(RefusalCode.HOME_MOVING);
    assertThat(code(node.write(key, header()))).isEqualTo(RefusalCode.HOME_MOVING);
    assertThat(code(node.read(key, Consistency.STRONG, header())))
        .isEqualTo(RefusalCode.HOME_MOVING);
  }

  private Optional<Duration> staleness(String key) {
    Optional<Duration> ofGet =
        done(node.read(key, Consistency.EVENTUAL, header())).header().staleness();
    assertThat(scan(rangeOf(key), ReadLevel.EVENTUAL, header()).map(ScanHeader::staleness))
        .as("of a scan")
        .isEqualTo(Outcome.done(ofGet));
    return ofGet;
  }

  private static <T> RefusalCode code(CompletableFuture<Outcome<T>> outcome) {
    return refusal(outcome).code();
  }

  private static RequestHeader attempt(OpenedSession session, long sequence, RoutedBy routedBy) {
    return new RequestHeader(
        RequestId.of("r-1"),
        Optional.empty(),
        true,
        Optional.of(routedBy),
        Optional.of(new SessionSequence(session.session(), session.opened(), sequence, 1)),
        Optional.empty());
  }

  private HlcTimestamp at(long offsetMillis) {
    return HlcTimestamp.of(node.wallMillis + offsetMillis, 0);
  }

  private void freeze() {
    done(
        node.replica.propose(
            new OwnershipCommand.FreezeHomes(VERSION, /* hasFailovers= */ false, 0, List.of())));
  }

  private void receiveFromAll(HlcTimestamp closed, Freeze freeze) {
    receive(0, closed, freeze);
    receive(1, closed, freeze);
  }

  /** A batch without changes from one of the two partitions of Asia. */
  private void receive(int partition, HlcTimestamp closed, Freeze freeze) {
    ChangeBatch.Source source =
        new ChangeBatch.Source(new OriginPartition(new Origin(2), partition), 1, 2);
    done(
        node.replica.receive(
            new ChangeBatch(
                source, ChangeBatch.Interval.complete(0, 0), false, closed, 0, List.of(), freeze)));
  }

  private void learnOfMove(String country, Region from, Region to) {
    learnOfMove(country, from, to, Map.of());
  }

  private void learnOfMove(String country, Region from, Region to, Map<Region, Integer> failovers) {
    Directory known = node.gateway.directory();
    HomeOverrides overrides =
        new HomeOverrides(
                Bytes.wrap(new byte[HomeOverrides.SECRET_BYTES_MIN]),
                new TreeMap<>(),
                new HomeVersions(VERSION, new TreeMap<>(failovers)))
            .withHomeValue(
                known.table(TwoRegions.CITIES).orElseThrow(),
                Key.of(new KeyPart.Text(country)),
                new HomeOverrides.MovedHome(to, VERSION, new TreeMap<>(Map.of(from, VERSION))));
    learnOf(overrides);
  }

  private void learnOf(HomeOverrides overrides) {
    Directory known = node.gateway.directory();
    node.learnOf(
        new Directory(
            known.version() + 1,
            known.cluster(),
            known.regions(),
            known.tables(),
            known.domains(),
            overrides));
  }
}
