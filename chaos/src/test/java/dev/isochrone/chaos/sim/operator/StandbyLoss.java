package dev.isochrone.chaos.sim.operator;

import dev.isochrone.chaos.sim.SimulationScheduler;
import dev.isochrone.model.table.StandbyChoice;
import dev.isochrone.wire.failover.Standbys;

/**
 * Lets a region's standby fall behind until it is replaced, and then catch up. Soon after one of
 * these four steps of the directory, it stops the region's links and fails it over.
 */
record StandbyLoss(World world, Operator operator, Site home, long untilMillis) {
  private static final long POLL_MILLIS = 20;
  private static final long REPLACED_MILLIS = 3_000;

  void begin() {
    Site standby =
        world.site(new Standbys(world.global().directory()).of(home.region()).get(0).region());
    operator.pauseLink(home, standby, /* isPaused= */ true);
    watch(standby, StandbyChoice.NONE, 1 + world.scheduler().random().nextInt(4));
  }

  private void watch(Site standby, StandbyChoice before, int stepsLeft) {
    SimulationScheduler scheduler = world.scheduler();
    StandbyChoice now = world.global().homes().versions().standbysOf(home.region());
    boolean isStep = !now.equals(before);
    if (scheduler.millis() > untilMillis || (isStep && stepsLeft == 1)) {
      scheduler.count(
          "failovers that avoid %s regions, next %s"
              .formatted(now.avoided().size(), now.next().size()));
      operator.failOverBehind(home);
      return;
    } else if (isStep && now.avoided().contains(standby.region()) && !now.isChanging()) {
      scheduler.after(
          REPLACED_MILLIS, () -> operator.pauseLink(home, standby, /* isPaused= */ false));
    }
    scheduler.after(POLL_MILLIS, () -> watch(standby, now, isStep ? stepsLeft - 1 : stepsLeft));
  }
}
