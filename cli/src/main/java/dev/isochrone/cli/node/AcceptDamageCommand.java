package dev.isochrone.cli.node;

import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.PrintingCommand;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.model.NodeId;
import dev.isochrone.zone.disk.DataDirectory;
import dev.isochrone.zone.offline.Repairs;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code isochrone node accept-damage}. A log is <b>cut</b> if it has lost entries through damage
 * on the disk. Its server may have acknowledged those, so it normally takes no part in elections.
 */
@Command(
    name = "accept-damage",
    description = {
      "Lets a node or controller whose log was cut vote again, when too few others are intact to"
          + " elect a leader. The best remaining log wins; acknowledged writes that it lacks are"
          + " lost.",
      "Run it on the server's machine, as the server's user. The server may be running."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  isochrone node accept-damage /tmp/world/eu-west-a/data",
      "  isochrone node accept-damage /tmp/world/eu-west-a/data --without eu-west-c"
    })
public final class AcceptDamageCommand extends PrintingCommand {
  @Parameters(paramLabel = "DIR", description = "The server's data directory.")
  private Path dir = Path.of("");

  @Option(
      names = "--without",
      paramLabel = "NODE",
      description =
          "Does not wait for the log of this server, whose disk must never be used again; may be"
              + " repeated.")
  private List<String> without = new ArrayList<>();

  @Override
  protected ExitCode run() throws Exception {
    List<NodeId> lost = new ArrayList<>();
    for (String name : without) {
      lost.add(MoveRunner.node(name));
    }
    int logs = new Repairs(DataDirectory.openOffline(dir)).acceptDamage(lost).size();
    output.print(new CommandOutput().add("damaged logs", "logs", logs));
    return ExitCode.DONE;
  }
}
