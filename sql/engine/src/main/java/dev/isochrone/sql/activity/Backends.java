package dev.isochrone.sql.activity;

import java.util.List;

/**
 * Asks the nodes of the cluster for their backends, of all users, for views such as {@code
 * pg_stat_activity}. A <b>backend</b> is a session of SQL, or a transaction without a known
 * session. A session's <b>pid</b> identifies it to clients, like PostgreSQL's process id. Calls
 * block for a bounded time, and throw {@code SqlException}.
 */
public interface Backends {
  /**
   * What the nodes have answered.
   *
   * @param failures one text for each node that has not answered
   */
  record Listing(List<Backend> backends, List<String> failures) {}

  /**
   * The statements that the nodes have run, each with the number of its successful calls at one
   * node.
   *
   * @param failures one text for each node that has not answered
   */
  record Observed(List<ObservedStatement> statements, List<String> failures) {}

  /** The name of this node. */
  String node();

  /** The sessions of this node, and all other backends that hold or await locks. */
  Listing list(boolean asksOtherRegions);

  /** The sessions with a pid. In rare cases two nodes have a session with the same pid. */
  Listing find(int pid);

  /** The sessions in the database with this OID, at the nodes that answer. */
  List<Backend> sessionsIn(int database);

  /** The frequent statements in the database with this OID. */
  Observed statementsIn(int database, boolean asksOtherRegions);

  /**
   * Signals a session, for example to cancel its statement, if the caller may. Returns false if the
   * session has ended.
   *
   * @param isPermitted whether a role of SQL permits it. Otherwise the caller needs the cluster's
   *     right {@code operate}
   */
  boolean signal(Backend session, Signal signal, boolean isPermitted);
}
