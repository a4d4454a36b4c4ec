package dev.isochrone.chaos.run;

import dev.isochrone.chaos.scenario.Drill;
import dev.isochrone.chaos.scenario.Fault;
import dev.isochrone.local.deployment.LocalDeployment;
import dev.isochrone.model.Region;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Makes nodes keep changes for an unreachable region for only 15 seconds. The fault {@code outlast}
 * needs that: it keeps a region down until the others have dropped the changes that it lacks.
 */
public final class SmallOutboxes {
  /**
   * The line for a node's configuration. The age is longer than the election after a killed leader.
   */
  private static final String SETTING = "disk: {outbox-age: 15s}\n";

  private SmallOutboxes() {}

  /**
   * Gives all nodes the limit if the drill has the fault {@code outlast}, which spares the drill a
   * restart of all nodes. Call it before the cluster starts.
   */
  public static void prepare(LocalDeployment deployment, Drill drill) throws IOException {
    if (drill.faults().stream()
        .anyMatch(timed ->
            timed.fault() instanceof Fault.ChangeCluster change
                && change.change() == Fault.ChangeCluster.Change.OUTLAST)) {
      List<String> _ = configure(deployment, region -> true);
    }
  }

  /**
   * Gives only the other regions the limit, and restarts their nodes unless they have it. The
   * region that is down must not give up the others when it returns.
   */
  static void limitOthers(LocalDeployment deployment, Region down)
      throws IOException, InterruptedException {
    List<String> changed = configure(deployment, region -> !region.equals(down));
    deployment.stop(changed);
    deployment.start(changed);
  }

  /** Returns the nodes that did not have the limit before. */
  private static List<String> configure(LocalDeployment deployment, Predicate<Region> isLimited)
      throws IOException {
    List<String> changed = new ArrayList<>();
    for (LocalDeployment.Server server : deployment.nodes()) {
      Path config = deployment.config(server);
      String text = Files.readString(config);
      if (!isLimited.test(server.region())) {
        Files.writeString(config, text.replace(SETTING, ""));
      } else if (!text.contains(SETTING)) {
        Files.writeString(config, text + SETTING);
        changed.add(server.name());
      }
    }
    return changed;
  }
}
