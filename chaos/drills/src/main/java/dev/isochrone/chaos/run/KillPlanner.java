package dev.isochrone.chaos.run;

import dev.isochrone.chaos.check.Figures;
import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.scenario.Protocol;
import dev.isochrone.local.deployment.LocalDeployment.Server;
import dev.isochrone.model.Region;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Decides which server to kill when, so that a {@link Protocol}, such as a move of homes, suffers
 * one kill at each of its steps. It reads the lines of the servers' logs. When a line shows a step,
 * the victim is the server that logged it, or the step's counterpart: a partition leader in another
 * affected region. The seed decides which of them is tried first.
 *
 * <p>A node is spared until the node that was killed before in its region serves again, because the
 * region would lose its majority. If no server can be killed for a step, the step waits for its
 * next line. Pure; not thread-safe.
 */
final class KillPlanner {
  static final Pattern LEADS = Pattern.compile("partition \\d+: this node leads");
  static final Pattern SERVES = Pattern.compile(" serves (clients|servers) at ");

  /** A server to kill now. */
  record Kill(Server server, Protocol.Step step) {}

  private final Protocol protocol;
  private final List<Region> regions;
  private final Predicate<Server> isRunning;

  /**
   * The steps that have had no kill yet. The value says whether the counterpart is tried before the
   * server that logged the step.
   */
  private final Map<Protocol.Step, Boolean> open = new LinkedHashMap<>();

  private final SortedMap<Region, Server> leaders = new TreeMap<>();

  /** The servers that were killed, and have not logged yet that they serve again. */
  private final Set<Server> away = new HashSet<>();

  /**
   * Creates a planner for which no step has a kill yet.
   *
   * @param regions the regions that the protocol calls A, B and so on, in this order
   */
  KillPlanner(
      Protocol protocol,
      List<Region> regions,
      RandomGenerator random,
      Predicate<Server> isRunning) {
    this.regions = List.copyOf(regions);
    this.protocol = protocol;
    this.isRunning = isRunning;
    protocol.steps().forEach(step -> open.put(step, random.nextBoolean()));
  }

  /**
   * Notes that a node leads its region. The caller reports the leaders from before the first line.
   */
  void onLeader(Server node) {
    leaders.put(node.region(), node);
  }

  /** Takes the next line of a server's log. */
  Optional<Kill> onLine(Server server, String line) {
    if (LEADS.matcher(line).find()) {
      onLeader(server);
    } else if (SERVES.matcher(line).find()) {
      away.remove(server);
    }
    for (Protocol.Step step : protocol.steps()) {
      Matcher matcher = step.line().matcher(line);
      if (open.containsKey(step) && matcher.find() && isActor(step, server, named(matcher))) {
        Optional<Server> victim =
            candidates(step, server, named(matcher)).stream().filter(this::canKill).findFirst();
        if (victim.isPresent()) {
          open.remove(step);
          away.add(victim.get());
        }
        return victim.map(chosen -> new Kill(chosen, step));
      }
    }
    return Optional.empty();
  }

  /** The region that a log line names, which is the first group of its step's pattern. */
  private static Optional<Region> named(Matcher line) {
    return line.groupCount() == 0 ? Optional.empty() : Optional.of(new Region(line.group(1)));
  }

  /**
   * Returns whether this server's line counts for the step. For a step of region A or B, the server
   * must be in that region, and a region that the line names must be the other of the two.
   */
  private boolean isActor(Protocol.Step step, Server server, Optional<Region> named) {
    return step.actor() == Protocol.Actor.ANY
        || (server.region().equals(regions.get(step.actor() == Protocol.Actor.A ? 0 : 1))
            && named.map(otherHome(step)::equals).orElse(true));
  }

  private Region otherHome(Protocol.Step step) {
    return regions.get(step.actor() == Protocol.Actor.A ? 1 : 0);
  }

  /** Returns the servers that may be killed for a step, in the order in which they are tried. */
  private List<Server> candidates(Protocol.Step step, Server actor, Optional<Region> named) {
    List<Server> candidates = new ArrayList<>(List.of(actor));
    for (Server leader : leaders.values()) {
      boolean isNamed = named.equals(Optional.of(leader.region()));
      boolean isCounterpart =
          switch (step.counterpart()) {
            case NONE -> false;
            case NAMED_REGION -> isNamed;
            case THIRD_REGION -> !isNamed;
            case OTHER_HOME -> leader.region().equals(otherHome(step));
          };
      if (isCounterpart && !leader.equals(actor)) {
        candidates.add(leader);
      }
    }
    if (open.getOrDefault(step, false)) {
      Collections.reverse(candidates);
    }
    return candidates;
  }

  private boolean canKill(Server server) {
    boolean isSpared =
        server.isNode()
            && away.stream()
                .anyMatch(other -> other.isNode() && other.region().equals(server.region()));
    return !isSpared && !away.contains(server) && isRunning.test(server);
  }

  /** Returns whether an open step could pass without a kill, because a server is not back yet. */
  boolean maySpare() {
    return !isComplete() && !away.isEmpty();
  }

  /** Returns whether every step had its kill. */
  boolean isComplete() {
    return open.isEmpty();
  }

  /** Passes only if every step had its kill. */
  Verdict verdict() {
    int steps = protocol.steps().size();
    Figures figures = Figures.NONE.with("steps", steps).with("step_kills", steps - open.size());
    return isComplete()
        ? new Verdict.Passed(figures)
        : new Verdict.Inconclusive(
            "no server was killed at %s: none logged it at level info, or those that did were spared"
                .formatted(open.keySet().stream().map(Protocol.Step::name).toList()),
            figures);
  }
}
