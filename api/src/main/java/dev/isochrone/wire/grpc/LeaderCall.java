package dev.isochrone.wire.grpc;

import dev.isochrone.model.Endpoint;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Sends a request to the leader among several servers, one server at a time. The kind of a refusal
 * decides what comes next:
 *
 * <ul>
 *   <li>{@code ELSEWHERE}: asks the server that the refusal names.
 *   <li>{@code LATER}: asks another server if the reason is specific to this one, for example
 *       because it is unreachable or knows no leader. A reason of the leader itself, such as a full
 *       disk, is returned to the caller: the other servers would only point back to the leader.
 *   <li>{@code READ_AGAIN}, {@code NEVER} and {@code UNKNOWN}: returns the refusal.
 * </ul>
 *
 * <p>There is at most one attempt more than there are servers. No attempt follows one whose outcome
 * is unknown, so a write takes effect at most once.
 *
 * @param <S> a server; needs {@code equals}
 * @param <T> the answer
 */
public final class LeaderCall<S, T> {
  /** Sends the request to one server. */
  @FunctionalInterface
  public interface Attempt<S, T> {
    /** Calls {@code onOutcome} exactly once, on any thread. Never blocks and never throws. */
    void send(S server, Consumer<Outcome<T>> onOutcome);
  }

  private final List<S> servers;
  private final Function<Endpoint, Optional<S>> resolver;
  private final BooleanSupplier isExpired;
  private final Attempt<S, T> attempt;
  private final CompletableFuture<Outcome<T>> result = new CompletableFuture<>();

  // Attempts follow one another, so only one thread at a time uses these.
  private final Set<S> triedServers = new HashSet<>();
  private final Set<S> unreachable = new HashSet<>();
  private int position;
  private int attemptsLeft;

  private LeaderCall(
      List<S> servers,
      int first,
      Function<Endpoint, Optional<S>> resolver,
      BooleanSupplier isExpired,
      Attempt<S, T> attempt) {
    this.servers = servers;
    this.position = first;
    this.resolver = resolver;
    this.isExpired = isExpired;
    this.attempt = attempt;
    this.attemptsLeft = servers.size() + 1;
  }

  /**
   * Starts with one server and continues until a server answers or no other server can help.
   *
   * @param servers at least one
   * @param first index of the first server to ask, normally the last known leader
   * @param resolver finds the server for the endpoint in a refusal; empty if it can't be asked
   * @param isExpired whether the deadline for further attempts has expired
   * @return the answer or the last refusal; never completes exceptionally
   */
  public static <S, T> CompletableFuture<Outcome<T>> send(
      List<S> servers,
      int first,
      Function<Endpoint, Optional<S>> resolver,
      BooleanSupplier isExpired,
      Attempt<S, T> attempt) {
    LeaderCall<S, T> call = new LeaderCall<>(servers, first, resolver, isExpired, attempt);
    call.ask(servers.get(first));
    return call.result;
  }

  private void ask(S server) {
    attemptsLeft--;
    attempt.send(server, outcome -> onOutcome(server, outcome));
  }

  private void onOutcome(S server, Outcome<T> outcome) {
    Optional<S> next =
        outcome instanceof Outcome.Refused<T> refused
            ? next(server, refused.refusal())
            : Optional.empty();
    if (next.isPresent() && attemptsLeft > 0 && !isExpired.getAsBoolean()) {
      ask(next.get());
    } else {
      result.complete(outcome);
    }
  }

  private Optional<S> next(S server, Refusal refusal) {
    triedServers.add(server);
    if (refusal.code() == RefusalCode.HOME_UNREACHABLE
        || refusal.code() == RefusalCode.NOT_TRUSTED) {
      unreachable.add(server);
      return nextServer();
    }
    return switch (refusal.kind()) {
      case ELSEWHERE -> refusal.endpoint().flatMap(resolver).flatMap(this::reachable);
      case LATER -> isSpecificToServer(refusal) ? nextServer() : Optional.empty();
      case READ_AGAIN, NEVER, UNKNOWN -> Optional.empty();
    };
  }

  /** The named leader, or another server if the leader is known to be unreachable from here. */
  private Optional<S> reachable(S leader) {
    return unreachable.contains(leader) ? nextServer() : Optional.of(leader);
  }

  private static boolean isSpecificToServer(Refusal refusal) {
    return switch (refusal.code()) {
      case NO_LEADER, NOT_READY, NOT_CONFIRMED -> true;
      default -> false;
    };
  }

  /** The next server in the list that was not asked yet. */
  private Optional<S> nextServer() {
    for (int i = 1; i < servers.size(); i++) {
      int index = (position + i) % servers.size();
      if (!triedServers.contains(servers.get(index))) {
        position = index;
        return Optional.of(servers.get(index));
      }
    }
    return Optional.empty();
  }
}
