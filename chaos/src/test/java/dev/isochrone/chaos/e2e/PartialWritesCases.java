package dev.isochrone.chaos.e2e;

import static dev.isochrone.cli.demo.DemoTable.EU_WEST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.isochrone.api.v1.Condition;
import dev.isochrone.api.v1.DataGrpc;
import dev.isochrone.api.v1.FieldValue;
import dev.isochrone.api.v1.Fields;
import dev.isochrone.api.v1.Key;
import dev.isochrone.api.v1.PutRequest;
import dev.isochrone.api.v1.Refusal;
import dev.isochrone.cli.Main;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.wire.grpc.GrpcRefusals;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Changes some fields of a row, or several rows, by command, Java client and gRPC. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class PartialWritesCases {
  private static final int WRITES = 40;

  private final RunningCluster cluster;
  private final String endpoint;

  PartialWritesCases(RunningCluster cluster) {
    this.cluster = cluster;
    this.endpoint = cluster.endpoint(EU_WEST);
  }

  @BeforeAll
  void createTables() throws Exception {
    cluster.replaceTables(StrictTables.openCities());
  }

  @Test
  void putMerge_keepsOtherFields() {
    assertThat(run(0, "put", "cities", "FR/1", "{\"name\":\"Lyon\",\"people\":1}")).isNotEmpty();
    assertThat(run(0, "put", "cities", "FR/1", "{\"people\":2}", "--merge")).isNotEmpty();
    assertThat(run(0, "get", "cities", "FR/1")).contains("{\"name\":\"Lyon\",\"people\":2}");

    assertThat(run(0, "put", "cities", "FR/2", "{\"people\":3}", "--merge")).isNotEmpty();
    assertThat(run(0, "get", "cities", "FR/2")).contains("{\"people\":3}");
    assertThat(run(2, "put", "cities", "FR/2", "{}", "--merge", "--if-absent"))
        .contains("--merge can't be combined with a condition");
  }

  @Test
  void put_documentFromFile_isWritten(@TempDir Path dir) throws IOException {
    Path file =
        Files.writeString(dir.resolve("row.json"), "{\"name\": \"" + "x".repeat(200_000) + "\"}");

    assertThat(run(0, "put", "cities", "FR/3", "--file", file.toString())).isNotEmpty();

    assertThat(run(0, "get", "cities", "FR/3")).contains("x".repeat(200_000));
    assertThat(run(2, "put", "cities", "FR/3")).contains("give the document as DOCUMENT");
    assertThat(run(2, "put", "cities", "FR/3", "--file", dir.resolve("none").toString()))
        .contains("does not exist");
  }

  @Test
  void put_failedCondition_showsTheRow() {
    assertThat(run(0, "put", "cities", "FR/4", "{\"name\":\"Nice\"}")).isNotEmpty();

    assertThat(run(4, "put", "cities", "FR/4", "{}", "--if-absent"))
        .contains("CONDITION_FAILED", "the row is {\"name\":\"Nice\"}, version ");
  }

  @Test
  void batch_writesAllOrNone(@TempDir Path dir) throws IOException {
    String create = "{\"put\":\"FR/7\",\"row\":{\"name\":\"Albi\"},\"if_absent\":true}";
    Path file =
        Files.writeString(
            dir.resolve("writes.jsonl"), create + "\n\n{\"put\":\"FR/8\",\"row\":{}}\n");
    assertThat(run(0, "batch", "cities", "--file", file.toString())).contains("version");

    assertThat(run(4, "batch", "cities", "{\"delete\":\"FR/8\"}", create))
        .contains("row[1]: the row exists", "Albi");
    assertThat(run(2, "batch", "cities", "{\"delete\":\"FR/8\"}", "{\"delete\":\"US/1\"}"))
        .contains("partition key");
    assertThat(run(0, "get", "cities", "FR/8")).isNotEmpty();

    assertThat(run(0, "batch", "cities", "{\"delete\":\n\"FR/8\"}")).isNotEmpty();
    assertThat(run(1, "get", "cities", "FR/8")).isNotEmpty();
    assertThat(run(2, "batch", "cities")).contains("give the writes");
  }

  @Test
  void exceptions_invalidKeys_sayWhyAndHideTheKey() throws RefusedException {
    try (IsochroneClient client = IsochroneClient.connect(ClientConfig.forEndpoints(endpoint))) {
      Table cities = client.table("cities");
      for (String key : List.of("FR/secret", "secret", "secret/1", "FR/1/secret", "secret%/1")) {
        RefusedException refused =
            catchThrowableOfType(RefusedException.class, () -> cities.get(key));

        assertThat(refused)
            .hasMessageContaining(refused.refusal().code().nextStep())
            .hasMessageNotContaining("secret");
      }
      assertThatThrownBy(() -> cities.get("FR/x")).hasMessageContaining("int64");
    }
  }

  /** Every writer changes its own field, so no write may be lost. */
  @Test
  void merges_concurrentWriters_loseNothing() throws Exception {
    List<CompletableFuture<Void>> writers = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      String field = "client" + i;
      writers.add(CompletableFuture.runAsync(() -> mergeByClient(field)));
      String other = "grpc" + i;
      writers.add(CompletableFuture.runAsync(() -> mergeByGrpc(other)));
    }
    CompletableFuture.allOf(writers.toArray(CompletableFuture[]::new)).join();

    try (IsochroneClient client = IsochroneClient.connect(ClientConfig.forEndpoints(endpoint))) {
      Value last = new Value.Int64(WRITES);
      assertThat(client.table("cities").get("FR/5").document().orElseThrow().fields())
          .isEqualTo(Map.of("client0", last, "client1", last, "grpc0", last, "grpc1", last));
    }
  }

  @Test
  void grpc_failedCondition_containsReadableRow() throws Exception {
    assertThat(run(0, "put", "cities", "FR/6", "{\"name\":\"Pau\"}")).isNotEmpty();
    PutRequest put =
        put("FR/6", "people", 1).setCondition(Condition.newBuilder().setAbsent(true)).build();

    StatusRuntimeException refused =
        catchThrowableOfType(StatusRuntimeException.class, () -> withStub(stub -> stub.put(put)));

    Refusal refusal = details(refused);
    assertThat(refusal.getCurrentFields().getFieldMap())
        .containsExactly(Map.entry("name", FieldValue.newBuilder().setString("Pau").build()));
  }

  private void mergeByClient(String field) {
    try (IsochroneClient client = IsochroneClient.connect(ClientConfig.forEndpoints(endpoint))) {
      Table cities = client.table("cities");
      for (int i = 1; i <= WRITES; i++) {
        assertThat(cities.merge("FR/5", Document.of(Map.of(field, new Value.Int64(i)))).header())
            .isNotNull();
      }
    } catch (RefusedException e) {
      throw new AssertionError(e.refusal().message(), e);
    }
  }

  private void mergeByGrpc(String field) {
    withStub(stub -> {
      for (int i = 1; i <= WRITES; i++) {
        assertThat(stub.merge(put("FR/5", field, i).build()).hasHeader()).isTrue();
      }
    });
  }

  private static PutRequest.Builder put(String key, String field, long value) {
    return PutRequest.newBuilder()
        .setTable("cities")
        .setKey(Key.newBuilder().setText(key))
        .setDocument(
            dev.isochrone.api.v1.Document.newBuilder()
                .setFields(
                    Fields.newBuilder()
                        .putField(field, FieldValue.newBuilder().setInt64(value).build())));
  }

  private void withStub(Consumer<DataGrpc.DataBlockingStub> calls) {
    RawGrpcClient.call(
        endpoint,
        stub -> {
          calls.accept(stub);
          return stub;
        });
  }

  private static Refusal details(StatusRuntimeException refused)
      throws InvalidProtocolBufferException {
    return Refusal.parseFrom(refused.getTrailers().get(GrpcRefusals.DETAILS));
  }

  private String run(int code, String... command) {
    List<String> words = new ArrayList<>(List.of(command));
    words.addAll(List.of("--endpoints", endpoint));
    StringWriter printed = new StringWriter();
    PrintWriter out = new PrintWriter(printed);
    assertThat(Main.run(out, out, words.toArray(String[]::new)))
        .as(printed::toString)
        .isEqualTo(code);
    return printed.toString();
  }
}
