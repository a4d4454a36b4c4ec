package dev.isochrone.cli.subject;

import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.client.SubjectAdmin;
import dev.isochrone.client.SubjectAdmin.KeyState;
import dev.isochrone.client.SubjectAdmin.Status;
import dev.isochrone.model.document.ControlCharacters;
import java.io.Console;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code isochrone subject erase}. */
@Command(
    name = "erase",
    description = {
      "Makes all nodes forget a subject's data key, so that its rows read as absent, and checks whether its wrapping key is gone. This cannot be undone.",
      "It first erases the index entries, the rows that refer to its rows, and their share of views.",
      "Exit code 3: the erasure is not complete. Take the step that the command names, and repeat it."
    },
    footer = "  isochrone subject erase c42 --yes")
final class SubjectEraseCommand extends ClientCommand {
  @Parameters(paramLabel = "NAME", description = "The subject.")
  private String name = "";

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean yes;

  @Option(
      names = "--key-only",
      description =
          "Leave index entries, views and rows that refer to its rows. For a wrapping key that is lost.")
  private boolean isKeyOnly;

  SubjectEraseCommand() {
    super(/* timeoutSeconds= */ 20);
  }

  @Override
  protected ExitCode run() throws Exception {
    if (!yes) {
      confirm(System.console());
    }
    SubjectAdmin admin = new SubjectAdmin(connect());
    if (isKeyOnly) {
      admin.eraseKeyOnly(name);
    } else {
      admin.erase(name);
    }
    NodeAnswers answers = new NodeAnswers(name, admin.await(name, Status::isErased));
    print(answers);
    return answers.wrappingKey() == NodeAnswers.WrappingKeyState.GONE
        ? ExitCode.DONE
        : ExitCode.LATER;
  }

  private void confirm(@Nullable Console console) throws InputException {
    if (console == null) {
      throw new InputException(
          "this makes the rows of "
              + name
              + " unreadable for good; without a terminal, confirm with --yes");
    }
    String typed =
        console.readLine(
            "This makes the rows of %s unreadable for good. To confirm, type its name: ",
            ControlCharacters.escape(name));
    if (typed == null || !typed.strip().equals(name)) {
      throw new InputException("the name does not match; nothing was erased");
    }
  }

  static String nextStep(NodeAnswers answers) {
    if (!answers.isSafeToDestroyKey()) {
      return "do not destroy that key yet, as it may protect a region; solve the problems of the named nodes, and repeat this command";
    }
    return answers.wrappingKey() == NodeAnswers.WrappingKeyState.GONE
        ? "destroy the backups of the wrapping key"
        : "destroy that key, and repeat this command";
  }

  private void print(NodeAnswers answers) {
    NodeAnswers.WrappingKeyState state = answers.wrappingKey();
    String key =
        answers.statuses().stream().map(Status::wrappingKey).findAny().orElse("the wrapping key");
    List<String> unconfirmed = answers.nodesWithout(Status::isErased);
    List<String> unsure =
        answers
            .nodesWithout(status -> !status.isErased() || status.key() != KeyState.UNAVAILABLE)
            .stream()
            .filter(node -> !unconfirmed.contains(node))
            .toList();
    int nodes = answers.answers().size();
    CommandOutput result =
        new CommandOutput()
            .add("subject", "subject", name)
            .text(
                "data key",
                "forgotten by " + (nodes - unconfirmed.size()) + " of " + nodes + " nodes");
    unconfirmed.forEach(node -> result.text("not confirmed", node));
    unsure.forEach(node -> result.text("can't tell", node));
    result.text(
        "wrapping key",
        switch (state) {
          case GONE -> "gone: no node finds " + key;
          case EXISTS -> "still exists for " + answers.nodesWithWrappingKey();
          case UNKNOWN -> "unknown: not every node has found it gone";
        });
    boolean isComplete = state == NodeAnswers.WrappingKeyState.GONE;
    output.print(
        result
            .text(
                "erasure",
                isComplete
                    ? "complete, unless copies of the wrapping key exist elsewhere"
                    : "NOT complete: with "
                        + key
                        + ", old copies of the directory still open the rows")
            .text("next", nextStep(answers))
            .json("complete", isComplete)
            .json("wrapping_key", state.name().toLowerCase(Locale.ROOT))
            .json("not_confirmed", unconfirmed)
            .json("cannot_tell", unsure));
  }
}
