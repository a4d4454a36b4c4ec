package dev.isochrone.model.row;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.FormatException;
import java.util.Comparator;

/**
 * Names a transaction, and the node that coordinates it. Older transactions sort first.
 *
 * @param began a reading of the node's hybrid clock. That clock never gives the same reading twice,
 *     so the id is unique
 * @param origin the node's region
 */
public record TransactionId(HlcTimestamp began, Origin origin, NodeId node)
    implements Comparable<TransactionId> {
  private static final Comparator<TransactionId> ORDER =
      Comparator.comparing(TransactionId::began)
          .thenComparing(TransactionId::origin)
          .thenComparing(TransactionId::node);

  public ByteWriter write(ByteWriter out) {
    return out.hlc(began).origin(origin).string(node.name());
  }

  public static TransactionId read(ByteReader in) throws FormatException {
    try {
      return new TransactionId(in.hlc(), in.origin(), new NodeId(in.string()));
    } catch (IllegalArgumentException e) {
      throw FormatException.malformed("transaction id: " + e.getMessage());
    }
  }

  /**
   * What each row version records as the reason for its write, if this transaction commits in two
   * phases: the commit time and this id.
   */
  public RowVersion.CauseOf committedAt(HlcTimestamp time) {
    return new RowVersion.CauseOf(Cause.TRANSACTION, write(new ByteWriter().hlc(time)).toBytes());
  }

  @Override
  public int compareTo(TransactionId other) {
    return ORDER.compare(this, other);
  }

  @Override
  public String toString() {
    return node + "/" + began;
  }
}
