package dev.isochrone.diagnosis;

import dev.isochrone.model.Region;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.placement.Directory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reports the regions that were failed over, and have not yet handed their late writes to the other
 * regions.
 */
public final class OpenFailovers {
  private OpenFailovers() {}

  /** Returns one problem for each such region, unless it is being removed and its cut has ended. */
  public static List<Problem> of(Directory directory) {
    HomeVersions versions = directory.overrides().versions();
    List<Problem> problems = new ArrayList<>();
    for (Region region : versions.failovers().keySet()) {
      if (versions.openCut(region).isPresent()) {
        problems.add(
            problem(
                region,
                "its heirs serve its rows of transactional tables only once they have reverted its torn transactions",
                nextStepOfCut(region)));
      } else if (directory.departure(region).isEmpty()) {
        problems.add(
            problem(region, "has not handed its late writes to all others", nextStep(region)));
      }
    }
    return problems;
  }

  private static Problem problem(Region region, String state, String next) {
    return new Problem(
        Problem.Kind.REGION_FAILED_OVER,
        region.name(),
        "region %s is failed over, and %s".formatted(region, state),
        Optional.empty(),
        next);
  }

  /** What an operator does while the cut of a failover is open. */
  public static String nextStepOfCut(Region region) {
    return "start the heirs' nodes that are down. To see what the heirs wait for: isochrone region failover "
        + region;
  }

  /** What an operator does after a failover, once its cut has ended. */
  public static String nextStep(Region region) {
    return "bring %s back, then: isochrone region failback %s. If it is lost for good: isochrone region forget %s --lost"
        .formatted(region, region, region);
  }
}
