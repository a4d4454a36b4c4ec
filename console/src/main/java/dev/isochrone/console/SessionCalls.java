package dev.isochrone.console;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.access.Identity;
import dev.isochrone.model.refusal.Checks;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.server.access.Demand;
import dev.isochrone.zone.boot.FrontEnd;
import java.util.Optional;

/** The console's calls that tell who the caller is, and that log a user in. */
final class SessionCalls {
  /**
   * What the console shows about the caller, and about the node that serves it.
   *
   * @param user empty without access control and certificate
   */
  record Visitor(
      String cluster, NodeId node, Region region, Optional<String> user, boolean isDemo) {}

  private SessionCalls() {}

  /** Empty if the caller must log in. */
  static Optional<Visitor> describe(Visit visit, boolean isDemo) throws RefusedException {
    FrontEnd node = visit.node();
    if (node.access().policy().isEnabled()
        && !visit.caller().meets(Demand.KNOWN_CALLER)
        && visit.caller().token().isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new Visitor(
            visit.client().directory().cluster().name(),
            node.self().id(),
            node.region(),
            user(visit),
            isDemo));
  }

  static Optional<String> user(Visit visit) {
    return visit.caller().identity().map(Identity::principal).map(Object::toString);
  }

  /** Checks the request's user and password, and returns a token for further requests. */
  static String logIn(Visit visit) throws RefusedException {
    if (!visit.node().access().policy().isEnabled()) {
      Checks.require(visit.caller().authenticate("Access/Login"));
    }
    return visit
        .node()
        .access()
        .logins()
        .login(visit.text("user"), visit.text("password"), visit.caller().address())
        .join()
        .orThrow()
        .text();
  }
}
