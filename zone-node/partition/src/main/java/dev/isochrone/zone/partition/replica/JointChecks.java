package dev.isochrone.zone.partition.replica;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.request.SessionSequence;
import dev.isochrone.zone.partition.Command;
import dev.isochrone.zone.partition.outbox.OutboxCommand;
import dev.isochrone.zone.partition.rows.AdvanceCursors;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.partition.rows.RowCommand;
import dev.isochrone.zone.partition.transaction.TransactionCommand;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Makes sure that a leader's checks of joint writes are still true when these are appended, for one
 * partition. Thread-safe.
 *
 * <p>A <b>joint write</b> commits a transaction in several partitions of one log with a single
 * entry, and each partition has its <b>share</b> of the rows. The leader checks the conditions of
 * each share beforehand, against the applied state. Other commands can enter the log between that
 * state and the joint write. This class compares the share with each of them, and <b>voids</b> the
 * entry if one could change the result. All partitions refuse a void entry.
 */
final class JointChecks {
  /** The check of this partition's share of a joint write. Close it when the write has ended. */
  final class Check implements AutoCloseable {
    private final SessionSequence session;
    private final List<Mutation> share;
    private final Map<StoredKey, Mutation> byKey;
    private volatile boolean isOutdated;

    private Check(SessionSequence session, List<Mutation> share) {
      this.session = session;
      this.share = share;
      this.byKey = Maps.uniqueIndex(share, Mutation::key);
    }

    boolean isOutdated() {
      return isOutdated;
    }

    private void follow(Command earlier) {
      if (dependsOn(earlier)) {
        isOutdated = true;
      }
    }

    /**
     * Whether a command that precedes the joint write in the log could change the check's result.
     *
     * <ul>
     *   <li>A write, joint or not, could if it uses the same sequence of the session, or writes a
     *       row of the share. A joint write has no {@code Check} here if this partition has no
     *       share in it.
     *   <li>A prepare could if it locks a row of the share. Its ranges are not compared, so any
     *       range counts.
     *   <li>A remote batch could if it changes a row of the share. It also counts if it may have
     *       late writes of a failed region ({@code usesTimestamp}).
     *   <li>A bulk write counts if it is for a table of the share.
     * </ul>
     */
    private boolean dependsOn(Command earlier) {
      return switch (earlier) {
        case JointWrites.Checked joint -> {
          Check other = joint.checks().get(JointChecks.this);
          yield other != null && (other.session.equals(session) || meetsWrites(other.share));
        }
        case RowCommand.Write write ->
            write.session().equals(Optional.of(session)) || meetsWrites(write.mutations());
        case TransactionCommand.Prepare prepare ->
            !prepare.ranges().isEmpty() || Iterables.any(prepare.mutations(), this::meets);
        case RowCommand.Remote remote ->
            remote.usesTimestamp()
                || Iterables.any(
                    remote.batch().changes(), change -> byKey.containsKey(change.key()));
        case RowCommand.Bulk bulk -> {
          int table = bulk.block().firstKey().tableId();
          yield Iterables.any(share, own -> own.key().tableId() == table);
        }
        case null, default -> !HARMLESS.contains(earlier.getClass());
      };
    }

    private boolean meetsWrites(List<Mutation> others) {
      return Iterables.any(others, other -> !other.isCheck() && meets(other));
    }

    /**
     * Whether another mutation conflicts with the share's mutation of the same row. If the other
     * one is only a check, it is part of a prepare, and locks the row against writes. So it
     * conflicts unless the share only checks the row too. If the other one is a write, it conflicts
     * with any mutation, with one exception: a {@code KEY_CHECK} only needs the key to exist, and
     * so conflicts only with a write that removes the key.
     */
    private boolean meets(Mutation other) {
      Mutation own = byKey.get(other.key());
      return own != null
          && (other.isCheck()
              ? !own.isCheck()
              : own.effect() != Mutation.Effect.KEY_CHECK || other.removesKey());
    }

    @Override
    public void close() {
      synchronized (JointChecks.this) {
        open.remove(this);
      }
    }
  }

  /**
   * Commands that can't outdate a check: they change no rules, and only rows that a prepare has
   * locked. Any other command might.
   */
  private static final Set<Class<? extends Command>> HARMLESS =
      Set.of(
          AdvanceCursors.class,
          OutboxCommand.PeerAcked.class,
          TransactionCommand.Mark.class,
          TransactionCommand.Commit.class,
          TransactionCommand.Decide.class,
          TransactionCommand.Intent.class,
          TransactionCommand.Forget.class);

  /**
   * An entry that this leader has appended and not applied yet, with the last time that this
   * partition has given it.
   */
  private record Appended(ProposalBatch batch, HlcTimestamp end) {}

  private final Queue<Appended> unapplied = new ConcurrentLinkedQueue<>();

  /** The checks that have begun, and whose joint writes are not appended yet. */
  @GuardedBy("this") private final Set<Check> open = new HashSet<>();

  /**
   * Begins a check, and compares it with the unapplied entries. Call it before reading the state.
   */
  synchronized Check begin(SessionSequence session, List<Mutation> share) {
    Check check = new Check(session, share);
    unapplied.forEach(entry -> entry.batch().commands().forEach(check::follow));
    open.add(check);
    return check;
  }

  /** Voids the joint writes that are checked, and not yet appended. */
  synchronized void outdateAll() {
    open.forEach(check -> check.isOutdated = true);
  }

  /**
   * Voids the batch if one of its checks is outdated, and compares the open checks with its
   * commands. Call it in log order, with the last time that this partition has given the batch.
   */
  synchronized void onAppend(ProposalBatch batch, HlcTimestamp end) {
    for (Command command : batch.commands()) {
      Check own = command instanceof JointWrites.Checked joint ? joint.checks().get(this) : null;
      // A check that is no longer open has been closed or appended before. It was not compared with
      // the commands since then, so it counts as outdated.
      if (own != null && (!open.remove(own) || own.isOutdated)) {
        batch.setVoid();
      }
      open.forEach(check -> check.follow(command));
    }
    unapplied.add(new Appended(batch, end));
  }

  /**
   * Notes that a joint write becomes visible. Call it before the state shows the entry with this
   * time.
   */
  void beforeApply(HlcTimestamp at) {
    for (Appended entry : unapplied) {
      if (entry.batch().isJoint() && at.equals(entry.batch().logEntry().at())) {
        entry.batch().setVisible();
      }
    }
  }

  /**
   * Forgets the appended entries up to the state's last time, which are applied or will never be.
   */
  void afterApply(HlcTimestamp last) {
    while (!unapplied.isEmpty() && !unapplied.element().end().isAfter(last)) {
      unapplied.remove();
    }
  }

  /**
   * Whether another partition may show a joint write that this one has yet to apply. Reads of this
   * partition then wait, so that none sees only a part of the transaction.
   */
  boolean isBehind() {
    return !unapplied.isEmpty() && Iterables.any(unapplied, entry -> entry.batch().isVisible());
  }
}
