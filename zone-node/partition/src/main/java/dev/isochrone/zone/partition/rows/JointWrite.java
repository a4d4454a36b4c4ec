package dev.isochrone.zone.partition.rows;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Maps;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.SessionSequence;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.CommandKind;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A command of a Raft log that several partitions share. It commits a transaction in some of those
 * partitions without two phases, because all get it in the same entry and with the same time. It
 * needs the format feature {@code JOINT_WRITES}.
 *
 * <p>Apply checks no conditions. Partitions flush separately, so when the log is replayed, no
 * partition can tell what the others have found. Instead, the leader checks the conditions before
 * it logs the command: see {@code JointWrites}.
 *
 * @param session the number of this write in its session, by which a partition recognizes a
 *     repeated write. The partition with the lowest id notes the commit under it; see {@link
 *     #probe}
 * @param shares the encoded mutations by partition id. Each partition decodes only its own
 */
public record JointWrite(
    TransactionId id, SessionSequence session, SortedMap<Integer, Bytes> shares)
    implements RowCommand {
  static final CommandKind KIND = new CommandKind(44, "joint write", JointWrite::read);

  /** Each partition of an entry copies all its commands, so larger commits take two phases. */
  public static final int BYTES_MAX = 128 << 10;

  /** A condition that no row meets. */
  private static final Condition NEVER =
      new Condition.IsVersion(new Version(0, new Stamp(HlcTimestamp.MIN, new Origin(1))));

  public static JointWrite of(
      TransactionId id, SessionSequence session, Map<Integer, List<Mutation>> shares) {
    return new JointWrite(
        id,
        session,
        ImmutableSortedMap.copyOf(
            Maps.transformValues(
                shares, share -> MutationCodec.write(new ByteWriter(256), share).toBytes())));
  }

  /** The mutations of a partition; empty if it has none. */
  public List<Mutation> mutations(int partition) {
    Bytes share = shares.get(partition);
    try {
      return share == null ? List.of() : MutationCodec.read(new ByteReader(share));
    } catch (FormatException e) {
      throw new IllegalStateException("a joint write has a share that can't be decoded", e);
    }
  }

  /**
   * Returns a write to the first partition that finds out whether this command was applied, if its
   * answer was lost. The probe has the same session sequence. If the command was applied, the probe
   * counts as its repetition, and returns its version. Otherwise the probe's condition fails, which
   * uses up the sequence, so that no leader takes the command later.
   */
  public RowCommand.Write probe() {
    Mutation first = mutations(shares.firstKey()).get(0);
    return new RowCommand.Write(
        Optional.of(session), List.of(Mutation.check(first.key(), NEVER, first.routedBy())));
  }

  @Override
  public boolean usesTimestamp() {
    return true;
  }

  @Override
  public Bytes encode() {
    ByteWriter out = Write.writeSession(id.write(new ByteWriter(1024)), Optional.of(session));
    out.varint(shares.size());
    shares.forEach((partition, share) -> out.u16(partition).bytes(share));
    return KIND.frame(out);
  }

  private static JointWrite read(ByteReader in) throws FormatException {
    TransactionId id = TransactionId.read(in);
    Optional<SessionSequence> session = Write.readSession(in);
    SortedMap<Integer, Bytes> shares = new TreeMap<>();
    for (int left = in.count(3); left > 0; left--) {
      shares.put(in.u16(), in.bytes());
    }
    if (session.isEmpty() || shares.isEmpty()) {
      throw FormatException.malformed("a joint write needs a session and a partition");
    }
    return new JointWrite(id, session.get(), shares);
  }

  @Override
  public ApplyResult applyTo(RowHandler handler) {
    return handler.joint(this);
  }
}
