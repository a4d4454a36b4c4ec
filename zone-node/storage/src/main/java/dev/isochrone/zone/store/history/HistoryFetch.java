package dev.isochrone.zone.store.history;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.server.LongWork;
import dev.isochrone.zone.store.record.SplitProgress.SlotTransfer;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the sources from which this node's replicas copy their missing history, and runs the
 * copies. A replica has a {@link Gap} in its history if it got rows without their old versions.
 *
 * <p>After a split or merge, the source is this node's replica of the <b>giver</b>, the partition
 * from which the rows came. If that replica lacks the history, and after the install of a state,
 * the source is a replica of the same partition on another node. If no source turns up, the gap is
 * abandoned, and reads of that past stay refused. Used by one thread.
 */
public final class HistoryFetch {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryFetch.class);

  /** Other work of the thread waits for no longer than this and one page. */
  private static final Duration TURN = Duration.ofSeconds(1);

  /**
   * A gap is abandoned if it has had no source for this long. The time starts anew while a possible
   * source may be closing a gap of its own, as when a child of a split was split again.
   */
  private static final Duration SOURCE_WAIT = Duration.ofMinutes(1);

  /**
   * A gap is abandoned after this many failed copies. Each copy starts from the beginning, and so
   * stores the entries of the failed ones again.
   */
  private static final int COPIES_MAX = 3;

  /**
   * The state of a replica's history.
   *
   * @param applied the time that the replica's log has reached
   * @param isNodeCopying whether the replica's node has lately copied a page of any history. Other
   *     replicas prolong their wait for a replica with a gap only while this is true. Otherwise two
   *     replicas that both have a gap would wait for each other forever. As it is, neither finds a
   *     source, so neither node stays copying, and both abandon their gaps after {@code
   *     SOURCE_WAIT}
   */
  public record Status(HlcTimestamp applied, boolean hasGap, long bytes, boolean isNodeCopying) {}

  /** A replica that history can be copied from. */
  public record Candidate(String name, Status status, HistoryCopy.Source source) {
    /**
     * Whether this replica has the history that the gap lacks: it has no gap itself, and its log
     * has reached the gap's {@code sourceTime}. After an install, that is the time of the installed
     * state. After a split or merge, it is the time of the giver's log when it gave the rows.
     */
    boolean canClose(Gap gap) {
      return !status.hasGap && !gap.sourceTime().isAfter(status.applied);
    }
  }

  /**
   * The work on one gap: since when it has waited for a source, how many copies have begun, and the
   * running copy.
   */
  private static final class Attempt {
    final Gap gap;
    long waitingSinceNanos;
    int copies;
    @Nullable HistoryCopy copy;

    Attempt(Gap gap, long nowNanos) {
      this.gap = gap;
      this.waitingSinceNanos = nowNanos;
    }
  }

  private final IntFunction<List<Candidate>> otherNodes;
  private final Ticker ticker;
  private final LongWork work;
  private final Map<HistoryLog, Attempt> attempts = new HashMap<>();

  /** Until then this node counts as copying. Each page prolongs it. */
  private volatile long copyingUntilNanos;

  /**
   * Creates a fetch that has not begun.
   *
   * @param otherNodes returns the replicas of a partition on other nodes that answer; may block
   */
  public HistoryFetch(IntFunction<List<Candidate>> otherNodes, Ticker ticker, LongWork work) {
    this.otherNodes = otherNodes;
    this.work = work;
    this.ticker = ticker;
    this.copyingUntilNanos = ticker.nanos();
  }

  /** The status of a history of this node. Any thread may call it. */
  public Status status(HistoryLog log) {
    return candidate("", log).status();
  }

  /** A history of this node, for a copy within the process. */
  public Candidate candidate(String name, HistoryLog log) {
    return candidate(name, log, HlcTimestamp.MAX);
  }

  /**
   * A source for the rows that a replica had at the time {@code heldAt} of its log. It ignores the
   * gaps of later merges, because those concern other rows.
   */
  private Candidate candidate(String name, HistoryLog log, HlcTimestamp heldAt) {
    Status status =
        new Status(
            log.applied().time().last(),
            log.gaps().stream().anyMatch(gap -> gap.concernsRowsHeldAt(heldAt)),
            log.bytes(),
            ticker.nanos() - copyingUntilNanos < 0);
    return new Candidate(name, status, start -> HistoryPage.read(log, start, heldAt));
  }

  /**
   * Copies for about a second, or until it has to wait. Blocks.
   *
   * @param logs the histories of this node, by partition
   * @return whether a copy has more pages
   */
  public boolean run(SortedMap<Integer, HistoryLog> logs) {
    long end = ticker.nanos() + TURN.toNanos();
    // Forget an attempt if its replica has left this node, or if its gap is no longer the one to
    // close next. A history can have several gaps: `gaps()` lists them, and `gap()` is the first.
    attempts
        .entrySet()
        .removeIf(each ->
            !logs.containsValue(each.getKey())
                || !each.getKey().gap().equals(Optional.of(each.getValue().gap)));
    boolean hasMore = false;
    for (int partition : logs.keySet()) {
      boolean hasPages = step(partition, logs);
      while (hasPages && ticker.nanos() - end < 0) {
        hasPages = step(partition, logs);
      }
      hasMore |= hasPages;
    }
    return hasMore;
  }

  /**
   * Copies one page of a partition's history, and begins a copy first if none is running. Returns
   * whether the copy has more pages.
   */
  private boolean step(int partition, SortedMap<Integer, HistoryLog> logs) {
    HistoryLog log = Objects.requireNonNull(logs.get(partition));
    Optional<Gap> gap = log.gap();
    if (gap.isEmpty()) {
      return false;
    }
    Attempt attempt = attempts.computeIfAbsent(log, any -> new Attempt(gap.get(), ticker.nanos()));
    HistoryCopy copy = attempt.copy == null ? begin(partition, log, attempt, logs) : attempt.copy;
    try {
      attempt.copy = copy != null && copyPage(partition, copy) ? copy : null;
    } catch (IOException e) {
      LOG.warn("partition {}: a copy of history failed: {}", partition, e.toString());
      attempt.copy = null;
      attempt.waitingSinceNanos = ticker.nanos();
    }
    if (attempt.copy != null) {
      copyingUntilNanos = ticker.nanos() + SOURCE_WAIT.toNanos();
    }
    return attempt.copy != null;
  }

  private boolean copyPage(int partition, HistoryCopy copy) throws IOException {
    LongWork.Task task = work.resume("copy of the history of partition " + partition, "versions");
    long before = copy.copied();
    boolean hasMore = copy.step();
    task.add(copy.copied() - before);
    if (hasMore) {
      task.giveWay();
    } else {
      task.close();
    }
    return hasMore;
  }

  /**
   * Starts a copy from the giver on this node if that can close the gap, and else from the suitable
   * replica on another node that has the most history. Returns null if there is no source yet, or
   * if it has abandoned the gap.
   */
  private @Nullable HistoryCopy begin(
      int partition, HistoryLog log, Attempt attempt, Map<Integer, HistoryLog> logs) {
    Gap gap = attempt.gap;
    if (attempt.copies == COPIES_MAX
        || ticker.nanos() - attempt.waitingSinceNanos > SOURCE_WAIT.toNanos()) {
      LOG.warn("partition {}: no replica has its history, which begins anew here", partition);
      log.abandonGap(gap);
      return null;
    }
    Optional<Candidate> giver = findGiver(gap, logs);
    if (giver.filter(it -> it.status.hasGap).isPresent()) {
      // Wait for the giver to close its own gap, because other nodes may have less history. The
      // giver never waits for this replica in turn: only those of its gaps count here that it had
      // when it gave the rows, so each wait is for an earlier gap.
      attempt.waitingSinceNanos = ticker.nanos();
      return null;
    }
    List<Candidate> candidates =
        giver.filter(it -> it.canClose(gap)).map(List::of).orElseGet(() -> ask(partition, gap));
    Optional<Candidate> best =
        candidates.stream()
            .filter(it -> it.canClose(gap))
            .max(Comparator.comparingLong(it -> it.status.bytes));
    if (best.isEmpty()) {
      // A replica with a gap of its own may become a source, provided that its node is copying.
      if (candidates.stream().anyMatch(it -> it.status.hasGap && it.status.isNodeCopying)) {
        attempt.waitingSinceNanos = ticker.nanos();
      }
      return null;
    }
    LOG.info("partition {}: copies history from {}", partition, best.get().name);
    attempt.copies++;
    return new HistoryCopy(log, gap, best.get().source);
  }

  private Optional<Candidate> findGiver(Gap gap, Map<Integer, HistoryLog> logs) {
    return gap.transfer()
        .map(SlotTransfer::from)
        .flatMap(from ->
            Optional.ofNullable(logs.get(from))
                .map(giver -> candidate("partition " + from, giver, gap.sourceTime())));
  }

  /**
   * Asks for the partition's replicas on other nodes. It leaves out those that have yet to apply
   * the split or merge: they lack the history, but report no gap.
   *
   * <p>{@code gap.upTo()} is the time of this partition's log at which it took the rows, so a
   * replica that is past this time has certainly taken them too. The test in {@code canClose} is
   * not enough for these replicas, because its {@code sourceTime} is a time of the giver's log.
   */
  private List<Candidate> ask(int partition, Gap gap) {
    return otherNodes.apply(partition).stream()
        .filter(other -> gap.transfer().isEmpty() || other.status.applied.isAfter(gap.upTo()))
        .toList();
  }

  /** Whether one of these histories has yet to copy that of a partition which gave it slots. */
  public static boolean needs(Collection<HistoryLog> logs, int giver) {
    return logs.stream()
        .flatMap(log -> log.gaps().stream())
        .flatMap(gap -> gap.transfer().stream())
        .anyMatch(transfer -> transfer.from() == giver);
  }
}
