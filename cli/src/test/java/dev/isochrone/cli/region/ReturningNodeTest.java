package dev.isochrone.cli.region;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.isochrone.cli.Command;
import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.Member;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.local.InProcessCluster;
import dev.isochrone.local.setup.ClusterBuilder;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node returns to its logs after it was away or dismissed. */
@Tag("full")
class ReturningNodeTest {
  private static final Region EU = new Region("eu-west");
  private static final NodeId A = new NodeId("eu-west-a");
  private static final NodeId B = new NodeId("eu-west-b");
  private static final NodeId C = new NodeId("eu-west-c");
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final int ROWS = 8;

  private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
  private InProcessCluster cluster;
  private String endpoint;

  @BeforeEach
  void start(@TempDir Path dir) throws Exception {
    cluster = ClusterBuilder.in(dir).region(EU, 3).start((node, cause) -> failures.add(cause));
    var nodes = cluster.directory().region(EU).orElseThrow().nodes();
    endpoint = Objects.requireNonNull(nodes.get(C)).client().address();
    run("table create rows --key id:int64 --pinned eu-west --timeout 60");
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void split_missedWhileTheControllerIsLostAfterwards_bothPartitionsServe() throws Exception {
    for (int row = 0; row < ROWS; row++) {
      run("put rows " + row + " {\"v\":" + row + "} --timeout 60");
    }
    cluster.kill(B);
    run("partition split eu-west 0");
    cluster.stopController(EU);
    cluster.kill(A);

    cluster.start(B);

    await().atMost(PATIENCE).until(() -> cluster.node(B).orElseThrow().replica(1).isPresent());
    for (int row = 0; row < ROWS; row++) {
      assertThat(run("get rows " + row + " --timeout 60")).contains("\"v\":" + row);
    }
    assertThat(failures).isEmpty();
  }

  /** As when a new leader has undone the node's admission, and begins it again. */
  @Test
  void log_dismissesANodeThatTheDirectoryPlans_nodeRunsOnAndJoinsAgain() {
    Group<?> leader =
        Stream.of(A, B, C)
            .<Group<?>>flatMap(node -> group(node).stream())
            .filter(Group::isLeader)
            .findAny()
            .orElseThrow();
    NodeId node = group(A).orElseThrow().isLeader() ? B : A;
    Group<?> dismissed = group(node).orElseThrow();
    List<Member> all = leader.members();
    MemberId member = PartitionReplica.member(node);

    leader.changeMembers(all.stream().filter(each -> !each.id().equals(member)).toList()).join();
    await().atMost(PATIENCE).until(() -> !dismissed.status().alive());
    run("put rows 1 {\"v\":1} --timeout 60");
    long written = leader.status().appliedIndex();
    await().atMost(PATIENCE).until(() -> leader.changeMembers(all).join().isEmpty());

    await()
        .atMost(PATIENCE)
        .until(() -> group(node).filter(now -> now.status().appliedIndex() >= written).isPresent());
    assertThat(failures).isEmpty();
  }

  /** Its replica has not replayed the log, so its counts and its list would be too short. */
  @Test
  void start_aloneInItsRegion_commandsSayWhatTheyCantKnow() throws Exception {
    run("put rows 1 {\"v\":1} --timeout 60");
    List.of(A, B, C).forEach(cluster::kill);

    cluster.start(C);

    await().atMost(PATIENCE).until(() -> group(C).isPresent());
    assertThat(run("table describe rows")).contains("eu-west?");
    Command transactions = Command.at(endpoint, "transactions");
    assertThat(transactions.out()).contains("eu-west/0 has no leader");
    assertThat(transactions.code()).isEqualTo(3);
  }

  private Optional<Group<?>> group(NodeId node) {
    return cluster.node(node).orElseThrow().replica(0).map(PartitionReplica::group);
  }

  private String run(String line) {
    Command result = Command.at(endpoint, line.split(" ", -1));
    assertThat(result.code()).as(result.err()).isZero();
    return result.out().replace(" ", "");
  }
}
