package dev.isochrone.cli.feed;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.InterruptHandler;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.row.MomentText;
import dev.isochrone.cli.row.RowPrinter;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.importer.format.DocumentJson;
import dev.isochrone.model.feed.RowChange;
import dev.isochrone.model.key.KeyText;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** A command that follows a feed: it takes changes until Ctrl-C or a limit. */
abstract class FollowingCommand extends ClientCommand {
  private static final int STOP_SECONDS_MAX = 5;

  @Option(
      names = "--limit",
      paramLabel = "CHANGES",
      defaultValue = "0",
      description = "End after the page with this many changes (default: never).")
  private long limit;

  private long printed;
  private volatile boolean isStopped;

  /** Prints pages while {@link #wanted} is positive. */
  abstract void follow(IsochroneClient client) throws Exception;

  @Override
  protected final ExitCode run() throws Exception {
    if (limit < 0) {
      throw new InputException("--limit " + limit + ": must be 0 (no limit) or more");
    }
    InterruptHandler interrupt = InterruptHandler.open(() -> isStopped = true, STOP_SECONDS_MAX);
    try (interrupt) {
      follow(connect());
    }
    return ExitCode.DONE;
  }

  /** How many more changes the command may print. */
  final int wanted() {
    long left = limit == 0 ? Integer.MAX_VALUE : limit - printed;
    return isStopped ? 0 : (int) Math.min(Integer.MAX_VALUE, Math.max(0, left));
  }

  interface Read<T> {
    Optional<T> run() throws RefusedException, InterruptedException, InputException;
  }

  /**
   * Runs a read. After a refusal that may end by itself, prints it and returns empty, so that the
   * command goes on.
   */
  final <T> Optional<T> emptyIfTransient(Read<T> read)
      throws RefusedException, InterruptedException, InputException {
    try {
      return read.run();
    } catch (RefusedException e) {
      if (e.refusal().kind() == RefusalKind.NEVER) {
        throw e;
      }
      err().println("waiting: " + e.refusal().message());
      err().flush();
      return Optional.empty();
    }
  }

  final void print(RowChange change) {
    String key = KeyText.format(change.key());
    String kind =
        change.after().isEmpty() ? "delete" : change.before().isEmpty() ? "insert" : "update";
    ObjectNode json =
        new CommandOutput()
            .json("change", kind)
            .json("key", key)
            .json("before", change.before().map(DocumentJson::toJson))
            .json("after", change.after().map(DocumentJson::toJson))
            .json("version", change.version())
            .json("as_of", change.time().toString())
            .json("time", MomentText.time(change.time()))
            .json("region", change.region())
            .json(
                "siblings",
                Optional.of(change.siblings())
                    .filter(all -> !all.isEmpty())
                    .map(RowPrinter.siblings()::toJson))
            .toJson();
    String rows =
        Stream.concat(change.before().stream(), change.after().stream())
            .map(DocumentJson::text)
            .collect(Collectors.joining(" -> "));
    output.printLine(
        String.join(
                "  ",
                MomentText.time(change.time()),
                change.region().name(),
                kind,
                KeyText.forTerminal(key),
                rows,
                change.siblings().isEmpty() ? "" : change.siblings().size() + " siblings")
            .stripTrailing(),
        json);
    count(1);
  }

  final void count(int changes) {
    printed += changes;
  }
}
