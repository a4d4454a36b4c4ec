package dev.isochrone.server.disk;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.server.Threads;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether a server with an empty disk is new, or has lost its former disk. A server that
 * has lost its disk has forgotten its votes, and must not vote again under the same name.
 *
 * <p>The server is new once a majority of the <em>other</em> members of each of its groups has
 * noted its disk ({@link MemberDisks}). Two such majorities share a member, so a second disk under
 * the same name is refused. A member that does not answer never counts as a yes.
 *
 * <p>Thread-safe; only {@link #await} blocks.
 */
public final class DiskAcceptance implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DiskAcceptance.class);
  private static final Duration RETRY_DELAY = Duration.ofMillis(500);

  /**
   * The first warning about the wait comes after this time, because other members may just start a
   * little later.
   */
  public static final Duration LOG_DELAY = Duration.ofSeconds(10);

  public static final Duration LOG_INTERVAL = Duration.ofMinutes(1);

  private final Server server;
  private final List<Set<NodeId>> groups;
  private final Function<NodeId, ? extends CompletableFuture<? extends Outcome<?>>> register;
  private final ScheduledExecutorService scheduler;
  private final CompletableFuture<Boolean> result = new CompletableFuture<>();

  // Accessed by the scheduler's thread only.
  private final Set<NodeId> confirmed = new HashSet<>();
  private final SortedMap<NodeId, String> unconfirmed = new TreeMap<>();

  /**
   * The server with the empty disk.
   *
   * @param waiting tells an operator why it waits and what to do; the missing answers follow
   */
  public record Server(NodeId id, String waiting) {}

  private DiskAcceptance(
      Server server,
      List<Set<NodeId>> groups,
      Function<NodeId, ? extends CompletableFuture<? extends Outcome<?>>> register) {
    this.server = server;
    this.groups = groups;
    this.register = register;
    this.scheduler = Threads.scheduler("first-start-" + server.id());
  }

  /**
   * Starts to ask the members, each until it confirms.
   *
   * @param groups the members of each group; this server itself doesn't count
   * @param register asks a member to note this server's disk. {@code WRONG_CLUSTER} and {@code
   *     INVALID_REQUEST} are final; after any other refusal the member is asked again. The future
   *     never fails
   */
  public static DiskAcceptance start(
      Server server,
      Collection<Set<NodeId>> groups,
      Function<NodeId, ? extends CompletableFuture<? extends Outcome<?>>> register) {
    List<Set<NodeId>> others =
        groups.stream()
            .map(members -> {
              Set<NodeId> rest = new HashSet<>(members);
              rest.remove(server.id());
              return rest;
            })
            .toList();
    DiskAcceptance acceptance = new DiskAcceptance(server, others, register);
    acceptance.scheduler.execute(acceptance::askAll);
    return acceptance;
  }

  /**
   * Returns once the server is known to be new.
   *
   * @throws RefusedException another member knows the server with another disk ({@code
   *     WRONG_CLUSTER}) or is configured for another cluster, or this was closed
   */
  public void await() throws InterruptedException, RefusedException {
    try {
      var _ = result.get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof RefusedException refused) {
        throw refused;
      }
      throw new AssertionError(e.getCause());
    }
  }

  private void askAll() {
    completeIfConfirmed();
    groups.stream()
        .flatMap(Set::stream)
        .distinct()
        .forEach(member -> {
          unconfirmed.put(member, "no answer yet");
          ask(member);
        });
    Threads.every(scheduler, LOG_DELAY, LOG_INTERVAL, this::logWaiting);
  }

  private void ask(NodeId member) {
    var _ =
        register
            .apply(member)
            .thenAccept(
                outcome -> Threads.runUnlessStopped(scheduler, () -> onAnswer(member, outcome)));
  }

  private void onAnswer(NodeId member, Outcome<?> outcome) {
    if (outcome instanceof Outcome.Refused<?> refused) {
      Refusal refusal = refused.refusal();
      if (refusal.code() == RefusalCode.WRONG_CLUSTER
          || refusal.code() == RefusalCode.INVALID_REQUEST) {
        result.completeExceptionally(refusal.asException());
        return;
      }
      unconfirmed.put(member, refusal.code() + ": " + refusal.message());
      var _ = scheduler.schedule(() -> ask(member), RETRY_DELAY.toNanos(), TimeUnit.NANOSECONDS);
    } else {
      unconfirmed.remove(member);
      confirmed.add(member);
      completeIfConfirmed();
    }
  }

  private void completeIfConfirmed() {
    if (groups.stream().allMatch(others -> isConfirmed(others, confirmed))) {
      result.complete(true);
    }
  }

  /** Whether these members include a majority of the group's others. */
  static boolean isConfirmed(Set<NodeId> others, Set<NodeId> confirmed) {
    return others.isEmpty()
        || others.stream().filter(confirmed::contains).count() > others.size() / 2;
  }

  private void logWaiting() {
    if (!result.isDone()) {
      LOG.warn("{}. Waiting for {}", server.waiting(), unconfirmed);
    }
  }

  /** Stops asking. */
  @Override
  public void close() {
    var _ =
        result.completeExceptionally(
            Refusal.later(
                    RefusalCode.NOT_READY,
                    server.id() + " was stopped before the other members confirmed that it is new",
                    Duration.ZERO)
                .asException());
    scheduler.shutdownNow();
  }
}
