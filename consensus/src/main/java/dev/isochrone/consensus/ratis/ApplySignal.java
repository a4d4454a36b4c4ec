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
  private static final Field STATE = field("RaftServerImpl", "state");
  private static final Field UPDATER = field("ServerState", "stateMachineUpdater");
  private static final Field SIGNAL = field("StateMachineUpdater", "awaitForSignal");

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

  private static Field field(String type, String name) {
    try {
      Field field = Class.forName("org.apache.ratis.server.impl." + type).getDeclaredField(name);
      field.setAccessible(true);
      return field;
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this version of Ratis has no " + type + "." + name, e);
    }
  }
}
