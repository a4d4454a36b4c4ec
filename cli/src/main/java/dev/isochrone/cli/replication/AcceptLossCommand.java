package dev.isochrone.cli.replication;

import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.Inputs;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.model.Region;
import dev.isochrone.wire.cluster.LossAcceptance;
import java.util.NavigableSet;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code isochrone replication accept-loss}. */
@Command(
    name = "accept-loss",
    description = {
      "Accepts that a region lost changes which another region still has, and resumes replication.",
      "Rarely needed, because a region takes back its lost rows by itself. Read docs/recovery/lost-changes.md first."
    },
    footer = "  isochrone replication accept-loss --from eu-west")
final class AcceptLossCommand extends ClientCommand {
  @Option(
      names = "--from",
      required = true,
      paramLabel = "REGION",
      description = "The region that lost changes, or with --to the one that sends to it.")
  private String from = "";

  @Option(
      names = "--to",
      paramLabel = "REGION",
      description = "Only if the receiving region lost changes: that region.")
  private Optional<String> to = Optional.empty();

  @Override
  protected ExitCode run() throws Exception {
    Optional<Region> receiver =
        to.isPresent() ? Optional.of(Inputs.region("--to ", to.get())) : Optional.empty();
    LossAcceptance acceptance = new LossAcceptance(Inputs.region("--from ", from), receiver);
    NavigableSet<Integer> partitions = connect().acceptLoss(acceptance);
    output.print(
        new CommandOutput()
            .add("from", "from", from)
            .text(
                "accepted",
                partitions.isEmpty()
                    ? "nothing: no leader that answered has lost changes"
                    : "partitions " + partitions)
            .json("partitions", partitions));
    return partitions.isEmpty() ? ExitCode.LATER : ExitCode.DONE;
  }
}
