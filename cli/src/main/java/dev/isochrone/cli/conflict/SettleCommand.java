package dev.isochrone.cli.conflict;

import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.TokenFormat;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.client.SettledConflicts;
import dev.isochrone.client.Table;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.row.Settlement;
import dev.isochrone.wire.conflict.Conflict;
import java.util.Optional;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** What {@code conflicts replay} and {@code conflicts drop} share. */
abstract class SettleCommand extends ClientCommand {
  @Parameters(
      index = "0",
      paramLabel = "TABLE",
      description = "The table, such as carts or shop.carts.")
  private String table = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "ID",
      description = "The id of the conflict, as printed by 'isochrone conflicts list'.")
  private String id = "";

  @Option(
      names = "--all",
      description = "All conflicts of the table in the state 'recorded', the oldest write first.")
  private boolean isAll;

  abstract Settlement settlement();

  @Override
  protected ExitCode run() throws Exception {
    Settlement settlement = settlement();
    if (isAll != id.isEmpty()) {
      throw new InputException("give either the ID of a conflict or --all");
    }
    Bytes name = TokenFormat.parse("ID", id);
    Table named = connect().table(table);
    if (isAll) {
      return print(settlement, named.settleAll(settlement));
    }
    Optional<Conflict> conflict = named.conflict(name);
    if (conflict.isPresent()) {
      conflict = named.settle(conflict.get(), settlement);
    }
    output.print(ConflictPrinter.output(conflict));
    return conflict.isPresent() ? ExitCode.DONE : ExitCode.NEGATIVE;
  }

  private ExitCode print(Settlement settlement, SettledConflicts result) {
    String done = ConflictPrinter.state(settlement);
    CommandOutput lines =
        new CommandOutput()
            .text(done, "" + result.settled())
            .json(done, result.settled())
            .json("skipped", result.skipped().stream().map(TokenFormat::format).toList());
    if (!result.skipped().isEmpty()) {
      lines.text(
          "skipped",
          result.skipped().size()
              + ", because their rows have changed or they were settled meanwhile; see 'isochrone conflicts list "
              + table
              + "'");
    }
    if (result.ofTransactions() > 0) {
      lines
          .text(
              "skipped",
              result.ofTransactions()
                  + ", because the table is transactional: single rows would tear transactions. Use 'isochrone lost replay', or replay a record by its ID")
          .json("skipped_of_transactions", result.ofTransactions());
    }
    output.print(lines);
    return result.skipped().isEmpty() && result.ofTransactions() == 0
        ? ExitCode.DONE
        : ExitCode.READ_AGAIN;
  }
}
