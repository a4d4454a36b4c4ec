package dev.isochrone.chaos.docs;

import dev.isochrone.chaos.drill.InstalledServers;
import dev.isochrone.local.deployment.LocalDeployment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the commands of the documentation as a reader would type them: every block marked {@code
 * sh}, page by page, in a shell, against a cluster of processes. Each command must end with exit
 * code 0, or with the code that the page mentions ({@code # exit code 4}). A following block marked
 * {@code output} must match the output.
 *
 * <p>All pages share one cluster; the first page that needs it starts it. Only {@code -Pfull} runs
 * all pages; {@code -Ddocs.pages=docs/reference/cli.md} selects them with a regular expression.
 * With {@code -Ddocs.tmp=DIR} the cluster remains in this directory for another run.
 */
@Tag("ci")
@Tag("processes")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(600)
class DocumentsRunTest {
  private static final String OTHER_PAGES = "*";

  /**
   * The order of the run. A page finds the tables and homes that earlier pages have left, so the
   * order is fixed here, and does not change when a page is renamed. The pages after {@link
   * #OTHER_PAGES} stop the cluster, or change its nodes or regions.
   */
  private static final List<String> ORDER =
      List.of(
          "README.md",
          "docs/key-value/java.md",
          "docs/tutorials/shop.md",
          "docs/reference/cli.md",
          "docs/developing/conflicts.md",
          "docs/guarantees/consistency.md",
          "docs/key-value/data-model.md",
          "docs/measurements/drills.md",
          "docs/developing/feeds.md",
          "docs/key-value/grpc.md",
          "docs/developing/history.md",
          "docs/developing/import-export.md",
          "docs/developing/loads.md",
          "docs/setup/audit.md",
          "docs/setup/backup.md",
          "docs/setup/balancing.md",
          "docs/operating/erasure.md",
          "docs/operating/homes.md",
          "docs/operating/relocation.md",
          "docs/operating/subjects.md",
          "docs/operating/upgrade.md",
          "docs/developing/queries.md",
          "docs/developing/residency.md",
          "docs/setup/security.md",
          "docs/sql/overview.md",
          "docs/setup/tls.md",
          "docs/guarantees/transactions.md",
          OTHER_PAGES,
          "docs/tutorials/first-hour.md",
          "docs/recovery/failures.md",
          "docs/operating/regions.md");

  private SampleCheckout checkout;

  @BeforeAll
  void createCheckout(@TempDir Path scratch) throws IOException {
    checkout = SampleCheckout.create(scratch.toRealPath(), Pages.repository());
  }

  @AfterAll
  void stopCluster() throws Exception {
    checkout.stopServers();
    if (checkout.isKept()) {
      return;
    }
    try (Stream<Path> below = Files.list(checkout.tmp())) {
      for (Path dir : below.filter(LocalDeployment::isIn).toList()) {
        LocalDeployment deployment = LocalDeployment.open(dir, InstalledServers.program());
        deployment.kill(deployment.servers().stream().map(LocalDeployment.Server::name).toList());
      }
    }
  }

  static List<Page> pages() {
    return Pages.all().stream()
        .filter(page -> page.blocks().stream().anyMatch(Page.Block::isRun))
        .filter(page -> !page.path().equals(TutorialTest.PAGE))
        .filter(page -> page.path().matches(System.getProperty("docs.pages", ".*")))
        .sorted(Comparator.comparingInt(DocumentsRunTest::position))
        .toList();
  }

  private static int position(Page page) {
    return ORDER.indexOf(ORDER.contains(page.path()) ? page.path() : OTHER_PAGES);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("pages")
  void commands_matchTheirPage(Page page) throws IOException {
    try (Shell shell = checkout.shell()) {
      new PageRun(page, shell, checkout::withLocalPaths).run();
    }
  }
}
