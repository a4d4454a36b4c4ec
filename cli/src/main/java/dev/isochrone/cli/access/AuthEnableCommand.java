package dev.isochrone.cli.access;

import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.output.TableColumns;
import dev.isochrone.client.Access;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.wire.access.Losses;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code isochrone auth enable}. */
@Command(
    name = "enable",
    description = {
      "Shows which callers would lose what, and turns access control on if none would.",
      "Each node knows the callers since its start. Exit code 3: nothing has changed, or some nodes have not confirmed the change."
    },
    footer = {
      "  isochrone auth enable --dry-run",
      "  isochrone auth enable",
      "  isochrone auth enable --yes"
    })
final class AuthEnableCommand extends ClientCommand {
  private static final TableColumns<Losses.Loss> LOSSES =
      new TableColumns<Losses.Loss>()
          .add(
              "CALLER",
              "principal",
              loss -> loss.principal().isEmpty() ? "(no credentials)" : loss.principal())
          .add("LOSES", "action", Losses.Loss::action)
          .add("ON", "table", loss -> loss.table().isEmpty() ? "(the cluster)" : loss.table())
          .add("EXTENT", "extent", loss -> loss.isPartial() ? "some homes" : "all");

  @Option(names = "--dry-run", description = "Only show who would lose what.")
  private boolean isDryRun;

  @Option(
      names = "--yes",
      description = "Turn it on although callers lose rights, or nodes can't tell.")
  private boolean isConfirmed;

  @Override
  protected ExitCode run() throws Exception {
    IsochroneClient client = connect();
    CommandOutput result = new CommandOutput();
    boolean isHarmless =
        client.access().policy().isEnabled() || preview(client.access().losses(), result);
    ExitCode exit = isHarmless ? ExitCode.DONE : ExitCode.LATER;
    if (isDryRun || !(isHarmless || isConfirmed)) {
      result
          .text(
              "access control",
              isHarmless
                  ? "not changed"
                  : "not changed; add grants, such as 'isochrone grant writer to cert:NAME', or accept this with --yes")
          .json("changed", false);
    } else {
      Access.Change change = client.access().setEnabled(true);
      exit =
          AccessChangeCommand.awaitNodes(
              client, change, result.text("access control", "on").json("changed", true));
    }
    output.print(result);
    return exit;
  }

  /**
   * Adds to the output which callers would lose which rights. Returns true only if there are none,
   * and every node has answered completely.
   */
  private static boolean preview(SortedMap<NodeId, Outcome<Losses>> answers, CommandOutput result) {
    SortedSet<Losses.Loss> losses = new TreeSet<>();
    SortedSet<NodeId> unsure = new TreeSet<>(answers.keySet());
    List<Duration> watched = new ArrayList<>();
    answers.forEach((node, answer) -> {
      if (answer instanceof Outcome.Done<Losses> done) {
        losses.addAll(done.value().losses());
        watched.add(done.value().watched());
        if (!done.value().isIncomplete()) {
          unsure.remove(node);
        }
      }
    });
    if (losses.isEmpty()) {
      result.text("losses", "none known").json("losses", List.of());
    } else {
      result.table("losses", LOSSES, losses).line("");
    }
    long seconds = watched.stream().mapToLong(Duration::toSeconds).min().orElse(0);
    result
        .text(
            "watched",
            "the callers of at least the last "
                + (seconds < 120 ? seconds + " s" : seconds / 60 + " min"))
        .json("watched_seconds", seconds);
    if (!unsure.isEmpty()) {
      result.text("can't tell", unsure);
    }
    result.json("unsure_nodes", unsure);
    return losses.isEmpty() && unsure.isEmpty();
  }
}
