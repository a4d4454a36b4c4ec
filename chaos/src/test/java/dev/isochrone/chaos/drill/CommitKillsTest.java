package dev.isochrone.chaos.drill;

import static dev.isochrone.cli.demo.DemoTable.AP_SOUTH;
import static dev.isochrone.cli.demo.DemoTable.EU_WEST;
import static dev.isochrone.cli.demo.DemoTable.US_EAST;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import com.google.protobuf.TextFormat;
import dev.isochrone.api.v1.TransactionAnswer;
import dev.isochrone.api.v1.TransactionRequest;
import dev.isochrone.api.v1.TransactionsGrpc;
import dev.isochrone.cli.bench.BenchTable;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.local.FreePorts;
import dev.isochrone.local.InProcessClusterConfig;
import dev.isochrone.local.InProcessClusterConfig.RegionSettings;
import dev.isochrone.local.NodeCommandLine;
import dev.isochrone.local.deployment.ChildProcessCluster;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.wire.RefusalWire;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.StatusException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Kills each role of a commit at each of its steps, with {@code kill -9}. A step is too short to be
 * hit from outside, so the nodes run with {@link MutatedClass#CALLS_STOP}.
 *
 * <p>The primary's region has three nodes, so another one takes over. The deputy and the
 * coordinator have a region of one node each, and start again from their disks.
 */
@Tag("full")
@Tag("processes")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(300)
class CommitKillsTest {
  private static final List<KeyForm> KEYS =
      List.of(new KeyForm.Text("ap-south/1"), new KeyForm.Text("eu-west/1"));

  /** The moments at which a leader gets a call, and at which it has applied it but not answered. */
  enum Step {
    BEFORE_PRIMARY_PREPARES("before Prepare in ap-south"),
    AFTER_PRIMARY_PREPARES("after Prepare in ap-south"),
    BEFORE_DEPUTY_PREPARES("before Prepare in eu-west"),
    AFTER_DEPUTY_PREPARES("after Prepare in eu-west"),
    BEFORE_INTENT("before Intend in a standby"),
    AFTER_INTENT("after Intend in a standby"),
    BEFORE_COMMIT("before Commit in ap-south"),
    AFTER_COMMIT("after Commit in ap-south"),
    BEFORE_DEPUTY_COMMITS("before Commit in eu-west"),
    AFTER_DEPUTY_COMMITS("after Commit in eu-west"),
    BEFORE_DECIDE("before Decide in ap-south"),
    AFTER_DECIDE("after Decide in ap-south"),
    BEFORE_FORGET("before Forget in ap-south"),
    AFTER_FORGET("after Forget in ap-south");

    private final String file;

    Step(String file) {
      this.file = file;
    }
  }

  /** What the client knows of its commit. */
  private enum Answer {
    COMMITTED,
    WITHOUT_EFFECT,
    UNKNOWN
  }

  private Path stops;
  private ChildProcessCluster cluster;
  private IsochroneClient client;
  private long value;

  @BeforeAll
  void start(@TempDir Path dir) throws Exception {
    stops = Files.createDirectory(dir.resolve("stops"));
    NodeCommandLine stopping =
        InstalledServers.program()
            .withClassPath(MutatedClass.CALLS_STOP.classPath(dir))
            .with("-Dstops=" + stops);
    List<Zone> one = List.of(new Zone("a"));
    List<Zone> three = List.of(new Zone("a"), new Zone("b"), new Zone("c"));
    cluster =
        ChildProcessCluster.start(
            new InProcessClusterConfig(
                "kills",
                dir.resolve("cluster"),
                FreePorts.baseFor(5),
                new TreeMap<>(Map.of(AP_SOUTH, three, EU_WEST, one, US_EAST, one)),
                List.of(BenchTable.accounts()),
                RegionSettings.PLAIN,
                /* tls= */ false),
            stopping);
    client =
        IsochroneClient.connect(cluster.clientConfig(US_EAST).withTimeout(Duration.ofMinutes(1)));
  }

  @AfterAll
  void stop() {
    cluster.close();
    client.close();
  }

  @ParameterizedTest
  @EnumSource(Step.class)
  void coordinator_killed_leavesAllOrNothing(Step step) throws Exception {
    killAt(step, US_EAST);
  }

  @ParameterizedTest
  @EnumSource(Step.class)
  void leaderOfPrimary_killed_leavesAllOrNothing(Step step) throws Exception {
    killAt(step, AP_SOUTH);
  }

  @ParameterizedTest
  @EnumSource(Step.class)
  void leaderOfDeputy_killed_leavesAllOrNothing(Step step) throws Exception {
    killAt(step, EU_WEST);
  }

  private void killAt(Step step, Region region) throws Exception {
    Table table = client.table("bench_accounts");
    long before = ++value;
    long after = ++value;
    client.transact(
        tx -> {
          for (KeyForm key : KEYS) {
            tx.put(table, key, Document.of(Map.of("value", before)));
          }
        });
    awaitNoTransactions();
    List<NodeId> victim =
        List.copyOf(Objects.requireNonNull(cluster.awaitLeaders().get(region)).values());
    Files.createFile(stops.resolve(step.file));
    ManagedChannel coordinator =
        ManagedChannelBuilder.forTarget(cluster.clientConfig(US_EAST).endpoints().get(0).toString())
            .usePlaintext()
            .build();
    Answer answer;
    try {
      var stream = TransactionsGrpc.newBlockingV2Stub(coordinator).run();
      stream.write(writeBoth(after));
      await().until(() -> Files.exists(stops.resolve("stopped")));

      cluster.kill(victim);
      Files.delete(stops.resolve("stopped"));
      if (region.equals(US_EAST)) { // The others must unlock the rows without the coordinator.
        for (KeyForm key : KEYS) {
          ReadAnswer unused = table.get(key, Consistency.STRONG);
        }
      }
      cluster.start(victim);

      answer = answerOf(stream.read());
    } catch (StatusException lost) {
      answer = Answer.UNKNOWN;
    } finally {
      coordinator.shutdownNow();
    }
    awaitNoTransactions();
    List<Long> found =
        Lists.transform(
            client.<List<Optional<Document>>>transactAndGet(tx -> tx.getAllForUpdate(table, KEYS)),
            row -> row.orElseThrow().getLong("value"));
    assertThat(found).isIn(List.of(before, before), List.of(after, after));
    if (answer == Answer.COMMITTED || step.compareTo(Step.AFTER_COMMIT) >= 0) {
      assertThat(found).containsOnly(after);
    }
    if (answer == Answer.WITHOUT_EFFECT
        || (region.equals(US_EAST) && step.compareTo(Step.BEFORE_COMMIT) < 0)) {
      assertThat(found).containsOnly(before);
    }
  }

  private static TransactionRequest writeBoth(long value) throws IOException {
    String put =
        """
        statement { put { table: "bench_accounts" key { text: "HOME/1" }
          document { fields { field { key: "value" value { int64: VALUE } } } } } }
        """
            .replace("VALUE", String.valueOf(value));
    return TextFormat.parse(
        "timeout_millis: 30000 statement { begin {} }"
            + put.replace("HOME", "ap-south")
            + put.replace("HOME", "eu-west")
            + "statement { commit {} }",
        TransactionRequest.class);
  }

  private static Answer answerOf(TransactionAnswer answer) {
    if (!answer.hasRefused()) {
      return Answer.COMMITTED;
    }
    return RefusalWire.fromProto(answer.getRefused()).kind() == RefusalKind.UNKNOWN
        ? Answer.UNKNOWN
        : Answer.WITHOUT_EFFECT;
  }

  private void awaitNoTransactions() {
    await()
        .during(Duration.ofSeconds(1)) // Nodes list prepares with a delay.
        .untilAsserted(
            () ->
                assertThat(client.transactions(node -> true).values())
                    .containsOnly(Outcome.done(List.of())));
  }

  private static ConditionFactory await() {
    return Awaitility.await().atMost(Duration.ofMinutes(1)).pollInterval(Duration.ofMillis(20));
  }
}
