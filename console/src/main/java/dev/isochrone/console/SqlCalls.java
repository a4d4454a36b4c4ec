package dev.isochrone.console;

import com.github.benmanes.caffeine.cache.Caffeine;
import dev.isochrone.model.refusal.Checks;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import java.time.Duration;
import java.util.Collections;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Semaphore;

/**
 * The console's call that runs the text of the SQL editor. It limits concurrent runs, and ensures
 * that a text with writes, which the user must confirm, runs only once. Thread-safe.
 */
final class SqlCalls {
  /** Leaves threads for the other pages. */
  private static final int RUNS_MAX = 4;

  private static final int CONFIRMATIONS_MAX = 10_000;

  private final Semaphore runs = new Semaphore(RUNS_MAX);

  /**
   * The ids of recent confirmations; the page makes a new id for each. A known id is refused,
   * because a browser may send a request again by itself if its connection ends without an answer.
   */
  private final Set<UUID> confirmations =
      Collections.newSetFromMap(
          Caffeine.newBuilder()
              .maximumSize(CONFIRMATIONS_MAX)
              .executor(Runnable::run)
              .<UUID, Boolean>build()
              .asMap());

  SqlRun.Answer run(Visit visit) throws RefusedException {
    Checks.require(visit.caller().authenticate("Sql/Connect"));
    boolean isConfirmed = !visit.text("confirmation").isEmpty();
    if (isConfirmed && !confirmations.add(visit.parse("confirmation", UUID::fromString))) {
      throw Refusal.of(RefusalCode.OUTCOME_UNKNOWN, "the connection has ended while the text ran")
          .asException();
    } else if (!runs.tryAcquire()) {
      throw Refusal.later(
              RefusalCode.OVERLOADED,
              "this console runs " + RUNS_MAX + " texts already",
              Duration.ZERO)
          .asException();
    }
    try {
      return SqlRun.run(visit, isConfirmed);
    } finally {
      runs.release();
    }
  }
}
