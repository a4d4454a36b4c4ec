package dev.isochrone.chaos.world.kernel;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Decides which thread of a simulation runs next, and keeps its time. Only the thread that has the
 * turn may call it, so it needs no locks.
 */
public final class Scheduler {
  /** Each turn takes this long, so that a loop of short waits can't stop the time. */
  private static final long TURN_NANOS = 5_000;

  /** One turn in so many comes late, as on a busy machine. */
  private static final int TURNS_PER_STALL = 1_000;

  private static final long STALL_NANOS_MAX = 30_000_000;

  /** After this much real time, a turn counts as endless. */
  private static final Duration TURN_MAX = Duration.ofMinutes(2);

  private final RandomGenerator random;
  private final Monitors monitors = new Monitors();
  private final PriorityQueue<Timer> timers = new PriorityQueue<>();
  private final List<SimulatedThread> unstarted = new ArrayList<>();
  private final List<SimulatedThread> ready = new ArrayList<>();
  private final List<SimulatedProcess> processes = new ArrayList<>();
  private final Thread caller = Thread.currentThread();

  private long nanos;
  private long timerCount;
  private int threadCount;
  private int livingThreads;
  private long trace;
  private @Nullable Consumer<String> onRecord;
  private boolean isEnding;
  private @Nullable Throwable failure;

  // Read by the caller of run.
  private volatile @Nullable SimulatedThread running;
  private volatile boolean hasEnded;
  private long turns;

  /** An action that runs between two turns. It must not wait. */
  public static final class Timer implements Comparable<Timer> {
    private final long due;
    private final long number;
    private @Nullable Runnable action;

    private Timer(long due, long number, Runnable action) {
      this.due = due;
      this.number = number;
      this.action = action;
    }

    public void cancel() {
      action = null;
    }

    @Override
    public int compareTo(Timer other) {
      return due != other.due ? Long.compare(due, other.due) : Long.compare(number, other.number);
    }
  }

  public Scheduler(long seed) {
    random = new SplittableRandom(seed);
  }

  /** The scheduler of the calling thread. */
  public static Scheduler current() {
    return SimulatedProcess.current().scheduler();
  }

  /**
   * Runs the threads that were started, until the simulation ends.
   *
   * @return the first failure
   * @throws IllegalStateException a thread keeps its turn; this JVM is of no further use
   */
  public Optional<Throwable> run() {
    passTurn();
    while (!hasEnded) {
      awaitProgress();
    }
    return Optional.ofNullable(failure);
  }

  private void awaitProgress() {
    long before = turns;
    long deadline = System.nanoTime() + TURN_MAX.toNanos();
    while (!hasEnded && System.nanoTime() < deadline) {
      LockSupport.parkNanos(TURN_MAX.toNanos());
    }
    SimulatedThread stuck = running;
    if (!hasEnded && turns == before && stuck != null) {
      IllegalStateException e =
          new IllegalStateException(
              stuck + " loops, or waits for something that is not simulated", failure);
      e.setStackTrace(stuck.getStackTrace());
      throw e;
    }
  }

  /** Ends the simulation with a failure, unless it has ended. */
  public void fail(Throwable cause) {
    if (!isEnding) {
      failure = cause;
      end();
    }
  }

  /** Kills all processes. The calling thread goes on until it waits. */
  public void end() {
    isEnding = true;
    processes.forEach(SimulatedProcess::killThreads);
    timers.clear();
  }

  /** The time since the start of the simulation. */
  public long nanos() {
    return nanos;
  }

  public RandomGenerator random() {
    return random;
  }

  public long turns() {
    return turns;
  }

  /** A digest of all turns so far, and of all {@linkplain #record records}. */
  public long trace() {
    return trace;
  }

  /** Sets who gets a line for each part of the {@link #trace}. */
  public void onRecord(Consumer<String> lines) {
    onRecord = lines;
  }

  /** Adds a value to the {@link #trace}. */
  public void record(Object subject, long value) {
    if (!isEnding) {
      if (onRecord != null) {
        onRecord.accept(nanos + " " + subject + " " + value);
      }
      trace = Long.rotateLeft(trace ^ value, 23) * 0x9E3779B97F4A7C15L;
    }
  }

  /** Sets a timer. Those that are due together run in the order in which they were set. */
  public Timer after(long delayNanos, Runnable action) {
    long delay = Math.max(0, Math.min(delayNanos, Long.MAX_VALUE - nanos));
    Timer timer = new Timer(nanos + delay, timerCount++, action);
    if (!isEnding) {
      timers.add(timer);
    }
    return timer;
  }

  /** Lets the calling thread wait, whether it is interrupted or not. */
  public void sleep(Duration time) {
    for (long end = nanos + time.toNanos(); nanos < end; ) {
      SimulatedThread.current().block(end - nanos);
    }
  }

  Monitors monitors() {
    return monitors;
  }

  void add(SimulatedProcess process) {
    processes.add(process);
  }

  /** Returns the number of a new thread. It gets a turn once it has been started. */
  int add(SimulatedThread thread) {
    unstarted.add(thread);
    return threadCount++;
  }

  void onReady(SimulatedThread thread) {
    ready.add(thread);
  }

  void onEnded() {
    livingThreads--;
  }

  /** Gives the turn to the next thread, which may be the calling one. */
  void passTurn() {
    admitStarted();
    while (livingThreads > 0) {
      runDueTimers();
      if (!ready.isEmpty()) {
        if (tryResume(drawReady())) {
          return;
        }
      } else if (timers.isEmpty()) {
        fail(new AssertionError("all threads wait for good"));
      } else {
        nanos = timers.element().due;
      }
    }
    hasEnded = true;
    LockSupport.unpark(caller);
  }

  /** JDKs differ in how their pools start threads, so this looks at the result. */
  private void admitStarted() {
    for (Iterator<SimulatedThread> all = unstarted.iterator(); all.hasNext(); ) {
      SimulatedThread thread = all.next();
      if (thread.getState() != Thread.State.NEW) {
        all.remove();
        livingThreads++;
        ready.add(thread);
      }
    }
  }

  private void runDueTimers() {
    while (!timers.isEmpty() && timers.element().due <= nanos) {
      Runnable action = timers.remove().action;
      try {
        if (action != null) {
          action.run();
        }
      } catch (RuntimeException | Error e) {
        fail(e);
      }
    }
  }

  private SimulatedThread drawReady() {
    Collections.swap(ready, random.nextInt(ready.size()), ready.size() - 1);
    return ready.remove(ready.size() - 1);
  }

  private boolean tryResume(SimulatedThread next) {
    if (next.process().isAlive()) {
      if (next.process().isPaused()) {
        next.process().hold(next);
        return false;
      } else if (random.nextInt(TURNS_PER_STALL) == 0) {
        next.stall(random.nextLong(STALL_NANOS_MAX));
        return false;
      }
    }
    nanos += TURN_NANOS;
    turns++;
    record(next, nanos + next.number());
    running = next;
    next.takeTurn();
    return true;
  }
}
