package dev.isochrone.chaos.e2e;

import static dev.isochrone.cli.demo.DemoTable.AP_SOUTH;
import static dev.isochrone.cli.demo.DemoTable.EU_WEST;
import static dev.isochrone.cli.demo.DemoTable.US_EAST;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.isochrone.api.v1.DataGrpc;
import dev.isochrone.api.v1.DeleteAnswer;
import dev.isochrone.api.v1.DeleteRequest;
import dev.isochrone.api.v1.Document;
import dev.isochrone.api.v1.FieldValue;
import dev.isochrone.api.v1.Fields;
import dev.isochrone.api.v1.GetAnswer;
import dev.isochrone.api.v1.GetRequest;
import dev.isochrone.api.v1.KeyComponent;
import dev.isochrone.api.v1.KeyComponents;
import dev.isochrone.api.v1.PutAnswer;
import dev.isochrone.api.v1.PutRequest;
import dev.isochrone.api.v1.RequestHeader;
import dev.isochrone.chaos.docs.JavaSnippets;
import dev.isochrone.chaos.docs.Pages;
import dev.isochrone.cli.Main;
import dev.isochrone.cli.demo.DemoTable;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.ScanOptions;
import dev.isochrone.client.Table;
import dev.isochrone.client.TypedTable;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.MappingException;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.ContextToken;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.request.RowWrite;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.server.config.TablePart;
import dev.isochrone.server.config.YamlFile;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests keys without a region: every node fills in the caller's region. Also typed tables, and the
 * Java of the manual.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class CallerRegionCases {
  private final RunningCluster cluster;

  CallerRegionCases(RunningCluster cluster) {
    this.cluster = cluster;
  }

  @BeforeAll
  void createTables() throws Exception {
    cluster.replaceTables(DemoTable.cities(), users(), example(10, "carts"), example(11, "orders"));
  }

  @Test
  void put_keyWithoutRegion_usesClientRegionAndReturnsKey() throws Exception {
    Table american = cluster.client(US_EAST).table("users");
    Table european = cluster.client(EU_WEST).table("users");

    WriteAnswer written = american.put("/5", document("Ann"));

    assertThat(written.key()).contains(key("us-east", 5));
    assertThat(written.header().home().region()).isEqualTo(US_EAST);
    assertThat(written.header().served().region()).isEqualTo(US_EAST);
    assertThat(european.get("us-east/5").document()).contains(document("Ann"));
    assertThat(american.get("/5").document()).contains(document("Ann"));
    assertThat(american.locate("/5").home().region()).isEqualTo(US_EAST);
    // The same key text means another row for a client in another region.
    assertThat(european.get("/5").isFound()).isFalse();
    assertThat(european.locate("/5").home().region()).isEqualTo(EU_WEST);
    assertThat(american.delete("/5").key()).contains(key("us-east", 5));
    assertThat(european.get("us-east/5").isFound()).isFalse();
    assertThat(american.put("eu-west/5", document("Bob")).key())
        .isEmpty(); // The request contained the complete key.
  }

  @Test
  void batch_keysWithoutRegion_mustHaveSameHome() throws Exception {
    Table table = cluster.client(AP_SOUTH).table("users");

    WriteAnswer written =
        table.write(
            List.of(
                RowWrite.put(new KeyForm.Text("ap-south/10"), document("Ann")),
                RowWrite.put(new KeyForm.Text("/11"), document("Bob")),
                RowWrite.put(new KeyForm.Typed(key("", 12)), document("Eve"))));
    RefusedException mixed =
        catchThrowableOfType(
            RefusedException.class,
            () ->
                table.write(
                    List.of(
                        RowWrite.put(new KeyForm.Text("/13"), document("Ann")),
                        RowWrite.put(new KeyForm.Text("us-east/14"), document("Bob")))));

    assertThat(written.header().home().region()).isEqualTo(AP_SOUTH);
    assertThat(table.get("ap-south/11").document()).contains(document("Bob"));
    assertThat(table.get("ap-south/12").document()).contains(document("Eve"));
    assertThat(mixed.refusal().code()).isEqualTo(RefusalCode.INVALID_REQUEST);
  }

  @Test
  void put_conditionOnKeyWithoutRegion_appliesToCompletedKey() throws Exception {
    Table table = cluster.client(US_EAST).table("users");
    KeyForm twenty = new KeyForm.Text("/20");
    table.put(twenty, document("Ann"), Condition.Absent.ABSENT);

    Refusal refusal =
        catchThrowableOfType(
                RefusedException.class,
                () -> table.put(twenty, document("Bob"), Condition.Absent.ABSENT))
            .refusal();

    assertThat(refusal.code()).isEqualTo(RefusalCode.CONDITION_FAILED);
  }

  @Test
  void put_unknownClientRegion_isRefusedWithRegions() throws Exception {
    Endpoint node = cluster.nodes(EU_WEST).get(0).client();
    try (IsochroneClient client =
        IsochroneClient.connect(
            ClientConfig.forEndpoints(node.address()).withRegion(new Region("sa-east")))) {
      Refusal refusal =
          catchThrowableOfType(
                  RefusedException.class, () -> client.table("users").put("/1", document("Ann")))
              .refusal();

      assertThat(refusal.code()).isEqualTo(RefusalCode.NO_HOME);
      assertThat(refusal.message()).contains("sa-east", "ap-south, eu-west, us-east");
    }
  }

  @Test
  void grpc_keyWithoutRegion_returnsCompleteKeyFromAnyNode() {
    Endpoint node = cluster.nodes(EU_WEST).get(0).client();
    ManagedChannel channel =
        ManagedChannelBuilder.forAddress(node.host(), node.port()).usePlaintext().build();
    try {
      DataGrpc.DataBlockingStub data =
          DataGrpc.newBlockingStub(channel).withDeadlineAfter(60, TimeUnit.SECONDS);
      RequestHeader asianHeader = RequestHeader.newBuilder().setCallerRegion("ap-south").build();

      PutAnswer local = data.put(put(RequestHeader.getDefaultInstance(), 30));
      PutAnswer remote = data.put(put(asianHeader, 31));
      GetAnswer found =
          data.get(
              GetRequest.newBuilder()
                  .setHeader(asianHeader)
                  .setTable("users")
                  .setKey(proto("", 31))
                  .build());
      DeleteAnswer deleted =
          data.delete(
              DeleteRequest.newBuilder()
                  .setHeader(asianHeader)
                  .setTable("users")
                  .setKey(proto("", 31))
                  .build());
      PutAnswer completeKey =
          data.put(put(asianHeader, 32).toBuilder().setKey(proto("eu-west", 32)).build());

      assertThat(local.getKey()).isEqualTo(proto("eu-west", 30));
      assertThat(local.getHeader().getHomeRegion()).isEqualTo("eu-west");
      assertThat(remote.getKey()).isEqualTo(proto("ap-south", 31));
      assertThat(remote.getHeader().getRegion()).isEqualTo("ap-south");
      assertThat(found.getFound()).isTrue();
      assertThat(found.getHeader().getHomeRegion()).isEqualTo("ap-south");
      assertThat(deleted.getKey()).isEqualTo(proto("ap-south", 31));
      assertThat(completeKey.hasKey()).isFalse();
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void putCommand_printsCompletedKey() {
    String endpoint = cluster.nodes(US_EAST).get(0).client().address();

    String put = run("put", "users", "/40", "{\"name\":\"Ann\"}", "--endpoints", endpoint);
    String json =
        run("put", "users", "/40", "{\"name\":\"Ann\"}", "-o", "json", "--endpoints", endpoint);

    assertThat(put.lines().findFirst().orElseThrow()).matches("key +us-east/40");
    assertThat(json).contains("\"key\":\"us-east/40\"");
  }

  private static String run(String... args) {
    StringWriter out = new StringWriter();
    PrintWriter printed = new PrintWriter(out, true);
    assertThat(Main.run(printed, printed, args)).as(out.toString()).isZero();
    return out.toString();
  }

  @Test
  void javaOfManual_runs(@TempDir Path classes) throws Exception {
    String endpoint = cluster.nodes(EU_WEST).get(0).client().address();

    JavaSnippets.run("docs/key-value/java.md", classes, cluster.client(EU_WEST), endpoint);
  }

  private record User(String region, long id, String name) {}

  @Test
  void typedTable_rowsWithoutRegion_areReadWithTheirWholeKey() throws Exception {
    TypedTable<User> users = cluster.client(EU_WEST).session().table("users", User.class);
    User ann = new User("eu-west", 901, "Ann");
    User bob = new User("eu-west", 902, "Bob");
    ScanRange range = ScanRange.of(Key.of("eu-west")).from(Key.of("eu-west", 901));

    users.putAll(List.of(new User("", 901, "Ann"), bob));

    assertThat(users.untyped().get("/901").document()).contains(document("Ann"));
    assertThat(users.get(Key.of("", 901))).contains(ann);
    assertThat(users.get(Key.of("", 902), ReadLevel.within(Duration.ofMillis(1)))).contains(bob);
    assertThat(users.list(range)).containsExactly(ann, bob);
    assertThat(users.list(range, ScanOptions.DEFAULT.withLimit(1))).containsExactly(ann);
    assertRefused(RefusalCode.CONDITION_FAILED, () -> users.put(ann, Condition.Absent.ABSENT));
    assertRefused(RefusalCode.INVALID_KEY, () -> users.get(Key.of("eu-west/901")));
    users.delete(Key.of("", 901));
    assertThat(users.get(Key.of("", 901))).isEmpty();
  }

  @Test
  void typedUpdate_fieldOfAnotherProgram_isKeptByRecordsAndRemovedByJson() throws Exception {
    TypedTable<User> users = cluster.client(US_EAST).table("users", User.class);
    TypedTable<String> json = cluster.client(US_EAST).jsonTable("users");
    Key key = Key.of("", 903);
    json.put("{\"region\": \"\", \"id\": 903, \"name\": \"Ann\", \"born\": 1990}");

    users.update(key, old -> new User("", 903, old.get(0).name() + "e"));
    assertThat(json.get(key))
        .contains("{\"region\":\"us-east\",\"id\":903,\"born\":1990,\"name\":\"Anne\"}");

    json.update(key, old -> old.get(0).replace("\"born\":1990,", ""));
    assertThatThrownBy(() -> users.update(key, old -> new User("", 904, "Bob")))
        .isInstanceOf(MappingException.class);
    assertThat(users.untyped().get("/903").document()).contains(document("Anne"));
  }

  @Test
  void typedTable_siblings_areRefusedUntilAnUpdateMergesThem() throws Exception {
    record Cart(long user, Set<String> items) {}
    TypedTable<Cart> carts = cluster.client(AP_SOUTH).table("carts", Cart.class);
    carts.put(new Cart(905, Set.of()));
    ContextToken seen = carts.untyped().get("905").context().orElseThrow();
    for (String item : List.of("tea", "milk")) {
      carts.untyped().write(List.of(carts.toWrite(new Cart(905, Set.of(item))).withContext(seen)));
    }
    assertRefused(RefusalCode.UNREAD, () -> carts.get(Key.of(905)));
    assertRefused(RefusalCode.UNREAD, () -> carts.list(ScanRange.of(Key.of(905))));

    carts.update(
        Key.of(905),
        siblings ->
            new Cart(905, siblings.stream().flatMap(it -> it.items().stream()).collect(toSet())));

    assertThat(carts.get(Key.of(905))).contains(new Cart(905, Set.of("tea", "milk")));
  }

  private static void assertRefused(RefusalCode code, ThrowingCallable call) {
    assertThat(catchThrowableOfType(RefusedException.class, call).refusal().code()).isEqualTo(code);
  }

  /** Returns a table of the documentation, under this id. */
  private static TableSpec example(int id, String name) throws Exception {
    Path file = Pages.repository().resolve("docs/examples/tables.yaml");
    Directory.Cluster any = new Directory.Cluster(new ClusterId("0".repeat(31) + 1), "test");
    TableSpec it =
        Objects.requireNonNull(YamlFile.readEach(file, TablePart.class).get(name))
            .spec(TableName.parse(name), new Directory(1, any, new TreeMap<>(), new TreeMap<>()));
    return new TableSpec(
        id,
        it.name(),
        it.key(),
        it.partitionKeyColumns(),
        it.columns(),
        it.placement(),
        it.versions());
  }

  private static PutRequest put(RequestHeader header, long id) {
    return PutRequest.newBuilder()
        .setHeader(header)
        .setTable("users")
        .setKey(proto("", id))
        .setDocument(
            Document.newBuilder()
                .setFields(
                    Fields.newBuilder()
                        .putField("name", FieldValue.newBuilder().setString("Ann").build())))
        .build();
  }

  private static dev.isochrone.api.v1.Key proto(String region, long id) {
    return dev.isochrone.api.v1.Key.newBuilder()
        .setComponents(
            KeyComponents.newBuilder()
                .addComponent(KeyComponent.newBuilder().setString(region))
                .addComponent(KeyComponent.newBuilder().setInt64(id)))
        .build();
  }

  private static Key key(String region, long id) {
    return Key.of(region, id);
  }

  private static dev.isochrone.model.document.Document document(String name) {
    return dev.isochrone.model.document.Document.of(Map.of("name", new Value.Text(name)));
  }

  private static TableSpec users() {
    return new TableSpec(
        9,
        TableName.parse("users"),
        List.of(
            new KeyColumn(HomeRule.REGION_COLUMN, KeyType.STRING),
            new KeyColumn("id", KeyType.INT64)),
        /* partitionKeyColumns= */ 1,
        List.of(),
        new TableSpec.Placement(
            TableLocality.REGIONAL_BY_ROW,
            new HomeRule.ByRegionColumn(HomeRule.REGION_COLUMN),
            Partitioning.HASH),
        TableSpec.Versions.FIRST);
  }
}
