package dev.isochrone.zone.partition.replica;

import dev.isochrone.consensus.Proposal;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.server.encryption.Keyring;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.Command;
import dev.isochrone.zone.partition.state.LogEntry;
import dev.isochrone.zone.partition.state.LogEntryCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The commands that the leader proposes as one log entry, with their encoded bytes and the futures
 * of their callers.
 *
 * <p>Several partitions can share a log. A <b>joint write</b> commits a transaction in several of
 * them with one entry, which each of them applies in turn. The leader checks its conditions before
 * it proposes the entry. If a check no longer holds when the entry is appended, the entry becomes
 * <b>void</b>, and has no effect.
 */
final class ProposalBatch implements Proposal {
  private final List<Pending> pending;
  private final List<Command> commands;
  private byte[] entry;
  private boolean isShared;

  /** The partitions of its joint writes. A batch has only such commands, or none. */
  private final Set<Integer> sharers = new TreeSet<>();

  /** How many partitions have applied the entry. */
  private int appliedCount;

  private boolean isVoid;
  private volatile boolean isVisible;
  private volatile @Nullable LogEntry logEntry;

  /**
   * A queued command.
   *
   * @param deadline the command is not proposed after this deadline; null means no deadline
   * @param reply completed with the command's result
   */
  record Pending(
      Command command,
      Bytes bytes,
      @Nullable TimeLimit deadline,
      CompletableFuture<ApplyResult> reply) {

    boolean isExpired() {
      return deadline != null && deadline.isExpired();
    }
  }

  ProposalBatch(List<Pending> pending) {
    this.pending = List.copyOf(pending);
    List<Command> commands = new ArrayList<>(pending.size());
    List<Bytes> bytes = new ArrayList<>(pending.size());
    for (Pending next : pending) {
      commands.add(next.command());
      bytes.add(next.bytes());
      if (next.command() instanceof JointWrites.Checked joint) {
        sharers.addAll(joint.partitions());
      }
    }
    this.commands = List.copyOf(commands);
    this.entry = LogEntryCodec.encode(bytes);
  }

  /**
   * A batch that several partitions of one log propose, so that the log stores it once. They share
   * its array of bytes, and each of them writes its own, later timestamps into that array and into
   * {@link #logEntry}. The log copies the array at some point, and only the timestamps in that copy
   * count. {@link #logEntry} may have later ones, so apply must decode the logged bytes instead.
   */
  static ProposalBatch shared(Command command) {
    ProposalBatch batch =
        new ProposalBatch(
            List.of(new Pending(command, command.encode(), null, new CompletableFuture<>())));
    batch.isShared = true;
    return batch;
  }

  /** Whether several partitions apply the entry, so that apply must decode the logged bytes. */
  boolean isShared() {
    return isShared || isJoint();
  }

  boolean isJoint() {
    return !sharers.isEmpty();
  }

  @Override
  public Set<Integer> sharers() {
    return sharers;
  }

  /**
   * Gives the entry the lowest timestamp, so that all partitions refuse it. Call it while the entry
   * is appended.
   */
  void setVoid() {
    setTimestamps(HlcTimestamp.MIN, HlcTimestamp.MIN);
    isVoid = true;
  }

  /**
   * Notes that a partition begins to apply the batch's joint writes. From then on, reads wait at
   * the partitions that have yet to apply them, so that no read sees only a part of a transaction.
   */
  void setVisible() {
    isVisible = !isVoid;
  }

  boolean isVisible() {
    return isVisible;
  }

  @Override
  public byte[] entry() {
    return entry;
  }

  /**
   * Encrypts the entry with the keyring's key for new bytes, if it has one. Called once, before the
   * batch is proposed.
   */
  ProposalBatch encrypt(Keyring keys) {
    keys.primary().ifPresent(key -> entry = LogEntryCodec.encrypt(entry, key));
    return this;
  }

  /** Whether peers receive this entry's closed timestamp; see {@link LogEntry#isAnnounced()}. */
  boolean isAnnounced() {
    return LogEntry.isAnnounced(commands);
  }

  List<Command> commands() {
    return commands;
  }

  /**
   * Sets the entry's timestamps, in its bytes and in {@link #logEntry}. Called by the thread that
   * appends to the log; the log passes the batch on to the apply thread.
   */
  void setTimestamps(HlcTimestamp at, HlcTimestamp closed) {
    if (!isVoid) {
      LogEntryCodec.setTimestamps(entry, at, closed);
      logEntry = new LogEntry(at, closed, commands);
    }
  }

  /** The entry with its timestamps. The leader applies it without decoding its own bytes. */
  LogEntry logEntry() {
    if (logEntry == null) {
      throw new IllegalStateException("the batch was applied but never appended");
    }
    return logEntry;
  }

  /**
   * Completes the commands with their results, which are in the order of the commands. Each
   * partition that applies the entry calls this method. For joint writes only the last call
   * completes them, so that no caller gets an answer before all partitions have its rows.
   */
  void complete(List<ApplyResult> results) {
    if (++appliedCount < sharers.size()) {
      return;
    }
    for (int i = 0; i < results.size(); i++) {
      pending.get(i).reply().complete(results.get(i));
    }
  }

  /** Completes the commands that have no result yet with this one. */
  void completeRemaining(Supplier<ApplyResult> reply) {
    pending.forEach(waiting -> waiting.reply().complete(reply.get()));
  }
}
