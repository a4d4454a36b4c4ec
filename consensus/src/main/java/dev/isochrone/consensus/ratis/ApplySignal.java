package dev.isochrone.consensus.ratis;

import java.lang.reflect.Field;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.AwaitForSignal;

/**
 * Replaces the signal that wakes a member's apply thread when entries are committed, because Ratis'
 * own signal can get lost (see {@link LastingSignal}). Ratis 3.3.1 keeps the signal in a private
 * field, so this class uses reflection.
 */
final class ApplySignal {
  private static final Field STATE = RatisInternals.field("RaftServerImpl", "state");
  private static final Field UPDATER = RatisInternals.field("ServerState", "stateMachineUpdater");
  private static final Field SIGNAL = RatisInternals.field("StateMachineUpdater", "awaitForSignal");

  private ApplySignal() {}

  /** Gives a started member another signal. It wakes the thread, which may wait for the old one. */
  static void replace(RaftServer.Division member, AwaitForSignal signal) {
    try {
      Object updater = ((Supplier<?>) UPDATER.get(STATE.get(member))).get();
      AwaitForSignal old = (AwaitForSignal) SIGNAL.get(updater);
      SIGNAL.set(updater, signal);
      old.signal();
    } catch (IllegalAccessException e) {
      throw new LinkageError("this JVM does not allow changing " + SIGNAL, e);
    }
  }
}
