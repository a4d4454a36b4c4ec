package dev.isochrone.chaos.recording;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.check.linear.LinearizabilityChecker;
import dev.isochrone.chaos.check.linear.SearchLimits;
import dev.isochrone.chaos.histories.CorruptedHistory;
import dev.isochrone.chaos.histories.RandomHistory;
import dev.isochrone.chaos.history.History;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares our linearizability checker with Porcupine (A. Athalye, MIT) on 200 histories, every
 * other one corrupted. Requires Go and, once, a download of the module. Without them the test is
 * skipped, unless {@code -Dchaos.required=true} is set.
 */
@Tag("ci")
class PorcupineTest {
  private static final int HISTORIES = 200;
  private static final long BUILD_SECONDS_MAX = 120;
  private static final long RUN_SECONDS_MAX = 60;

  @Test
  @Timeout(240)
  void ofRegisters_randomHistories_matchesPorcupine(@TempDir Path dir) throws Exception {
    Path program = program(dir);
    List<History> histories = histories();
    Path file = dir.resolve("histories.jsonl");
    HistoryFile.write(file, histories);

    List<String> porcupineResults =
        run(dir, RUN_SECONDS_MAX, List.of(program.toString(), file.toString())).orElseThrow();

    List<String> results = new ArrayList<>();
    for (History history : histories) {
      Verdict verdict = LinearizabilityChecker.ofRegisters(history, SearchLimits.DEFAULT);
      results.add(results.size() + (verdict instanceof Verdict.Passed ? " ok" : " illegal"));
    }
    assertThat(porcupineResults).isEqualTo(results);
    assertThat(porcupineResults.stream().filter(line -> line.endsWith(" illegal")).count())
        .isBetween(HISTORIES / 5L, HISTORIES / 2L);
  }

  private static List<History> histories() {
    List<History> histories = new ArrayList<>();
    for (long seed = 1; seed <= HISTORIES; seed++) {
      RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
      boolean isVersioned = seed % 3 != 0;
      RandomHistory.Shape shape =
          new RandomHistory.Shape(
              2 + random.nextInt(5), 60, 1 + random.nextInt(3), 10, 5, isVersioned);
      History history = RandomHistory.registers(seed, shape);
      histories.add(seed % 2 == 0 ? CorruptedHistory.of(history, random) : history);
    }
    return histories;
  }

  private static Path program(Path dir) throws IOException, InterruptedException {
    Optional<Path> go = go();
    require(go.isPresent(), "'go' is not on the PATH");
    Path program = dir.resolve("porcupine");
    Path sources = Path.of(System.getProperty("basedir", "")).toAbsolutePath().resolve("porcupine");
    Optional<List<String>> built =
        run(
            sources,
            BUILD_SECONDS_MAX,
            List.of(go.orElseThrow().toString(), "build", "-o", program.toString(), "."));
    require(
        built.isPresent(),
        "'go build' failed in " + sources + "; check that its module can be downloaded");
    return program;
  }

  private static void require(boolean condition, String message) {
    if (!condition && !Boolean.getBoolean("chaos.required")) {
      Assumptions.abort("Comparison with Porcupine skipped: " + message);
    }
    assertThat(condition).as(message).isTrue();
  }

  private static Optional<Path> go() {
    String path = Optional.ofNullable(System.getenv("PATH")).orElse("");
    return Pattern.compile(File.pathSeparator, Pattern.LITERAL)
        .splitAsStream(path)
        .map(directory -> Path.of(directory, "go"))
        .filter(Files::isExecutable)
        .findFirst();
  }

  /** Returns the output lines; empty if the command failed or exceeded its time limit. */
  private static Optional<List<String>> run(Path directory, long secondsMax, List<String> command)
      throws IOException, InterruptedException {
    Path output = Files.createTempFile("porcupine", ".out");
    try {
      Process process =
          new ProcessBuilder(command)
              .directory(directory.toFile())
              .redirectErrorStream(true)
              .redirectOutput(output.toFile())
              .start();
      try {
        boolean isDone = process.waitFor(secondsMax, TimeUnit.SECONDS);
        return isDone && process.exitValue() == 0
            ? Optional.of(Files.readAllLines(output))
            : Optional.empty();
      } finally {
        process.destroyForcibly();
      }
    } finally {
      Files.delete(output);
    }
  }
}
