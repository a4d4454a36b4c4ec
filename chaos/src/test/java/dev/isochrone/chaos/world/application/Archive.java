package dev.isochrone.chaos.world.application;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import dev.isochrone.chaos.world.cluster.Commands;
import dev.isochrone.chaos.world.cluster.Draws;
import dev.isochrone.chaos.world.cluster.Failovers;
import dev.isochrone.chaos.world.cluster.Shape;
import dev.isochrone.chaos.world.kernel.Scheduler;
import dev.isochrone.model.Region;
import java.sql.SQLException;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * A table whose copies are given up and made again, during faults. No row may be lost, and the
 * copies must be equal in the end.
 */
public final class Archive implements Workload {
  private final Commands commands;
  private final Failovers failovers;

  /** When each row was acknowledged. */
  private final Map<String, Long> acknowledged = new TreeMap<>();

  public Archive(Commands commands, Failovers failovers) {
    this.commands = commands;
    this.failovers = failovers;
  }

  @Override
  public void create(Session session) throws SQLException {
    session.run(
"""
CREATE TABLE archive (id serial PRIMARY KEY, n int) WITH (home = '%s');
CREATE INDEX ON archive (n)\
"""
            .formatted(Draws.oneOf(Shape.REGIONS)));
  }

  @Override
  public void play(Session session) throws SQLException {
    if (Draws.oneIn(4)) {
      session.run("UPDATE archive SET n = n + 1 WHERE id % 7 = " + Draws.below(7));
    } else {
      String id = session.run("INSERT INTO archive (n) VALUES (0) RETURNING id").get(0);
      assertThat(acknowledged.put(id, Scheduler.current().nanos()))
          .as("an earlier row with the id %s", id)
          .isNull();
    }
  }

  @Override
  public void operateDuring(Region office, Runnable fault) {
    commands.insist(office, "table relocate archive --copies none --wait 0");
    fault.run();
    commands.insist(office, "table relocate archive --copies all");
  }

  @Override
  public void check(Session session) throws SQLException {
    Set<String> owed =
        Maps.filterValues(acknowledged, nanos -> !failovers.concerns(nanos, nanos)).keySet();
    assertThat(Sets.difference(owed, Set.copyOf(session.run("SELECT id FROM archive"))))
        .as("archived rows that have vanished")
        .isEmpty();
  }
}
