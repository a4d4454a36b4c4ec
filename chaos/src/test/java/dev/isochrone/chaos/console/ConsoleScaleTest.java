package dev.isochrone.chaos.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.isochrone.chaos.deploy.Tool;
import dev.isochrone.chaos.docs.Pages;
import dev.isochrone.chaos.drill.InstalledServers;
import dev.isochrone.cli.server.HttpPages;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.local.NodeCommandLine;
import dev.isochrone.local.deployment.FreeLoopbackRange;
import dev.isochrone.local.deployment.LocalDeployment;
import dev.isochrone.local.deployment.LocalDeploymentFile;
import dev.isochrone.local.deployment.LocalDeploymentFile.RegionPart;
import dev.isochrone.local.deployment.ProxyNetwork;
import dev.isochrone.local.proxy.Toxic;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens each page of a cluster of processes with 1,000 tables and 256 partitions, and cuts its
 * network.
 */
@Timeout(1_200)
@Tag("processes")
class ConsoleScaleTest {
  private static final int TABLES = 1_000;
  private static final Duration DEADLINE = Duration.ofMinutes(4);
  private static final Duration WINDOW = Duration.ofSeconds(20);
  private static final Region EU = new Region("eu-west");
  private static final Region US = new Region("us-east");

  private final List<String> figures = new ArrayList<>();

  private interface Visit {
    void run(Browser browser, String url, LocalDeployment deployment) throws IOException;
  }

  @Test
  @Tag("full")
  void pages_ofALargeCluster_showItAndACut(@TempDir Path dir) throws Exception {
    onLargeCluster(
        dir,
        (browser, url, deployment) -> {
          openPages(browser, url, "first");
          cut(browser, url, deployment);
        });
  }

  /** Writes the figures to {@code target/console.txt}. */
  @Test
  @Tag("measure")
  void pages_ofALargeCluster_areTimed(@TempDir Path dir) throws Exception {
    onLargeCluster(
        dir,
        (browser, url, deployment) -> {
          openPages(browser, url, "first");
          openPages(browser, url, "second");
          measureProcessor(browser, url, deployment);
          cut(browser, url, deployment);
          Files.write(Pages.repository().resolve("chaos/target/console.txt"), figures);
        });
  }

  private static void onLargeCluster(Path dir, Visit visit) throws Exception {
    var unusedCheck = Tool.find("toxiproxy-server", "chaos/tools/install-toxiproxy.sh");
    LocalDeploymentFile file = plan();
    LocalDeployment deployment =
        LocalDeployment.create(
            dir.resolve("cluster"), file, withDefaultHeap(InstalledServers.program()));
    try (Browser browser = new Browser(dir)) {
      deployment.up(DEADLINE, waitedFor -> {});
      createTables(deployment);
      String url = HttpPages.url(file.httpAddresses().get(0), /* hasTls= */ false);
      visit.run(browser, url, deployment);
      assertThat(browser.complaints()).isEmpty();
    } finally {
      deployment.remove();
    }
  }

  /** Links cost the product of their regions' partitions, so one region has nearly all of them. */
  private static LocalDeploymentFile plan() throws IOException {
    List<Zone> zones = List.of(new Zone("a"), new Zone("b"), new Zone("c"));
    LocalDeploymentFile even =
        LocalDeploymentFile.plan(
            "large",
            new TreeMap<>(Map.of(EU, zones, US, zones.subList(0, 1))),
            /* partitions= */ 1,
            FreeLoopbackRange.find(RandomGenerator.getDefault()));
    RegionPart eu = even.part(EU);
    SortedMap<String, RegionPart> regions = new TreeMap<>(even.regions());
    regions.put(
        EU.name(),
        new RegionPart(
            eu.witness(),
            /* partitions= */ 255,
            eu.controllers(),
            eu.nodes(),
            eu.lost(),
            eu.joined()));
    return new LocalDeploymentFile(
        even.cluster(),
        regions,
        even.domain(),
        new LocalDeploymentFile.ProxyPart(
            FreeLoopbackRange.find(RandomGenerator.getDefault()), /* wan= */ null),
        even.tls());
  }

  private static NodeCommandLine withDefaultHeap(NodeCommandLine small) {
    List<String> options =
        small.jvmOptions().stream().filter(option -> !option.startsWith("-Xmx")).toList();
    return new NodeCommandLine(
        small.mainClass(), small.classPath(), Optional.empty(), options, small.engine());
  }

  private static void createTables(LocalDeployment deployment) throws Exception {
    try (IsochroneClient client =
        IsochroneClient.connect(deployment.clientConfig().withTimeout(DEADLINE))) {
      ExecutorService threads = Executors.newFixedThreadPool(16);
      List<Callable<?>> creations =
          IntStream.range(0, TABLES)
              .<Callable<?>>mapToObj(i -> () -> client.schema().createTable(table("t" + i)))
              .toList();
      for (Future<?> created : creations.stream().map(threads::submit).toList()) {
        var _ = created.get();
      }
      threads.shutdown();
      assertThat(client.schema().awaitPropagation(directory -> directory.tables().size() == TABLES))
          .isEmpty();
      for (int i = 0; i < 100; i++) {
        var _ = client.table("t" + i % 10).put("row" + i, Document.of(Map.of("number", i)));
      }
    }
  }

  private static TableSpec table(String name) {
    return new TableSpec(
            1,
            TableName.parse(name),
            List.of(new KeyColumn("id", KeyType.STRING)),
            /* partitionKeyColumns= */ 1,
            List.of(),
            new TableSpec.Placement(
                TableLocality.REGIONAL_BY_TABLE, new HomeRule.Pinned(EU), Partitioning.HASH),
            TableSpec.Versions.FIRST)
        .with(TableAttributes.DEFAULT);
  }

  /** Loads each page anew, with its scripts. */
  private void openPages(Browser browser, String url, String round) {
    Map<String, String> pages =
        new TreeMap<>(
            Map.of(
                "world",
                "us-east → eu-west",
                "health",
                "255 partitions",
                "tables",
                "1,000 tables",
                "tables?table=t0",
                "Share",
                "row?table=t0&key=row0",
                "Complete since",
                "conflicts",
                "was lost",
                "failover",
                "Lacks changes",
                "sql",
                "Editor",
                "activity",
                "No transaction is open"));
    pages.forEach((page, text) -> {
      browser.open("about:blank");
      long start = Ticker.system().nanos();
      browser.open(url + "#" + page);
      browser.awaitText(text);
      browser.awaitNoText("Loading");
      figures.add(page + ", " + round + " time: " + millisSince(start) + " ms");
    });
  }

  /** Takes turns, because the node's own work varies. */
  private void measureProcessor(Browser browser, String url, LocalDeployment deployment)
      throws IOException {
    LocalDeployment.ServerState first =
        deployment.serverStates().stream()
            .filter(state -> state.server().isNode())
            .findFirst()
            .orElseThrow();
    ProcessHandle node = ProcessHandle.of(first.pid().orElseThrow()).orElseThrow();
    for (String page : List.of("world", "", "world", "", "health", "")) {
      browser.open(page.isEmpty() ? "about:blank" : url + "#" + page);
      Duration before = node.info().totalCpuDuration().orElseThrow();
      await().pollDelay(WINDOW).atMost(DEADLINE).until(() -> true);
      Duration used = node.info().totalCpuDuration().orElseThrow().minus(before);
      figures.add(
          String.format(
              Locale.ROOT,
              "%.1f %% of a core with %s open",
              100.0 * used.toNanos() / WINDOW.toNanos(),
              page.isEmpty() ? "no page" : page));
    }
  }

  private void cut(Browser browser, String url, LocalDeployment deployment) throws IOException {
    browser.open(url + "#world");
    browser.awaitText("streaming", "B/s");
    Map<Boolean, List<String>> servers =
        deployment.servers().stream()
            .collect(
                Collectors.partitioningBy(
                    server -> server.region().equals(EU),
                    Collectors.mapping(LocalDeployment.Server::name, Collectors.toList())));
    List<String> near = Objects.requireNonNull(servers.get(true));
    List<String> far = Objects.requireNonNull(servers.get(false));
    var _ =
        deployment
            .network()
            .orElseThrow()
            .addFault(
                ProxyNetwork.Traffic.between(near, far, /* oneWay= */ false),
                new Toxic.BlackHole());
    long start = Ticker.system().nanos();
    browser.awaitText("away", "stale since");
    figures.add("a cut shows after " + millisSince(start) + " ms");
  }

  private static long millisSince(long nanos) {
    return (Ticker.system().nanos() - nanos) / 1_000_000;
  }
}
