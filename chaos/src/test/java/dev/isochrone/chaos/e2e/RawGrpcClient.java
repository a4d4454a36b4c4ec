package dev.isochrone.chaos.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.isochrone.api.v1.DataGrpc;
import dev.isochrone.api.v1.Document;
import dev.isochrone.api.v1.FieldValue;
import dev.isochrone.api.v1.Fields;
import dev.isochrone.api.v1.Key;
import dev.isochrone.api.v1.KeyComponent;
import dev.isochrone.api.v1.KeyComponents;
import dev.isochrone.api.v1.PutRequest;
import dev.isochrone.api.v1.ScanPage;
import dev.isochrone.api.v1.ScanRequest;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.wire.grpc.GrpcRefusals;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** Sends hand-built protobuf requests, like any gRPC tool, and reads the refusals. */
final class RawGrpcClient {
  /** gRPC's own retries, which a caller needs to get through a change of leader. */
  private static final Map<String, ?> RETRIES =
      Map.of(
          "name", List.of(Map.of()),
          "retryPolicy",
              Map.of(
                  "maxAttempts",
                  5.0,
                  "initialBackoff",
                  "0.5s",
                  "maxBackoff",
                  "4s",
                  "backoffMultiplier",
                  2.0,
                  "retryableStatusCodes",
                  List.of("UNAVAILABLE")));

  private RawGrpcClient() {}

  /** Returns the code and the message of the refusal that a gRPC tool receives. */
  static String refusalOf(ThrowingCallable call) {
    StatusRuntimeException status = catchThrowableOfType(StatusRuntimeException.class, call);
    assertThat(status).isNotNull();
    Refusal refusal = GrpcRefusals.ofRead(status);
    assertThat(status.getStatus().getDescription()).isEqualTo(refusal.message());
    return refusal.code() + ": " + refusal.message();
  }

  static ManagedChannel channel(NodeEntry node) {
    return ManagedChannelBuilder.forAddress(node.client().host(), node.client().port())
        .usePlaintext()
        .build();
  }

  /** A scan of the rows whose key begins with these texts. */
  static ScanRequest.Builder scan(String table, String... prefix) {
    return ScanRequest.newBuilder().setTable(table).setPrefix(components(prefix).getComponents());
  }

  /** Makes calls to the node at this address. */
  static <T> T call(String address, Function<DataGrpc.DataBlockingStub, T> calls) {
    ManagedChannel channel =
        ManagedChannelBuilder.forTarget(address)
            .usePlaintext()
            .defaultServiceConfig(Map.of("methodConfig", List.of(RETRIES)))
            .build();
    try {
      return calls.apply(DataGrpc.newBlockingStub(channel).withDeadlineAfter(60, TimeUnit.SECONDS));
    } finally {
      channel.shutdownNow();
    }
  }

  static List<ScanPage.Row> rows(Iterator<ScanPage> pages) {
    List<ScanPage.Row> rows = new ArrayList<>();
    pages.forEachRemaining(page -> rows.addAll(page.getRowList()));
    return rows;
  }

  /** All rows that the node at this address returns for a scan. */
  static List<ScanPage.Row> rows(String address, ScanRequest.Builder scan) {
    return call(address, data -> rows(data.scan(scan.build())));
  }

  static PutRequest put(String table, Key key) {
    return putOf(table, key, "name", FieldValue.newBuilder().setString("x").build());
  }

  static PutRequest putOf(String table, Key key, String field, FieldValue value) {
    return PutRequest.newBuilder()
        .setTable(table)
        .setKey(key)
        .setDocument(Document.newBuilder().setFields(Fields.newBuilder().putField(field, value)))
        .build();
  }

  static Key text(String key) {
    return Key.newBuilder().setText(key).build();
  }

  static Key components(String... texts) {
    KeyComponents.Builder components = KeyComponents.newBuilder();
    for (String text : texts) {
      components.addComponent(KeyComponent.newBuilder().setString(text));
    }
    return Key.newBuilder().setComponents(components).build();
  }
}
