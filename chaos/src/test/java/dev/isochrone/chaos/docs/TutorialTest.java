package dev.isochrone.chaos.docs;

import dev.isochrone.chaos.deploy.Tool;
import dev.isochrone.cli.local.LocalClusterOption;
import dev.isochrone.local.deployment.LocalDeployment;
import dev.isochrone.sql.testing.Postgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the tutorial's commands with the real launcher, Django and PostgreSQL. */
@Tag("full")
@Tag("processes")
@Timeout(1200)
class TutorialTest {
  static final String PAGE = "docs/tutorials/django.md";

  @Test
  void commands_matchThePage(@TempDir Path scratch) throws Exception {
    Path root = Pages.repository();
    Page page = Page.parse(PAGE, Files.readString(root.resolve(PAGE)));
    String path = searchPath();
    try (Postgres postgres = Postgres.start();
        Shell shell = Shell.open(root, Map.of("PATH", path, "OLD", newUrl(postgres)), scratch)) {
      new PageRun(page, shell, text -> text.replace("/tmp/", scratch + "/")).run();
    } finally {
      Path cluster = scratch.resolve("tutorial/isochrone-local");
      if (LocalDeployment.isIn(cluster)) {
        LocalDeployment deployment =
            LocalDeployment.open(cluster, LocalClusterOption.commandLine());
        deployment.kill(deployment.servers().stream().map(LocalDeployment.Server::name).toList());
      }
    }
  }

  /** Finds what the page asks its reader to install. */
  private static String searchPath() throws IOException {
    return Stream.of(
                Tool.find(
                        "applications/django/env/bin/python",
                        "chaos/tools/install-applications.sh django")
                    .program(),
                Tool.find("toxiproxy-server", "chaos/tools/install-toxiproxy.sh").program(),
                Postgres.program("psql"))
            .map(program -> program.getParent() + ":")
            .collect(Collectors.joining())
        + System.getenv("PATH");
  }

  private static String newUrl(Postgres postgres) throws SQLException {
    return postgres
        .newDatabase()
        .replaceFirst("jdbc:postgresql://(.*)\\?user=(\\w+)", "postgresql://$2@$1");
  }
}
