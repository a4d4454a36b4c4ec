package dev.isochrone.chaos.world;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import dev.isochrone.chaos.world.jvm.RareState;
import dev.isochrone.chaos.world.jvm.SimulationJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Seeds that run in a JVM of their own. */
final class SeedsRun implements AutoCloseable {
  private static final int SHORT_SEEDS_MAX = 50;
  private static final Pattern RESULT =
      Pattern.compile("seed (\\d+) (passed|failed) .* trace (\\w+), reached (.*)");

  private final Process process;
  private final Path output;

  /**
   * What a seed has printed.
   *
   * @param text its line, and its story if it has failed
   */
  record Result(long seed, boolean hasPassed, String trace, String reached, String text) {
    boolean hasReached(RareState state) {
      return Splitter.onPattern("\\W").splitToList(reached).contains(state.name());
    }
  }

  /**
   * Starts the JVM, with a lower priority than the tests that have deadlines.
   *
   * @param overlays classes that replace the product's
   * @param arguments those of {@link Seeds}
   */
  SeedsRun(Path parent, List<Path> overlays, String... arguments) throws IOException {
    Path dir = Files.createTempDirectory(parent, "seeds");
    output = dir.resolve("output");
    List<String> command = new ArrayList<>(List.of("nice", "-n", "5"));
    command.addAll(command(dir, overlays, List.of(arguments)));
    process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
  }

  /** Runs {@link Seeds} with the output of this process; for {@code chaos/simulate.sh}. */
  public static void main(String[] args) throws IOException, InterruptedException {
    List<String> command =
        command(Path.of(args[0]), List.of(), List.of(args).subList(1, args.length));
    System.exit(new ProcessBuilder(command).inheritIO().start().waitFor());
  }

  private static List<String> command(Path dir, List<Path> overlays, List<String> arguments)
      throws IOException {
    boolean isShort = Seeds.parse(arguments.get(0)).count() <= SHORT_SEEDS_MAX;
    List<String> command =
        new ArrayList<>(SimulationJvm.command(dir, Seeds.class, overlays, isShort));
    command.addAll(arguments);
    return command;
  }

  /** Waits for the end. The JVM itself ends a seed that hangs. */
  List<Result> await() throws IOException, InterruptedException {
    int exit = process.waitFor();
    String text = Files.readString(output);
    List<Result> results = new ArrayList<>();
    for (String part : Splitter.onPattern("\\n(?=seed \\d+ )").split(text)) {
      Matcher line = RESULT.matcher(part);
      if (line.lookingAt()) {
        results.add(
            new Result(
                Long.parseLong(line.group(1)),
                line.group(2).equals("passed"),
                line.group(3),
                line.group(4),
                part));
      }
    }
    boolean hasFailures = results.stream().anyMatch(result -> !result.hasPassed());
    assertThat(exit).as("the exit code after:%n%s", text).isEqualTo(hasFailures ? Seeds.FAILED : 0);
    return results;
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
