package dev.isochrone.region.core;

import static dev.isochrone.server.FutureOutcomes.refused;
import static dev.isochrone.server.FutureOutcomes.then;

import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.placement.Directory;
import dev.isochrone.region.directory.DirectoryVersion;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.store.Term;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses changes of the global directory while a server of the cluster has a newer one than the
 * controllers. The directory has then <b>reverted</b>, or gone back in time: a controller started
 * with an older copy of its disk, and formed a majority that lacks acknowledged changes. A new
 * table would get the id of a lost one, and with it the rows of that table.
 *
 * <p>A controller may also have an older directory only because it lags behind the others. To tell
 * the two cases apart, {@code confirm} sends a command without effect through the log, and compares
 * the state after that command, which has everything that was committed before. Thread-safe; never
 * blocks.
 */
public final class RevertGuard {
  private static final Logger LOG = LoggerFactory.getLogger(RevertGuard.class);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

  private final GlobalDirectory directory;
  private volatile DirectoryVersion newest = DirectoryVersion.UNKNOWN;
  private volatile Optional<Refusal> refusal = Optional.empty();

  RevertGuard(GlobalDirectory directory) {
    this.directory = directory;
  }

  /** Notes the version of a directory that a server of this cluster has. */
  public synchronized void learn(DirectoryVersion version) {
    newest = newest.max(version);
  }

  /** The newest version that a server is known to have. */
  public DirectoryVersion newest() {
    return newest;
  }

  /** Whether a server has a newer directory than this controller, which may only lag behind. */
  public boolean isBehind() {
    return !DirectoryVersion.of(directory.state()).hasReached(newest);
  }

  /** Why the controllers refuse changes, as far as this one knows; empty if they accept them. */
  public Optional<Refusal> refusal() {
    return refusal;
  }

  /**
   * Takes the leader's answer to the question whether its directory has reached {@link #newest}.
   * Other refusals than {@code DIRECTORY_REVERTED} leave the question open.
   */
  public void onAnswer(Outcome<?> answer) {
    Optional<Refusal> before = refusal;
    if (answer instanceof Outcome.Done<?>) {
      refusal = Optional.empty();
    } else if (answer instanceof Outcome.Refused<?> refused
        && refused.refusal().code() == RefusalCode.DIRECTORY_REVERTED) {
      refusal = Optional.of(refused.refusal());
    }
    if (before.isEmpty() && refusal.isPresent()) {
      LOG.error("{}", refusal.get().message());
    } else if (before.isPresent() && refusal.isEmpty()) {
      LOG.warn("the global directory has reached {}; changes are accepted again", newest);
    }
  }

  /** Applies the command, unless the directory has gone back in time. */
  CompletableFuture<Outcome<GlobalDirectoryState>> propose(GlobalDirectoryCommand command) {
    return propose(command, Optional.empty());
  }

  /** The same, but the command enters the log only in this term, if one is given. */
  CompletableFuture<Outcome<GlobalDirectoryState>> propose(
      GlobalDirectoryCommand command, Optional<Term> onlyIn) {
    return isBehind()
        ? then(confirm(), state -> directory.propose(command, onlyIn))
        : directory.propose(command, onlyIn);
  }

  /**
   * Returns the directory with everything that was committed before this call. Refused with {@code
   * DIRECTORY_REVERTED} if it has not reached {@link #newest}.
   */
  public CompletableFuture<Outcome<GlobalDirectoryState>> confirm() {
    DirectoryVersion required = newest; // Later ones may be committed after the command.
    Optional<Directory.Cluster> cluster = directory.state().cluster();
    if (cluster.isEmpty()) {
      return refused(
          Refusal.later(
              RefusalCode.NOT_READY, "this controller has no directory yet", RETRY_DELAY));
    }
    // Init changes nothing in an existing cluster. It only serves to pass through the log.
    return directory
        .propose(new GlobalDirectoryCommand.Init(cluster.get(), List.of()), Optional.empty())
        .thenApply(outcome -> outcome.flatMap(state -> compare(state, required)));
  }

  private static Outcome<GlobalDirectoryState> compare(
      GlobalDirectoryState state, DirectoryVersion required) {
    DirectoryVersion reached = DirectoryVersion.of(state);
    return reached.hasReached(required)
        ? Outcome.done(state)
        : Outcome.refused(
            Refusal.later(
                RefusalCode.DIRECTORY_REVERTED,
                "the controllers' directory ends at %s, but another server knows %s: a controller has started with an older copy of its disk. The controllers refuse all changes of tables, domains and regions; rows are served as before. Follow 'An older directory' in docs/recovery/failures.md"
                    .formatted(reached, required),
                RETRY_DELAY));
  }
}
