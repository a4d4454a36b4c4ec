package dev.isochrone.zone.partition.transaction;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.Command;
import dev.isochrone.zone.partition.CommandKind;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.partition.rows.MutationCodec;
import java.util.List;
import java.util.Optional;

/**
 * The commands of two-phase commit. One participant is the <b>primary</b>. It prepares first, and
 * its COMMIT is the transaction's. So a transaction that its primary does not know has ended: it
 * was aborted, or all participants have its writes.
 *
 * <pre>
 *   state      where     entered by  left by
 *   prepared   any       PREPARE     DECIDE; at the primary, COMMIT
 *   committed  primary   COMMIT      FORGET, once all others have decided
 * </pre>
 */
public sealed interface TransactionCommand extends Command {
  List<CommandKind> KINDS = List.of(Prepare.KIND, Decide.KIND, Mark.KIND, Commit.KIND, Forget.KIND);

  /** Calls the method of the handler that applies this command. */
  ApplyResult applyTo(TransactionHandler handler);

  /**
   * Validates and locks rows and ranges, and keeps the writes until the transaction is decided. It
   * is never sent again after an unknown outcome.
   *
   * @param part numbers the prepares of one transaction in one partition, from 0
   */
  record Prepare(
      TransactionId id,
      int part,
      OriginPartition primary,
      List<Mutation> mutations,
      List<LockedRange> ranges)
      implements TransactionCommand {
    private static final CommandKind KIND = new CommandKind(10, "prepare", Prepare::read);

    /** The size of a part with several mutations or ranges. It is stored as one record. */
    public static final int BYTES_MAX = 512 << 10;

    public Prepare {
      mutations = List.copyOf(mutations);
      ranges = List.copyOf(ranges);
    }

    @Override
    public boolean usesTimestamp() {
      return true;
    }

    @Override
    public Bytes encode() {
      ByteWriter out = primary.write(id.write(new ByteWriter(256)).u16(part));
      MutationCodec.write(out, mutations).varint(ranges.size());
      ranges.forEach(range -> range.write(out));
      return KIND.frame(out);
    }

    private static Prepare read(ByteReader in) throws FormatException {
      return new Prepare(
          TransactionId.read(in),
          in.u16(),
          OriginPartition.read(in),
          MutationCodec.read(in),
          in.list(6, LockedRange::read));
    }

    @Override
    public ApplyResult applyTo(TransactionHandler handler) {
      return handler.prepare(this);
    }
  }

  /**
   * Commits a transaction at its primary, unless it was aborted there. The command's timestamp is
   * the <b>commit time</b>.
   *
   * @param parts the number of the primary's prepares
   * @param after the latest time of all prepares
   * @param others the other participants, for which the primary keeps the verdict
   */
  record Commit(TransactionId id, int parts, HlcTimestamp after, List<OriginPartition> others)
      implements TransactionCommand {
    private static final CommandKind KIND = new CommandKind(37, "commit", Commit::read);

    public Commit {
      others = List.copyOf(others);
    }

    @Override
    public boolean usesTimestamp() {
      return true;
    }

    @Override
    public Bytes encode() {
      ByteWriter out = id.write(new ByteWriter()).u16(parts).hlc(after).varint(others.size());
      others.forEach(other -> other.write(out));
      return KIND.frame(out);
    }

    private static Commit read(ByteReader in) throws FormatException {
      return new Commit(
          TransactionId.read(in), in.u16(), in.hlc(), in.list(8, OriginPartition::read));
    }

    @Override
    public ApplyResult applyTo(TransactionHandler handler) {
      return handler.commit(this);
    }
  }

  /**
   * Ends the prepares of a transaction, if there are any.
   *
   * @param committedAt the commit time; empty drops the writes
   */
  record Decide(TransactionId id, Optional<HlcTimestamp> committedAt)
      implements TransactionCommand {
    private static final CommandKind KIND = new CommandKind(11, "decide", Decide::read);

    public static Decide abort(TransactionId id) {
      return new Decide(id, Optional.empty());
    }

    @Override
    public boolean usesTimestamp() {
      return true;
    }

    @Override
    public Bytes encode() {
      ByteWriter out = id.write(new ByteWriter());
      committedAt.ifPresent(out::hlc);
      return KIND.frame(out);
    }

    private static Decide read(ByteReader in) throws FormatException {
      return new Decide(
          TransactionId.read(in), in.remaining() == 0 ? Optional.empty() : Optional.of(in.hlc()));
    }

    @Override
    public ApplyResult applyTo(TransactionHandler handler) {
      return handler.decide(this);
    }
  }

  /** Removes a verdict that all participants have followed. */
  record Forget(TransactionId id) implements TransactionCommand {
    private static final CommandKind KIND =
        new CommandKind(38, "forget", in -> new Forget(TransactionId.read(in)));

    @Override
    public Bytes encode() {
      return KIND.frame(id.write(new ByteWriter()));
    }

    @Override
    public ApplyResult applyTo(TransactionHandler handler) {
      return handler.forget(this);
    }
  }

  /**
   * Does nothing. Its entry closes the leader's time, so that no later leader writes below a
   * snapshot.
   */
  record Mark() implements TransactionCommand {
    private static final CommandKind KIND = new CommandKind(12, "mark", in -> new Mark());

    @Override
    public Bytes encode() {
      return KIND.frame(new ByteWriter());
    }

    @Override
    public ApplyResult applyTo(TransactionHandler handler) {
      return ApplyResult.Acknowledged.NOTED;
    }
  }
}
