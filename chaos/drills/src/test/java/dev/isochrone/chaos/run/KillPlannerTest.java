package dev.isochrone.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.scenario.Protocol;
import dev.isochrone.local.deployment.LocalDeployment.Kind;
import dev.isochrone.local.deployment.LocalDeployment.Server;
import dev.isochrone.model.Region;
import dev.isochrone.wire.grpc.Address;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class KillPlannerTest {
  private static final String AWAY = "ap-south-2";
  private static final Server AP = server("ap-a", Kind.NODE, AWAY);
  private static final Server EU = server("eu-a", Kind.NODE, "eu");
  private static final Server EU_B = server("eu-b", Kind.NODE, "eu");
  private static final Server US = server("us-a", Kind.NODE, "us");
  private static final Server CONTROLLER = server("eu-controller", Kind.CONTROLLER, "eu");

  @ParameterizedTest
  @EnumSource(Protocol.class)
  void onLine_linesOfProduct_killOnceAtEachStep(Protocol protocol) {
    KillPlanner planner = planner(protocol, /* prefersCounterpart= */ false, server -> true);

    for (Protocol.Step step : protocol.steps()) {
      Server actor = step.actor() == Protocol.Actor.B ? AP : EU;
      String named = actor.equals(AP) ? "eu" : AWAY;
      String line = ProductLines.step(step.name(), named);
      assertThat(planner.verdict()).isInstanceOf(Verdict.Inconclusive.class);
      assertThat(step.line().matcher(line).results())
          .singleElement()
          .matches(match -> match.groupCount() == 0 || match.group(1).equals(named));
      assertThat(planner.onLine(actor, line)).contains(new KillPlanner.Kill(actor, step));
      assertThat(planner.maySpare()).isEqualTo(!planner.isComplete());
      assertThat(planner.onLine(actor, ProductLines.nodeServes())).isEmpty();
      assertThat(planner.maySpare()).isFalse();
      assertThat(planner.onLine(US, line)).isEmpty();
    }

    assertThat(planner.verdict()).isInstanceOf(Verdict.Passed.class);
    assertThat(planner.verdict().figures().get("step_kills")).isEqualTo(protocol.steps().size());
  }

  @Test
  void onLine_seedPrefersCounterpart_killsLatestLeaderOfNamedRegion() {
    KillPlanner planner = planner(Protocol.COPY, /* prefersCounterpart= */ true, server -> true);
    Server next = server("ap-b", Kind.NODE, AWAY);

    assertThat(victim(planner, US, "copy is needed")).contains(US);
    assertThat(planner.onLine(next, ProductLines.leads())).isEmpty();
    assertThat(victim(planner, EU, "copy begins")).contains(next);
  }

  @Test
  void onLine_regionLacksNode_sparesItUntilNodeServes() {
    KillPlanner planner = planner(Protocol.COPY, /* prefersCounterpart= */ false, server -> true);

    assertThat(victim(planner, EU, "copy begins")).contains(EU);
    assertThat(victim(planner, EU, "copy is under way")).contains(AP);
    assertThat(victim(planner, EU_B, "copy ends")).isEmpty();
    assertThat(planner.onLine(EU, ProductLines.nodeServes())).isEmpty();
    assertThat(victim(planner, EU_B, "copy ends")).contains(EU_B);
  }

  @Test
  void onLine_counterpartIsDown_killsServerThatTookStep() {
    KillPlanner planner = planner(Protocol.COPY, /* prefersCounterpart= */ true, EU::equals);

    assertThat(victim(planner, EU, "copy begins")).contains(EU);
  }

  @Test
  void onLine_loss_killsSurvivorsAndControllers() {
    KillPlanner planner = planner(Protocol.LOSS, /* prefersCounterpart= */ true, server -> true);

    assertThat(victim(planner, CONTROLLER, "departure is recorded")).contains(CONTROLLER);
    assertThat(victim(planner, EU, "seal")).contains(US);
    assertThat(victim(planner, EU, "relay")).contains(EU);
    assertThat(victim(planner, CONTROLLER, "flush round 1")).isEmpty();
    assertThat(planner.onLine(CONTROLLER, ProductLines.controllerServes())).isEmpty();
    assertThat(victim(planner, CONTROLLER, "flush round 1")).contains(CONTROLLER);
    assertThat(planner.verdict())
        .isInstanceOfSatisfying(
            Verdict.Inconclusive.class, open -> assertThat(open.reason()).contains("[removal]"));
  }

  @Test
  void onLine_move_countsOnlyLinesOfOldAndNewHome() {
    KillPlanner planner = planner(Protocol.MOVE, /* prefersCounterpart= */ true, server -> true);
    String received = "new home has the last write";

    assertThat(victim(planner, US, "old home freezes")).isEmpty();
    assertThat(victim(planner, AP, "old home freezes")).isEmpty();
    assertThat(planner.onLine(AP, ProductLines.step(received, "us"))).isEmpty();
    assertThat(victim(planner, EU, "old home freezes")).contains(AP);
    assertThat(planner.onLine(AP, ProductLines.step(received, "eu")).orElseThrow().server())
        .isEqualTo(EU);
  }

  private static Optional<Server> victim(KillPlanner planner, Server actor, String step) {
    return planner.onLine(actor, ProductLines.step(step, AWAY)).map(KillPlanner.Kill::server);
  }

  private static KillPlanner planner(
      Protocol protocol, boolean prefersCounterpart, Predicate<Server> isRunning) {
    KillPlanner planner =
        new KillPlanner(
            protocol,
            List.of(EU.region(), AP.region(), US.region()),
            () -> prefersCounterpart ? -1L : 0L,
            isRunning);
    List.of(AP, EU, US).forEach(planner::onLeader);
    return planner;
  }

  private static Server server(String name, Kind kind, String region) {
    return new Server(name, kind, new Region(region), new Address("127.0.0.1", 1));
  }
}
