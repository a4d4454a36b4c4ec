package dev.isochrone.zone.partition;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.bytes.FormatException.Problem;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the commands in the entries of a partition's log. Each kind of command has a number of
 * one byte. The kinds come in families, such as those of rows or of transactions, which share these
 * numbers. Thread-safe.
 */
public final class CommandCodec {

  private final @Nullable CommandKind[] kinds = new CommandKind[256];

  /**
   * Indexes the kinds by number.
   *
   * @throws IllegalArgumentException if two kinds have the same number
   */
  public CommandCodec(List<List<CommandKind>> families) {
    for (List<CommandKind> family : families) {
      for (CommandKind kind : family) {
        CommandKind other = kinds[kind.number()];
        if (other != null) {
          throw new IllegalArgumentException(
              other.name() + " and " + kind.name() + " both have the kind " + kind.number());
        }
        kinds[kind.number()] = kind;
      }
    }
  }

  /** Reads kind, length and body of one command. */
  public Command decode(ByteReader in) throws FormatException {
    int number = in.u8();
    ByteReader body = in.slice(in.count(1));
    CommandKind kind = kinds[number];
    if (kind == null) {
      throw new FormatException(Problem.NEWER_FORMAT, "command of kind " + number);
    }
    try {
      Command command = kind.reader().read(body);
      body.checkEnd("command");
      return command;
    } catch (IllegalArgumentException e) {
      throw FormatException.malformed("command of kind " + number + ": " + e.getMessage());
    }
  }

  /** All kinds, ascending by number. */
  public List<CommandKind> kinds() {
    return Arrays.stream(kinds).filter(Objects::nonNull).toList();
  }

  /** The printed name of a command. Encodes the command, so it is for tools only. */
  public String nameOf(Command command) {
    return Objects.requireNonNull(kinds[command.encode().at(0)]).name();
  }

  /** Decodes a stored 0 or 1. The name is for the message about any other number. */
  public static boolean flag(String name, int number) throws FormatException {
    if (number > 1) {
      throw FormatException.malformed(name + " " + number);
    }
    return number == 1;
  }
}
