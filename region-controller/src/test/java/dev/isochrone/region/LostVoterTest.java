package dev.isochrone.region;

import static dev.isochrone.region.Controllers.init;
import static dev.isochrone.region.Controllers.report;
import static dev.isochrone.region.directory.Places.EU;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.isochrone.api.internal.v1.CreateTableRequest;
import dev.isochrone.api.internal.v1.DirectoriesGrpc;
import dev.isochrone.api.internal.v1.FetchAnswer;
import dev.isochrone.api.internal.v1.FetchRequest;
import dev.isochrone.api.internal.v1.RegisterNodeRequest;
import dev.isochrone.region.Controllers.ControllerSpec;
import dev.isochrone.region.directory.Places;
import dev.isochrone.region.directory.RegionRole;
import dev.isochrone.server.ListenConfig;
import dev.isochrone.server.RpcServer;
import dev.isochrone.wire.cluster.TableWire;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Of three controllers, the only one that votes in the global directory loses its disk. */
class LostVoterTest {
  private static final Duration DEADLINE = Duration.ofMinutes(2);

  @TempDir private Path dir;

  private final CopyNode node = new CopyNode();
  private final List<RpcServer> nodes = new ArrayList<>();

  /** A node that has a copy of the directory. */
  private static final class CopyNode extends DirectoriesGrpc.DirectoriesImplBase {
    private volatile FetchAnswer copy = FetchAnswer.getDefaultInstance();

    @Override
    public void fetch(FetchRequest request, StreamObserver<FetchAnswer> observer) {
      observer.onNext(copy);
      observer.onCompleted();
    }
  }

  @AfterEach
  void close() {
    nodes.forEach(RpcServer::close);
  }

  @Tag("ci")
  @Test
  void start_onlyVoterLostItsDisk_restoresTheGlobalDirectory() throws IOException {
    try (Controllers controllers =
        new Controllers(
                dir,
                new ControllerSpec("eu-c0", EU, true),
                new ControllerSpec("eu-c1", EU, false),
                new ControllerSpec("eu-c2", EU, false))
            .startAll()) {
      String cluster = createCluster(controllers);
      int firstId = createTable(controllers, cluster, "orders");
      await()
          .atMost(DEADLINE)
          .ignoreExceptionsMatching(Controllers::isNotReady)
          .until(
              () -> {
                node.copy = controllers.at("eu-c1").fetch(FetchRequest.getDefaultInstance());
                return node.copy.getDirectory().getTableCount() == 1;
              });
      createTable(controllers, cluster, "unknown_to_nodes");
      await().atMost(DEADLINE).until(() -> controllers.global("eu-c2").tables().size() == 2);

      controllers.stop("eu-c0");
      controllers.loseDisk("eu-c0");
      controllers.start("eu-c0");

      await()
          .atMost(DEADLINE)
          .until(() -> controllers.global("eu-c0").tables().size(), Integer.valueOf(2)::equals);
      assertThat(controllers.global("eu-c0").cluster().orElseThrow().id().hex()).isEqualTo(cluster);
      assertThat(createTable(controllers, cluster, "later"))
          .as("an id that no lost table had")
          .isGreaterThan(firstId + 100);
      await()
          .atMost(DEADLINE)
          .until(() -> controllers.global("eu-c1").tables().size(), Integer.valueOf(3)::equals);
      assertThat(controllers.failures).isEmpty();
    }
  }

  private String createCluster(Controllers controllers) throws IOException {
    String cluster =
        controllers
            .callLeader(at -> at.init(init(Places.spec(EU, RegionRole.DATA))), EU)
            .getClusterId();
    for (int i = 0; i < 3; i++) {
      RpcServer server = RpcServer.listen(ListenConfig.loopback(0), List.of(node));
      nodes.add(server);
      RegisterNodeRequest.Builder request = report(EU, Places.node(EU, i)).toBuilder();
      request.getNodeBuilder().getInternalBuilder().setHost("127.0.0.1").setPort(server.port());
      var unused = controllers.callLeader(at -> at.registerNode(request.build()), EU);
    }
    await()
        .atMost(DEADLINE)
        .until(() -> controllers.global("eu-c0").unplacedRegions(), List::isEmpty);
    return cluster;
  }

  private static int createTable(Controllers controllers, String cluster, String name) {
    CreateTableRequest request =
        CreateTableRequest.newBuilder()
            .setClusterId(cluster)
            .setRequest("create-" + name)
            .setTable(TableWire.toProto(Places.pinned(name, EU)))
            .build();
    return controllers.callLeader(at -> at.createTable(request), EU).getTable().getId();
  }
}
