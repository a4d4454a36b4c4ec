package dev.isochrone.client;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import java.util.List;

/**
 * The keys that encrypt the disks of a region.
 *
 * @param version counts the changes of these keys; 0 if the region has none
 * @param wrappingKey the URI of the key with which these keys are themselves encrypted; empty if
 *     the region has none
 * @param keys the numbers of the keys, ascending
 * @param primary the number of the key that encrypts new bytes, unrelated to a table's primary key;
 *     0 if they are written in plaintext
 */
public record EncryptionStatus(
    Region region,
    long version,
    String wrappingKey,
    List<Integer> keys,
    int primary,
    List<Node> nodes) {

  public EncryptionStatus {
    keys = List.copyOf(keys);
    nodes = List.copyOf(nodes);
  }

  /**
   * The keys of a node. If it does not answer, only its id and the problem are known.
   *
   * @param version of the keys that it has stored and unwrapped
   * @param primary the key with which it writes; 0 for plaintext
   * @param oldest its disk may have bytes under this key and later ones; 0: also rows in plaintext
   * @param problem why it lacks the newest keys or can no longer unwrap them, for people; empty if
   *     nothing failed
   * @param hasPlainRowKeys whether its disk may have row keys and indexed values in plaintext
   */
  public record Node(
      NodeId id,
      boolean isAnswering,
      long version,
      int primary,
      int oldest,
      String problem,
      boolean hasPlainRowKeys) {
    /** A node whose disk may have row keys in plaintext. */
    public Node(
        NodeId id, boolean isAnswering, long version, int primary, int oldest, String problem) {
      this(id, isAnswering, version, primary, oldest, problem, /* hasPlainRowKeys= */ true);
    }
  }
}
