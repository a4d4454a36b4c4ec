package dev.isochrone.chaos.world.application;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.world.cluster.Draws;
import dev.isochrone.chaos.world.cluster.Shape;
import java.sql.SQLException;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Increments that only an advisory lock or a table lock keeps apart. No two acknowledged ones may
 * reach the same value.
 */
public final class Counter implements Workload {
  private static final List<String> LOCKS =
      List.of("SELECT pg_advisory_xact_lock(7)", "LOCK TABLE counter IN SHARE ROW EXCLUSIVE MODE");

  private final String lock = Draws.oneOf(LOCKS);
  private final SortedSet<Long> acknowledged = new TreeSet<>(List.of(0L));

  @Override
  public void create(Session session) throws SQLException {
    session.run(
        """
        CREATE TABLE counter (id int PRIMARY KEY, n int) WITH (home = '%s', survive = 'region');
        INSERT INTO counter VALUES (1, 0)\
        """
            .formatted(Draws.oneOf(Shape.REGIONS)));
  }

  @Override
  public void play(Session session) throws SQLException {
    AtomicLong next = new AtomicLong();
    session.transact(
        "READ COMMITTED",
        () -> {
          session.run(lock);
          next.set(session.number("SELECT n FROM counter WHERE id = 1") + 1);
          session.run("UPDATE counter SET n = %s WHERE id = 1".formatted(next));
        });
    assertThat(acknowledged.add(next.get()))
        .as("only one holder of the lock writes %s", next)
        .isTrue();
  }

  @Override
  public void check(Session session) throws SQLException {
    assertThat(session.number("SELECT n FROM counter"))
        .as("the counter")
        .isGreaterThanOrEqualTo(acknowledged.last());
  }
}
