package dev.isochrone.cli.shell;

import dev.isochrone.wire.file.FileReplacement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jline.reader.Candidate;
import org.jline.reader.Completer;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.UserInterruptException;
import org.jline.terminal.Terminal;
import picocli.AutoComplete;
import picocli.CommandLine.Model.CommandSpec;

/** Reads commands from a person, with line editing, history and completion. */
final class Prompt {
  private final LineReader reader;

  /**
   * Creates a prompt.
   *
   * @param commands all commands, for completion
   * @param history keeps the lines for later shells
   */
  Prompt(Terminal terminal, CommandSpec commands, Optional<Path> history) throws IOException {
    LineReaderBuilder builder =
        LineReaderBuilder.builder()
            .terminal(terminal)
            .completer(completer(commands))
            .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true); // ! and \ are text.
    // JLine replaces the file to shorten it, so it must not get a link or /dev/null.
    Optional<Path> file =
        history.isPresent() ? FileReplacement.regularFile(history.get()) : history;
    if (file.isPresent()) {
      if (!Files.exists(file.get())) {
        FileReplacement.writePrivate(file.get(), new byte[0]); // Lines have keys and values.
      }
      builder.variable(LineReader.HISTORY_FILE, file.get());
    }
    this.reader = builder.build();
  }

  private static Completer completer(CommandSpec commands) {
    return (reader, line, candidates) -> {
      List<CharSequence> words = new ArrayList<>();
      AutoComplete.complete(
          commands, line.words().toArray(String[]::new), line.wordIndex(), 0, line.cursor(), words);
      words.stream()
          .map(CharSequence::toString)
          .distinct()
          .map(Candidate::new)
          .forEach(candidates::add);
    };
  }

  /** The next line; empty after Ctrl-D. Ctrl-C discards what was typed. */
  Optional<String> next(boolean isInTransaction) {
    try {
      return Optional.of(reader.readLine(isInTransaction ? "isochrone*> " : "isochrone> "));
    } catch (UserInterruptException e) {
      return Optional.of("");
    } catch (EndOfFileException e) {
      return Optional.empty();
    }
  }
}
