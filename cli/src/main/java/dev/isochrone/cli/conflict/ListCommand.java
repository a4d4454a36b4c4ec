package dev.isochrone.cli.conflict;

import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.Inputs;
import dev.isochrone.cli.command.TokenFormat;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.client.Table;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.wire.conflict.Conflict;
import dev.isochrone.wire.conflict.ConflictPage;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code isochrone conflicts list}. */
@Command(
    name = "list",
    description = "Lists the conflicts of a table that are known in the caller's region.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  isochrone conflicts list carts",
      "  isochrone conflicts list carts --region ap-south --limit 20 -o json"
    })
final class ListCommand extends ClientCommand {
  @Parameters(
      index = "0",
      paramLabel = "TABLE",
      description = "The table, such as carts or shop.carts.")
  private String table = "";

  @Option(
      names = "--limit",
      paramLabel = "RECORDS",
      defaultValue = "1000",
      description = "Maximum number of conflicts (default: ${DEFAULT-VALUE}).")
  private int limit;

  @Option(
      names = "--from",
      paramLabel = "TOKEN",
      defaultValue = "",
      description = "Continue where an earlier list of the same table stopped.")
  private String from = "";

  @Override
  protected ExitCode run() throws Exception {
    Inputs.requirePositive("--limit", limit);
    List<Conflict> conflicts = new ArrayList<>();
    Bytes next = collect(connect().table(table), TokenFormat.parse("--from", from), conflicts);
    print(conflicts, next);
    return ExitCode.DONE;
  }

  /**
   * Collects the conflicts page by page and returns the token at which the list can be continued.
   */
  private Bytes collect(Table named, Bytes begin, List<Conflict> conflicts)
      throws RefusedException {
    Bytes next = begin;
    do {
      ConflictPage page = named.conflicts(next, limit - conflicts.size());
      conflicts.addAll(page.conflicts());
      next = page.next();
    } while (!next.isEmpty() && conflicts.size() < limit);
    return next;
  }

  private void print(List<Conflict> conflicts, Bytes next) {
    CommandOutput result =
        new CommandOutput().table("conflicts", ConflictPrinter.columns(conflicts), conflicts);
    if (!next.isEmpty()) {
      result
          .text("more", "--from " + TokenFormat.format(next))
          .json("next", TokenFormat.format(next));
    }
    output.print(result);
  }
}
