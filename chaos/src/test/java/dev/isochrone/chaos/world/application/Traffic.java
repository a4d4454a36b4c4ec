package dev.isochrone.chaos.world.application;

import dev.isochrone.chaos.world.cluster.Draws;
import dev.isochrone.chaos.world.cluster.Patience;
import dev.isochrone.chaos.world.machine.Machine;
import dev.isochrone.chaos.world.machine.Program;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.IntFunction;

/**
 * The requests of one region's application. They arrive at a steady rate, so some go on while
 * others wait for a region that is away.
 */
public final class Traffic {
  private static final Duration PAUSE_MAX = Duration.ofMillis(400);
  private static final int SESSIONS_MAX = 20;

  private final Program program;
  private final IntFunction<Session> newSession;
  private final Request request;
  private final Deque<Session> idle = new ArrayDeque<>();
  private int sessions;
  private boolean isStopped;

  /** Sends one random request. */
  @FunctionalInterface
  public interface Request {
    void play(Session session) throws SQLException;
  }

  /** Starts the application on a machine. */
  public Traffic(Machine machine, IntFunction<Session> newSession, Request request) {
    this.newSession = newSession;
    this.request = request;
    this.program = machine.run(this::arrive);
  }

  private void arrive() {
    while (!isStopped) {
      if (idle.isEmpty() && sessions < SESSIONS_MAX) {
        idle.push(newSession.apply(sessions++));
      }
      if (!idle.isEmpty()) {
        Session session = idle.pop();
        Thread _ = program.start("request", () -> serve(session));
      }
      Draws.pause(PAUSE_MAX);
    }
  }

  private void serve(Session session) {
    var _ = session.attempt(() -> request.play(session));
    idle.push(session);
  }

  public void stop() {
    isStopped = true;
  }

  /** Waits for the last requests, and closes the sessions. */
  public void awaitEnd() {
    Patience.await("the last requests of " + program, () -> idle.size() == sessions);
    idle.forEach(Session::close);
  }
}
