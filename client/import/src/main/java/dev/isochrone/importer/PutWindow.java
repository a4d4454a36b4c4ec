package dev.isochrone.importer;

import dev.isochrone.model.refusal.RefusedException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** Loads rows with a limited number of puts in flight. */
public final class PutWindow {
  private PutWindow() {}

  /** Starts the puts 0 to {@code count - 1} and waits for them. Stops at the first failure. */
  public static void putAll(int count, int inFlightMax, IntFunction<CompletableFuture<?>> put)
      throws InterruptedException, RefusedException {
    Semaphore free = new Semaphore(inFlightMax);
    AtomicReference<@Nullable Throwable> failed = new AtomicReference<>();
    for (int i = 0; i < count && failed.get() == null; i++) {
      free.acquire();
      var unused =
          put.apply(i)
              .whenComplete((answer, failure) -> {
                failed.compareAndSet(null, failure);
                free.release();
              });
    }
    free.acquire(inFlightMax);
    rethrow(failed.get());
  }

  /** Throws the failure of a future, if there is one: a refusal as it is, others as defects. */
  public static void rethrow(@Nullable Throwable failed) throws RefusedException {
    Throwable cause =
        failed instanceof CompletionException && failed.getCause() != null
            ? failed.getCause()
            : failed;
    if (cause instanceof RefusedException refused) {
      throw refused;
    }
    if (cause != null) {
      throw new IllegalStateException(cause);
    }
  }
}
