package dev.isochrone.chaos.application;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.isochrone.chaos.access.Sql;
import dev.isochrone.chaos.docs.Pages;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tries each cell of docs/sql/features.md. {@code -Dcells=REGEX} tries some, such as {@code
 * feed_.*}.
 */
@Tag("full")
class FeaturesPageTest {
  private static final String CELLS = System.getProperty("cells", ".*");

  @TempDir private Path dir;
  private final List<String> reasons = new ArrayList<>();
  private final List<String> failures = new ArrayList<>();

  @Test
  void page_saysWhatEachCellDoes() throws Exception {
    StringBuilder text = new StringBuilder(line("", kind -> kind.title));
    text.append("|---".repeat(TableKind.values().length + 1)).append("|\n");
    try (Cluster cluster = new Cluster(dir.resolve("cluster"), Set.of(Cluster.EU, Cluster.US), 2)) {
      cluster.run(Cluster.US, "residency create eu --regions eu-west", any -> {}).requireDone();
      cluster.run(Cluster.US, "residency create us --regions us-east", any -> {}).requireDone();
      for (Feature feature : Feature.values()) {
        text.append(line(feature.title, kind -> attempt(cluster, feature, kind)));
      }
    }
    for (int i = 0; i < reasons.size(); i++) {
      text.append("\n").append(i + 1).append(". ").append(reasons.get(i));
    }
    Path root = Pages.repository();
    Files.writeString(root.resolve("chaos/target/features.md"), text.append("\n"));

    assertThat(failures).isEmpty();
    assumeTrue(CELLS.equals(".*"), "only some cells were tried");
    assertThat(Files.readString(root.resolve("docs/sql/features.md")))
        .as("copy chaos/target/features.md into docs/sql/features.md")
        .contains(text);
  }

  private static String line(String title, Function<TableKind, String> cells) {
    return Stream.of(TableKind.values())
        .map(cells)
        .collect(Collectors.joining(" | ", "| " + title + " | ", " |\n"));
  }

  private String attempt(Cluster cluster, Feature feature, TableKind kind) {
    String schema = (feature + "_" + kind).toLowerCase(Locale.ROOT);
    if (!schema.matches(CELLS)) {
      return "";
    }
    try (Sql sql = cluster.connectSql(Cluster.US)) {
      Cell cell = new Cell(cluster, sql, kind, schema, dir);
      cell.create();
      try {
        feature.trial.run(cell);
      } finally {
        sql.run("ROLLBACK", "DROP SCHEMA " + schema + " CASCADE");
      }
      return "yes";
    } catch (Cell.Refused e) {
      if (!reasons.contains(e.getMessage())) {
        reasons.add(String.valueOf(e.getMessage()));
      }
      return "no (" + (reasons.indexOf(e.getMessage()) + 1) + ")";
    } catch (Exception | AssertionError e) {
      failures.add(schema + ": " + e);
      return "fails";
    }
  }
}
