package dev.isochrone.zone.store.xodus;

import jetbrains.exodus.core.execution.DelegatingJobProcessor;
import jetbrains.exodus.core.execution.Job;
import jetbrains.exodus.core.execution.JobProcessorAdapter;
import jetbrains.exodus.env.EnvironmentImpl;
import org.jspecify.annotations.Nullable;

/**
 * Works around a fault of Xodus 2.0.1. All environments share one thread for the cleaner, Xodus'
 * garbage collector. When an environment closes, Xodus cancels the job that is running on that
 * thread, even if it belongs to another environment. This class is one environment's view of the
 * thread, and hides the jobs of the others.
 *
 * <p>Such a cancellation would do lasting harm. A cancelled count of the space in use never runs
 * again, and the cleaner then takes unused files as used and keeps them. A cancelled run of the
 * cleaner can end its periodic search for work.
 */
final class CleanerJobs extends DelegatingJobProcessor<JobProcessorAdapter> {
  private final String location;

  private CleanerJobs(JobProcessorAdapter thread, String location) {
    super(thread);
    this.location = location;
  }

  /** Replaces Xodus' own view. Jobs that are already queued move here when they are due. */
  static void install(EnvironmentImpl environment) {
    var shared = (DelegatingJobProcessor<?>) environment.getGC().getCleanerJobProcessor();
    // The public setter takes effect only after the running job, which is too late for a close.
    var _ =
        environment
            .getGC()
            .getCleaner$xodus_environment()
            .setJobProcessor(new CleanerJobs(shared.getDelegate(), environment.getLocation()));
  }

  @Override
  public @Nullable Job getCurrentJob() {
    Job job = super.getCurrentJob();
    return job != null && job.getGroup().equals(location) ? job : null;
  }
}
