package dev.isochrone.chaos.e2e;

import static dev.isochrone.cli.demo.DemoTable.EU_WEST;
import static dev.isochrone.cli.demo.DemoTable.US_EAST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.isochrone.api.v1.DataGrpc;
import dev.isochrone.api.v1.GetRequest;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.RowScan;
import dev.isochrone.client.ScanOptions;
import dev.isochrone.client.Session;
import dev.isochrone.client.Table;
import dev.isochrone.local.setup.ClusterBuilder;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.scan.ScannedRow;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.wire.cluster.LinkOrder;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import io.grpc.ManagedChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Reads nearby replicas in America while Europe writes and the link between them is paused and
 * resumed. The staleness that a read reports, and the guarantees of sessions, are compared with the
 * acknowledged writes.
 */
@Tag("full")
class NearbyReadsTest {
  private static final String KEY = "1";
  private static final long SEED = 20_261_122;
  private static final int STEPS = 400;

  @TempDir Path dir;
  private @Nullable RunningCluster cluster;
  private @Nullable IsochroneClient clientInEurope;
  private @Nullable IsochroneClient clientInAmerica;

  /** The time of each acknowledged write. Its index is the number that was written. */
  private final List<Long> acknowledgedNanos = new ArrayList<>();

  @BeforeEach
  void start() throws Exception {
    cluster =
        RunningCluster.start(
            ClusterBuilder.in(dir).region(EU_WEST, 1).region(US_EAST, 1).tables(pages(), drafts()));
    clientInEurope = cluster.client(EU_WEST);
    clientInAmerica = cluster.client(US_EAST);
  }

  @AfterEach
  void stop() {
    cluster().close();
  }

  @Test
  void nearbyReads_linkPausedAndResumed_respectBoundsAndSessions() throws Exception {
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(SEED);
    Table europe = clientInEurope().table("pages");
    Table america = clientInAmerica().table("pages");
    Map<Consistency, Integer> servedNearby = new EnumMap<>(Consistency.class);
    Map<Consistency, Integer> servedAtHome = new EnumMap<>(Consistency.class);
    Map<Region, Integer> scans = new TreeMap<>();
    String token = clientInEurope().session().token();
    int seenBySession = -1;
    write(europe);

    for (int step = 0; step < STEPS; step++) {
      switch (random.nextInt(11)) {
        case 0 -> pause(random.nextBoolean());
        case 1, 2 -> write(europe);
        case 3 -> {
          Session session = clientInEurope().session(token);
          session.table("pages").put(KEY, document(acknowledgedNanos.size()));
          acknowledgedNanos.add(System.nanoTime());
          seenBySession = acknowledgedNanos.size() - 1;
          token = session.token();
        }
        case 4, 5 -> {
          Session remoteSession = clientInAmerica().session(token);
          ReadAnswer read = remoteSession.table("pages").get(KEY);
          token = remoteSession.token();
          assertThat(number(read))
              .as("seen before by the session")
              .isGreaterThanOrEqualTo(seenBySession);
          seenBySession = number(read);
          count(read, Consistency.SESSION, servedNearby, servedAtHome);
        }
        case 6 -> {
          Session remoteSession = clientInAmerica().session(token);
          Scanned read = scan(remoteSession.table("pages"), range(random), ScanOptions.DEFAULT);
          token = remoteSession.token();
          assertThat(read.number())
              .as("seen before by the session")
              .isGreaterThanOrEqualTo(seenBySession);
          seenBySession = read.number();
          scans.merge(read.served(), 1, Integer::sum);
        }
        case 7, 8 -> {
          Duration bound = Duration.ofMillis(1L << random.nextInt(13));
          int minimum = acknowledgedBefore(System.nanoTime() - withRounding(bound));
          Scanned read = scan(america, range(random), ScanOptions.DEFAULT.withMaxStaleness(bound));
          assertThat(read.number()).as("within %s", bound).isGreaterThanOrEqualTo(minimum);
          scans.merge(read.served(), 1, Integer::sum);
        }
        default -> {
          Duration bound = Duration.ofMillis(1L << random.nextInt(13));
          int minimum = acknowledgedBefore(System.nanoTime() - withRounding(bound));
          ReadAnswer read = america.get(KEY, ReadLevel.within(bound));
          assertThat(number(read)).as("within %s", bound).isGreaterThanOrEqualTo(minimum);
          assertThat(read.header().staleness().orElseThrow()).isLessThanOrEqualTo(bound);
          count(read, Consistency.BOUNDED_STALENESS, servedNearby, servedAtHome);
        }
      }
    }

    assertThat(cluster().errors()).isEmpty();
    // Otherwise one of the two paths was never used.
    assertThat(servedNearby).containsKeys(Consistency.SESSION, Consistency.BOUNDED_STALENESS);
    assertThat(servedAtHome).containsKeys(Consistency.SESSION, Consistency.BOUNDED_STALENESS);
    assertThat(scans).containsOnlyKeys(EU_WEST, US_EAST);
  }

  @Test
  void eventualRead_homeIsIdle_statesLessThanItsFrontierButHidesNoWrite() throws Exception {
    Table europe = clientInEurope().table("pages");
    Table america = clientInAmerica().table("pages");
    PartitionReplica copy = cluster().replica(cluster().leader(US_EAST));
    write(europe);
    Origin home = europe.get(KEY).header().version().orElseThrow().stamp().origin();

    RunningCluster.await()
        .alias("a read that is fresher than the frontier")
        .until(() -> {
          long before = System.currentTimeMillis();
          Optional<Duration> stated = america.get(KEY, Consistency.EVENTUAL).header().staleness();
          long frontier = copy.frontier(home).frontier().millis();
          return stated.filter(age -> before - age.toMillis() > frontier).isPresent();
        });

    pause(true);
    write(europe);
    long written = System.nanoTime();
    Duration someNotices = Duration.ofMillis(600);
    RunningCluster.await()
        .until(() -> {
          Duration missedFor = Duration.ofNanos(System.nanoTime() - written);
          ReadAnswer read = america.get(KEY, Consistency.EVENTUAL);
          assertThat(withRounding(read.header().staleness().orElseThrow()))
              .isGreaterThanOrEqualTo(missedFor.toNanos());
          return missedFor.compareTo(someNotices) > 0;
        });
  }

  /** Staleness and bounds are rounded to milliseconds. */
  private static long withRounding(Duration bound) {
    return bound.plus(Duration.ofMillis(2)).toNanos();
  }

  /** The number that a scan read, and the region that served it. */
  private record Scanned(int number, Region served) {}

  private static ScanRange range(RandomGenerator random) {
    return random.nextBoolean() ? ScanRange.ALL : ScanRange.of(Key.of(new KeyPart.Int64(1)));
  }

  private static Scanned scan(Table table, ScanRange range, ScanOptions options)
      throws RefusedException {
    try (RowScan scan = table.scan(range, options)) {
      Optional<ScannedRow> row = scan.next();
      return new Scanned(
          number(row.flatMap(ScannedRow::document)), scan.header().orElseThrow().served().region());
    }
  }

  @Test
  void nearbyRead_staleReplicaAndHomeDown_isRefused() throws Exception {
    Table europe = clientInEurope().table("pages");
    Session session = clientInEurope().session();
    write(europe);
    IsochroneClient impatient =
        IsochroneClient.connect(
            ClientConfig.forEndpoints(cluster().nodes(US_EAST).get(0).client().address())
                .withRegion(US_EAST)
                .withTimeout(Duration.ofSeconds(2)));
    try (impatient) {
      Table america = impatient.table("pages");
      Table patient = clientInAmerica().table("pages");
      RunningCluster.await().until(() -> patient.get(KEY, Consistency.EVENTUAL).isFound());
      pause(true);
      session.table("pages").put(KEY, document(1));
      cluster().servers.kill(cluster().leader(EU_WEST));

      Table inSession = impatient.session(session.token()).table("pages");
      assertThat(
              refusalOf(() -> america.get(KEY, ReadLevel.within(Duration.ofMillis(1))))
                  .refusal()
                  .kind())
          .isEqualTo(RefusalKind.LATER);
      assertThat(refusalOf(() -> inSession.get(KEY)).refusal().kind()).isEqualTo(RefusalKind.LATER);
      assertThat(refusalOf(() -> scan(inSession, ScanRange.ALL, ScanOptions.DEFAULT)).refusal())
          .extracting(Refusal::kind)
          .isEqualTo(RefusalKind.LATER);
      assertThat(number(patient.get(KEY, Consistency.EVENTUAL))).isZero();
      assertThat(number(patient.get(KEY, ReadLevel.within(Duration.ofHours(1))))).isZero();
    }
  }

  @Test
  void get_withoutLevel_usesLevelOfTable() throws Exception {
    clientInEurope().table("drafts").put(KEY, document(7));
    Table america = clientInAmerica().table("drafts");
    RunningCluster.await().until(() -> america.get(KEY).isFound());
    ManagedChannel channel = RawGrpcClient.channel(cluster().nodes(US_EAST).get(0));
    try {
      DataGrpc.DataBlockingStub raw = DataGrpc.newBlockingStub(channel);
      GetRequest withoutLevel =
          GetRequest.newBuilder().setTable("drafts").setKey(RawGrpcClient.text(KEY)).build();
      GetRequest.Builder strong = withoutLevel.toBuilder();
      strong.getConsistencyBuilder().setLevelValue(Consistency.STRONG.number());

      assertThat(raw.get(withoutLevel).getHeader().getRegion()).isEqualTo(US_EAST.name());
      assertThat(raw.get(strong.build()).getHeader().getRegion()).isEqualTo(EU_WEST.name());
    } finally {
      channel.shutdownNow();
    }
    assertThat(america.get(KEY).header().served().region()).isEqualTo(US_EAST);
    assertThat(america.get(KEY, Consistency.STRONG).header().served().region()).isEqualTo(EU_WEST);
    ScanRange row = ScanRange.of(Key.of(new KeyPart.Int64(1)));
    assertThat(scan(america, row, ScanOptions.DEFAULT)).isEqualTo(new Scanned(7, US_EAST));
  }

  @Test
  void session_invalidToken_isRefusedWithAdvice() throws Exception {
    IsochroneClient client = clientInEurope();
    String validToken = client.session().token();

    RefusedException exception = refusalOf(() -> client.session("new york").token());
    RefusedException cut = refusalOf(() -> client.session(validToken.substring(1)).token());

    assertThat(List.of(exception, cut))
        .allSatisfy(refused -> {
          assertThat(refused.refusal().code()).isEqualTo(RefusalCode.INVALID_REQUEST);
          assertThat(refused.refusal().message()).contains("begin another session");
        });
  }

  /** A request that may be refused. */
  private interface Request {
    Object send() throws RefusedException;
  }

  private static RefusedException refusalOf(Request request) {
    return Objects.requireNonNull(
        catchThrowableOfType(RefusedException.class, () -> request.send()));
  }

  private void write(Table table) throws RefusedException {
    table.put(KEY, document(acknowledgedNanos.size()));
    acknowledgedNanos.add(System.nanoTime());
  }

  /** Returns the last write that was acknowledged at this time, or -1. */
  private int acknowledgedBefore(long nanos) {
    int last = -1;
    for (int i = 0; i < acknowledgedNanos.size(); i++) {
      if (acknowledgedNanos.get(i) - nanos <= 0) {
        last = i;
      }
    }
    return last;
  }

  private static void count(
      ReadAnswer read,
      Consistency level,
      Map<Consistency, Integer> servedNearby,
      Map<Consistency, Integer> servedAtHome) {
    boolean nearby = read.header().served().region().equals(US_EAST);
    int _ = (nearby ? servedNearby : servedAtHome).merge(level, 1, Integer::sum);
  }

  private void pause(boolean paused) {
    RunningCluster.await()
        .ignoreExceptions()
        .until(
            () -> clientInEurope().setLinkPaused(new LinkOrder(EU_WEST, US_EAST, paused)),
            orders -> orders.size() == 1);
  }

  private RunningCluster cluster() {
    return Objects.requireNonNull(cluster);
  }

  private IsochroneClient clientInEurope() {
    return Objects.requireNonNull(clientInEurope);
  }

  private IsochroneClient clientInAmerica() {
    return Objects.requireNonNull(clientInAmerica);
  }

  private static int number(ReadAnswer read) {
    return number(read.document());
  }

  private static int number(Optional<Document> document) {
    Value number = document.map(found -> found.fields().get("n")).orElse(null);
    return number instanceof Value.Int64 int64 ? (int) int64.value() : -1;
  }

  private static Document document(int number) {
    return Document.of(Map.of("n", new Value.Int64(number)));
  }

  private static TableSpec pages() {
    return table(1, "pages", ReadLevel.of(Consistency.STRONG));
  }

  private static TableSpec drafts() {
    return table(2, "drafts", ReadLevel.EVENTUAL);
  }

  private static TableSpec table(int id, String name, ReadLevel byDefault) {
    return new TableSpec(
        id,
        TableName.parse(name),
        List.of(new KeyColumn("id", KeyType.INT64)),
        /* partitionKeyColumns= */ 1,
        List.of(),
        new TableSpec.Placement(
                TableLocality.REGIONAL_BY_TABLE, new HomeRule.Pinned(EU_WEST), Partitioning.HASH)
            .withReadLevel(byDefault),
        TableSpec.Versions.FIRST);
  }
}
