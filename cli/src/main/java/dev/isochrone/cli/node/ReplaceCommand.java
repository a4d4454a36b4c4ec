package dev.isochrone.cli.node;

import dev.isochrone.cli.command.Subcommand;
import dev.isochrone.model.NodeId;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code isochrone node replace}. */
@Command(
    name = "replace",
    description = {
      "Lets another node store what a lost node stored, and waits until it does.",
      "Clients can read and write meanwhile. If the command ends early, the move goes on; repeat"
          + " the command to wait again."
    },
    footer = "  isochrone node replace eu-west-a --with eu-west-d")
public final class ReplaceCommand extends Subcommand {
  @Mixin private MoveRunner runner = new MoveRunner();

  @Parameters(paramLabel = "NODE", description = "The node that is lost.")
  private String node = "";

  @Option(
      names = "--with",
      paramLabel = "NODE",
      description =
          "The node that takes over (default: the one with the least partitions, of the same zone"
              + " if possible).")
  private @Nullable String with;

  @Override
  public Integer call() throws Exception {
    NodeId lost = MoveRunner.node(node);
    Optional<NodeId> by = with == null ? Optional.empty() : Optional.of(MoveRunner.node(with));
    return runner.run(
        lost,
        by,
        client ->
            lost
                + " is replaced. If 'isochrone node list' still shows it, 'isochrone node remove "
                + lost
                + "' removes it.");
  }
}
