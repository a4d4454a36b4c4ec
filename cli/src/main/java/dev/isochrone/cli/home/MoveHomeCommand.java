package dev.isochrone.cli.home;

import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.Inputs;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.output.OutputValue;
import dev.isochrone.cli.relocation.RelocationRun;
import dev.isochrone.client.Homes;
import dev.isochrone.client.Relocations;
import dev.isochrone.model.Region;
import dev.isochrone.model.home.HomeMove;
import dev.isochrone.model.home.HomeScope;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableName;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code isochrone home move}. */
@Command(
    name = "move",
    description = {
      "Gives rows another home region: those with one home value, those of one partition key, or all that the table's rule gives to one region.",
      "No write is lost, and clients follow by themselves. Writes and strong reads of these rows pause until the new home has the last writes of the old one."
    },
    footer = {
      "  isochrone home move cities NL --to us-east --dry-run",
      "  isochrone home move cities --key FR --to us-east",
      "  isochrone home move cities --from eu-west --to us-east"
    })
final class MoveHomeCommand extends ClientCommand {
  @Parameters(index = "0", paramLabel = "TABLE", description = "The table, such as cities.")
  private String table = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "VALUE",
      description = "Move the rows with this value in the column of the home rule, such as NL.")
  private @Nullable String value;

  @Option(
      names = "--key",
      paramLabel = "KEY",
      description = "Move all rows with the partition key that KEY begins with.")
  private @Nullable String key;

  @Option(
      names = "--from",
      paramLabel = "REGION",
      description =
          "Move all rows that the rule gives to this region, except values and keys that were moved by themselves.")
  private @Nullable String from;

  @Option(names = "--to", paramLabel = "REGION", required = true, description = "The new home.")
  private String to = "";

  @Option(
      names = "--copy-rows",
      description =
          "Allow a home whose copies are in other regions. The rows are relocated, as by 'table relocate'.")
  private boolean copiesRows;

  @Option(
      names = "--leave-domain",
      description =
          "The same, also for a home in another residency domain. The old domain forgets the rows.")
  private boolean mayLeaveDomain;

  @Option(names = "--dry-run", description = "Only check, and show what would happen.")
  private boolean isDryRun;

  @Option(
      names = "--wait",
      paramLabel = "SECONDS",
      defaultValue = "30",
      description =
          "How long to wait until the new home serves the rows (default: ${DEFAULT-VALUE}). Then the exit code is 3, and the move goes on. With 0, the nodes of both homes are not asked at all.")
  private int waitSeconds;

  @Override
  protected ExitCode run() throws Exception {
    TableName name = HomeCommand.table(table);
    HomeScope scope = scope();
    Region target = Inputs.region("", to);
    if (waitSeconds < 0) {
      throw new InputException("--wait " + waitSeconds + ": must not be negative");
    }
    if (copiesRows || mayLeaveDomain) {
      Relocations.Change change = Relocations.Change.move(name, scope, target);
      return new RelocationRun(connect().relocations(), err(), output::print)
          .run(mayLeaveDomain ? change.leavingDomain() : change, isDryRun, waitSeconds);
    }
    Homes homes = connect().homes();
    HomeMove move = homes.preview(name, scope, target);
    if (waitSeconds > 0 && !move.isUnchanged()) {
      checkAnswering(homes.silentRegions(move));
    }
    if (!isDryRun) {
      move = homes.move(name, scope, target);
    }
    boolean waits = !isDryRun && waitSeconds > 0;
    if (waits) {
      homes.await(move, Duration.ofSeconds(waitSeconds));
    }
    output.print(describe(move, waits));
    return ExitCode.DONE;
  }

  private HomeScope scope() throws InputException {
    if (value != null && key == null && from == null) {
      return HomeScope.value(value);
    } else if (value == null && key != null && from == null) {
      return HomeScope.key(key);
    } else if (value == null && key == null && from != null) {
      return HomeScope.region(Inputs.region("", from));
    }
    throw new InputException("name the rows by exactly one of VALUE, --key KEY and --from REGION");
  }

  private static void checkAnswering(List<Region> silent) throws RefusedException {
    if (!silent.isEmpty()) {
      throw Refusal.of(
              RefusalCode.REGION_BUSY,
              "no node of "
                  + OutputValue.text(silent)
                  + " answers, so no region would serve the rows. Start its nodes, or see 'isochrone region failover'. If only this machine can't reach them, add --wait 0")
          .asException();
    }
  }

  private CommandOutput describe(HomeMove move, boolean isServed) {
    CommandOutput result =
        new CommandOutput()
            .add("table", "table", move.table())
            .text("rows", move.scope())
            .json("scope", HomeCommand.toJson(move.scope()))
            .text(
                "home",
                move.isUnchanged() ? move.to() + ", as before" : move.from() + " -> " + move.to())
            .json("from", move.from())
            .json("to", move.to())
            .json("moved", !isDryRun && !move.isUnchanged())
            .json("home_version", move.homeVersion())
            .json("served", isServed);
    if (isDryRun) {
      return result.text("dry run", "nothing has changed");
    }
    return result.text(
        "state",
        isServed
            ? move.to() + " serves the rows"
            : "the directory has the new home; its nodes were not asked");
  }
}
