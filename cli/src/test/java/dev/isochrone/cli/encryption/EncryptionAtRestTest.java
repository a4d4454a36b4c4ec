package dev.isochrone.cli.encryption;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.isochrone.cli.Command;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.consensus.GroupConfig;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.local.InProcessCluster;
import dev.isochrone.local.setup.ClusterBuilder;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.Directory;
import dev.isochrone.server.encryption.EncryptionConfig;
import dev.isochrone.server.encryption.KeyServiceConfig;
import dev.isochrone.server.encryption.WrappingKeys;
import dev.isochrone.testing.Canary;
import dev.isochrone.testing.VaultServer;
import dev.isochrone.zone.config.SecurityConfig;
import dev.isochrone.zone.config.ZoneNodeConfig;
import dev.isochrone.zone.store.StoreConfig;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The life of an encrypted cluster, under load, with a search of all files of all servers after
 * each step. The regions have three nodes and one; two partitions share the log of the first.
 */
@Tag("full")
class EncryptionAtRestTest {
  private static final Region EU = new Region("eu-west");
  private static final Region US = new Region("us-east");
  private static final NodeId LAGGING = new NodeId("eu-west-c");
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  /** Sizes of values. Large ones are only for steps that need checkpoints or a full segment. */
  private static final int SMALL = 2_000;

  private static final int LARGE = 40_000;

  /** Flushes, makes checkpoints and purges all the time. The other region keeps its whole log. */
  private static final StoreConfig STORE =
      new StoreConfig(1 << 20, 64 << 20, Duration.ofMillis(500), 0, 256 << 10);

  private static final GroupConfig GROUP =
      new GroupConfig(
          Duration.ofSeconds(1), Duration.ofSeconds(2), Duration.ofSeconds(5), 2 << 20, 64);

  @TempDir Path servers;
  @TempDir Path secrets;

  private final Canary before = Canary.random();
  private final Canary after = Canary.random();
  private final Map<String, Document> written = new ConcurrentHashMap<>();
  private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
  private volatile boolean rewritesAtStart;
  private InProcessCluster cluster;
  private Directory plan;
  private IsochroneClient client;
  private VaultServer vault;

  @BeforeEach
  void start() throws Exception {
    vault = VaultServer.start(secrets);
    cluster =
        ClusterBuilder.in(servers)
            .region(EU, 3)
            .region(US, 1)
            .partitions(EU, 2)
            .overrides(new Settings())
            .start((node, cause) -> failures.add(cause));
    plan = cluster.directory();
    run("table", "create", "rows", "--key", "id", "--pinned", "eu-west");
    client = IsochroneClient.connect(ClientConfig.forEndpoints(endpoint()).withTimeout(PATIENCE));
  }

  @AfterEach
  void stop() {
    Optional.ofNullable(client).ifPresent(IsochroneClient::close);
    Optional.ofNullable(cluster).ifPresent(InProcessCluster::close);
    Optional.ofNullable(vault).ifPresent(VaultServer::close);
  }

  @Test
  void disks_throughTheLifeOfACluster_showNoValue() throws Exception {
    searchFindsPlaintext();
    enableUnderLoad();
    rotateWhileANodeIsAway();
    startIsRefusedWithoutTheKey();
    rewrapInVault();
    rewriteAndRetire();

    restartAll();
    for (Map.Entry<String, Document> row : written.entrySet()) {
      assertThat(table().get(row.getKey()).document()).contains(row.getValue());
    }
    assertThat(before.findIn(servers)).isEmpty();
    assertThat(after.findIn(servers)).isEmpty();
    assertThat(failures).isEmpty();
  }

  private void searchFindsPlaintext() throws Exception {
    List<String> places = List.of("/raft/", "/store/", "/checkpoints/0");
    for (NodeId node : plan.region(EU).orElseThrow().nodes().keySet()) {
      writeUntil(
          before,
          LARGE,
          () -> places.stream().allMatch(before.findIn(data(node)).toString()::contains));
    }
    assertThat(run("encryption", "status")).contains("plaintext").doesNotContain("key 1");
  }

  private void enableUnderLoad() throws Exception {
    Command missing = call("encryption", "enable", "--key", "file:" + keyFile());
    assertThat(missing.err()).contains("does not exist");
    assertThat(client.encryption().status(EU).keys()).isEmpty();

    assertThat(Command.run("encryption", "new-key", keyFile().toString()).code()).isZero();
    assertThat(underLoad(before, "encryption", "enable", "--key", "file:" + keyFile()))
        .contains("plaintext, key 1");
    underLoad(after, "encryption", "rotate");
    assertThat(after.findIn(servers)).isEmpty();
  }

  /** The node returns to a log that was purged, so it fetches the states. */
  private void rotateWhileANodeIsAway() throws Exception {
    cluster.kill(LAGGING);
    assertThat(call("encryption", "rotate").err()).contains(LAGGING + ": it does not answer");
    underLoad(after, "encryption", "rotate", "--without", LAGGING.name());
    NodeId[] others = {new NodeId("eu-west-a"), new NodeId("eu-west-b")};
    List<Path> segments = segments(others);
    writeUntil(after, LARGE, () -> !segments.containsAll(segments(others)));
    // A purge takes a number of entries, whatever their size.
    writeUntil(after, SMALL, () -> Collections.disjoint(segments, segments(others)));

    cluster.start(LAGGING);
    await().atMost(PATIENCE).until(() -> hasFetchedStates(LAGGING));
    assertThat(after.findIn(servers)).isEmpty();
  }

  private void startIsRefusedWithoutTheKey() throws Exception {
    cluster.stop(LAGGING);
    Map<Path, Long> files = sizes(data(LAGGING));
    String[] readLog = {"debug", "log", data(LAGGING).toString(), "--partition", "0"};
    assertThat(Command.run(readLog).code()).isZero();
    Path away = Files.move(keyFile(), secrets.resolve("away"));
    assertThat(Command.run(readLog).err()).contains("needs its keys", "does not exist");
    var _ = WrappingKeys.createFile(keyFile());

    assertThatThrownBy(() -> cluster.start(LAGGING)).hasMessageContaining("is the wrong key");

    assertThat(sizes(data(LAGGING))).isEqualTo(files);
    Files.move(away, keyFile(), StandardCopyOption.REPLACE_EXISTING);
    cluster.start(LAGGING);
  }

  private void rewrapInVault() throws Exception {
    vault.createTransitKey("disks");
    awaitAllAnswer();
    Files.delete(keyFile()); // Running nodes can replace a lost key.
    underLoad(after, "encryption", "rewrap", "--key", "vault:transit/disks");
  }

  private void rewriteAndRetire() throws Exception {
    run("encryption", "retire");
    assertThat(client.encryption().status(EU).keys()).containsExactly(1, 2, 3);
    assertThat(before.findIn(data(new NodeId("us-east-a")).resolve("raft"))).isNotEmpty();
    rewritesAtStart = true;
    cluster.stop(LAGGING);
    cluster.start(LAGGING);
    write(after, SMALL);
    restartAll(); // The others together, because each stop takes seconds.
    write(after, SMALL);
    rewritesAtStart = false;
    awaitAllAnswer();

    assertThat(run("encryption", "retire")).doesNotContain("plaintext");
    assertThat(client.encryption().status(EU).keys()).containsExactly(3);
    assertThat(before.findIn(servers)).isEmpty();
  }

  private void restartAll() throws Exception {
    cluster.close();
    cluster.start(List.of(EU, US));
    await().atMost(PATIENCE).until(cluster::hasLeaders);
  }

  private void awaitAllAnswer() {
    await().atMost(PATIENCE).until(() -> call("encryption", "status").code() == 0);
  }

  /** Runs a command while another thread writes. Any refused write fails the test. */
  private String underLoad(Canary canary, String... command) throws Exception {
    AtomicBoolean isDone = new AtomicBoolean();
    FutureTask<Void> load =
        new FutureTask<>(() -> {
          writeUntil(canary, SMALL, isDone::get);
          return null;
        });
    new Thread(load, "load").start();
    try {
      return run(command);
    } finally {
      isDone.set(true);
      load.get();
    }
  }

  private void writeUntil(Canary canary, int bytes, Callable<Boolean> isDone) throws Exception {
    TimeLimit deadline = TimeLimit.in(PATIENCE, Ticker.system());
    while (!isDone.call()) {
      assertThat(deadline.isExpired()).isFalse();
      write(canary, bytes);
    }
  }

  private void write(Canary canary, int bytes) throws RefusedException {
    for (int i = 0; i < 20; i++) {
      // The rows from before the encryption are never overwritten afterwards.
      String key = (canary.equals(before) ? "old-" : "new-") + i;
      String text = canary.text() + UUID.randomUUID() + "x".repeat(bytes);
      Document document = Document.of(Map.of("text", new Value.Text(text)));
      var _ = table().put(key, document);
      written.put(key, document);
    }
  }

  private boolean hasFetchedStates(NodeId node) {
    return cluster.node(node).orElseThrow().status().replicas().stream()
        .allMatch(replica -> replica.storage().content().receivedBytes() > 0);
  }

  /** The numbers at which the segments of these nodes' logs begin, as paths. */
  private List<Path> segments(NodeId... nodes) throws IOException {
    List<Path> segments = new ArrayList<>();
    for (NodeId node : nodes) {
      for (Path file : sizes(data(node)).keySet()) {
        String name = file.getFileName().toString();
        if (name.startsWith("log_")) {
          segments.add(file.resolveSibling(name.replaceAll("\\D*(\\d+).*", "$1")));
        }
      }
    }
    return segments;
  }

  /** The files of the stores and logs below a directory. */
  private static Map<Path, Long> sizes(Path directory) {
    Map<Path, Long> sizes = new TreeMap<>();
    for (File file : Objects.requireNonNullElse(directory.toFile().listFiles(), new File[0])) {
      if (file.isDirectory()) {
        sizes.putAll(sizes(file.toPath()));
      } else if (file.getPath().matches(".*/(raft|partition-\\d+)/.*")) {
        sizes.put(file.toPath(), file.length());
      }
    }
    return sizes;
  }

  private Table table() throws RefusedException {
    return client.table("rows");
  }

  private Path data(NodeId node) {
    return servers.resolve(node.name());
  }

  private Path keyFile() {
    return secrets.resolve("wrapping.key");
  }

  private String endpoint() {
    return plan.region(EU).orElseThrow().nodes().values().iterator().next().client().address();
  }

  private Command call(String... command) {
    return Command.at(
        endpoint(),
        Stream.concat(Stream.of(command), Stream.of("--timeout", "60")).toArray(String[]::new));
  }

  private String run(String... command) {
    Command result = call(command);
    assertThat(result.code()).as(result.err()).isZero();
    return result.out();
  }

  private final class Settings implements InProcessCluster.NodeOverrides {
    @Override
    public Directory directory(NodeId node, Directory directory) {
      return directory;
    }

    @Override
    public ZoneNodeConfig settings(ZoneNodeConfig node) {
      KeyServiceConfig services =
          new KeyServiceConfig(
              Optional.of(
                  new KeyServiceConfig.Vault(vault.address(), vault.tokenFile(), Optional.empty())),
              Optional.empty());
      return node.with(draft -> {
        draft.group = GROUP;
        draft.store = node.region().equals(EU) ? STORE : StoreConfig.DEFAULT;
        draft.security =
            new SecurityConfig(
                node.security().oidc(),
                node.security().audit(),
                new EncryptionConfig(services, Optional.empty(), rewritesAtStart));
      });
    }
  }
}
