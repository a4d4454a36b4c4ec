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
import dev.isochrone.local.NodeCommandLine;
import dev.isochrone.local.deployment.LocalDeployment;
import dev.isochrone.local.setup.ClusterBuilder;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.placement.Layout;
import dev.isochrone.wire.RefusalWire;
import dev.isochrone.wire.grpc.Address;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.StatusException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Kills each role of a commit at each of its steps, with {@code kill -9}. A step is too short to be
 * hit from outside, so the nodes run with {@link MutatedClass#CALLS_STOP}.
 *
 * <p>The primary's region has three nodes, so another one takes over. The deputy and the
 * coordinator have a region of one node each, and start again from their disks. The commit writes
 * two partitions in the deputy's region, so that the deputy passes the decision on.
 *
 * <p>{@code -Dsteps=REGEX} selects steps.
 */
@Tag("full")
@Tag("processes")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(300)
class CommitKillsTest {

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
    BEFORE_DEPUTY_TELLS_ITS_REGION("before Decide in eu-west"),
    AFTER_DEPUTY_TELLS_ITS_REGION("after Decide in eu-west"),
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
  private LocalDeployment cluster;
  private IsochroneClient client;
  private List<String> keys;
  private long value;

  @BeforeAll
  void start(@TempDir Path dir) throws Exception {
    stops = Files.createDirectory(dir.resolve("stops"));
    NodeCommandLine stopping =
        InstalledServers.program()
            .withClassPath(MutatedClass.CALLS_STOP.classPath(dir))
            .with("-Dstops=" + stops);
    cluster =
        ClusterBuilder.in(dir.resolve("cluster"))
            .region(AP_SOUTH, 3)
            .region(EU_WEST, 1)
            .region(US_EAST, 1)
            .partitions(2)
            .tables(BenchTable.accounts())
            .startProcesses(stopping, InstalledServers.program());
    client =
        IsochroneClient.connect(
            cluster.clientConfig().withRegion(US_EAST).withTimeout(Duration.ofMinutes(1)));
    keys = List.of("ap-south/1", keyInEurope(0), keyInEurope(1));
  }

  private String keyInEurope(int partition) throws RefusedException {
    Layout layout = client.directory().region(EU_WEST).orElseThrow().layout();
    for (int id = 0; ; id++) {
      String key = "eu-west/" + id;
      if (layout.owner(client.table("bench_accounts").locate(key).slot()).id() == partition) {
        return key;
      }
    }
  }

  @AfterAll
  void stop() throws Exception {
    cluster.kill(cluster.serverNames());
    client.close();
  }

  static Stream<Step> steps() {
    String selected = System.getProperty("steps", ".*");
    return Stream.of(Step.values()).filter(step -> step.name().matches(selected));
  }

  @ParameterizedTest
  @MethodSource("steps")
  void coordinator_killed_leavesAllOrNothing(Step step) throws Exception {
    killAt(step, US_EAST);
  }

  @ParameterizedTest
  @MethodSource("steps")
  void leaderOfPrimary_killed_leavesAllOrNothing(Step step) throws Exception {
    killAt(step, AP_SOUTH);
  }

  @ParameterizedTest
  @MethodSource("steps")
  void leaderOfDeputy_killed_leavesAllOrNothing(Step step) throws Exception {
    killAt(step, EU_WEST);
  }

  private void killAt(Step step, Region region) throws Exception {
    Table table = client.table("bench_accounts");
    List<KeyForm> rows = Lists.transform(keys, KeyForm.Text::new);
    long before = ++value;
    long after = ++value;
    client.transact(tx -> {
      for (KeyForm key : rows) {
        tx.put(table, key, Document.of(Map.of("value", before)));
      }
    });
    awaitNoTransactions();
    List<String> victim = Leaders.await(cluster, region);
    Files.createFile(stops.resolve(step.file));
    Address gateway = cluster.file().part(US_EAST).nodes().values().iterator().next().client();
    ManagedChannel coordinator =
        ManagedChannelBuilder.forTarget(gateway.toString()).usePlaintext().build();
    Answer answer;
    try {
      var stream = TransactionsGrpc.newBlockingV2Stub(coordinator).run();
      stream.write(writeAll(after));
      await().until(() -> Files.exists(stops.resolve("stopped")));

      cluster.kill(victim);
      Files.delete(stops.resolve("stopped"));
      if (region.equals(US_EAST)) { // The others must unlock the rows without the coordinator.
        for (KeyForm key : rows) {
          var _ = table.get(key, Consistency.STRONG);
        }
      }
      cluster.start(victim);
      cluster.awaitHealthy(Duration.ofMinutes(1));

      answer = answerOf(stream.read());
    } catch (StatusException lost) {
      answer = Answer.UNKNOWN;
    } finally {
      coordinator.shutdownNow();
    }
    awaitNoTransactions();
    List<Long> found =
        Lists.transform(
            client.<List<Optional<Document>>>transactAndGet(tx -> tx.getAllForUpdate(table, rows)),
            row -> row.orElseThrow().getLong("value"));
    assertThat(found).isIn(List.of(before, before, before), List.of(after, after, after));
    if (answer == Answer.COMMITTED || step.compareTo(Step.AFTER_COMMIT) >= 0) {
      assertThat(found).containsOnly(after);
    }
    if (answer == Answer.WITHOUT_EFFECT
        || (region.equals(US_EAST) && step.compareTo(Step.BEFORE_COMMIT) < 0)) {
      assertThat(found).containsOnly(before);
    }
  }

  private TransactionRequest writeAll(long value) throws IOException {
    String put =
        """
        statement { put { table: "bench_accounts" key { text: "KEY" }
          document { fields { field { key: "value" value { int64: VALUE } } } } } }
        """
            .replace("VALUE", String.valueOf(value));
    return TextFormat.parse(
        "timeout_millis: 30000 statement { begin {} }"
            + keys.stream().map(key -> put.replace("KEY", key)).collect(Collectors.joining())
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
        .untilAsserted(() ->
            assertThat(client.transactions(node -> true).values())
                .containsOnly(Outcome.done(List.of())));
  }

  private static ConditionFactory await() {
    return Awaitility.await().atMost(Duration.ofMinutes(1)).pollInterval(Duration.ofMillis(20));
  }
}
