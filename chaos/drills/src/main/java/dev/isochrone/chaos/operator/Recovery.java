package dev.isochrone.chaos.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Streams;
import dev.isochrone.chaos.check.Finding;
import dev.isochrone.chaos.check.Violation;
import dev.isochrone.chaos.operator.Commands.Result;
import dev.isochrone.chaos.operator.plan.Advice;
import dev.isochrone.chaos.operator.plan.Shape;
import dev.isochrone.chaos.operator.plan.Step;
import dev.isochrone.chaos.workload.OperatedRows;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.NodeEntry;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Tests that {@code isochrone status} tells an operator the truth. In a <b>round</b> of the random
 * operator, several <b>stories</b> run at once, each a list of faults and commands. This class
 * polls {@code status} while they run ({@code watchStories}). Afterwards it repairs the cluster
 * ({@code recover}) by the steps that {@code status} names, and by no others.
 *
 * <p>The round fails with {@code Broken} if a server ends by itself, if requests are refused for a
 * minute while {@code status} finds no problems, or if the named steps don't make the cluster
 * healthy in time. Not thread-safe.
 */
final class Recovery {
  private static final Duration INTERVAL = Duration.ofSeconds(3);

  /** Includes the minute that a server with an empty disk waits, and slow starts. */
  static final Duration RECOVERY_MAX = Duration.ofMinutes(5);

  /**
   * How long requests may be refused while {@code status} finds no problems. Elections, splits and
   * moves pause some rows without being a problem.
   */
  private static final Duration UNREPORTED_MAX = Duration.ofMinutes(1);

  private static final int DESCRIBED_MAX = 3;

  private final OperatorSoak.Params params;
  private final Shape shape;
  private final Servers servers;
  private final Operator operator;
  private final OperatedRows rows;
  private final Consumer<String> journal;

  /**
   * The deadline for {@code status} to report a refusal. It is set only while {@code status} finds
   * no problems although a request is refused.
   */
  private @Nullable TimeLimit unreported;

  /** A guarantee is broken, so the round ends. */
  static final class Broken extends Exception {
    private final Violation violation;

    Broken(Violation violation, String description) {
      super(description);
      this.violation = violation;
    }

    Finding finding() {
      return new Finding(violation, "cluster", String.valueOf(getMessage()), List.of());
    }
  }

  /**
   * @param shape from before the round
   */
  Recovery(
      OperatorSoak.Params params,
      Shape shape,
      Servers servers,
      Operator operator,
      OperatedRows rows,
      Consumer<String> journal) {
    this.params = params;
    this.shape = shape;
    this.servers = servers;
    this.operator = operator;
    this.rows = rows;
    this.journal = journal;
  }

  /** Watches the cluster until the stories have ended, or a stop is requested. */
  void watchStories() throws IOException, InterruptedException, Broken {
    while (!operator.hasEndedStories() && !params.stopSignal().isRequested()) {
      params.stopSignal().sleep(INTERVAL);
      var _ = look(/* repairs= */ false);
    }
  }

  /** Repairs the cluster until everything serves, or a stop is requested. */
  void recover() throws IOException, InterruptedException, Broken {
    TimeLimit deadline = TimeLimit.in(RECOVERY_MAX, params.ticker());
    String reported = "";
    while (!params.stopSignal().isRequested()) {
      servers.dropRemovedRegions();
      Optional<String> obstacle = look(/* repairs= */ true);
      if (obstacle.isEmpty()) {
        return;
      } else if (deadline.isExpired()) {
        throw new Broken(
            Violation.UNAVAILABLE,
            RECOVERY_MAX.toMinutes() + " minutes after the last fault, " + obstacle.get());
      }
      // The journal gets an obstacle again only if more than its numbers have changed.
      String withoutFigures = obstacle.get().replaceAll("\\d+", "");
      if (!withoutFigures.equals(reported)) {
        reported = withoutFigures;
        journal.accept("waiting: " + obstacle.get());
      }
      params.stopSignal().sleep(INTERVAL);
    }
  }

  /**
   * Looks at the cluster once, and returns why it is not healthy; empty if it is. If {@code status}
   * finds problems, follows its advice. Otherwise tests with real requests whether everything
   * serves.
   *
   * @param repairs whether to run the commands that {@code status} names; stopped servers are
   *     started in either case
   */
  private Optional<String> look(boolean repairs) throws IOException, InterruptedException, Broken {
    Directory directory;
    try {
      directory = servers.directory();
    } catch (RefusedException e) {
      return Optional.of("no node answers: " + e.getMessage());
    }
    List<String> crashed = servers.crashed(directory);
    if (!crashed.isEmpty()) {
      throw new Broken(Violation.INTERNAL_ERROR, crashed + " ended without being killed");
    }
    for (Departure departure : directory.departures()) {
      if (!departure.isPending()) {
        operator.abandon(departure.region().name());
      }
    }
    Result status = operator.runOnce("status");
    if (!status.isDone()) {
      unreported = null;
      JsonNode problems = status.json().path("findings");
      follow(problems, directory, repairs);
      return Optional.of(problems.isEmpty() ? "status: " + status.reason() : describe(problems));
    }
    Optional<String> refusal = rows.probe(nodes(directory));
    checkReported(refusal);
    Optional<String> missing = servers.missing(directory);
    return refusal
        .or(() -> missing)
        .or(() -> unknownUpkeep(status))
        .or(() -> operator.unfinishedCommands().stream().findAny().map(Recovery::unfinished))
        .map(obstacle -> "status finds no problems, but " + obstacle);
  }

  /**
   * Returns a note of {@code status} that a region's controllers could not be asked for their
   * background work. This finds a controller that has just failed, which {@code status} counts as a
   * problem only after the time of an election.
   */
  private static Optional<String> unknownUpkeep(Result status) {
    return Streams.stream(status.json().path("upkeep"))
        .map(JsonNode::asText)
        .filter(note -> note.contains(": unknown: "))
        .findAny();
  }

  private static String unfinished(String line) {
    return "'isochrone " + line + "' has not ended";
  }

  private void checkReported(Optional<String> refusal) throws Broken {
    if (refusal.isEmpty()) {
      unreported = null;
    } else if (unreported == null) {
      unreported = TimeLimit.in(UNREPORTED_MAX, params.ticker());
    } else if (unreported.isExpired()) {
      throw new Broken(
          Violation.PROBLEM_UNREPORTED,
          "status has found no problems for a minute, but " + refusal.get());
    }
  }

  /**
   * Does what {@code status} advises for each problem. Commands run only if {@code repairs} is set.
   * Stopped servers are started also during the faults, because other stories may wait for them.
   */
  private void follow(JsonNode problems, Directory directory, boolean repairs)
      throws IOException, InterruptedException {
    boolean isUpgradeFinal = !problems.findValuesAsText("what").contains("upgrade-not-final");
    for (JsonNode problem : problems) {
      Advice advice =
          Advice.of(
              problem.path("where").asText(),
              problem.path("next").asText(),
              servers.lost(shape),
              isUpgradeFinal);
      if (advice.startsServers()) {
        servers
            .startStopped(directory)
            .forEach(server -> journal.accept("as status says: start " + server));
      }
      if (repairs) {
        advice.commands().forEach(operator::follow);
        Optional<String> tooOld = Advice.regionToGiveUp(problem.path("says").asText());
        if (tooOld.isPresent()) {
          giveUp(tooOld.get());
        }
      }
    }
  }

  /** Kills a region for the rest of the round, and forgets it. */
  private void giveUp(String region) throws IOException, InterruptedException {
    journal.accept("as status says: stop " + region);
    servers.begin(this, new Step(Step.Verb.KILL, region));
    operator.follow("region forget " + region + " --lost --yes");
  }

  /** Describes the first few problems, which are the most serious ones. */
  private static String describe(JsonNode problems) {
    return "status says: %s (next: %s)"
        .formatted(
            problems.findValuesAsText("says").stream()
                .limit(DESCRIBED_MAX)
                .collect(Collectors.joining(" | ")),
            problems.path(0).path("next").asText());
  }

  /** Returns the addresses at which clients reach the nodes. */
  static List<Endpoint> nodes(Directory directory) {
    return directory.regions().values().stream()
        .flatMap(region -> region.nodes().values().stream())
        .map(NodeEntry::client)
        .toList();
  }
}
