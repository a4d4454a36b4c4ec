package dev.isochrone.sql.budget;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.SharedMemory;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * The memory and processors that all sessions of a node share, and the usage of each role and
 * database. Each session draws on it through its {@link Budget}. Thread-safe.
 *
 * <p>A statement is <b>long</b> once it has used a slice of processor time, and <b>short</b> if it
 * ends before that. While short statements run, the long ones give way: they rest after each slice.
 */
public final class NodeBudget {
  /** A statement takes memory from its node in blocks of this size. Its first block is free. */
  public static final int BLOCK_BYTES = 64 << 10;

  /** The size of the blocks for what a session keeps between its statements. */
  private static final int KEPT_BLOCK_BYTES = 16 << 10;

  /** Long statements give way for so long after a short one. */
  private static final Duration BUSY_FOR = Duration.ofMillis(100);

  /** The memory of running statements. */
  final SharedMemory running;

  /** The memory that sessions keep between their statements. */
  final SharedMemory kept;

  final long keptBytesMax;

  /**
   * Rows spill to files once less than this is free, so that running statements can still get their
   * pages and buffers.
   */
  final long reserveBytes;

  final Ticker ticker;

  private final Map<String, Usage> usages = new HashMap<>();

  /** The number of sessions of each role and database. A usage is removed with its last session. */
  private final Multiset<String> members = HashMultiset.create();

  private volatile LongSupplier threadNanos = () -> 0;

  /** How many processors the long statements of one role may use while short statements run. */
  private volatile int lanes = 1;

  /** Until this time, long statements give way. The end of each short statement extends it. */
  private volatile long busyUntilNanos;

  /**
   * Creates a budget with so many bytes for statements. Sessions may keep half as much. Their
   * cursors count as both, so idle sessions leave half of the memory to statements.
   */
  public NodeBudget(long bytes, Ticker ticker) {
    this.running = new SharedMemory(bytes, BLOCK_BYTES);
    this.keptBytesMax = bytes / 2;
    this.reserveBytes = bytes / 4;
    this.kept = new SharedMemory(keptBytesMax, KEPT_BLOCK_BYTES);
    this.ticker = ticker;
    this.busyUntilNanos = ticker.nanos();
  }

  /**
   * Lets short statements go first. Beside them, the long statements of one role get half of the
   * processors.
   *
   * @param clock gives the processor time of the calling thread
   */
  public void shareProcessors(int count, LongSupplier clock) {
    lanes = Math.max(1, count / 2);
    threadNanos = clock;
  }

  /**
   * Returns a budget for work without a session. Its statements count against the node. What it
   * keeps does not count, so the budget needs no {@code close}.
   */
  public Budget newOfNode() {
    return new Budget(this, new SharedMemory(keptBytesMax, KEPT_BLOCK_BYTES).newShare());
  }

  long threadNanos() {
    return threadNanos.getAsLong();
  }

  void onShortStatement() {
    busyUntilNanos = ticker.nanos() + BUSY_FOR.toNanos();
  }

  /**
   * How long a long statement must rest after so much processor time. While short statements run,
   * the rests limit all long statements of the role to {@code lanes} processors; otherwise the
   * result is 0.
   */
  long restNanos(Usage role, long workNanos) {
    long now = ticker.nanos();
    return busyUntilNanos - now > 0 ? role.book(now, workNanos / lanes) : 0;
  }

  /**
   * Counts one more session of a role or database, the holder, and returns the usage that its
   * sessions share.
   */
  synchronized Usage join(String holder) {
    members.add(holder);
    return usages.computeIfAbsent(holder, any -> new Usage());
  }

  synchronized void leave(String holder) {
    if (members.remove(holder, 1) == 1) {
      usages.remove(holder);
    }
  }
}
