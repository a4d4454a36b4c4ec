package dev.isochrone.chaos.world.application;

import dev.isochrone.model.Region;
import java.sql.SQLException;

/** A part of the application: its tables, its requests, and what must hold for them. */
public interface Workload {
  /** Creates the tables in a healthy cluster. */
  void create(Session session) throws SQLException;

  /** Sends one random request, and checks its answer. Sessions call this concurrently. */
  void play(Session session) throws SQLException;

  /** Lets a short fault happen, during an operation on the tables if the workload has one. */
  default void operateDuring(Region office, Runnable fault) {
    fault.run();
  }

  /** Checks the tables, after all sessions have ended and the cluster is healthy. */
  void check(Session session) throws SQLException;

  /**
   * Does what the manual asks of a user after faults, before the {@link #check}. Each request has
   * its own time limit, because their number grows with the damage.
   */
  default void repair(Session session) {}
}
