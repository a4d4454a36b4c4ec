package dev.isochrone.chaos.docs;

import static org.assertj.core.api.Assertions.fail;

import dev.isochrone.cli.command.ExitCode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Types a page's commands into a shell, and fails if an exit code or output differs from the page.
 *
 * @param localPaths redirects the page's paths to those of the test
 */
record PageRun(Page page, Shell shell, UnaryOperator<String> localPaths) {
  /**
   * Maximum time until a command shows the expected output. The test types faster than a reader, so
   * the cluster may need a moment.
   */
  private static final Duration TIMEOUT = Duration.ofSeconds(40);

  void run() throws IOException {
    List<Page.Block> blocks = page.blocks();
    for (int i = 0; i < blocks.size(); i++) {
      if (blocks.get(i).isRun()) {
        Optional<ExpectedOutput> expected =
            i + 1 < blocks.size() && blocks.get(i + 1).isOutput()
                ? Optional.of(expectedOutput(blocks.get(i + 1)))
                : Optional.empty();
        run(blocks.get(i).commands(), expected);
      }
    }
  }

  /** Runs the commands of a block. The output block below it shows their combined output. */
  private void run(List<Page.Command> commands, Optional<ExpectedOutput> expected)
      throws IOException {
    StringBuilder earlierOutput = new StringBuilder();
    for (int i = 0; i < commands.size(); i++) {
      boolean last = i == commands.size() - 1;
      earlierOutput.append(run(commands.get(i), last ? expected : Optional.empty(), earlierOutput));
    }
  }

  private String run(
      Page.Command command, Optional<ExpectedOutput> expected, CharSequence earlierOutput)
      throws IOException {
    String text = localPaths.apply(command.text());
    Shell.Result first = shell.run(text);
    Shell.Result[] result = {first};
    boolean canRepeat = command.isReadOnly() || first.code() == ExitCode.LATER.number();
    if (canRepeat && !matches(command, first, expected, earlierOutput)) {
      try {
        Awaitility.await()
            .atMost(TIMEOUT)
            .pollInterval(Duration.ofMillis(500))
            .until(() -> {
              result[0] = shell.run(text);
              return matches(command, result[0], expected, earlierOutput);
            });
      } catch (ConditionTimeoutException e) {
        // Reported below, with the last output.
      }
    }
    if (!matches(command, result[0], expected, earlierOutput)) {
      fail(
          "%s:%d: %s%nended with exit code %d, but the page says %d; output:%n%s%n%s%n%s",
          page.path(),
          command.line(),
          command.text(),
          result[0].code(),
          command.exitCode(),
          earlierOutput + result[0].output(),
          expected
              .map(expectedOutput ->
                  "expected output:\n" + String.join("\n", expectedOutput.lines()))
              .orElse(""),
          first.code() == result[0].code() ? "" : "the first attempt: " + first);
    }
    return result[0].output();
  }

  private static boolean matches(
      Page.Command command,
      Shell.Result result,
      Optional<ExpectedOutput> expected,
      CharSequence earlierOutput) {
    return result.code() == command.exitCode()
        && expected
            .map(expectedOutput -> expectedOutput.matches(earlierOutput + result.output()))
            .orElse(true);
  }

  private ExpectedOutput expectedOutput(Page.Block block) {
    return new ExpectedOutput(block.lines().stream().map(localPaths).toList());
  }
}
