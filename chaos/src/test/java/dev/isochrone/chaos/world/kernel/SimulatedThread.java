package dev.isochrone.chaos.world.kernel;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A thread that runs only in its turns. It belongs to the process that has created it.
 *
 * <pre>
 *   state      is in                              leaves it when
 *   ready      the scheduler's list               the scheduler draws it
 *   running    its turn                           it blocks or ends
 *   blocked    nothing; it may have a timer       another thread or its timer wakes it
 *   stalled    nothing; it has a timer            that timer is due
 *   held       the list of its paused process     the process goes on
 * </pre>
 *
 * When its process is killed, it gets a last turn in which each wait throws.
 */
public final class SimulatedThread extends Thread {
  private final SimulatedProcess process;
  private final Scheduler scheduler;
  private final int number;
  private final List<SimulatedThread> joiners = new ArrayList<>();

  private volatile boolean hasTurn;
  private boolean isBlocked;
  private boolean isStalled;
  private boolean hasPermit;
  private boolean hasEnded;

  /** The JDK's flag would end the wait for a turn, so it is set only during turns. */
  private boolean isInterruptDue;

  /** Unwinds the stack of a thread whose process was killed. */
  private static final class KilledError extends Error {
    KilledError() {
      super("the process was killed", null, false, false);
    }
  }

  public SimulatedThread(Runnable task, String name) {
    this(SimulatedProcess.current(), task, name, 0);
  }

  public SimulatedThread(
      @Nullable ThreadGroup unusedGroup, Runnable task, String name, long stackBytes) {
    this(SimulatedProcess.current(), task, name, stackBytes);
  }

  SimulatedThread(SimulatedProcess process, Runnable task, String name, long stackBytes) {
    super(null, task, name, stackBytes);
    this.process = process;
    this.scheduler = process.scheduler();
    this.number = scheduler.add(this);
    process.add(this);
    setDaemon(true);
  }

  static SimulatedThread current() {
    if (currentThread() instanceof SimulatedThread simulated) {
      return simulated;
    }
    // A pool would swallow an exception, and the seed would then differ from run to run.
    new IllegalStateException("the product runs in a thread that is not simulated")
        .printStackTrace();
    Runtime.getRuntime().halt(70);
    throw new AssertionError();
  }

  SimulatedProcess process() {
    return process;
  }

  int number() {
    return number;
  }

  @Override
  public void run() {
    try {
      awaitTurn();
      super.run();
    } catch (RuntimeException | Error e) {
      onFault(e);
    } finally {
      hasEnded = true;
      joiners.forEach(SimulatedThread::wake);
      process.remove(this);
      scheduler.onEnded();
      scheduler.passTurn();
    }
  }

  /** A periodic task reports its errors here, and the thread goes on. */
  @Override
  public UncaughtExceptionHandler getUncaughtExceptionHandler() {
    return (_, fault) -> onFault(fault);
  }

  private void onFault(Throwable fault) {
    if (process.isAlive()) {
      scheduler.fail(new AssertionError(this + " has died", fault));
    }
  }

  /**
   * Ends the turn until {@link #wake} or the end of a time. Callers check why they were woken.
   *
   * @param nanosMax {@code Long.MAX_VALUE} sets no timer
   */
  void block(long nanosMax) {
    throwIfKilled();
    Scheduler.Timer timer =
        nanosMax == Long.MAX_VALUE ? null : scheduler.after(nanosMax, this::wake);
    isInterruptDue |= Thread.interrupted();
    isBlocked = true;
    hasTurn = false;
    scheduler.passTurn();
    awaitTurn();
    if (timer != null) {
      timer.cancel();
    }
  }

  private void awaitTurn() {
    while (!hasTurn) {
      LockSupport.park();
    }
    if (isInterruptDue) {
      isInterruptDue = false;
      super.interrupt();
    }
    throwIfKilled();
  }

  private void throwIfKilled() {
    if (!process.isAlive()) {
      throw new KilledError();
    }
  }

  void takeTurn() {
    hasTurn = true;
    if (!equals(currentThread())) {
      LockSupport.unpark(this);
    }
  }

  void wake() {
    if (isBlocked) {
      isBlocked = false;
      scheduler.onReady(this);
    }
  }

  /** Keeps a ready thread from its turn for a while. */
  void stall(long nanos) {
    isStalled = true;
    var _ = scheduler.after(nanos, this::endStall);
  }

  void endStall() {
    if (isStalled) {
      isStalled = false;
      scheduler.onReady(this);
    }
  }

  /** As {@code LockSupport.parkNanos}. */
  void park(long nanosMax) {
    if (!hasPermit && !isInterrupted() && nanosMax > 0) {
      block(nanosMax);
    }
    hasPermit = false;
  }

  void unpark() {
    hasPermit = true;
    wake();
  }

  /** Blocks the calling thread until a condition holds, or for this long at most. */
  void await(BooleanSupplier condition, long nanosMax) throws InterruptedException {
    long start = scheduler.nanos();
    while (!condition.getAsBoolean() && scheduler.nanos() - start < nanosMax) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      block(nanosMax == Long.MAX_VALUE ? nanosMax : start + nanosMax - scheduler.nanos());
    }
  }

  void awaitEnd(long nanosMax) throws InterruptedException {
    joiners.add(current());
    current().await(() -> hasEnded || getState() == Thread.State.NEW, nanosMax);
  }

  @Override
  public void interrupt() {
    if (hasTurn) {
      super.interrupt();
    } else {
      isInterruptDue = true;
      wake();
    }
  }

  @Override
  public boolean isInterrupted() {
    return isInterruptDue || super.isInterrupted();
  }

  @Override
  public String toString() {
    return "thread " + getName() + " of " + process;
  }
}
