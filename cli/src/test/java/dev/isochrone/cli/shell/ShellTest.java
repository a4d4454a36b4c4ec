package dev.isochrone.cli.shell;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.cli.Main;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Optional;
import org.jline.terminal.Terminal;
import org.jline.terminal.impl.DumbTerminal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ShellTest {
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @Test
  void words_quotesAndBackslashes_areThoseOfAPosixShell() throws InputException {
    assertThat(Words.of(" put  t '' '{\"a\": \"\\n!$x\"}' O\\'B\"r \\\"i\\e\"n a#b # c"))
        .containsExactly("put", "t", "", "{\"a\": \"\\n!$x\"}", "O'Br \"i\\en", "a#b");
  }

  @ParameterizedTest
  @ValueSource(strings = {"get t 'a", "get t \"a", "get t a\\"})
  void words_unfinishedLine_isRefused(String line) {
    assertThatThrownBy(() -> Words.of(line)).hasMessageContaining("a command has one line");
  }

  @Test
  void script_commandFails_stopsThereWithItsCode() throws Exception {
    int code = run(Map.of(), "\uFEFFisochrone put --help\r\n\r\n# a comment\r\nget\r\nscan --help");

    assertThat(code).isEqualTo(ExitCode.INPUT.number());
    assertThat(out.toString()).contains("isochrone put").doesNotContain("isochrone scan");
    assertThat(err.toString()).contains("stopped at line 4");
  }

  @Test
  void script_exit_endsWithoutFailure() throws Exception {
    assertThat(run(Map.of(), "exit\nget")).isZero();
  }

  @Test
  void script_otherEncoding_namesTheCause() {
    InputStream script = new ByteArrayInputStream("get t é".getBytes(StandardCharsets.UTF_16));

    assertThatThrownBy(() -> ShellCommand.runScript(session(Map.of()), script))
        .hasMessageContaining("not in UTF-8");
  }

  @Test
  void run_optionOfTheShell_appliesUnlessTheLineHasItsOwn() throws Exception {
    Map<String, String> defaults = Map.of("--endpoints", "of-the-shell");

    assertThat(run(defaults, "table list")).isNotZero();
    assertThat(run(defaults, "table list --endpoints of-the-line")).isNotZero();

    assertThat(err.toString())
        .containsSubsequence("--endpoints of-the-shell:", "--endpoints of-the-line:");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"shell", "node", "node --config a.yaml", "controller", "demo", "chaos run"})
  void run_commandThatNeedsItsOwnProcess_isRefused(String line) throws Exception {
    assertThat(run(Map.of(), line)).isEqualTo(ExitCode.INPUT.number());
    assertThat(err.toString()).contains("outside the shell");
  }

  @Test
  void prompt_completesLines_andKeepsThemForTheNextShellOfTheSameUser(@TempDir Path dir)
      throws IOException {
    Path history = dir.resolve("history");
    String line = "partition merge --dry-run '\\n!!'";

    assertThat(type("parti\tmer\t--dr\t'\\n!!'\n", history)).contains(line);
    assertThat(type("\u0010\n", history)).contains(line); // Ctrl-P: the previous line.
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(history)))
        .isEqualTo("rw-------");
  }

  @Test
  void script_controlCharacters_areEscapedInTheError() throws Exception {
    assertThat(run(Map.of(), "get t k --a\033b")).isEqualTo(ExitCode.INPUT.number());
    assertThat(err.toString()).contains("--a\\u001Bb").doesNotContain("\033");
  }

  private static Optional<String> type(String keys, Path history) throws IOException {
    InputStream typed = new ByteArrayInputStream(keys.getBytes(UTF_8));
    try (Terminal terminal =
        new DumbTerminal("test", "xterm", typed, OutputStream.nullOutputStream(), UTF_8)) {
      return new Prompt(terminal, new Main().commands().getCommandSpec(), Optional.of(history))
          .next(/* isInTransaction= */ false);
    }
  }

  private int run(Map<String, String> defaults, String script) throws IOException, InputException {
    return ShellCommand.runScript(
        session(defaults), new ByteArrayInputStream(script.getBytes(UTF_8)));
  }

  private Session session(Map<String, String> defaults) {
    return new Session(new Main(), defaults, new PrintWriter(out), new PrintWriter(err));
  }
}
