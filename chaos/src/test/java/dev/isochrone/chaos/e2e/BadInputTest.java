package dev.isochrone.chaos.e2e;

import static dev.isochrone.chaos.e2e.RawGrpcClient.channel;
import static dev.isochrone.chaos.e2e.RawGrpcClient.components;
import static dev.isochrone.chaos.e2e.RawGrpcClient.put;
import static dev.isochrone.chaos.e2e.RawGrpcClient.putOf;
import static dev.isochrone.chaos.e2e.RawGrpcClient.text;
import static dev.isochrone.cli.demo.DemoTable.EU_WEST;
import static dev.isochrone.cli.demo.DemoTable.US_EAST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import dev.isochrone.api.v1.DataGrpc;
import dev.isochrone.api.v1.FieldValue;
import dev.isochrone.api.v1.GetAnswer;
import dev.isochrone.api.v1.GetRequest;
import dev.isochrone.api.v1.Key;
import dev.isochrone.api.v1.KeyComponent;
import dev.isochrone.api.v1.KeyComponents;
import dev.isochrone.api.v1.PutRequest;
import dev.isochrone.api.v1.RequestHeader;
import dev.isochrone.api.v1.RowWrite;
import dev.isochrone.api.v1.WriteRequest;
import dev.isochrone.cli.Main;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.RowScan;
import dev.isochrone.client.ScanOptions;
import dev.isochrone.client.Table;
import dev.isochrone.local.setup.ClusterBuilder;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.ContextToken;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.zone.store.record.Digest;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that invalid input is refused with a code and advice, and never takes partial effect: after
 * each test all partitions have the same rows as before, and the same connections still work.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("ci")
class BadInputTest {
  private static final String LYON = "FR/1";
  private static final int MIB = 1 << 20;

  private RunningCluster cluster;
  private IsochroneClient client;
  private ManagedChannel channel;
  private DataGrpc.DataBlockingStub data;
  private List<Digest> before = List.of();

  @BeforeAll
  void start(@TempDir Path dir) throws Exception {
    cluster =
        RunningCluster.start(
            ClusterBuilder.in(dir)
                .region(EU_WEST, 3)
                .region(US_EAST, 1)
                .domain(new ResidencyDomain(StrictTables.EU, new TreeSet<>(List.of(EU_WEST))))
                .tables(
                    StrictTables.cities(),
                    StrictTables.people(),
                    StrictTables.notes(),
                    StrictTables.carts()));
    client = cluster.client(EU_WEST);
    channel = channel(followerOfEurope());
    data = DataGrpc.newBlockingStub(channel);
    client.table("cities").put(LYON, document("Lyon"));
    client.table("people").put(LYON, document("Ann"));
    assertThat(cluster.awaitConverged(EU_WEST))
        .isNotEmpty(); // The rows have been replicated to America.
  }

  @BeforeEach
  void recordDigests() {
    before = digests();
  }

  @AfterEach
  void checkNothingChanged() throws Exception {
    assertThat(digests()).isEqualTo(before);
    assertThat(client.table("cities").get(LYON).document()).contains(document("Lyon"));
    GetRequest lyon = GetRequest.newBuilder().setTable("cities").setKey(text(LYON)).build();
    // Unlike the client, a stub does not outwait an election, which a pause of this JVM can cause.
    GetAnswer answer =
        RunningCluster.await()
            .pollDelay(Duration.ZERO)
            .ignoreExceptionsMatching(
                e -> String.valueOf(e.getMessage()).contains("no known leader"))
            .until(() -> data.get(lyon), any -> true);
    assertThat(answer.hasDocument()).isTrue();
    assertThat(cluster.errors()).isEmpty();
  }

  @AfterAll
  void stop() {
    channel.shutdownNow();
    cluster.close();
  }

  @Test
  void emptyKey_isRefusedWithKeyFormat() throws Exception {
    Table notes = client.table("notes");

    assertThat(refusalMessage(RefusalCode.INVALID_KEY, () -> notes.put("", document("x"))))
        .contains("empty", "title");
    assertThat(refusalMessage(RefusalCode.INVALID_KEY, () -> notes.get("")))
        .contains("empty", "title");
    assertThat(refusalOf(put("notes", text("")))).contains("INVALID_KEY", "title");
    assertThat(refusalOf(put("notes", Key.getDefaultInstance()))).contains("INVALID_", "key");
    assertThat(refusalOf(put("notes", components()))).contains("INVALID_", "key");
    assertThat(runOnCluster(2, "put", "notes", "", "{}")).contains("INVALID_KEY", "title");
  }

  @Test
  void oversizedKey_isRefusedWithLimit() throws Exception {
    Table notes = client.table("notes");
    String large = "x".repeat(4_097);

    assertThat(refusalMessage(RefusalCode.TOO_LARGE, () -> notes.put(large, document("x"))))
        .contains("4096");
    assertThat(refusalMessage(RefusalCode.TOO_LARGE, () -> notes.get(large))).contains("4096");
    assertThat(refusalOf(put("notes", text(large)))).contains("TOO_LARGE", "4096");
    assertThat(refusalOf(put("notes", components(large)))).contains("TOO_LARGE", "4096");
    assertThat(runOnCluster(2, "get", "notes", large)).contains("TOO_LARGE", "4096");
  }

  @Test
  void countryWithoutHome_isRefusedWithItsName() throws Exception {
    Table cities = client.table("cities");

    assertThat(refusalMessage(RefusalCode.NO_HOME, () -> cities.put("XX/1", document("x"))))
        .contains("XX");
    assertThat(refusalOf(put("cities", text("XX/1")))).contains("NO_HOME", "country = XX");
    assertThat(runOnCluster(2, "put", "cities", "XX/1", "{}"))
        .contains("NO_HOME", "XX", "table relocate");
  }

  @Test
  void longCountryWithoutHome_isRefusedWithShortenedMessage() {
    KeyComponent globes = KeyComponent.newBuilder().setString("\ud83c\udf0d".repeat(1_000)).build();
    KeyComponent component = KeyComponent.newBuilder().setInt64(1).build();
    KeyComponents components =
        KeyComponents.newBuilder().addComponent(globes).addComponent(component).build();

    assertThat(refusalOf(put("cities", Key.newBuilder().setComponents(components).build())))
        .startsWith("NO_HOME");
  }

  @Test
  void oversizedDocument_isRefusedWithLimit() throws Exception {
    Table notes = client.table("notes");
    Document large = Document.of(Map.of("b", new Value.Binary(Bytes.wrap(new byte[MIB + 1]))));
    FieldValue bytes =
        FieldValue.newBuilder().setBytes(ByteString.copyFrom(new byte[MIB + 1])).build();

    assertThat(refusalMessage(RefusalCode.TOO_LARGE, () -> notes.put("n", large)))
        .contains("1048576");
    assertThat(refusalOf(putOf("notes", text("n"), "b", bytes))).contains("TOO_LARGE", "1048576");
  }

  @Test
  void oversizedMessage_isRefusedAndConnectionStaysOpen() throws Exception {
    FieldValue bytes =
        FieldValue.newBuilder().setBytes(ByteString.copyFrom(new byte[9 * MIB])).build();
    List<dev.isochrone.model.request.RowWrite> batch = new ArrayList<>();
    for (int i = 0; i < 9; i++) {
      Document almost = Document.of(Map.of("b", new Value.Binary(Bytes.wrap(new byte[MIB - 99]))));
      batch.add(dev.isochrone.model.request.RowWrite.put(new KeyForm.Text("FR/" + i), almost));
    }

    assertThat(refusalOf(putOf("notes", text("n"), "b", bytes)))
        .contains("TOO_LARGE", "4194304", "split it");
    assertThat(refusalMessage(RefusalCode.TOO_LARGE, () -> client.table("people").write(batch)))
        .contains("2 MiB", "split it");
  }

  @Test
  void wrongColumnType_isRefusedByEveryNode() throws Exception {
    Table cities = client.table("cities");
    Document many = Document.of(Map.of("population", new Value.Text("many")));
    FieldValue text = FieldValue.newBuilder().setString("many").build();

    assertThat(refusalMessage(RefusalCode.INVALID_DOCUMENT, () -> cities.put("FR/2", many)))
        .contains("population", "int64", "string");
    assertThat(refusalMessage(RefusalCode.INVALID_DOCUMENT, () -> cities.put("US/2", many)))
        .contains("population", "int64", "string");
    assertThat(refusalOf(putOf("cities", text("US/2"), "population", text)))
        .contains("INVALID_DOCUMENT", "population", "int64", "string");
    assertThat(runOnCluster(2, "put", "cities", "FR/2", "{\"population\": \"many\"}"))
        .contains("population", "int64");
  }

  @Test
  void undeclaredColumn_isRefusedWithDeclaredColumns() throws Exception {
    Table cities = client.table("cities");
    Document mayor = Document.of(Map.of("mayor", new Value.Text("somebody")));

    assertThat(refusalMessage(RefusalCode.INVALID_DOCUMENT, () -> cities.put("FR/2", mayor)))
        .contains("mayor", "population (int64)");
    assertThat(runOnCluster(2, "put", "cities", "FR/2", "{\"mayor\": 1}"))
        .contains("INVALID_DOCUMENT", "mayor", "population (int64)");
  }

  @Test
  void unknownTable_isRefusedWithExistingTables() {
    assertThat(refusalMessage(RefusalCode.NO_SUCH_TABLE, () -> client.table("towns")))
        .contains("towns", "cities");
    assertThat(refusalMessage(RefusalCode.NO_SUCH_TABLE, () -> client.table("To wns")))
        .contains("To wns");
    assertThat(refusalOf(put("towns", text(LYON)))).contains("NO_SUCH_TABLE", "towns");
    assertThat(refusalOf(put("", text(LYON)))).contains("INVALID_REQUEST", "table");
    assertThat(runOnCluster(2, "get", "towns", LYON)).contains("NO_SUCH_TABLE", "cities");
  }

  @Test
  void unknownRegion_isRefusedWithExistingRegions() {
    RequestHeader nowhere = RequestHeader.newBuilder().setCallerRegion("No Where").build();

    assertThat(runOnCluster(2, "get", "cities", LYON, "--region", "mars"))
        .contains("eu-west", "us-east");
    assertThat(refusalOf(put("cities", text(LYON)).toBuilder().setHeader(nowhere).build()))
        .contains("INVALID_REQUEST", "header.caller_region");
  }

  @Test
  void malformedSession_isRefusedWithFieldName() {
    PutRequest put = put("cities", text("FR/2"));
    RequestHeader noSequence = RequestHeader.newBuilder().setSession(7).setSequence(0).build();
    RequestHeader noSession = RequestHeader.newBuilder().setSequence(7).build();
    RequestHeader token =
        RequestHeader.newBuilder().setSessionToken(ByteString.copyFromUtf8("x")).build();
    RequestHeader ancient =
        RequestHeader.newBuilder()
            .setSession(7)
            .setSessionTime(1)
            .setSequence(1)
            .setLowestUnanswered(1)
            .build();

    assertThat(refusalOf(put.toBuilder().setHeader(noSequence).build()))
        .contains("INVALID_REQUEST", "header.session");
    assertThat(refusalOf(put.toBuilder().setHeader(noSession).build()))
        .contains("INVALID_REQUEST", "header.sequence");
    assertThat(refusalOf(put.toBuilder().setHeader(token).build()))
        .contains("INVALID_REQUEST", "header.session_token");
    assertThat(refusalOf(put.toBuilder().setHeader(ancient).build())).contains("SESSION_EXPIRED");
  }

  @Test
  void malformedResumeToken_isRefused() throws Exception {
    Bytes nonsense = Bytes.wrap(new byte[] {1, 2, 3});

    assertThat(refusalMessage(RefusalCode.INVALID_REQUEST, () -> scan("cities", nonsense)))
        .contains("resume");
    assertThat(runOnCluster(2, "scan", "cities", "--resume", "AQID")).contains("resume");
    assertThat(runOnCluster(2, "scan", "cities", "--resume", "???")).contains("--resume");
  }

  @Test
  void malformedContextToken_isRefused() throws Exception {
    ContextToken nonsense = new ContextToken(Bytes.wrap(new byte[] {1, 2, 3}));
    Table carts = client.table("carts");

    assertThat(
            refusalMessage(
                RefusalCode.INVALID_REQUEST, () -> carts.put("ann", document("x"), nonsense)))
        .contains("causal_context");
    assertThat(runOnCluster(2, "put", "carts", "ann", "{}", "--context", "AQID"))
        .contains("causal_context");
    assertThat(runOnCluster(2, "put", "carts", "ann", "{}", "--context", "???"))
        .contains("--context");
  }

  @Test
  void expiredDeadline_writesNothing() {
    assertThatThrownBy(
            () -> data.withDeadlineAfter(-1, TimeUnit.SECONDS).put(put("cities", text("FR/2"))))
        .isInstanceOf(StatusRuntimeException.class)
        .hasMessageStartingWith("DEADLINE_EXCEEDED");
    assertThat(runOnCluster(2, "get", "cities", LYON, "--timeout", "0")).contains("--timeout");
  }

  @Test
  void writeWithNoForward_isRefusedWithLeader() {
    RequestHeader noForward = RequestHeader.newBuilder().setNoForward(true).build();
    PutRequest atHome = put("cities", text("FR/2")).toBuilder().setHeader(noForward).build();
    NodeId leader = cluster.leader(EU_WEST);
    ManagedChannel follower = channel(followerOfEurope()); // The class's follower may lead by now.

    try {
      assertThat(RawGrpcClient.refusalOf(() -> DataGrpc.newBlockingStub(follower).put(atHome)))
          .contains("NOT_LEADER", leader.name());
    } finally {
      follower.shutdownNow();
    }
    assertThat(refusalOf(put("cities", text("US/2")).toBuilder().setHeader(noForward).build()))
        .contains("NOT_HOME", US_EAST.name());
  }

  @Test
  void readOutsideResidencyDomain_isRefusedWithDomainName() throws Exception {
    String america = cluster.nodes(US_EAST).get(0).client().address();
    ManagedChannel overseas = channel(cluster.nodes(US_EAST).get(0));
    try {
      GetRequest.Builder get = GetRequest.newBuilder().setTable("people").setKey(text(LYON));
      get.getConsistencyBuilder().setLevelValue(Consistency.EVENTUAL.number());

      assertThat(RawGrpcClient.refusalOf(() -> DataGrpc.newBlockingStub(overseas).get(get.build())))
          .contains("NOT_RESIDENT", "domain eu", "us-east");
    } finally {
      overseas.shutdownNow();
    }
    StringWriter forwarded = new StringWriter();
    int ended =
        Main.run(
            new PrintWriter(forwarded, true),
            new PrintWriter(new StringWriter()),
            "get",
            "people",
            LYON,
            "--endpoints",
            america);
    assertThat(ended).isZero();
    assertThat(forwarded.toString()).contains("Ann");
    assertThat(
            refusalMessage(
                RefusalCode.NO_HOME, () -> client.table("people").put("US/1", document("x"))))
        .contains("US");
  }

  @Test
  void batchWithTwoPartitionKeys_isRefusedCompletely() throws Exception {
    Table cities = client.table("cities");
    List<dev.isochrone.model.request.RowWrite> two =
        List.of(
            dev.isochrone.model.request.RowWrite.put(new KeyForm.Text("FR/2"), document("Paris")),
            dev.isochrone.model.request.RowWrite.put(new KeyForm.Text("BE/1"), document("Gent")));
    WriteRequest raw =
        WriteRequest.newBuilder()
            .setTable("cities")
            .addRow(RowWrite.newBuilder().setKey(text("FR/2")))
            .addRow(RowWrite.newBuilder().setKey(text("BE/1")))
            .build();

    assertThat(refusalMessage(RefusalCode.INVALID_REQUEST, () -> cities.write(two)))
        .contains("row[1]", "partition key");
    assertThat(RawGrpcClient.refusalOf(() -> data.write(raw)))
        .contains("INVALID_REQUEST", "row[1]");
    assertThat(refusalMessage(RefusalCode.INVALID_REQUEST, () -> cities.write(List.of())))
        .contains("1 to 4,096");
  }

  @Test
  void command_noServer_isTemporaryFailure() {
    assertThat(run(3, "get", "cities", LYON, "--endpoints", "127.0.0.1:1", "--timeout", "1"))
        .contains("HOME_UNREACHABLE");
    assertThat(run(2, "get", "cities", LYON, "--endpoints", "nowhere")).contains("--endpoints");
  }

  private void scan(String table, Bytes token) throws RefusedException {
    try (RowScan scan =
        client.table(table).scan(ScanRange.ALL, ScanOptions.DEFAULT.resumeFrom(token))) {
      scan.next();
    }
  }

  /**
   * Returns the digests of all rows of each partition. The leaders have applied every acknowledged
   * write.
   */
  private List<Digest> digests() {
    return List.of(
        cluster.replica(cluster.leader(EU_WEST)).metadata().digest(),
        cluster.replica(cluster.leader(US_EAST)).metadata().digest());
  }

  private NodeEntry followerOfEurope() {
    NodeId leader = cluster.leader(EU_WEST);
    return cluster.nodes(EU_WEST).stream()
        .filter(node -> !node.id().equals(leader))
        .findFirst()
        .orElseThrow();
  }

  private String refusalMessage(RefusalCode code, ThrowingCallable request) {
    RefusedException exception = catchThrowableOfType(RefusedException.class, request);
    assertThat(exception).isNotNull();
    assertThat(exception.refusal().code()).as(exception.refusal().message()).isEqualTo(code);
    return exception.refusal().message();
  }

  private String refusalOf(PutRequest put) {
    return RawGrpcClient.refusalOf(() -> data.withDeadlineAfter(60, TimeUnit.SECONDS).put(put));
  }

  private String runOnCluster(int exitCode, String... args) {
    List<String> all = new ArrayList<>(List.of(args));
    all.addAll(List.of("--endpoints", cluster.nodes(EU_WEST).get(0).client().address()));
    return run(exitCode, all.toArray(String[]::new));
  }

  /**
   * Returns the standard error of a command. It must end with this code and without a stack trace.
   */
  private static String run(int exitCode, String... args) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int ended = Main.run(new PrintWriter(out, true), new PrintWriter(err, true), args);
    assertThat(err.toString()).startsWith("isochrone: ").doesNotContain("\tat ", "Exception");
    assertThat(ended).as(err.toString()).isEqualTo(exitCode);
    return err.toString();
  }

  private static Document document(String name) {
    return Document.of(Map.of("name", new Value.Text(name)));
  }
}
