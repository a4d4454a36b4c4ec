package dev.isochrone.cli.relocation;

import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.output.OutputValue;
import dev.isochrone.cli.output.TableColumns;
import dev.isochrone.client.Relocations;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.wire.relocation.RelocationStatus;
import dev.isochrone.wire.relocation.RelocationStatus.Rows;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import picocli.CommandLine.Option;

/** Begins or follows a relocation for a command, and prints its progress and result. */
public record RelocationRun(
    Relocations relocations, PrintWriter err, Consumer<CommandOutput> output) {
  private static final TableColumns<Rows> COLUMNS =
      new TableColumns<Rows>()
          .add("TABLE", "table", Rows::table)
          .add("ROWS", "scope", Rows::scope)
          .text("HOME", RelocationRun::home)
          .json("from", Rows::from)
          .json("to", Rows::to)
          .add("COPIED TO", "copied_to", Rows::copiedTo)
          .add("FORGOTTEN BY", "forgotten_by", Rows::forgottenBy);

  /** The options of a command that does nothing but relocate. */
  public static final class Options {
    @Option(names = "--dry-run", description = "Only check, and show what would move.")
    private boolean isDryRun;

    @Option(
        names = "--wait",
        paramLabel = "SECONDS",
        defaultValue = "3600",
        description =
            "How long to wait for the end (default: ${DEFAULT-VALUE}). Then the exit code is 3, and the relocation goes on. With 0, it only begins.")
    private int waitSeconds;
  }

  public ExitCode run(Relocations.Change change, Options options)
      throws InputException, RefusedException, InterruptedException {
    return run(change, options.isDryRun, options.waitSeconds);
  }

  /** The exit code is 1 if the relocation was given up. */
  public ExitCode run(Relocations.Change change, boolean isDryRun, int waitSeconds)
      throws InputException, RefusedException, InterruptedException {
    if (waitSeconds < 0) {
      throw new InputException("--wait " + waitSeconds + ": must not be negative");
    } else if (isDryRun) {
      output.accept(
          withRows(relocations.preview(change).rows())
              .text("dry run", "nothing has changed")
              .json("dry_run", true));
      return ExitCode.DONE;
    }
    RelocationStatus begun = relocations.begin(change);
    AtomicReference<String> printed = new AtomicReference<>("");
    RelocationStatus last =
        waitSeconds == 0
            ? begun
            : relocations.await(
                begun.id(),
                Duration.ofSeconds(waitSeconds),
                status -> {
                  if (!state(status).equals(printed.getAndSet(state(status)))) {
                    err.println(state(status));
                    err.flush();
                  }
                });
    output.accept(describe(last, begun.rows()));
    return last.isGivenUp() ? ExitCode.NEGATIVE : ExitCode.DONE;
  }

  static CommandOutput describe(RelocationStatus status, List<Rows> rows) {
    return (rows.isEmpty() ? new CommandOutput().json("rows", rows) : withRows(rows))
        .text(
            "relocation",
            status.id() == 0 ? "none so far" : status.id() + ", of " + status.change())
        .json("id", status.id())
        .json("change", status.change())
        .text("state", state(status))
        .json("stage", status.stage().name().toLowerCase(Locale.ROOT))
        .json("given_up", status.isGivenUp())
        .json("waits_for", status.waitsFor());
  }

  private static CommandOutput withRows(List<Rows> rows) {
    return rows.isEmpty()
        ? new CommandOutput()
            .json("rows", rows)
            .text("rows", "none get another home or other holders")
        : new CommandOutput().table("rows", COLUMNS, rows).line("");
  }

  private static String home(Rows rows) {
    String to = rows.to().map(Region::name).orElse("-");
    return rows.from().equals(rows.to())
        ? to
        : rows.from().map(Region::name).orElse("none") + " -> " + to;
  }

  private static String state(RelocationStatus status) {
    String stage =
        switch (status.stage()) {
          case COPY -> "1/4 the next holders get the rows";
          case SWITCH -> "2/4 the new placement takes effect";
          case DRAIN -> "3/4 the last changes arrive";
          case FORGET -> "4/4 regions forget the rows that they do not hold";
          case ENDED -> "ended";
        };
    return stage
        + (status.waitsFor().isEmpty() ? "" : "; waits for " + OutputValue.text(status.waitsFor()))
        + (status.isGivenUp()
            ? "; given up by a cancellation, failover or removal, so the old placement stays"
            : "");
  }
}
