package dev.isochrone.backup.run;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * The reading phase of one round of a backup. A backup works in rounds: it reads rows from the
 * cluster into memory for a while, and then saves them. It keeps a table as a <b>chain</b>: a
 * <b>base</b> with all rows as of one moment, followed by the changes from the table's feed.
 *
 * <p>The readers of all open chains take turns on one thread. After each step, a reader says how
 * soon it wants its next turn. A reader that is refused gets no further turn in this round. Not
 * thread-safe.
 */
final class Round {
  /** Bounds the memory of a backup, and the size of its files. */
  private static final int BYTES_MAX = 32 << 20;

  /** An idle table is asked this often in a round. */
  private static final int IDLE_POLLS = 4;

  /** A step that takes this long may have waited for a frozen node before another one answered. */
  private static final Duration SLOW_STEP = Duration.ofSeconds(2);

  /** When a reader has its next turn. */
  private record Turn(long dueNanos, ChainReader reader) {}

  private final Runnable onUnreachable;
  private final Ticker ticker;
  private final Queue<Turn> turns = new PriorityQueue<>(Comparator.comparingLong(Turn::dueNanos));
  private final Set<Integer> brokenChains = new HashSet<>();
  private final Map<ChainReader, String> problems = new LinkedHashMap<>();

  /**
   * Gives each reader a first turn, in the order of the list. A reader that needs a region which is
   * away gets a problem instead.
   *
   * @param outage knows the regions that are away; usually there are none
   * @param onUnreachable runs when a step was slow or has not reached a home. It looks for failed
   *     regions, which spares the later readers their timeouts
   */
  Round(List<ChainReader> readers, Outage outage, Runnable onUnreachable, Ticker ticker) {
    this.onUnreachable = onUnreachable;
    this.ticker = ticker;
    // The first turns are a nanosecond apart and all in the past, so they are due at once.
    long first = ticker.nanos() - readers.size();
    for (ChainReader reader : readers) {
      outage
          .findObstacle(reader.table(), reader.chain())
          .ifPresentOrElse(
              obstacle -> onProblem(reader, obstacle),
              () -> turns.add(new Turn(first + turns.size(), reader)));
    }
  }

  /**
   * Reads until the time has passed, the memory is full, or the latch opens.
   *
   * @param known a recent time of the cluster; a feed that has not reached it is behind
   */
  void run(Duration length, HlcTimestamp known, CountDownLatch stop)
      throws InterruptedException, FormatException {
    long end = ticker.nanos() + length.toNanos();
    long bytes = 0;
    while (bytes < BYTES_MAX) {
      long due = turns.isEmpty() ? end : Math.min(end, turns.element().dueNanos);
      if (stop.await(due - ticker.nanos(), TimeUnit.NANOSECONDS) || due == end) {
        return;
      }
      ChainReader reader = turns.remove().reader;
      long before = reader.bytes();
      long start = ticker.nanos();
      try {
        Duration pause = reader.step(known).orElse(length.dividedBy(IDLE_POLLS));
        turns.add(new Turn(ticker.nanos() + pause.toNanos(), reader));
        if (ticker.nanos() - start >= SLOW_STEP.toNanos()) {
          onUnreachable.run();
        }
      } catch (RefusedException e) { // The reader waits for the next round.
        if (e.refusal().code() == RefusalCode.HOME_UNREACHABLE) {
          onUnreachable.run();
        }
        end += ticker.nanos() - start; // Its timeout must not use up the time of the others.
        if (e.refusal().code() != RefusalCode.HISTORY_GONE) {
          onProblem(reader, e.refusal().message());
        } else {
          brokenChains.add(reader.chain().id());
          onProblem(
              reader,
              "it needs a new base, because " + e.refusal().message().replaceFirst(";.*", ""));
        }
      }
      bytes += reader.bytes() - before;
    }
  }

  void onProblem(ChainReader reader, String problem) {
    problems.putIfAbsent(reader, reader.table().undropped().name() + ": " + problem);
  }

  /** Forgets the refusal of a reader, which tries again in the next round. */
  void excuse(ChainReader reader) {
    brokenChains.remove(reader.chain().id());
    problems.remove(reader);
  }

  /** The ids of the chains that can't continue, because the cluster lacks their history. */
  Set<Integer> brokenChains() {
    return brokenChains;
  }

  /** Why tables have not advanced. */
  List<String> problems() {
    return problems.values().stream().distinct().sorted().toList();
  }
}
