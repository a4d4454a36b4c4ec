package dev.isochrone.cli.migrate;

import dev.isochrone.cli.sql.SqlConnections;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Fills those materialized views in Isochrone (the target) that have rows in PostgreSQL (the
 * source).
 */
final class ViewRefresh {
  /**
   * Lists the views so that each comes after those that its query names. It sorts by the number of
   * relations that a view reads, directly or not.
   */
  private static final String VIEWS =
      """
      WITH RECURSIVE reads(view, relation) AS (
        SELECT oid, oid FROM pg_class WHERE relkind = 'm' AND relispopulated
        UNION
        SELECT view, refobjid FROM reads JOIN pg_rewrite r ON ev_class = relation
        JOIN pg_depend ON (classid, objid, refclassid) = (r.tableoid, r.oid, 'pg_class'::regclass))
      SELECT name FROM reads JOIN %s c ON c.oid = view GROUP BY name ORDER BY count(*)
      """
          .formatted(Catalog.RELATIONS);

  private static final String STORED_ZONE =
      """
      SELECT split_part(s, '=', 2) FROM pg_db_role_setting JOIN pg_database d ON d.oid = setdatabase, unnest(setconfig) s
      WHERE setrole = 0 AND datname = current_database() AND s ILIKE 'timezone=%'\
      """;

  private static final String NOT_POPULATED = "55000";

  private ViewRefresh() {}

  static void run(Connection source, Connection target) throws SQLException {
    // The views are computed in the first time zone that is found: the one stored for the target's
    // database, for the source's, or that of the source's server. The driver overrides the zone of
    // each session, but initdb gives log_timezone the server's.
    List<String> zones = new ArrayList<>(Jdbc.texts(target, STORED_ZONE));
    zones.addAll(Jdbc.texts(source, STORED_ZONE));
    zones.addAll(Jdbc.texts(source, "SHOW log_timezone"));
    Jdbc.execute(target, "SELECT set_config('timezone', ?, false)", zones.get(0));

    Deque<String> due = new ArrayDeque<>(Jdbc.texts(source, VIEWS));
    for (int postponed = 0; !due.isEmpty(); ) {
      String view = due.remove();
      try {
        Jdbc.execute(target, "REFRESH MATERIALIZED VIEW " + view);
        postponed = 0;
      } catch (SQLException e) {
        // A view can also read another one through a function, which the order misses. It is then
        // tried again after the others, until a whole pass fills none.
        if (!NOT_POPULATED.equals(e.getSQLState()) || postponed++ == due.size()) {
          throw new SQLException(
              "can't refresh " + view + ": " + e.getMessage(), SqlConnections.stateOf(e), e);
        }
        due.add(view);
      }
    }
  }
}
