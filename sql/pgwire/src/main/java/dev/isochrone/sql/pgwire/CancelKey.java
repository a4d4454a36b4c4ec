package dev.isochrone.sql.pgwire;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;

/**
 * Names a connection in a request to cancel. A load balancer may send that request to any node, so
 * the process id begins with a hash of the name of the connection's node.
 */
public record CancelKey(int pid, int secret) {
  private static final int NUMBER_BITS = 20;
  private static final int NODE_HASHES = 1 << (Integer.SIZE - 1 - NUMBER_BITS);

  private static final int NUMBER_MAX = (1 << NUMBER_BITS) - 1;

  /**
   * Supplies the process ids of a node in a cycle. Thread-safe.
   *
   * @param random where the cycle begins, so that a restarted node, or one with the same hash, has
   *     other ids
   */
  public static IntSupplier pidsOf(String node, long random) {
    AtomicInteger number = new AtomicInteger(Math.floorMod(random, NUMBER_MAX));
    return () -> (hash(node) << NUMBER_BITS) | number.updateAndGet(last -> last % NUMBER_MAX + 1);
  }

  /** Whether a process id may belong to this node. Several nodes can have the same hash. */
  public static boolean canBeOf(int pid, String node) {
    return pid >>> NUMBER_BITS == hash(node);
  }

  private static int hash(String node) {
    return Math.floorMod(node.hashCode(), NODE_HASHES);
  }

  @Override
  public String toString() {
    return "the key of process " + pid;
  }
}
