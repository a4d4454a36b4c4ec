package dev.isochrone.cli.node;

import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.PrintingCommand;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.output.TableColumns;
import dev.isochrone.zone.disk.DataDirectory;
import dev.isochrone.zone.offline.NodeSalvage;
import dev.isochrone.zone.offline.NodeSalvage.Loss;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code isochrone node salvage}. */
@Command(
    name = "salvage",
    description = {
      "Rewrites the damaged stores of a stopped node without the rows that they have lost. Use it"
          + " for a partition's only replica, or if all replicas report a wrong digest.",
      "Run it on the node's machine, as the node's user. Without --yes it only shows the loss."
    },
    footer = "  isochrone node salvage /tmp/world/eu-west-a/data")
public final class SalvageCommand extends PrintingCommand {
  private static final TableColumns<Loss> COLUMNS =
      new TableColumns<Loss>()
          .add("PARTITION", "partition", Loss::partition)
          .add("TABLE", "table", Loss::table)
          .add("LOST ROWS", "rows", Loss::rows)
          .add("REPLAYS AFTER", "replays_after", Loss::replaysAfter);

  @Parameters(paramLabel = "DIR", description = "The node's data directory.")
  private Path dir = Path.of("");

  @Option(names = "--yes", description = "Confirm: this can't be undone.")
  private boolean isConfirmed;

  @Mixin private final DiskKeysOption keys = new DiskKeysOption();

  @Override
  protected ExitCode run() throws Exception {
    NodeSalvage salvage = NodeSalvage.plan(DataDirectory.openOffline(dir), keys.encryption());
    List<Integer> partitions = List.copyOf(salvage.stores().keySet());
    // The loss comes first, because a rewritten store can no longer tell it.
    output.print(
        new CommandOutput()
            .add("damaged partitions", "partitions", partitions)
            .table("losses", COLUMNS, salvage.losses())
            .text(
                "next",
                (isConfirmed || partitions.isEmpty())
                    ? "start the node when this command has ended"
                    : "copy the directory, and repeat with --yes"));
    if (isConfirmed) {
      salvage.run();
    }
    return ExitCode.DONE;
  }
}
