package dev.isochrone.region.core;

import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The base class of the loops that drive long operations, such as a relocation or the removal of a
 * region. An operation records its stage in the global directory. In each round, the leader of that
 * directory makes an <b>attempt</b> for each open operation: it asks the nodes how far they are,
 * and then either proposes the command for the next stage, or notes an <b>obstacle</b>, a text that
 * says what the operation waits for. Thread-safe; never blocks.
 *
 * <p>An operation has one attempt at a time. Exceptions, refused commands and attempts that hang
 * are reported to {@code Stalls}; an obstacle is no failure. A new leader continues from the
 * directory alone, so a command must do no harm if it comes late or twice.
 */
public abstract class OperationDriver<C extends GlobalDirectoryCommand> {
  private final Logger log = LoggerFactory.getLogger(getClass());

  protected final ControlPlane controlPlane;
  private final Map<String, String> obstacles = new ConcurrentHashMap<>();

  protected OperationDriver(ControlPlane controlPlane) {
    this.controlPlane = controlPlane;
  }

  /** Runs one round. Call it several times a second. */
  public void advance(boolean isLeader) {
    if (isLeader) {
      attemptAll(controlPlane.global());
    }
  }

  /** Calls {@link #attempt} for each operation that is due. */
  protected abstract void attemptAll(GlobalDirectoryState state);

  /**
   * Starts an attempt, unless the last one with this name is still running.
   *
   * @param name names the operation in logs and stalls
   * @param survey finds the command to propose, or returns the result of {@link #waitFor}
   */
  protected final void attempt(String name, Supplier<CompletableFuture<Outcome<C>>> survey) {
    controlPlane.stalls().start(name, () -> survey.get().thenCompose(next -> act(name, next)));
  }

  protected CompletableFuture<Outcome<GlobalDirectoryState>> propose(C command) {
    return controlPlane.submit(command);
  }

  protected void onCommitted(C command) {}

  /** The result of an attempt that has nothing to propose yet, and the reason for people. */
  protected static <T> Outcome<T> waitFor(String obstacle) {
    return Outcome.refused(Refusal.of(RefusalCode.NOT_READY, obstacle));
  }

  /** What an operation waited for at its last attempt. */
  protected final Optional<String> obstacleOf(String name) {
    return Optional.ofNullable(obstacles.get(name));
  }

  private CompletableFuture<?> act(String name, Outcome<C> decision) {
    if (decision instanceof Outcome.Done<C> next) {
      obstacles.remove(name);
      return propose(next.value())
          .thenApply(outcome -> {
            outcome.toOptional().ifPresent(state -> onCommitted(next.value()));
            return outcome;
          });
    }
    String obstacle = ((Outcome.Refused<C>) decision).refusal().message();
    if (!obstacle.equals(obstacles.put(name, obstacle))) {
      log.info("{} waits for {}", name, obstacle);
    }
    return CompletableFuture.completedFuture(null);
  }
}
