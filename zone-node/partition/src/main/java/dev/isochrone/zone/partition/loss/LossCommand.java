package dev.isochrone.zone.partition.loss;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.Change;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.Command;
import dev.isochrone.zone.partition.CommandCodec;
import dev.isochrone.zone.partition.CommandKind;
import dev.isochrone.zone.store.record.Lineage;
import java.util.List;

/**
 * Commands that detect and repair a <b>loss</b>: a partition has started from older disks, and
 * lacks changes that it had already sent to other regions. For example, its outbox now ends at
 * change 80, but us-east has applied it up to 100.
 *
 * <p>A <b>position</b> is the number by which peers know a change of the outbox. A loss is named by
 * the position of the peer that has revealed it, here 100.
 *
 * <p>A <b>gap</b> is a span of time in which the log has closed no timestamp, for example because
 * it was stopped; see {@link TimeGaps}. A peer's frontier is always a time that the log once
 * closed, so a frontier inside a gap reveals a loss. A gap is <b>unverified</b> until the frontiers
 * of all peers have been compared with it.
 *
 * <p>{@code Started} and {@code Unverified} keep the list of unverified gaps. {@code ChangesLost}
 * or {@code RolledBack} records a loss. {@code Restore} brings rows back from other regions, and
 * {@code EndRestore} then ends the loss. With {@code AcceptLoss}, an operator lets the partition go
 * on.
 */
public sealed interface LossCommand extends Command {

  List<CommandKind> KINDS =
      List.of(
          ChangesLost.KIND,
          AcceptLoss.KIND,
          RolledBack.KIND,
          Started.KIND,
          Unverified.KIND,
          Restore.KIND,
          EndRestore.KIND);

  /** Calls the method of the handler that applies this command. */
  ApplyResult applyTo(LossHandler handler);

  /**
   * Records that a peer region has applied changes of this partition that the leader could not find
   * in the outbox, because the partition lost them.
   *
   * @param position the peer's position
   * @param replaced whether the outbox has another change at that position. Otherwise the outbox
   *     ends before it, which apply verifies, because the leader may not have applied its whole log
   *     yet
   */
  record ChangesLost(Origin peer, long position, boolean replaced) implements LossCommand {

    private static final CommandKind KIND =
        new CommandKind(
            16,
            "changes_lost",
            in ->
                new ChangesLost(
                    in.origin(),
                    in.nonNegativeLong("position"),
                    CommandCodec.flag("replaced", in.u8())));

    @Override
    public Bytes encode() {
      ByteWriter body = new ByteWriter().origin(peer).u64(position);
      return KIND.frame(body.u8(replaced ? 1 : 0));
    }

    @Override
    public ApplyResult applyTo(LossHandler handler) {
      return handler.changesLost(this);
    }
  }

  /**
   * Continues after a loss, on behalf of an operator.
   *
   * @param position the position of the loss, so that a repeated request can't accept a later one;
   *     {@link #OF_PEER} if a peer lost changes that the outbox no longer has
   */
  record AcceptLoss(long position) implements LossCommand {

    private static final CommandKind KIND =
        new CommandKind(17, "accept_loss", in -> new AcceptLoss(in.nonNegativeLong("position")));

    public static final long OF_PEER = 0;

    @Override
    public Bytes encode() {
      return KIND.frame(new ByteWriter().u64(position));
    }

    @Override
    public ApplyResult applyTo(LossHandler handler) {
      return handler.acceptLoss(this);
    }
  }

  /**
   * Records that a peer has a frontier that this log never closed, so this log's disks went back.
   */
  record RolledBack(Lineage.Loss loss) implements LossCommand {

    private static final CommandKind KIND = new CommandKind(86, "rolled_back", RolledBack::read);

    @Override
    public Bytes encode() {
      ByteWriter out = new ByteWriter().origin(loss.peer()).u64(loss.position());
      out.hlc(loss.since()).u8(loss.isTooOld() ? 1 : 0);
      return KIND.frame(out.hlc(loss.skipped().after()).hlc(loss.skipped().before()));
    }

    private static RolledBack read(ByteReader in) throws FormatException {
      return new RolledBack(
          new Lineage.Loss(
              in.origin(),
              in.nonNegativeLong("position"),
              in.hlc(),
              CommandCodec.flag("too old", in.u8()),
              new Lineage.Skipped(in.hlc(), in.hlc())));
    }

    @Override
    public ApplyResult applyTo(LossHandler handler) {
      return handler.rolledBack(this);
    }
  }

  /**
   * Names the time at which the leader's replica was opened. If that time lies between the log's
   * previous closed timestamp and this entry's, the log has been stopped. Apply then records that
   * span as an unverified gap.
   */
  record Started(HlcTimestamp at) implements LossCommand {

    private static final CommandKind KIND =
        new CommandKind(114, "started", in -> new Started(in.hlc()));

    @Override
    public Bytes encode() {
      return KIND.frame(new ByteWriter().hlc(at));
    }

    @Override
    public ApplyResult applyTo(LossHandler handler) {
      return handler.started(this);
    }
  }

  /**
   * Sets the list of gaps that some peer has yet to be compared with; empty once all peers were.
   */
  record Unverified(List<Lineage.Gap> gaps) implements LossCommand {

    private static final CommandKind KIND =
        new CommandKind(110, "unverified", in -> new Unverified(Lineage.Gap.read(in)));

    public Unverified {
      gaps = List.copyOf(gaps);
    }

    @Override
    public Bytes encode() {
      return KIND.frame(Lineage.Gap.write(new ByteWriter(), gaps));
    }

    @Override
    public ApplyResult applyTo(LossHandler handler) {
      return handler.unverified(this);
    }
  }

  /** Merges rows that another region has, and that the loss at this position may have taken. */
  record Restore(long position, List<Change> changes) implements LossCommand {

    private static final CommandKind KIND = new CommandKind(87, "restore", Restore::read);

    public Restore {
      changes = List.copyOf(changes);
    }

    @Override
    public Bytes encode() {
      ByteWriter out = new ByteWriter(256).u64(position).varint(changes.size());
      for (Change change : changes) {
        out.u8(change.kind() == Change.Kind.CONFLICT_COPY ? 1 : 0)
            .bytes(change.key().bytes())
            .bytes(change.record());
      }
      return KIND.frame(out);
    }

    private static Restore read(ByteReader in) throws FormatException {
      return new Restore(in.nonNegativeLong("position"), in.list(3, Restore::readChange));
    }

    private static Change readChange(ByteReader in) throws FormatException {
      Change.Kind kind =
          CommandCodec.flag("conflict", in.u8()) ? Change.Kind.CONFLICT_COPY : Change.Kind.COPY;
      // These changes come from no outbox, so their sequence is not stored, and 1 fills its place.
      return new Change(1, kind, StoredKey.decode(in.bytes()), in.bytes());
    }

    @Override
    public ApplyResult applyTo(LossHandler handler) {
      return handler.restore(this);
    }
  }

  /**
   * Ends the loss at this position. Every peer gets a copy of all rows, because it may lack some
   * that came back from another peer.
   *
   * @param layoutVersion the layout version of the slots that were restored. The command has no
   *     effect if a merge of partitions has added other slots since
   */
  record EndRestore(long position, long layoutVersion) implements LossCommand {

    private static final CommandKind KIND =
        new CommandKind(
            88,
            "end_restore",
            in ->
                new EndRestore(
                    in.nonNegativeLong("position"), in.nonNegativeLong("layout version")));

    @Override
    public Bytes encode() {
      return KIND.frame(new ByteWriter().u64(position).u64(layoutVersion));
    }

    @Override
    public ApplyResult applyTo(LossHandler handler) {
      return handler.endRestore(this);
    }
  }
}
