package dev.isochrone.zone.replicas;

import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.shared.SharedLog;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.zone.disk.LogNotes;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Divides a shared log where the directory gives some of its partitions a log of their own, so that
 * they can move to other nodes. A <b>shared log</b> is one Raft log that serves several partitions,
 * which therefore have the same nodes. No rows are copied:
 *
 * <ol>
 *   <li>The leader {@code propose}s an entry that names the partitions that leave.
 *   <li>Each member applies the entry, and notes in {@link LogNotes} that they have left.
 *   <li>Once their stores are flushed, each member lets them {@code follow} the next log. It founds
 *       that log's Raft group with the same members.
 * </ol>
 *
 * <p>An <b>unborn</b> partition is the child of a split that has not got its first state from its
 * parent yet. It proposes nothing and has nothing to flush, so no step waits for it.
 *
 * <p>Used by one thread.
 */
final class LogDivision {
  private final PartitionLogs logs;
  private final LogNotes notes;
  private final IntFunction<Optional<PartitionReplica>> replicas;

  /** By log, the last proposal that partitions leave it. */
  private final Map<Integer, CompletableFuture<?>> proposals = new HashMap<>();

  /**
   * @param replicas finds this node's open replica of a partition
   */
  LogDivision(
      PartitionLogs logs, LogNotes notes, IntFunction<Optional<PartitionReplica>> replicas) {
    this.logs = logs;
    this.notes = notes;
    this.replicas = replicas;
  }

  /**
   * The next set of partitions that leaves this log together; empty if there is none. Partitions
   * that have already left at one position come first, and then those to which the directory gives
   * the same next log. The next log has the number of the set's first partition.
   */
  NavigableSet<Integer> leaving(RegionEntry region, int log) {
    Map<LogPosition, NavigableSet<Integer>> left = new TreeMap<>();
    Map<Integer, NavigableSet<Integer>> planned = new TreeMap<>();
    for (PartitionEntry partition : logs.sharing(log)) {
      int next = region.layout().partition(partition.id()).log();
      Optional<LogPosition> end = notes.leaving(partition.id());
      if (end.isPresent()) {
        left.computeIfAbsent(end.get(), any -> new TreeSet<>()).add(partition.id());
      } else if (next != log) {
        planned.computeIfAbsent(next, any -> new TreeSet<>()).add(partition.id());
      }
    }
    return Stream.of(left, planned)
        .flatMap(sets -> sets.values().stream())
        .findFirst()
        .orElseGet(TreeSet::new);
  }

  /**
   * Proposes that partitions leave a log that this node leads. The caller tries again later,
   * because this method does nothing in three cases:
   *
   * <ul>
   *   <li>The partitions have left already, and only wait to {@code follow} the next log.
   *   <li>An earlier proposal is pending.
   *   <li>The log's members are changing, or are not those that the directory lists. They must be
   *       those, because they become the founding members of the next group.
   * </ul>
   */
  void propose(RegionEntry region, int log, Group<?> group, NavigableSet<Integer> partitions) {
    Set<MemberId> founders =
        region.layout().partition(log).replicas().stream()
            .map(PartitionReplica::member)
            .collect(Collectors.toSet());
    CompletableFuture<?> last = proposals.get(log);
    boolean haveLeft = partitions.stream().anyMatch(id -> notes.leaving(id).isPresent());
    if (!haveLeft
        && (last == null || last.isDone())
        && group.settledMembers().equals(Optional.of(founders))) {
      SharedLog shared = logs.shared(log);
      proposals.put(
          log,
          takeTimes(partitions)
              .thenCompose(areTaken ->
                  areTaken ? shared.leave(partitions) : CompletableFuture.completedFuture(null)));
    }
  }

  /**
   * Makes each partition log an entry with a time of its own, before it leaves. Completes with
   * whether all did so.
   *
   * <p>In a shared log, a time that one partition closes also counts as closed for the others, and
   * their reads rely on that. But such a time is not in their own state, and the next log does not
   * have the other partition's entries. A later write could then get a time at which a read has
   * already been served. The new entry is after all these times, and the next log continues after
   * it.
   */
  private CompletableFuture<Boolean> takeTimes(Set<Integer> partitions) {
    return partitions.stream()
        .flatMap(id -> replicas.apply(id).stream())
        .filter(replica -> !SharedLog.isUnborn(replica.group()))
        .map(PartitionReplica::takeTimeOfLog)
        .reduce(
            CompletableFuture.completedFuture(true),
            (all, next) -> all.thenCombine(next, Boolean::logicalAnd));
  }

  /**
   * Lets partitions continue in their next log, once their stores durably have everything up to the
   * position at which they left. Returns whether they continue there.
   */
  boolean follow(int log, NavigableSet<Integer> partitions) throws IOException {
    if (!partitions.stream().allMatch(this::isDurable)) {
      return false;
    }
    logs.follow(
        log, partitions.first(), partitions, notes.leaving(partitions.first()).orElseThrow());
    return true;
  }

  /**
   * Whether a partition has left its log, and needs none of that log's entries any more: its
   * replica is open, and has either flushed its store up to the position at which it left, or is
   * unborn.
   */
  private boolean isDurable(int partition) {
    Optional<LogPosition> end = notes.leaving(partition);
    return end.isPresent()
        && replicas
            .apply(partition)
            .filter(replica ->
                !end.get().isAfter(replica.durable()) || SharedLog.isUnborn(replica.group()))
            .isPresent();
  }
}
