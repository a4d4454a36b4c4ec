package dev.isochrone.chaos.access;

import static dev.isochrone.chaos.access.SecuredCluster.DEADLINE;
import static dev.isochrone.chaos.access.SecuredCluster.EU;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.local.InProcessCluster;
import dev.isochrone.local.LocalCertificates;
import dev.isochrone.local.setup.ClusterBuilder;
import dev.isochrone.model.NodeId;
import dev.isochrone.placement.Directory;
import dev.isochrone.server.certificate.CertificateFiles;
import dev.isochrone.wire.cluster.ReplicaStatus;
import dev.isochrone.wire.tls.Pem;
import dev.isochrone.wire.tls.TlsConfig;
import dev.isochrone.zone.config.ZoneNodeConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Revokes the certificate of a running leader, which does not learn of that. */
@Tag("full")
class RevokedNodeTest implements InProcessCluster.NodeOverrides {
  private static final List<NodeId> NODES =
      Stream.of("a", "b", "c").map(zone -> new NodeId("eu-west-" + zone)).toList();

  @TempDir Path dir;

  @Test
  void revokedLeader_neitherSendsNorGetsEntries_untilItHasANewCertificate() throws Exception {
    LocalCertificates.in(dir, "test", List.of(), PhysicalClock.system());
    CertificateFiles files = CertificateFiles.of(dir.resolve("tls"));
    publish(files.revoke(List.of(), Instant.now()), NODES);
    Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    try (InProcessCluster cluster =
        ClusterBuilder.in(dir)
            .region(EU, 3)
            .tls()
            .overrides(this)
            .start((node, cause) -> failures.add(cause))) {
      NodeId revoked = awaitLeader(cluster, NODES);
      await()
          .atMost(DEADLINE)
          .until(() -> NODES.stream().allMatch(node -> applied(cluster, node) > 10));
      List<NodeId> others = NODES.stream().filter(node -> !node.equals(revoked)).toList();
      Path certificate = dir.resolve("tls/" + revoked + ".crt");

      publish(files.revoke(Pem.certificates(certificate), Instant.now()), others);

      NodeId leader = awaitLeader(cluster, others); // It commits entries also without writes.
      await()
          .atMost(DEADLINE)
          .until(() -> applied(cluster, leader) > applied(cluster, revoked) + 15);

      Files.delete(certificate);
      Files.delete(dir.resolve("tls/" + revoked + ".key"));
      var holder = new LocalCertificates.Holder(revoked.name(), EU, List.of("127.0.0.1"));
      LocalCertificates.in(dir, "test", List.of(holder), PhysicalClock.system());
      long reached = applied(cluster, leader);
      await().atMost(DEADLINE).until(() -> applied(cluster, revoked) >= reached);
    }
    assertThat(failures).isEmpty();
  }

  private void publish(Path list, List<NodeId> nodes) throws Exception {
    for (NodeId node : nodes) {
      Files.copy(list, listOf(node), StandardCopyOption.REPLACE_EXISTING);
    }
  }

  private Path listOf(NodeId node) {
    return dir.resolve(node + ".crl");
  }

  private static NodeId awaitLeader(InProcessCluster cluster, List<NodeId> among) {
    return await()
        .atMost(DEADLINE)
        .until(
            () ->
                among.stream()
                    .filter(node ->
                        replicas(cluster, node).anyMatch(replica -> replica.leadership().leads()))
                    .findAny(),
            Optional::isPresent)
        .orElseThrow();
  }

  private static long applied(InProcessCluster cluster, NodeId node) {
    return replicas(cluster, node).mapToLong(replica -> replica.progress().appliedIndex()).sum();
  }

  private static Stream<ReplicaStatus> replicas(InProcessCluster cluster, NodeId node) {
    return cluster.node(node).stream().flatMap(running -> running.status().replicas().stream());
  }

  @Override
  public Directory directory(NodeId node, Directory directory) {
    return directory;
  }

  @Override
  public ZoneNodeConfig settings(ZoneNodeConfig node) {
    return node.with(draft ->
        draft.tls =
            node.tls()
                .map(tls ->
                    new TlsConfig(
                        tls.ca(),
                        tls.cert(),
                        tls.key(),
                        tls.clientCa(),
                        List.of(),
                        Optional.of(listOf(node.node())))));
  }
}
