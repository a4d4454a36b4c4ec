package dev.isochrone.consensus.ratis;

import java.lang.reflect.Field;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.AwaitForSignal;

/**
 * The signal that tells a member's apply thread about committed entries. Ratis 3.3.0 keeps it to
 * itself, so this class uses reflection.
 */
final class ApplySignal {
  private static final Field STATE = RatisInternals.field("RaftServerImpl", "state");
  private static final Field UPDATER = RatisInternals.field("ServerState", "stateMachineUpdater");
  private static final Field SIGNAL = RatisInternals.field("StateMachineUpdater", "awaitForSignal");

  private ApplySignal() {}

  /**
   * Gives a started member another signal. If its thread waits for the old signal, it continues
   * within 100 ms.
   */
  static void replace(RaftServer.Division member, AwaitForSignal signal) {
    try {
      Object updater = ((Supplier<?>) UPDATER.get(STATE.get(member))).get();
      SIGNAL.set(updater, signal);
    } catch (IllegalAccessException e) {
      throw new LinkageError("this JVM does not allow changing " + SIGNAL, e);
    }
  }
}
