package dev.isochrone.chaos.world;

import static dev.isochrone.chaos.operator.plan.Story.OLDER_NODE;
import static dev.isochrone.chaos.operator.plan.Story.OLDER_REGION;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.operator.Commands;
import dev.isochrone.chaos.operator.OperatorSoak;
import dev.isochrone.chaos.operator.plan.Planner;
import dev.isochrone.chaos.run.RunEvents;
import dev.isochrone.chaos.run.StopSignal;
import dev.isochrone.chaos.world.cluster.Draws;
import dev.isochrone.chaos.world.cluster.Servers;
import dev.isochrone.chaos.world.cluster.Shape;
import dev.isochrone.chaos.world.cluster.SimulatedDeployment;
import dev.isochrone.chaos.world.cluster.Story;
import dev.isochrone.cli.Main;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.local.deployment.LocalDeployment;
import dev.isochrone.model.refusal.RefusedException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A seed of the drills' random operator, whose operations overlap with each other and with lost or
 * older disks. It plays one round, and a second one to add a region if the first has ended one.
 */
final class Rounds {
  private Rounds() {}

  static void play(Servers servers, Aim aim, Story story)
      throws IOException, InterruptedException, RefusedException {
    story.allowErrors();
    SimulatedDeployment deployment = new SimulatedDeployment(servers, story);
    new dev.isochrone.chaos.world.cluster.Commands(servers, story)
        .insist(Shape.REGIONS.get(0), "status");
    RunEvents events =
        new RunEvents() {
          @Override
          public void onNote(String line) {
            story.step(line);
          }
        };
    OperatorSoak soak =
        new OperatorSoak(
            new OperatorSoak.Params(
                deployment,
                (words, endpoints) -> run(words, endpoints, story),
                /* upgrades= */ false,
                Ticker.system(),
                events,
                new StopSignal(),
                "simulated"),
            new Planner(
                Draws.below(1_000_000),
                /* only= */ aim == Aim.OLDER_DISKS ? Set.of(OLDER_NODE, OLDER_REGION) : Set.of()));
    playRound(soak);
    if (deployment.servers().stream().map(LocalDeployment.Server::region).distinct().count()
        < Shape.REGIONS.size()) {
      playRound(soak);
    }
  }

  private static void playRound(OperatorSoak soak)
      throws IOException, InterruptedException, RefusedException {
    assertThat(soak.playRound().result().record().checkResults())
        .filteredOn(check -> !(check.verdict() instanceof Verdict.Passed))
        .as("the checks that have not passed")
        .isEmpty();
  }

  private static Commands.Result run(List<String> words, List<String> endpoints, Story story) {
    StringWriter output = new StringWriter();
    StringWriter errors = new StringWriter();
    String[] arguments =
        Stream.concat(
                words.stream(), Stream.of("-o", "json", "--endpoints", String.join(",", endpoints)))
            .toArray(String[]::new);
    int exit = Main.run(new PrintWriter(output), new PrintWriter(errors), arguments);
    story.detail(() ->
        "isochrone " + String.join(" ", words) + ": exit code " + exit + "\n" + output + errors);
    return new Commands.Result(exit, output.toString(), errors.toString());
  }
}
