package dev.isochrone.chaos.report;

import com.fasterxml.jackson.databind.JsonNode;
import dev.isochrone.chaos.scenario.DrillCatalogue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Formats {@link ResultFile}s as Markdown, with one table for each build and machine. */
public final class ResultTable {
  private static final String HEAD =
      """
      | drill | seed | result | checks | answered | commits | refused | unknown | longest wait |
      |---|---|---|---|---|---|---|---|---|\
      """;

  private ResultTable() {}

  /** Returns the lines for the runs in this output directory; none if it has no results. */
  public static List<String> of(Path out) throws IOException {
    SortedMap<String, List<String>> tables = new TreeMap<>();
    List<String> missing = new ArrayList<>(DrillCatalogue.names());
    for (JsonNode run : read(out)) {
      tables.computeIfAbsent(title(run), any -> new ArrayList<>()).add(row(run));
      missing.remove(run.at("/summary/drill").asText());
    }
    List<String> paragraphs = new ArrayList<>();
    tables.forEach(
        (title, rows) -> paragraphs.add(title + "\n\n" + HEAD + "\n" + String.join("\n", rows)));
    if (!tables.isEmpty() && !missing.isEmpty()) {
      paragraphs.add("Without a recorded run: `" + String.join("`, `", missing) + "`.");
    }
    return String.join("\n\n", paragraphs).lines().toList();
  }

  private static List<JsonNode> read(Path out) throws IOException {
    List<JsonNode> runs = new ArrayList<>();
    try (Stream<Path> entries = Files.list(out)) {
      for (Path dir : entries.filter(Files::isDirectory).sorted().toList()) {
        new ResultFile(dir).read().ifPresent(runs::add);
      }
    }
    return runs;
  }

  private static String title(JsonNode run) {
    return "Build %s (checksum `%s`), %s:"
        .formatted(
            run.at("/summary/build").asText(),
            run.at("/setup/checksum").asText(),
            run.at("/setup/machine").asText());
  }

  private static String row(JsonNode run) {
    JsonNode summary = run.path("summary");
    String result = ResultFile.result(run);
    StringJoiner row =
        new StringJoiner(" | ", "| ", " |")
            .add("`" + summary.path("drill").asText() + "`")
            .add(summary.path("seed").asText())
            .add(result.equals("passed") ? result : "**" + result + "**")
            .add(FigureFormat.count(summary.path("questions").size()));
    for (String figure : List.of("acked", "commits", "failed", "unknown")) {
      row.add(summary.has(figure) ? FigureFormat.count(summary.path(figure).asLong()) : "");
    }
    Duration wait = Duration.ofMillis(summary.path("unavail_ms").asLong());
    return row.add(FigureFormat.duration(wait.toNanos())).toString();
  }
}
