package dev.isochrone.zone.store.xodus;

import dev.isochrone.zone.store.kv.Pace;
import java.time.Duration;
import jetbrains.exodus.env.EnvironmentImpl;
import org.jspecify.annotations.Nullable;

/**
 * Slows down each run of the cleaner, Xodus' garbage collector, with a {@link Pace}, unless the
 * cleaner is far behind. Xodus has no setting for that. But it reports each page that it reads from
 * a file, on the reading thread and outside of its locks, so the cleaner rests in that callback.
 */
final class CleanerPace {
  /**
   * The longest total time for which a run rests. Xodus starts no further file after 5 s of a run.
   */
  private static final Duration DELAY_MAX = Duration.ofSeconds(3);

  private record Run(Thread thread, Pace pace) {}

  private volatile @Nullable Run latest;
  private volatile boolean isAwaited;

  CleanerPace(EnvironmentImpl environment, SpaceUsage usage) {
    environment.getLog().addReadBytesListener((page, length) -> onPageRead());
    environment.getGC().addBeforeGcAction(() -> onRunStarted(usage.isCleanerFarBehind()));
  }

  /** Sets whether a writer needs the environment, and so waits for the cleaner's transaction. */
  void setAwaited(boolean isAwaited) {
    this.isAwaited = isAwaited;
  }

  private void onRunStarted(boolean isFarBehind) {
    latest =
        isFarBehind ? null : new Run(Thread.currentThread(), new Pace(DELAY_MAX, () -> isAwaited));
  }

  private void onPageRead() {
    Run run = latest;
    if (run != null && run.thread() == Thread.currentThread()) {
      run.pace().step();
    }
  }
}
