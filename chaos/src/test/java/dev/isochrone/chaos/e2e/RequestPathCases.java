package dev.isochrone.chaos.e2e;

import static dev.isochrone.cli.demo.DemoTable.AP_SOUTH;
import static dev.isochrone.cli.demo.DemoTable.EU_WEST;
import static dev.isochrone.cli.demo.DemoTable.US_EAST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.isochrone.api.v1.DataGrpc;
import dev.isochrone.api.v1.FieldValue;
import dev.isochrone.api.v1.Fields;
import dev.isochrone.api.v1.GetAnswer;
import dev.isochrone.api.v1.GetRequest;
import dev.isochrone.api.v1.Key;
import dev.isochrone.api.v1.PutRequest;
import dev.isochrone.cli.Main;
import dev.isochrone.cli.demo.DemoTable;
import dev.isochrone.client.Table;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.placement.NodeEntry;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Tests reads, writes and commands against three regions, from the request to the replicated row.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class RequestPathCases {
  private final RunningCluster cluster;

  RequestPathCases(RunningCluster cluster) {
    this.cluster = cluster;
  }

  @BeforeAll
  void createTables() throws Exception {
    cluster.replaceTables(DemoTable.cities());
  }

  @Test
  void put_isReadableAtHomeAndReplicatedWithSameVersion() throws Exception {
    Table inAsia = cluster.client(AP_SOUTH).table("cities");

    WriteAnswer written = inAsia.put("FR/1", document("Lyon"));

    assertThat(written.header().home().region()).isEqualTo(EU_WEST);
    assertThat(written.header().served().region()).isEqualTo(EU_WEST);
    ReadAnswer strong = inAsia.get("FR/1", Consistency.STRONG);
    assertThat(strong.document()).contains(document("Lyon"));
    assertThat(strong.header().version()).isEqualTo(written.header().version());
    assertThat(strong.header().staleness()).contains(Duration.ZERO);
    for (Region region : List.of(EU_WEST, US_EAST, AP_SOUTH)) {
      Table nearby = cluster.client(region).table("cities");
      ReadAnswer arrived =
          RunningCluster.await()
              .until(
                  () -> nearby.get("FR/1", Consistency.EVENTUAL),
                  answer -> answer.isFound() && answer.header().served().region().equals(region));
      assertThat(arrived.header().version()).isEqualTo(written.header().version());
    }
  }

  @Test
  void staleness_idleRegion_staysSmall() throws Exception {
    Table inAsia = cluster.client(AP_SOUTH).table("cities");
    inAsia.put("FR/2", document("Paris"));

    Duration first = knownStaleness(inAsia, "FR/2");
    assertThat(first).isLessThan(Duration.ofSeconds(30));
    var frontier = cluster.replica(cluster.leader(AP_SOUTH)).frontier(origin(EU_WEST)).frontier();
    RunningCluster.await()
        .until(() ->
            cluster
                .replica(cluster.leader(AP_SOUTH))
                .frontier(origin(EU_WEST))
                .frontier()
                .isAfter(frontier));
  }

  @Test
  void overwriteAndDelete_areReplicated() throws Exception {
    Table table = cluster.client(US_EAST).table("cities");
    table.put("IN/3", document("Mumbai"));
    table.put("IN/3", document("Bombay"));
    awaitReplicated("IN/3", Optional.of(document("Bombay")));

    table.delete("IN/3");

    assertThat(table.get("IN/3", Consistency.STRONG).document()).isEmpty();
    awaitReplicated("IN/3", Optional.empty());
  }

  @Test
  void conditionalPut_fromAnotherRegion_isCheckedAtHome() throws Exception {
    Table table = cluster.client(EU_WEST).table("cities");
    KeyForm key = new KeyForm.Text("US/4");
    WriteAnswer first = table.put(key, document("Boston"), Condition.Absent.ABSENT);

    RefusedException exception =
        catchThrowableOfType(
            RefusedException.class,
            () -> table.put(key, document("Salem"), Condition.Absent.ABSENT));
    assertThat(exception.refusal().code()).isEqualTo(RefusalCode.CONDITION_FAILED);

    Condition unchanged = new Condition.IsVersion(first.header().version().orElseThrow());
    table.put(key, document("Salem"), unchanged);
    assertThat(table.get(key).document()).contains(document("Salem"));
  }

  @Test
  void put_invalidKey_isRefused() throws Exception {
    Table table = cluster.client(EU_WEST).table("cities");

    assertThat(refusal(table, "FR")).isEqualTo(RefusalCode.INVALID_KEY);
    assertThat(refusal(table, "FR/x")).isEqualTo(RefusalCode.INVALID_KEY);
    assertThat(refusal(table, "??/1")).isEqualTo(RefusalCode.NO_HOME);
  }

  @Test
  void grpc_anyNode_forwardsRequests() throws Exception {
    Endpoint wrongRegion = cluster.nodes(US_EAST).get(0).client();
    ManagedChannel channel = channel(wrongRegion);
    try {
      DataGrpc.DataBlockingStub data = DataGrpc.newBlockingStub(channel);
      Key key = Key.newBuilder().setText("DE/5").build();
      var put =
          data.put(
              PutRequest.newBuilder()
                  .setTable("cities")
                  .setKey(key)
                  .setDocument(
                      dev.isochrone.api.v1.Document.newBuilder()
                          .setFields(
                              Fields.newBuilder()
                                  .putField(
                                      "name", FieldValue.newBuilder().setString("Berlin").build())))
                  .build());
      GetAnswer got = data.get(GetRequest.newBuilder().setTable("cities").setKey(key).build());

      assertThat(put.getHeader().getHomeRegion()).isEqualTo("eu-west");
      assertThat(put.getHeader().getRequestId()).isNotEmpty();
      assertThat(got.getDocument().getFields().getFieldOrThrow("name").getString())
          .isEqualTo("Berlin");
      assertThat(got.getHeader().getRegion()).isEqualTo("eu-west");
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void commands_putGetAndDelete_haveExitCodes() {
    String endpoint = cluster.nodes(US_EAST).get(0).client().address();

    CommandResult put =
        run("put", "cities", "FR/6", "{\"name\": \"Lille\"}", "--endpoints", endpoint);
    CommandResult get = run("get", "cities", "FR/6", "-o", "json", "--endpoints", endpoint);
    CommandResult where = run("where", "cities", "FR/6", "--endpoints", endpoint);
    CommandResult deleted = run("del", "cities", "FR/6", "--endpoints", endpoint);
    CommandResult afterDelete = run("get", "cities", "FR/6", "--endpoints", endpoint);

    assertThat(put.exitCode()).isZero();
    assertThat(get.exitCode()).isZero();
    assertThat(get.out()).contains("\"row\":{\"name\":\"Lille\"}", "\"home\":\"eu-west\"");
    assertThat(where.out()).contains("eu-west-c", "ap-south-a");
    assertThat(deleted.exitCode()).isZero();
    assertThat(afterDelete.exitCode()).isEqualTo(1);
  }

  @Test
  void commands_invalidInput_printMessageWithoutStackTrace() {
    String endpoint = cluster.nodes(US_EAST).get(0).client().address();

    CommandResult noJson = run("put", "cities", "FR/6", "Lille", "--endpoints", endpoint);
    CommandResult badKey = run("get", "cities", "FR", "--endpoints", endpoint);
    CommandResult noTable = run("get", "towns", "FR/6", "--endpoints", endpoint);
    CommandResult noServer =
        run("get", "cities", "FR/6", "--endpoints", "127.0.0.1:1", "--timeout", "1");

    assertThat(List.of(noJson, badKey, noTable))
        .allSatisfy(result -> assertThat(result.exitCode()).isEqualTo(2));
    assertThat(badKey.err()).contains("country (STRING)/id (INT64)");
    assertThat(noServer.exitCode()).isEqualTo(3);
    assertThat(List.of(noJson, badKey, noTable, noServer))
        .allSatisfy(
            result -> assertThat(result.err()).startsWith("isochrone: ").doesNotContain("\tat "));
  }

  /** The result of a command. */
  private record CommandResult(int exitCode, String out, String err) {}

  private static CommandResult run(String... args) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int exitCode = Main.run(new PrintWriter(out, true), new PrintWriter(err, true), args);
    return new CommandResult(exitCode, out.toString(), err.toString());
  }

  @Test
  void healthCheck_everyPort_isServing() {
    for (NodeEntry node : cluster.nodes(EU_WEST)) {
      for (Endpoint endpoint : List.of(node.client(), node.internal())) {
        ManagedChannel channel = channel(endpoint);
        try {
          assertThat(
                  HealthGrpc.newBlockingStub(channel)
                      .check(HealthCheckRequest.getDefaultInstance())
                      .getStatus())
              .isEqualTo(ServingStatus.SERVING);
        } finally {
          channel.shutdownNow();
        }
      }
    }
  }

  private void awaitReplicated(String key, Optional<Document> expected) throws RefusedException {
    for (Region region : List.of(EU_WEST, US_EAST, AP_SOUTH)) {
      Table nearby = cluster.client(region).table("cities");
      RunningCluster.await()
          .untilAsserted(() ->
              assertThat(nearby.get(key, Consistency.EVENTUAL).document()).isEqualTo(expected));
    }
  }

  private Origin origin(Region region) {
    return cluster.region(region).origin();
  }

  private static Duration knownStaleness(Table table, String key) {
    return RunningCluster.await()
        .until(() -> table.get(key, Consistency.EVENTUAL).header().staleness(), Optional::isPresent)
        .orElseThrow();
  }

  private static RefusalCode refusal(Table table, String key) {
    return catchThrowableOfType(RefusedException.class, () -> table.put(key, document("x")))
        .refusal()
        .code();
  }

  private static Document document(String name) {
    return Document.of(Map.of("name", new Value.Text(name)));
  }

  private static ManagedChannel channel(Endpoint endpoint) {
    return ManagedChannelBuilder.forAddress(endpoint.host(), endpoint.port())
        .usePlaintext()
        .build();
  }
}
