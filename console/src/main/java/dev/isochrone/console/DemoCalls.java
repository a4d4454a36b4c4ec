package dev.isochrone.console;

import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.Region;
import dev.isochrone.model.access.Action;
import dev.isochrone.model.refusal.Checks;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.server.access.Demand;
import dev.isochrone.server.audit.AuditEvent;
import dev.isochrone.wire.cluster.LinkOrder;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** The buttons that only the demo has. */
final class DemoCalls {
  private static final String CALL = "Console/Demo";

  private DemoCalls() {}

  /**
   * Performs the button's action: cuts or mends the links between two regions, or stops or starts a
   * region. Always returns true, once the action is done.
   */
  static boolean act(Visit visit, Optional<DemoControls> demo)
      throws RefusedException, IOException, InterruptedException {
    DemoControls controls =
        demo.orElseThrow(
            () -> refused(RefusalCode.NOT_SUPPORTED, "only the demo has these buttons"));
    Region region = region(visit, "region");
    String action = visit.text("action");
    switch (action) {
      case "cut", "mend" ->
          setPaused(visit.client(), region, region(visit, "other"), action.equals("cut"));
      case "stop" -> {
        if (region.equals(visit.node().region())) {
          throw refused(
              RefusalCode.INVALID_REQUEST,
              "this console runs in " + region + ", so it could not bring it back");
        }
        admit(visit, action, region);
        controls.stop(region);
      }
      case "start" -> {
        admit(visit, action, region);
        controls.start(region);
      }
      default ->
          throw refused(RefusalCode.INVALID_REQUEST, "the actions are cut, mend, stop and start");
    }
    return true;
  }

  private static void setPaused(IsochroneClient client, Region one, Region other, boolean isPaused)
      throws RefusedException {
    for (LinkOrder order :
        List.of(new LinkOrder(one, other, isPaused), new LinkOrder(other, one, isPaused))) {
      if (client.setLinkPaused(order).isEmpty()) {
        throw refused(
            RefusalCode.NO_LEADER, order.from() + " has no leader; bring it back, and try again");
      }
    }
  }

  /** Checks that the caller may operate the cluster, and writes the action to the audit log. */
  private static void admit(Visit visit, String action, Region region) throws RefusedException {
    Demand demand = Demand.toChange(Action.OPERATE, action, region);
    Checks.require(visit.caller().admit(CALL, demand));
    if (!visit
        .node()
        .access()
        .audit()
        .appendDurably(visit.caller().event(CALL, demand, AuditEvent.STARTED))
        .join()) {
      throw refused(RefusalCode.DISK_FULL, "this node can't write its audit log");
    }
  }

  private static Region region(Visit visit, String argument) throws RefusedException {
    return visit
        .client()
        .directory()
        .region(visit.parse(argument, Region::new))
        .orElseThrow(() -> refused(RefusalCode.INVALID_REQUEST, "there is no such region"))
        .region();
  }

  private static RefusedException refused(RefusalCode code, String message) {
    return Refusal.of(code, message).asException();
  }
}
