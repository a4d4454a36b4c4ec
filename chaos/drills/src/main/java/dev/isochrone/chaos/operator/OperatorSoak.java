package dev.isochrone.chaos.operator;

import dev.isochrone.chaos.operator.plan.Planner;
import dev.isochrone.chaos.operator.plan.Round;
import dev.isochrone.chaos.operator.plan.Shape;
import dev.isochrone.chaos.operator.plan.Story;
import dev.isochrone.chaos.run.DrillRun;
import dev.isochrone.chaos.run.RunEvents;
import dev.isochrone.chaos.run.StopSignal;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.Directory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The random operator: a test that runs random administrative commands and faults on one cluster
 * while clients use it, and then checks the clients' data. It plays one round after another. A
 * round has one main <b>story</b>, a sequence of commands and faults such as an upgrade, and side
 * stories that overlap with it. The {@link Planner} chooses the steps of a round, and {@link
 * RoundRun} runs and checks them.
 *
 * <p>A round that passes leaves the cluster healthy and without tables, so no round needs the
 * recorded operations of an earlier one. Not thread-safe.
 */
public final class OperatorSoak {
  /** Two partitions share a log, so they cost little more than one. */
  public static final int PARTITIONS = 2;

  /**
   * The only region with three zones. It survives the loss of a node, and never leaves the cluster.
   */
  static final Region WIDE = new Region("eu-west");

  private final Params params;
  private final Planner planner;
  private boolean isUpgradeDue;

  /**
   * What the operator works with.
   *
   * @param deployment a healthy cluster, created with {@link #regions}
   * @param upgrades whether the first round upgrades the servers
   * @param build the tested build, such as a commit
   */
  public record Params(
      Deployment deployment,
      Commands commands,
      boolean upgrades,
      Ticker ticker,
      RunEvents events,
      StopSignal stopSignal,
      String build) {}

  /**
   * A round that was played.
   *
   * @param journal the steps as they happened, with their outcomes
   */
  public record Played(Round round, DrillRun.DrillResult result, List<String> journal) {
    public Played {
      journal = List.copyOf(journal);
    }
  }

  public OperatorSoak(Params params, Planner planner) {
    this.params = params;
    this.planner = planner;
    this.isUpgradeDue = params.upgrades();
  }

  /**
   * Returns the zones of the smallest cluster for all stories: one region survives the loss of a
   * node, and two regions have a majority without the third.
   */
  public static SortedMap<Region, List<Zone>> regions() {
    List<Zone> one = List.of(new Zone("a"));
    return new TreeMap<>(
        Map.of(
            WIDE,
            List.of(new Zone("a"), new Zone("b"), new Zone("c")),
            new Region("ap-south"),
            one,
            new Region("us-east"),
            one));
  }

  /**
   * Plans and plays a round.
   *
   * @throws IOException a fault could not be injected or removed
   * @throws RefusedException the cluster refuses to create the tables
   */
  public Played playRound() throws IOException, InterruptedException, RefusedException {
    Servers servers = new Servers(params.deployment(), WIDE);
    Path key = params.deployment().wrappingKey();
    if (!Files.exists(key)) {
      List<String> newKey = List.of("encryption", "new-key", key.toString());
      Commands.Result created = params.commands().run(newKey, servers.endpoints());
      if (!created.isDone()) {
        throw new IOException(created.reason());
      }
    }
    Directory directory = servers.directory();
    Shape shape = new Shape(servers.shape(directory), isUpgradeDue);
    Round round = planner.next(shape);
    isUpgradeDue &= round.main() != Story.UPGRADE;
    return new RoundRun(params, servers, directory, shape, round).run();
  }
}
