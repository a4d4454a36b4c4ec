package dev.isochrone.region;

import static dev.isochrone.region.Controllers.refusal;
import static dev.isochrone.region.Controllers.report;
import static dev.isochrone.region.directory.Places.EU;
import static dev.isochrone.region.directory.Places.US;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.isochrone.api.internal.v1.AddColumnRequest;
import dev.isochrone.api.internal.v1.CreateTableRequest;
import dev.isochrone.api.internal.v1.DirectoriesGrpc;
import dev.isochrone.api.internal.v1.FinalizeUpgradeRequest;
import dev.isochrone.api.internal.v1.ReadableFormatsAnswer;
import dev.isochrone.api.internal.v1.ReadableFormatsRequest;
import dev.isochrone.api.internal.v1.RegisterNodeRequest;
import dev.isochrone.api.internal.v1.StartMoveRequest;
import dev.isochrone.api.internal.v1.SubmitRequest;
import dev.isochrone.api.v1.ColumnType;
import dev.isochrone.api.v1.UnreadyServer;
import dev.isochrone.model.FormatLevel;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.region.Controllers.ControllerSpec;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.Places;
import dev.isochrone.region.directory.RegionRole;
import dev.isochrone.region.directory.RegionSpec;
import dev.isochrone.region.format.GlobalDirectoryCommandCodec;
import dev.isochrone.server.ListenConfig;
import dev.isochrone.server.RpcServer;
import dev.isochrone.wire.cluster.TableWire;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster of the first release stays readable for it until the upgrade is final. */
class FinalizeUpgradeTest {
  private static final String CLUSTER = Places.CLUSTER.id().hex();

  /** A node that does not know the call. */
  private static final class FirstRelease extends DirectoriesGrpc.DirectoriesImplBase {}

  private static final class ThisRelease extends DirectoriesGrpc.DirectoriesImplBase {
    @Override
    public void readableFormats(
        ReadableFormatsRequest request, StreamObserver<ReadableFormatsAnswer> observer) {
      observer.onNext(
          ReadableFormatsAnswer.newBuilder().setNewestFormatLevel(FormatLevel.NEWEST).build());
      observer.onCompleted();
    }
  }

  @TempDir private Path dir;

  @Tag("ci")
  @Test
  void finalizeUpgrade_waitsForAllServers_thenAllowsNewFormats() throws IOException {
    try (Controllers controllers =
            new Controllers(
                dir,
                new ControllerSpec("eu-c0", EU, true),
                new ControllerSpec("us-c0", US, false));
        RpcServer first = RpcServer.listen(ListenConfig.loopback(0), List.of(new FirstRelease()));
        RpcServer current =
            RpcServer.listen(ListenConfig.loopback(0), List.of(new ThisRelease()))) {
      controllers.start("eu-c0");
      createClusterOfFirstRelease(controllers, first, current, current);
      requireNewFormatsAreRefused(controllers);

      String absent = controllers.internal("us-c0").address();
      for (boolean isDryRun : new boolean[] {true, false}) {
        assertThat(finalizeUpgrade(controllers, isDryRun))
            .extracting(UnreadyServer::getServer)
            .containsExactly("eu-west-0", absent);
        assertThat(finalizeUpgrade(controllers, isDryRun, absent))
            .extracting(UnreadyServer::getReason)
            .containsExactly("runs an earlier release");
      }
      String[] lost = {"eu-west-0", absent};
      assertThat(finalizeUpgrade(controllers, /* isDryRun= */ true, lost)).isEmpty();
      requireNewFormatsAreRefused(controllers);

      assertThat(finalizeUpgrade(controllers, /* isDryRun= */ false, lost)).isEmpty();
      assertThat(finalizeUpgrade(controllers, /* isDryRun= */ false)).as("again").isEmpty();

      assertThat(controllers.global("eu-c0").formatLevel()).isEqualTo(FormatLevel.NEWEST);
      var _ = controllers.callLeader(at -> at.createTable(tableWithDate()), EU);
      assertThat(
              refusal(() -> controllers.callLeader(at -> at.registerNode(oldNode(0, first)), EU)))
          .hasValueSatisfying(
              refusal -> assertThat(refusal.code()).isEqualTo(RefusalCode.WRONG_CLUSTER));
      await()
          .untilAsserted(() ->
              assertThat(Files.readString(dir.resolve("eu-c0/identity.properties")))
                  .as("the first release compares the region with its configuration")
                  .contains("region=eu-west (keep this directory"));
    }
  }

  private static void createClusterOfFirstRelease(Controllers controllers, RpcServer... nodes)
      throws IOException {
    List<RegionSpec> regions =
        List.of(controllers.spec(EU, RegionRole.DATA), controllers.spec(US, RegionRole.DATA));
    SubmitRequest init =
        SubmitRequest.newBuilder()
            .setCommand(
                ByteString.copyFrom(
                    new GlobalDirectoryCommandCodec()
                        .encode(new GlobalDirectoryCommand.Init(Places.CLUSTER, regions))
                        .shared()))
            .build();
    var _ = controllers.callLeader(at -> at.submit(init), EU);
    for (int i = 0; i < nodes.length; i++) {
      RegisterNodeRequest node = oldNode(i, nodes[i]);
      var unusedNode = controllers.callLeader(at -> at.registerNode(node), EU);
    }
    await()
        .until(
            () -> controllers.global("eu-c0").directory().regions().keySet(), Set.of(EU)::equals);
    var unusedTable =
        controllers.callLeader(at -> at.createTable(table("prices", ColumnType.COLUMN_INT64)), EU);
  }

  private static void requireNewFormatsAreRefused(Controllers controllers) {
    AddColumnRequest add =
        AddColumnRequest.newBuilder()
            .setClusterId(CLUSTER)
            .setTable("prices")
            .setTableId(1)
            .setColumn(
                dev.isochrone.api.v1.Column.newBuilder()
                    .setName("validFrom")
                    .setType(ColumnType.COLUMN_INT64))
            .build();
    StartMoveRequest move = StartMoveRequest.newBuilder().setClusterId(CLUSTER).addTo("a").build();
    for (Runnable call :
        List.<Runnable>of(
            () -> controllers.callLeader(at -> at.createTable(tableWithDate()), EU),
            () -> controllers.callLeader(at -> at.addColumn(add), EU),
            () -> controllers.callLeader(at -> at.startMove(move), EU))) {
      assertThat(refusal(call))
          .hasValueSatisfying(
              refusal -> assertThat(refusal.message()).contains("isochrone upgrade finalize"));
    }
  }

  private static List<UnreadyServer> finalizeUpgrade(
      Controllers controllers, boolean isDryRun, String... without) {
    FinalizeUpgradeRequest request =
        FinalizeUpgradeRequest.newBuilder()
            .setClusterId(CLUSTER)
            .setDryRun(isDryRun)
            .addAllWithout(List.of(without))
            .build();
    return controllers.callLeader(at -> at.finalizeUpgrade(request), EU).getUnreadyList();
  }

  /** The first release does not say what it can read. */
  private static RegisterNodeRequest oldNode(int number, RpcServer server) {
    RegisterNodeRequest.Builder node = report(EU, Places.node(EU, number)).toBuilder();
    node.getNodeBuilder().getInternalBuilder().setHost("127.0.0.1").setPort(server.port());
    return node.clearNewestFormatLevel().build();
  }

  private static CreateTableRequest tableWithDate() {
    return table("events", ColumnType.COLUMN_DATE);
  }

  private static CreateTableRequest table(String name, ColumnType type) {
    return CreateTableRequest.newBuilder()
        .setClusterId(CLUSTER)
        .setRequest("create-" + name)
        .setTable(
            TableWire.toProto(Places.pinned(name, EU)).toBuilder()
                .clearColumn()
                .addColumn(dev.isochrone.api.v1.Column.newBuilder().setName("value").setType(type)))
        .build();
  }
}
