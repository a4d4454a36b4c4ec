package dev.isochrone.server;

import dev.isochrone.hlc.Ticker;
import dev.isochrone.wire.cluster.WorkStatus;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Tracks the long-running work of a node, for {@code isochrone status}, and slows that work down
 * while the node serves requests. A {@link Task} counts its progress, and <b>gives way</b> between
 * its steps: if requests were answered during a step, it rests for about as long as the step took.
 * Thread-safe.
 *
 * <p>There are two kinds of tasks. Work that one thread runs to its end {@linkplain #begin begins}
 * a task, and closes it. Work that advances in separate turns or calls {@linkplain #resume resumes}
 * its task by name at each turn. Such a task ends by itself when the turns cease, as after a change
 * of leader.
 */
public final class LongWork {
  /**
   * The longest rest after a step. A step that took longer has mostly waited, for example for
   * another region.
   */
  static final Duration REST_MAX = Duration.ofMillis(100);

  /** A resumed task is listed for this long after its last turn. */
  static final Duration LISTED_FOR = Duration.ofSeconds(5);

  /** After a longer pause, a resumed task counts anew. */
  static final Duration KEPT_FOR = Duration.ofMinutes(1);

  private static final int LISTED_MAX = 100;

  private final Ticker ticker;
  private final LongConsumer restNanos;
  private final List<LongSupplier> requestCounts = new CopyOnWriteArrayList<>();

  /** The key of a resumed task is its name. The key of any other task is an object of its own. */
  private final Map<Object, Task> tasks = new ConcurrentHashMap<>();

  public LongWork(Ticker ticker) {
    this(ticker, LockSupport::parkNanos);
  }

  /** Creates a tracker whose tasks rest by calling {@code restNanos}. */
  public LongWork(Ticker ticker, LongConsumer restNanos) {
    this.ticker = ticker;
    this.restNanos = restNanos;
  }

  /**
   * Adds a counter of the requests that tasks give way to. The steps of tasks must not raise that
   * counter.
   */
  public void giveWayTo(LongSupplier requestCount) {
    requestCounts.add(requestCount);
  }

  /**
   * Begins a task that is listed until it is closed.
   *
   * @param what must not quote keys or values
   * @param pid the SQL session that runs it; 0 if there is none
   */
  public Task begin(String what, String unit, int pid) {
    Task task = new Task(new Object(), what, unit, pid);
    tasks.put(task.key, task);
    return task;
  }

  /** The task with this name, which is created if there is none. Call it for each step. */
  public Task resume(String what, String unit) {
    forgetLapsed();
    Task task = tasks.computeIfAbsent(what, any -> new Task(what, what, unit, 0));
    task.resumedNanos = ticker.nanos();
    return task;
  }

  /** The tasks that have made progress or have lasted a second, the oldest first. */
  public List<WorkStatus> list() {
    forgetLapsed();
    return tasks.values().stream()
        .filter(task -> !task.isIdleFor(LISTED_FOR))
        .map(Task::status)
        .filter(status -> status.done() > 0 || status.lasted().toSeconds() > 0)
        .sorted(Comparator.comparing(WorkStatus::lasted).reversed().thenComparing(WorkStatus::what))
        .limit(LISTED_MAX)
        .toList();
  }

  private void forgetLapsed() {
    tasks.values().removeIf(task -> task.isIdleFor(KEPT_FOR));
  }

  private long countRequests() {
    return requestCounts.stream().mapToLong(LongSupplier::getAsLong).sum();
  }

  /** One piece of long work. Thread-safe. */
  public final class Task implements AutoCloseable {
    private final Object key;
    private final String what;
    private final String unit;
    private final int pid;
    private final long beganNanos = ticker.nanos();

    private volatile long resumedNanos = beganNanos;

    // All guarded by this.
    private long done;
    private long total;
    private long restedNanos;
    private long stepBeganNanos = beganNanos;
    private long requestsBefore = countRequests();

    private Task(Object key, String what, String unit, int pid) {
      this.key = key;
      this.what = what;
      this.unit = unit;
      this.pid = pid;
    }

    /** Counts progress. */
    public synchronized void add(long count) {
      done += count;
    }

    /** Sets the estimate of the whole work. */
    public synchronized void expect(long count) {
      total = count;
    }

    /**
     * Ends a step, and begins the next one. If the node has answered requests since the last call,
     * it first rests for as long as has passed since then, up to a limit. Don't call it while
     * requests wait for the work.
     */
    public void giveWay() {
      long nanos = endStep();
      if (nanos > 0) {
        restNanos.accept(nanos);
      }
      beginStep();
    }

    /** Ends a step, and returns how many nanoseconds the task should rest. */
    private synchronized long endStep() {
      long requests = countRequests();
      long stepNanos = ticker.nanos() - stepBeganNanos;
      long rest = requests == requestsBefore ? 0 : Math.min(stepNanos, REST_MAX.toNanos());
      requestsBefore = requests;
      restedNanos += rest;
      return rest;
    }

    private synchronized void beginStep() {
      stepBeganNanos = ticker.nanos();
    }

    /**
     * Whether this is a resumed task that has had no turn for this long. Only resumed tasks have
     * their name as their key.
     */
    private boolean isIdleFor(Duration time) {
      return key.equals(what) && ticker.nanos() - resumedNanos > time.toNanos();
    }

    private synchronized WorkStatus status() {
      Duration lasted = Duration.ofNanos(ticker.nanos() - beganNanos);
      return new WorkStatus(what, done, total, unit, lasted, Duration.ofNanos(restedNanos), pid);
    }

    @Override
    public void close() {
      tasks.remove(key, this);
    }
  }
}
