package dev.isochrone.sql.pgwire;

/**
 * Names a connection in a request to cancel. A load balancer may send that request to any node, so
 * the process id begins with a hash of the name of the connection's node.
 */
public record CancelKey(int pid, int secret) {
  private static final int NUMBER_BITS = 20;
  private static final int NODE_HASHES = 1 << (Integer.SIZE - 1 - NUMBER_BITS);

  static final int NUMBER_MAX = (1 << NUMBER_BITS) - 1;

  /** The process id of a node's connection with a number from 1 to {@link #NUMBER_MAX}. */
  static int pidOf(String node, int number) {
    return hash(node) << NUMBER_BITS | number;
  }

  /** Whether this node may have the connection. Several nodes can have one hash. */
  public boolean canBeOf(String node) {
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
