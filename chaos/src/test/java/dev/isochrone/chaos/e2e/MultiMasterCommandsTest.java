package dev.isochrone.chaos.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.cli.Main;
import dev.isochrone.cli.demo.DemoTable;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.local.InProcessCluster;
import dev.isochrone.local.setup.ClusterBuilder;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.NodeEntry;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two regions write the same rows while they can't reach each other; tests the commands with which
 * a person resolves siblings and finds lost writes.
 */
@Tag("ci")
@Timeout(180)
class MultiMasterCommandsTest {
  private static final Region EU = DemoTable.EU_WEST;
  private static final Region ASIA = DemoTable.AP_SOUTH;
  private static final Pattern CONTEXT = Pattern.compile("\"context\":\"([^\"]+)\"");
  private static final Pattern ID = Pattern.compile("\"id\":\"([^\"]+)\"");

  private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();

  /** The result of a command. */
  private record CommandResult(int exitCode, String out, String err) {}

  @Test
  void commands_afterConcurrentWrites_resolveSiblingsAndListLosses(@TempDir Path dir)
      throws Exception {
    try (InProcessCluster cluster =
        ClusterBuilder.in(dir)
            .region(EU, 1)
            .region(ASIA, 1)
            .tables(
                table(1, "carts", ConflictPolicy.VECTOR), table(2, "visits", ConflictPolicy.LWW))
            .start((id, fault) -> failures.add(fault))) {
      writeApart(cluster);

      checkSiblings(cluster);
      checkLossRecord(cluster);
      checkNewRows(cluster);
    }
    assertThat(failures).isEmpty();
  }

  /** Writes in each region while the other one is down. */
  private void writeApart(InProcessCluster cluster) throws Exception {
    cluster.kill(node(cluster, ASIA));
    put(cluster, EU, "eu");
    cluster.stop(node(cluster, EU));
    cluster.start(node(cluster, ASIA));
    RunningCluster.await().until(() -> isServing(cluster, ASIA));
    put(cluster, ASIA, "asia");
    cluster.start(node(cluster, EU));
    RunningCluster.await().until(cluster::hasLeaders);
  }

  private void checkSiblings(InProcessCluster cluster) {
    for (Region region : List.of(EU, ASIA)) {
      RunningCluster.await()
          .until(() ->
              runSuccessfully(cluster, region, "get carts ann").contains("2 siblings, above"));
    }
    assertThat(runSuccessfully(cluster, EU, "get carts ann"))
        .contains("eu-west", "ap-south", "{\"from\":\"eu\"}", "{\"from\":\"asia\"}");
    assertThat(run(cluster, EU, "get carts ann -c strong").err()).contains("NO_SINGLE_HOME");
    assertThat(run(cluster, EU, "put carts ann {\"from\":\"blind\"}").err()).contains("UNREAD");

    String context = firstMatch(CONTEXT, runSuccessfully(cluster, EU, "get carts ann -o json"));
    assertThat(run(cluster, EU, "put carts bob {} --context " + context).exitCode()).isEqualTo(2);
    runSuccessfully(cluster, EU, "put carts ann {\"from\":\"both\"} --context " + context);

    for (Region region : List.of(EU, ASIA)) {
      RunningCluster.await()
          .until(() ->
              runSuccessfully(cluster, region, "get carts ann -o json")
                  .contains("\"row\":{\"from\":\"both\"}"));
    }
    assertThat(runSuccessfully(cluster, ASIA, "conflicts list carts -o json"))
        .isEqualTo("{\"conflicts\":[]}\n");
  }

  /** The later write remains in both regions, and both have the same record of the lost one. */
  private void checkLossRecord(InProcessCluster cluster) {
    List<String> lists = new ArrayList<>();
    for (Region region : List.of(EU, ASIA)) {
      RunningCluster.await()
          .until(() ->
              runSuccessfully(cluster, region, "get visits ann").contains("{\"from\":\"asia\"}"));
      RunningCluster.await()
          .until(
              () -> runSuccessfully(cluster, region, "conflicts list visits").contains("recorded"));
      lists.add(runSuccessfully(cluster, region, "conflicts list visits -o json"));
    }

    assertThat(lists.get(0)).isEqualTo(lists.get(1));
    assertThat(lists.get(0).split("\"id\"")).hasSize(2);
    String shown =
        runSuccessfully(
            cluster, EU, "conflicts show visits " + firstMatch(ID, lists.get(0)) + " -o json");
    assertThat(shown).contains("\"key\":\"ann\"", "\"row\":{\"from\":\"eu\"}", "\"found\":true");
    runSuccessfully(cluster, EU, "conflicts drop visits --all");
    RunningCluster.await()
        .until(() -> runSuccessfully(cluster, ASIA, "conflicts list visits").contains("dropped"));
  }

  /** Two devices read a row that does not exist yet, and both write it. */
  private void checkNewRows(InProcessCluster cluster) throws RefusedException {
    for (String row : List.of("carts eve", "visits eve")) {
      String context = firstMatch(CONTEXT, run(cluster, EU, "get " + row + " -o json").out());
      runSuccessfully(cluster, EU, "put " + row + " {\"tea\":1} --context " + context);
      runSuccessfully(cluster, EU, "put " + row + " {\"milk\":2} --context " + context);
    }
    assertThat(runSuccessfully(cluster, EU, "conflicts list visits")).contains("eve");
    String scanned = runSuccessfully(cluster, EU, "scan carts eve -o json");
    assertThat(scanned).contains("{\"tea\":1}", "{\"milk\":2}");

    String endpoint = nodeEntry(cluster, EU).client().address();
    try (IsochroneClient client = IsochroneClient.connect(ClientConfig.forEndpoints(endpoint))) {
      Table carts = client.table("carts");
      carts.update("eve", siblings -> siblings.stream().reduce(Document.EMPTY, Document::with));
    }
    assertThat(runSuccessfully(cluster, EU, "get carts eve")).contains("{\"milk\":2,\"tea\":1}");

    // The scan has not seen the merged version, so its context leaves that version alone.
    runSuccessfully(cluster, EU, "delete carts eve --context " + firstMatch(CONTEXT, scanned));
    assertThat(runSuccessfully(cluster, EU, "get carts eve"))
        .contains("2 siblings", "{\"milk\":2,\"tea\":1}", "deleted");
  }

  private static void put(InProcessCluster cluster, Region region, String from) {
    RunningCluster.await()
        .untilAsserted(() ->
            assertThat(run(cluster, region, "put carts ann {\"from\":\"" + from + "\"}").exitCode())
                .isZero());
    runSuccessfully(cluster, region, "put visits ann {\"from\":\"" + from + "\"}");
  }

  private static boolean isServing(InProcessCluster cluster, Region region) {
    return cluster.node(node(cluster, region)).map(node -> node.canServeWrites(0)).orElse(false);
  }

  private static NodeId node(InProcessCluster cluster, Region region) {
    return nodeEntry(cluster, region).id();
  }

  private static NodeEntry nodeEntry(InProcessCluster cluster, Region region) {
    return cluster.directory().region(region).orElseThrow().nodes().values().iterator().next();
  }

  private static String firstMatch(Pattern pattern, String text) {
    Matcher matcher = pattern.matcher(text);
    assertThat(matcher.find()).as(text).isTrue();
    return matcher.group(1);
  }

  private static String runSuccessfully(InProcessCluster cluster, Region region, String line) {
    CommandResult result = run(cluster, region, line);
    assertThat(result.exitCode()).as(result.err()).isZero();
    return result.out();
  }

  private static CommandResult run(InProcessCluster cluster, Region region, String line) {
    List<String> args = new ArrayList<>(List.of(line.split(" ", -1)));
    args.add("--endpoints");
    args.add(nodeEntry(cluster, region).client().address());
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int exitCode =
        Main.run(
            new PrintWriter(out, true), new PrintWriter(err, true), args.toArray(String[]::new));
    return new CommandResult(exitCode, out.toString(), err.toString());
  }

  private static TableSpec table(int id, String name, ConflictPolicy policy) {
    return new TableSpec(
        id,
        TableName.parse(name),
        List.of(new KeyColumn("user", KeyType.STRING)),
        /* partitionKeyColumns= */ 1,
        List.of(),
        TableSpec.Placement.multiMaster(policy),
        TableSpec.Versions.FIRST);
  }
}
