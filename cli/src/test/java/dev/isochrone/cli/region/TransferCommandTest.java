package dev.isochrone.cli.region;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.cli.Command;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.local.InProcessCluster;
import dev.isochrone.local.setup.ClusterBuilder;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("ci")
class TransferCommandTest {
  private static final Region EU = new Region("eu-west");

  @TempDir Path dir;

  @Test
  void transfer_movesLeadership_andRejectsInvalidTargets() throws Exception {
    Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    try (InProcessCluster cluster =
        ClusterBuilder.in(dir).region(EU, 3).start((node, fault) -> failures.add(fault))) {
      NodeId from = leader(cluster);
      NodeId to =
          cluster.nodes().stream().filter(node -> !node.equals(from)).findFirst().orElseThrow();
      String endpoint = cluster.clientConfig().endpoints().get(0).toString();

      Command moved = transfer(endpoint, "eu-west", "0", to.name());
      assertThat(moved.code()).as(moved.err() + moved.out()).isZero();
      assertThat(moved.out()).containsPattern("led by +" + from).containsPattern("now +" + to);
      Awaitility.await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> cluster.node(to).map(node -> node.canServeWrites(0)).orElse(false));
      assertThat(transfer(endpoint, "eu-west", "0", to.name()).out())
          .contains("already the leader");

      Command withoutReplica = transfer(endpoint, "eu-west", "0", "us-east-a");
      assertThat(withoutReplica.code()).isEqualTo(ExitCode.INPUT.number());
      assertThat(withoutReplica.err()).contains("its replicas on eu-west-a, eu-west-b, eu-west-c");
      assertThat(transfer(endpoint, "eu-west", "4", to.name()).err()).contains("no partition 4");
      assertThat(transfer(endpoint, "mars", "0", to.name()).err()).contains("no region mars");
    }
    assertThat(failures).isEmpty();
  }

  private static Command transfer(String endpoint, String region, String partition, String to) {
    return Command.at(
        endpoint, "leader", "transfer", "--region", region, "--partition", partition, "--to", to);
  }

  private static NodeId leader(InProcessCluster cluster) {
    return cluster.nodes().stream()
        .filter(id -> cluster.node(id).map(node -> node.canServeWrites(0)).orElse(false))
        .findAny()
        .orElseThrow();
  }
}
