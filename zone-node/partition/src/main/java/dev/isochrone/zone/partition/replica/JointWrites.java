package dev.isochrone.zone.partition.replica;

import com.google.common.collect.Iterables;
import dev.isochrone.consensus.GroupId;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.Command;
import dev.isochrone.zone.partition.rows.JointWrite;
import dev.isochrone.zone.partition.rows.Mutation;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Commits transactions in several partitions of one log with a single entry, on the leader of that
 * log. Such an entry is a <b>joint write</b>, and saves the two phases of a commit. Each partition
 * has a <b>share</b> of its rows. Apply checks no conditions of these rows, so the leader checks
 * them before. Thread-safe.
 *
 * <ol>
 *   <li>Each partition checks its share against its applied state.
 *   <li>The {@link JointWrite} waits in a queue for the whole log, so that several share an entry.
 *   <li>Other commands can enter the log meanwhile. When the log appends that entry, {@link
 *       JointChecks} knows whether the checks still hold. If one does not, or the leader has
 *       changed, the entry is void: it gets the lowest timestamp, so that every partition refuses
 *       it. Row locks make that rare.
 *   <li>The partitions apply the entry one after another. Meanwhile, strong reads of those that are
 *       behind wait.
 * </ol>
 */
public final class JointWrites {
  /**
   * At most 2 entries are in flight, 1,024 writes or 16 MiB wait, and 256 writes share an entry.
   */
  private static final GroupCommit.Limits LIMITS =
      new GroupCommit.Limits(2, 1_024, 16L << 20, 256, 2 * JointWrite.BYTES_MAX);

  /** A joint write on its way through the leader's queue. */
  public static final class Checked implements Command, AutoCloseable {
    private final JointWrite write;
    private final PartitionReplica first;
    private final IdentityHashMap<JointChecks, JointChecks.Check> checks = new IdentityHashMap<>();

    /** Begins a write whose first partition has this leader. */
    public Checked(JointWrite write, PartitionReplica first) {
      this.write = write;
      this.first = first;
    }

    /**
     * Checks the share of a partition, and returns a refusal if the write can't be logged. Waits
     * for the disk, and for an entry that is being applied.
     *
     * <p>A partition in another log than the first one can't take part. Nor can a partition that
     * has yet to log the command with which its first entry after a start must begin ({@code
     * unloggedStart}).
     */
    public Optional<Refusal> check(PartitionReplica leader, List<Mutation> share) {
      PartitionStateMachine state = leader.stateMachine();
      // The check must begin before `validate` reads the state. From here on, it is compared with
      // each command that this state may lack.
      checks.put(state.jointChecks(), state.jointChecks().begin(write.session(), share));
      if (!leader.groupId().equals(first.groupId()) || leader.unloggedStart().isPresent()) {
        return Optional.of(VOID);
      }
      // A share that stores no document only deletes or checks rows, so it may use a full disk.
      return leader
          .checkWritable(share.stream().allMatch(mutation -> mutation.document().isEmpty()))
          .or(() -> state.validate(write.session(), share));
    }

    Set<Integer> partitions() {
      return write.shares().keySet();
    }

    Map<JointChecks, JointChecks.Check> checks() {
      return checks;
    }

    @Override
    public boolean usesTimestamp() {
      return true;
    }

    @Override
    public Bytes encode() {
      return write.encode();
    }

    @Override
    public void close() {
      checks.values().forEach(JointChecks.Check::close);
    }
  }

  /** Has no effect on the rows, so the coordinator can try two phases instead. */
  private static final Refusal VOID =
      Refusal.of(
          RefusalCode.WROTE_TOO_LATE, "the commit can't take one entry; nothing was written");

  private final Map<GroupId, GroupCommit> queues = new ConcurrentHashMap<>();

  /**
   * Logs a write after all its partitions have checked it. The result is its time, or a refusal.
   */
  public CompletableFuture<ApplyResult> log(Checked write, TimeLimit deadline) {
    // One outdated check voids the whole entry, with all other writes in it. So a write that is
    // known to be outdated does not enter the queue.
    if (Iterables.any(write.checks.values(), JointChecks.Check::isOutdated)) {
      return CompletableFuture.completedFuture(new ApplyResult.Refused(VOID));
    }
    return queues
        .computeIfAbsent(write.first.groupId(), any -> newQueue(write.first.context()))
        .submit(write, deadline);
  }

  /**
   * Creates the queue of one log. It proposes each entry through the first partition of the entry's
   * first write. It puts no other command at the start of an entry, so it can't log a partition's
   * {@code unloggedStart}.
   */
  private static GroupCommit newQueue(PartitionReplica.Context node) {
    return new GroupCommit(
        LIMITS,
        batch -> ((Checked) batch.commands().get(0)).first.propose(batch),
        Optional::empty,
        node.responseBatch());
  }
}
