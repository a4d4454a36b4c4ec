package dev.isochrone.cli.region;

import static dev.isochrone.cli.region.Outcomes.done;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.cli.Command;
import dev.isochrone.cli.HelpExamples;
import dev.isochrone.cli.command.ExitCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the examples in the help of the commands for rows and tables, and of those that only look at
 * a cluster. The other commands need a fault, a secret or a server's files, and pipes need a shell:
 * {@code HelpTest} parses those examples.
 */
@Tag("full")
@Timeout(600)
class HelpExamplesTest {
  private static final String[] REGIONS = {"ap-south", "eu-west", "us-east"};

  /** In an order in which each command finds what its examples need. */
  private static final String COMMANDS =
      """
      put, get, batch, scan, where, export, import, delete, conflicts list, table list, table describe, table alter, \
      residency create, residency list, residency drop, status, hot, region list, node list, partition list, \
      replication status, home list, home history, home candidates, table drop\
      """;

  @TempDir private Path dir;
  private String endpoint = "";

  @Test
  void examples_inTheClusterOfTheReadme_succeed() throws IOException {
    try (SmallRegions cluster = new SmallRegions(dir, REGIONS)) {
      String file = cluster.describe(List.of(REGIONS), List.of());
      cluster.startControllers(REGIONS);
      done(Command.run("init", "-f", file));
      cluster.startNodes(REGIONS);
      endpoint = cluster.endpoint("eu-west");
      writeInputFiles();

      for (String example : examples("table create")) {
        run(example);
        if (!example.contains(" -f ")) { // The last example creates tables of the same names.
          run("isochrone table drop " + HelpExamples.words(example)[2] + " --yes");
        }
      }
      run("isochrone sql 'CREATE TABLE customers (id int PRIMARY KEY, email text UNIQUE)'");
      for (String command : COMMANDS.split(", ", -1)) {
        examples(command).forEach(this::run);
      }
      assertThat(cluster.failures).isEmpty();
    }
  }

  private void writeInputFiles() throws IOException {
    Files.writeString(dir.resolve("lyon.json"), "{\"name\": \"Lyon\"}");
    Files.writeString(dir.resolve("writes.jsonl"), "{\"delete\": \"FR/1\"}\n");
    Files.writeString(dir.resolve("more.csv"), "cc,geoname_id,name,note\nFR,3,Nice,sunny\n");
    try (var out = new GZIPOutputStream(Files.newOutputStream(dir.resolve("cities.tsv.gz")))) {
      out.write("id\tname\tcountry\n4\tLille\tFR\n".getBytes(StandardCharsets.UTF_8));
    }
  }

  private static List<String> examples(String command) {
    List<String> examples =
        HelpExamples.in(done(Command.run((command + " --help").split(" ", -1)))).stream()
            .filter(example -> !example.contains(" | ") && !example.contains("--endpoints"))
            .toList();
    assertThat(examples).as(command).isNotEmpty();
    return examples;
  }

  /** Runs an example, and repeats it while the cluster is not ready. */
  private void run(String example) {
    String[] words =
        Stream.of(HelpExamples.words(example)).map(this::locate).toArray(String[]::new);
    Command result =
        Awaitility.await(example)
            .atMost(Duration.ofMinutes(2))
            .pollDelay(Duration.ZERO)
            .pollInSameThread()
            .until(() -> Command.at(endpoint, words), it -> it.code() != ExitCode.LATER.number());
    // No row is as old as the past that an example asks for.
    boolean isAbsent = example.contains("isochrone get") && example.contains("--as-of");
    assertThat(result.code())
        .as("%s%n%s", example, result.err())
        .isEqualTo(isAbsent ? ExitCode.NEGATIVE.number() : 0);
  }

  /** Turns the name of a file into its path. */
  private String locate(String word) {
    if (word.startsWith("docs/")) {
      return "../" + word;
    }
    return word.matches("\\w+\\.(jsonl?|csv|tsv)(\\.gz)?") ? dir.resolve(word).toString() : word;
  }
}
