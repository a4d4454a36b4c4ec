package dev.isochrone.cli.conflict;

import dev.isochrone.cli.CommandOutput;
import dev.isochrone.cli.ConnectionOptions;
import dev.isochrone.cli.ExitCode;
import dev.isochrone.cli.InputException;
import dev.isochrone.cli.OutputOptions;
import dev.isochrone.cli.TokenFormat;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.SettledConflicts;
import dev.isochrone.client.Table;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.row.Settlement;
import dev.isochrone.wire.conflict.Conflict;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** What {@code conflicts replay} and {@code conflicts drop} share. */
abstract class SettleCommand implements Callable<Integer> {
  @Mixin private ConnectionOptions connection = new ConnectionOptions();
  @Mixin private OutputOptions output = new OutputOptions();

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
  public Integer call() throws Exception {
    Settlement settlement = settlement();
    if (isAll != id.isEmpty()) {
      throw new InputException("give either the ID of a conflict or --all");
    }
    Bytes name = TokenFormat.parse("ID", id);
    try (IsochroneClient client = connection.connect()) {
      Table named = client.table(table);
      if (isAll) {
        return print(settlement, named.settleAll(settlement)).number();
      }
      Optional<Conflict> conflict = named.conflict(name);
      if (conflict.isPresent()) {
        conflict = named.settle(conflict.get(), settlement);
      }
      output.print(ConflictPrinter.output(conflict));
      return (conflict.isPresent() ? ExitCode.DONE : ExitCode.NEGATIVE).number();
    }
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
    output.print(lines);
    return result.skipped().isEmpty() ? ExitCode.DONE : ExitCode.READ_AGAIN;
  }
}
