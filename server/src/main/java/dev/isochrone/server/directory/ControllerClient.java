package dev.isochrone.server.directory;

import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.Channels;
import dev.isochrone.wire.grpc.GrpcRefusals;
import dev.isochrone.wire.grpc.GrpcRefusals.SendState;
import dev.isochrone.wire.grpc.LeaderCall;
import dev.isochrone.wire.grpc.UnaryCall;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * Calls the controllers of a region and fails over between them. Each call starts with the
 * controller that answered last. Thread-safe; never blocks.
 */
public final class ControllerClient {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final Channels channels;
  private final List<Address> controllers;
  private final Duration timeout;
  private final AtomicInteger preferredIndex = new AtomicInteger();

  /**
   * Creates a client of these controllers.
   *
   * @param controllers their addresses for servers; at least one
   */
  public ControllerClient(Channels channels, List<Address> controllers) {
    this(channels, controllers, TIMEOUT);
  }

  /** Creates a client whose calls may take this long at each controller. */
  public ControllerClient(Channels channels, List<Address> controllers, Duration timeout) {
    this.timeout = timeout;
    this.channels = channels;
    this.controllers = List.copyOf(controllers);
    if (controllers.isEmpty()) {
      throw new IllegalArgumentException("at least one controller is required");
    }
  }

  /** Calls the controller that answered last, which may not be the leader. */
  public <Q, A> CompletableFuture<Outcome<A>> callAny(MethodDescriptor<Q, A> method, Q request) {
    CompletableFuture<Outcome<A>> result = new CompletableFuture<>();
    Address controller = controllers.get(preferredIndex.get());
    send(
        controller,
        method,
        request,
        (failure, sendState) -> GrpcRefusals.ofRead(failure),
        outcome -> {
          updatePreference(controller, outcome);
          result.complete(outcome);
        });
    return result;
  }

  /** Calls all controllers in parallel. */
  public <Q, A> SortedMap<Address, CompletableFuture<Outcome<A>>> callAll(
      MethodDescriptor<Q, A> method, Q request) {
    SortedMap<Address, CompletableFuture<Outcome<A>>> results =
        new TreeMap<>(Comparator.comparing(Address::toString));
    for (Address controller : controllers) {
      CompletableFuture<Outcome<A>> result = new CompletableFuture<>();
      results.put(controller, result);
      send(
          controller,
          method,
          request,
          (failure, sendState) -> GrpcRefusals.ofRead(failure),
          result::complete);
    }
    return results;
  }

  /** The controllers' addresses for servers. */
  public List<Address> addresses() {
    return controllers;
  }

  /**
   * Sends a command to the leader. The leader that a refusal names need not be one of the
   * configured addresses.
   */
  public <Q, A> CompletableFuture<Outcome<A>> callLeader(MethodDescriptor<Q, A> method, Q request) {
    return LeaderCall.<Address, A>send(
        controllers,
        preferredIndex.get(),
        leader -> Optional.of(Address.of(leader)),
        () -> false, // Every attempt has its own timeout.
        (controller, onOutcome) ->
            send(
                controller,
                method,
                request,
                GrpcRefusals::ofWrite,
                outcome -> {
                  updatePreference(controller, outcome);
                  onOutcome.accept(outcome);
                }));
  }

  /** The next call starts with this controller if it answered, else with the one after it. */
  private void updatePreference(Address controller, Outcome<?> outcome) {
    int index = controllers.indexOf(controller);
    if (index >= 0) {
      boolean answered = outcome instanceof Outcome.Done<?>;
      preferredIndex.set(answered ? index : (index + 1) % controllers.size());
    }
  }

  private <Q, A> void send(
      Address controller,
      MethodDescriptor<Q, A> method,
      Q request,
      BiFunction<StatusRuntimeException, SendState, Refusal> toRefusal,
      Consumer<Outcome<A>> onOutcome) {
    UnaryCall.sendFromServer(
        () -> channels.to(controller), method, request, timeout, toRefusal, onOutcome);
  }
}
