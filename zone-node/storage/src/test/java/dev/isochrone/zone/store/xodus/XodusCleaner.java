package dev.isochrone.zone.store.xodus;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.zone.store.kv.KvEngine;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import jetbrains.exodus.core.dataStructures.Priority;
import jetbrains.exodus.core.execution.JobProcessor;
import jetbrains.exodus.core.execution.RunnableJob;
import jetbrains.exodus.env.EnvironmentImpl;

/** Drives Xodus' cleaner thread, so that tests don't depend on its timers. */
public final class XodusCleaner {
  private XodusCleaner() {}

  /**
   * Waits for the jobs that are due, and for the jobs that they queue: a count, a run, a deletion.
   * Does not wake the cleaner.
   */
  public static void awaitJobs(KvEngine engine) {
    JobProcessor thread = environment(engine).getGC().getCleanerJobProcessor();
    FutureTask<Boolean> done = new FutureTask<>(() -> true);
    // Xodus has a queue for timed jobs and another for immediate ones. The marker passes both.
    RunnableJob last = new RunnableJob(done);
    var _ = thread.queueIn(new RunnableJob(() -> thread.queue(last, Priority.lowest)), 0);
    assertThat(done).succeedsWithin(Duration.ofMinutes(1));
  }

  /** Runs the cleaner, even while a snapshot is open, and waits for it. */
  static void run(KvEngine engine) {
    environment(engine).resumeGC();
    awaitJobs(engine);
  }

  static EnvironmentImpl environment(KvEngine engine) {
    return ((XodusEngine) engine).environment();
  }
}
