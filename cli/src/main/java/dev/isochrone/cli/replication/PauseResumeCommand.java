package dev.isochrone.cli.replication;

import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.Inputs;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.wire.cluster.LinkOrder;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Common implementation of {@code isochrone replication pause} and {@code resume}. */
abstract class PauseResumeCommand extends ClientCommand {
  @Option(
      names = "--from",
      required = true,
      paramLabel = "REGION",
      description = "The sending region.")
  private String from = "";

  @Option(
      names = "--to",
      required = true,
      paramLabel = "REGION",
      description = "The receiving region.")
  private String to = "";

  abstract boolean isPause();

  @Override
  protected ExitCode run() throws Exception {
    LinkOrder order =
        new LinkOrder(Inputs.region("--from ", from), Inputs.region("--to ", to), isPause());
    IsochroneClient client = connect();
    NavigableSet<Integer> confirmed = client.setLinkPaused(order);
    NavigableSet<Integer> unconfirmed = new TreeSet<>();
    client
        .directory()
        .region(order.from())
        .ifPresent(sender ->
            sender.layout().partitions().forEach(partition -> unconfirmed.add(partition.id())));
    unconfirmed.removeAll(confirmed);
    print(order, confirmed, unconfirmed);
    return unconfirmed.isEmpty() ? ExitCode.DONE : ExitCode.LATER;
  }

  private void print(
      LinkOrder order, NavigableSet<Integer> confirmed, NavigableSet<Integer> unconfirmed) {
    CommandOutput result =
        new CommandOutput()
            .add("from", "from", from)
            .add("to", "to", to)
            .json("paused", order.paused())
            .text(order.paused() ? "paused" : "resumed", "partitions " + confirmed)
            .json("partitions", Optional.of(confirmed).filter(partitions -> !partitions.isEmpty()));
    if (!unconfirmed.isEmpty()) {
      result
          .text(
              "not done",
              "partitions " + unconfirmed + " had no leader that accepted the request; try again")
          .json("without_leader", unconfirmed);
    }
    output.print(result);
  }

  /** {@code isochrone replication pause}. */
  @Command(
      name = "pause",
      description = {
        "Pauses replication from one region to another.",
        "Changes stay in the outbox until it is resumed."
      },
      footer = "  isochrone replication pause --from eu-west --to us-east")
  static final class Pause extends PauseResumeCommand {
    @Override
    boolean isPause() {
      return true;
    }
  }

  /** {@code isochrone replication resume}. */
  @Command(
      name = "resume",
      description = "Resumes paused replication from one region to another.",
      footer = "  isochrone replication resume --from eu-west --to us-east")
  static final class Resume extends PauseResumeCommand {
    @Override
    boolean isPause() {
      return false;
    }
  }
}
