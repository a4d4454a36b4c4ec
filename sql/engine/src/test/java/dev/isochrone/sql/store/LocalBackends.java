package dev.isochrone.sql.store;

import dev.isochrone.sql.activity.Backend;
import dev.isochrone.sql.activity.Backends;
import dev.isochrone.sql.activity.NodeActivity;
import dev.isochrone.sql.activity.Signal;
import java.util.List;

/**
 * The backends of an engine without a cluster. It has no grants, so users signal only their own
 * sessions.
 */
record LocalBackends(NodeActivity activity) implements Backends {
  @Override
  public String node() {
    return "";
  }

  @Override
  public Listing list(boolean asksOtherRegions) {
    return new Listing(activity.describe(node()), List.of());
  }

  @Override
  public Listing find(int pid) {
    return new Listing(
        activity.find(pid).map(session -> session.describe(node())).stream().toList(), List.of());
  }

  @Override
  public List<Backend> sessionsIn(int database) {
    return activity.describeIn(database, node());
  }

  @Override
  public boolean signal(Backend session, Signal signal, boolean isOwn) {
    return isOwn && activity.signal(session.pid(), session.start(), signal);
  }

  @Override
  public Observed statementsIn(int database, boolean asksOtherRegions) {
    return new Observed(activity.observed().list(database), List.of());
  }
}
