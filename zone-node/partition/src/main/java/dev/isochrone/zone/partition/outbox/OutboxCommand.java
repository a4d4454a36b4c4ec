package dev.isochrone.zone.partition.outbox;

import dev.isochrone.model.Origin;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.Command;
import dev.isochrone.zone.partition.CommandCodec;
import dev.isochrone.zone.partition.CommandKind;
import java.util.List;

/** Commands that record what peer regions have, and send rows that they lack. */
public sealed interface OutboxCommand extends Command {

  List<CommandKind> KINDS =
      List.of(PeerAcked.KIND, Pause.KIND, PeerBehind.KIND, BeginCopy.KIND, Copy.KIND, Resend.KIND);

  /** Calls the method of the handler that applies this command. */
  ApplyResult applyTo(OutboxHandler handler);

  /**
   * Records that a peer region has applied this partition's outbox up to and including {@code
   * sequence}.
   */
  record PeerAcked(Origin peer, long sequence) implements OutboxCommand {

    private static final CommandKind KIND =
        new CommandKind(
            3, "peer_acked", in -> new PeerAcked(in.origin(), in.nonNegativeLong("sequence")));

    @Override
    public Bytes encode() {
      return KIND.frame(new ByteWriter().origin(peer).u64(sequence));
    }

    @Override
    public ApplyResult applyTo(OutboxHandler handler) {
      return handler.peerAcked(this);
    }
  }

  /**
   * Pauses or resumes replication to a peer, on behalf of an operator. It is in the log so that it
   * still applies after a leader change.
   */
  record Pause(Origin peer, boolean paused) implements OutboxCommand {

    private static final CommandKind KIND =
        new CommandKind(
            15, "pause", in -> new Pause(in.origin(), CommandCodec.flag("paused", in.u8())));

    @Override
    public Bytes encode() {
      return KIND.frame(new ByteWriter().origin(peer).u8(paused ? 1 : 0));
    }

    @Override
    public ApplyResult applyTo(OutboxHandler handler) {
      return handler.pause(this);
    }
  }

  /**
   * The outbox keeps nothing for this peer from now on, because it is away for too long. A region
   * that the log does not know yet becomes a peer.
   */
  record PeerBehind(Origin peer) implements OutboxCommand {

    private static final CommandKind KIND =
        new CommandKind(13, "peer_behind", in -> new PeerBehind(in.origin()));

    @Override
    public Bytes encode() {
      return KIND.frame(new ByteWriter().origin(peer));
    }

    @Override
    public ApplyResult applyTo(OutboxHandler handler) {
      return handler.peerBehind(this);
    }
  }

  /**
   * Begins a copy of all rows for a peer that lacks changes which were already trimmed from the
   * outbox. The rows travel through the outbox, and the peer gets no closed timestamp until it has
   * all of them. A copy is named by its begin: the outbox's last sequence at that moment.
   *
   * @param former the begin of the copy that this one replaces, or {@link #NONE}. If the peer has
   *     another copy, this command has no effect, because several links may report the same gap
   */
  record BeginCopy(Origin peer, long former) implements OutboxCommand {

    private static final CommandKind KIND =
        new CommandKind(
            24,
            "begin_copy",
            in -> new BeginCopy(in.origin(), in.nonNegativeLong("former copy") - 1));

    public static final long NONE = -1;

    @Override
    public Bytes encode() {
      return KIND.frame(new ByteWriter().origin(peer).u64(former + 1));
    }

    @Override
    public ApplyResult applyTo(OutboxHandler handler) {
      return handler.beginCopy(this);
    }
  }

  /**
   * Appends the present versions of some rows to the outbox, for a peer that gets a copy of all
   * rows. Such a copy goes through the rows in key order, one step for each command. The command
   * has no effect if the peer has another copy, or its copy has not come exactly to the key at
   * which the step begins.
   *
   * @param begin names the copy; see {@code BeginCopy}
   */
  record Copy(Origin peer, long begin, RowStep step) implements OutboxCommand {

    private static final CommandKind KIND =
        new CommandKind(
            25,
            "copy",
            in -> new Copy(in.origin(), in.nonNegativeLong("begin of a copy"), RowStep.read(in)));

    @Override
    public Bytes encode() {
      return KIND.frame(step.write(new ByteWriter(256).origin(peer).u64(begin)));
    }

    @Override
    public ApplyResult applyTo(OutboxHandler handler) {
      return handler.copy(this);
    }
  }

  /**
   * Appends a multi-master row to the outbox as it is, because a peer lacks one of its versions.
   */
  record Resend(StoredKey key) implements OutboxCommand {

    private static final CommandKind KIND =
        new CommandKind(28, "resend", in -> new Resend(StoredKey.decode(in.bytes())));

    @Override
    public Bytes encode() {
      return KIND.frame(new ByteWriter().bytes(key.bytes()));
    }

    @Override
    public ApplyResult applyTo(OutboxHandler handler) {
      return handler.resend(this);
    }
  }
}
