package dev.isochrone.chaos.world.application;

import dev.isochrone.chaos.world.cluster.Draws;
import dev.isochrone.chaos.world.cluster.Shape;
import dev.isochrone.chaos.world.cluster.Together;
import dev.isochrone.model.Region;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.postgresql.PGConnection;

/**
 * What the manual promises to the healthy regions while another one is away. Each request must
 * succeed within a bound, while the rest of the application goes on.
 */
public final class Promises {
  /** Enough for a ruling on commits in doubt, and then for the change of a standby. */
  private static final Duration TIME_MAX = Duration.ofSeconds(45);

  private final Function<Region, Session> sessions;
  private int count;

  public Promises(Function<Region, Session> sessions) {
    this.sessions = sessions;
  }

  /** Creates tables of their own, so that no workload holds their locks. */
  public void create(Session session) throws SQLException {
    session.run(
        """
        CREATE TABLE probes (id int PRIMARY KEY, n int) WITH (locality = 'by-row');
        INSERT INTO probes (id, n, sql_home) SELECT id, 0, %s FROM generate_series(0, 2) id;
        CREATE TABLE prices (id int PRIMARY KEY, price int) WITH (locality = 'global');
        INSERT INTO prices VALUES (1, 10);
        NOTIFY probes\
        """
            .formatted(Session.homeOf("id")));
  }

  /** A write in all regions, which the loss of one can leave in doubt. */
  public void changePrice(Session session) throws SQLException {
    session.run("UPDATE prices SET price = price + 1");
  }

  /**
   * Before a failover.
   *
   * @param hasStandbys whether each table has a standby among the healthy regions
   */
  public void checkWithout(List<Region> healthy, boolean hasStandbys) {
    Together.forEach(
        healthy,
        region -> {
          try (Session session = sessions.apply(region)) {
            require(session, "a local write", update(List.of(region)));
            if (hasStandbys) {
              require(session, "a commit in two regions", update(healthy));
            }
            require(session, "a read of a global table", "SELECT sum(price) FROM prices");
            requireNotification(session);
          }
        });
  }

  /** After a failover, or in a healthy cluster. */
  public void checkAll(List<Region> healthy) {
    checkWithout(healthy, /* hasStandbys= */ true);
    try (Session session = sessions.apply(Draws.oneOf(healthy))) {
      require(session, "a commit in all homes", update(Shape.REGIONS));
      require(session, "an advisory lock", "SELECT pg_advisory_xact_lock(1)");
      require(
          session,
          "a migration",
          "ALTER TABLE probes ADD IF NOT EXISTS c%1$s int; CREATE INDEX IF NOT EXISTS i%1$s ON probes (n)"
              .formatted(++count));
      require(
          session,
          "a new child table",
          """
          CREATE TABLE IF NOT EXISTS children%1$s (id serial PRIMARY KEY, probe int REFERENCES probes) WITH (home_of = 'probe');
          INSERT INTO children%1$s (probe) SELECT id FROM probes\
          """
              .formatted(count));
    }
  }

  /** A new region must become a home, and take part in commits. */
  public void checkJoined(Region region) {
    try (Session session = sessions.apply(region)) {
      require(session, "one more home", "ALTER TABLE probes SET (locality = 'by-row')");
      require(session, "one more copy", "ALTER TABLE prices SET (locality = 'global')");
      require(
          session,
          "a row in the new home",
          "INSERT INTO probes (id, n, sql_home) VALUES (3, 0, '%s') ON CONFLICT DO NOTHING"
              .formatted(region));
      require(session, "a commit in all homes", "UPDATE probes SET n = n + 1");
      requireNotification(session);
    }
  }

  private static String update(List<Region> homes) {
    return homes.stream()
        .map(home -> "UPDATE probes SET n = n + 1 WHERE id = " + Shape.REGIONS.indexOf(home))
        .collect(Collectors.joining("; "));
  }

  private static void require(Session session, String what, String sql) {
    session.insist(what + " in " + session.region(), TIME_MAX, () -> session.run(sql));
  }

  private void requireNotification(Session session) {
    String payload = "probe " + ++count;
    session.insist(
        "a notification in " + session.region(),
        TIME_MAX,
        () -> {
          session.run("LISTEN probes");
          session.run("NOTIFY probes, '" + payload + "'");
          session.run("SELECT pg_sleep(2)");
          if (Stream.of(session.connection().unwrap(PGConnection.class).getNotifications())
              .noneMatch(received -> received.getParameter().equals(payload))) {
            throw new SQLException("the notification has not arrived", "57014");
          }
        });
  }
}
