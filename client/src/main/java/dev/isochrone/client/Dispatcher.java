package dev.isochrone.client;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import dev.isochrone.api.v1.DataGrpc;
import dev.isochrone.api.v1.Operations;
import dev.isochrone.client.retry.RetryState;
import dev.isochrone.client.routing.Balancer;
import dev.isochrone.client.routing.RoutingTable;
import dev.isochrone.client.session.WriteSessionManager;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.Region;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.request.OpenedSession;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.request.RequestId;
import dev.isochrone.wire.AnswerWire;
import dev.isochrone.wire.RequestWire;
import dev.isochrone.wire.StreamHeader;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.Channels;
import dev.isochrone.wire.grpc.OperationClient;
import dev.isochrone.wire.grpc.OperationClients;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Executes requests and holds what they share: connections, directory, write session and timer.
 * Thread-safe; only {@link #admit(TimeLimit)} and {@link #pause} block.
 */
final class Dispatcher implements AutoCloseable {
  private final ClientConfig config;
  private final Channels channels;
  private final OperationClients<Operations> operationClients;
  private final IdleStreams idleStreams;
  private final Balancer balancer;
  private final Hedges hedges;
  private final ClientDirectoryCache directories;
  private final Ticker ticker;
  private final WriteSessionManager sessions;
  private final Optional<WriteSessionManager> sessionsIfEnabled;
  private final Semaphore inFlight;
  private final RequestIds requestIds = new RequestIds();
  private final IntSupplier rotation = new AtomicInteger()::getAndIncrement;
  private final ScheduledThreadPoolExecutor timer;
  private volatile boolean closed;

  /**
   * Requests that wait before their next attempt. {@link #close} fails them, so none is lost.
   * Bounded by the requests in flight.
   */
  private final Set<RequestExecution<?>> delayedRequests = ConcurrentHashMap.newKeySet();

  /** Creates a dispatcher that owns the channels and the directory cache, and closes them. */
  Dispatcher(
      ClientConfig config, Channels channels, ClientDirectoryCache directories, Ticker ticker) {
    this.config = config;
    this.channels = channels;
    this.operationClients =
        OperationClients.forClientPorts(
            channels,
            new StreamHeader(config.region(), /* noForward= */ true, requestIds.name()).toProto());
    this.idleStreams = new IdleStreams(channels);
    this.balancer = new Balancer(config.balancing(), requestIds.name());
    // The circuit breakers of the nodes that are suspected to be down start open, so that reads
    // avoid these nodes.
    directories.suspected().forEach(node -> balancer.healthOf(node).open(ticker.nanos()));
    this.hedges = new Hedges(channels.eventLoop(), ticker);
    this.directories = directories;
    this.ticker = ticker;
    this.inFlight = new Semaphore(config.inFlightMax());
    this.timer =
        new ScheduledThreadPoolExecutor(
            /* corePoolSize= */ 1,
            new ThreadFactoryBuilder()
                .setNameFormat("isochrone-client-timer")
                .setDaemon(true)
                .build());
    timer.setRemoveOnCancelPolicy(true);
    this.sessions = new WriteSessionManager(this::openSession, this::schedule);
    this.sessionsIfEnabled = config.sessions() ? Optional.of(sessions) : Optional.empty();
  }

  /**
   * Acquires a permit for a request in flight; false if none is free. The request releases the
   * permit when it ends.
   */
  boolean admit() {
    return inFlight.tryAcquire();
  }

  /** Like {@link #admit()}, but waits for a permit until the deadline. */
  boolean admit(TimeLimit deadline) throws InterruptedException {
    return inFlight.tryAcquire(deadline.remainingNanos(), TimeUnit.NANOSECONDS);
  }

  /** Releases the permit of a request that has ended, before its caller is notified. */
  void release() {
    inFlight.release();
  }

  Channels channels() {
    return channels;
  }

  OperationClient<Operations> operationClient(Endpoint server) {
    return operationClients.to(server);
  }

  /** The streams of ended transactions, which later ones reuse. */
  IdleStreams idleStreams() {
    return idleStreams;
  }

  Balancer balancer() {
    return balancer;
  }

  /** Sends a second copy of a slow get to another replica. */
  Hedges hedges() {
    return hedges;
  }

  /** Puts the replica that the client's policy chooses first. */
  List<Endpoint> balance(List<Endpoint> candidates, RoutingTable routes, Slot slot) {
    return balancer.order(candidates, routes, slot, ticker.nanos());
  }

  ClientDirectoryCache directories() {
    return directories;
  }

  /**
   * The write session, which numbers writes so that a repeated one is applied only once; empty if
   * the client is configured without sessions.
   */
  Optional<WriteSessionManager> sessions() {
    return sessionsIfEnabled;
  }

  Optional<Region> callerRegion() {
    return config.region();
  }

  RequestIds requestIds() {
    return requestIds;
  }

  int nextRotation() {
    return rotation.getAsInt();
  }

  /** Rotates load among equally good servers: returns the next number at each call. */
  IntSupplier rotation() {
    return rotation;
  }

  TimeLimit deadlineAfter(Duration timeout) {
    return TimeLimit.in(timeout, ticker);
  }

  /** Continues a request after a delay, or fails it if the client closes before that. */
  // Register before scheduling. A concurrent `close` then either finds the request in the set, or
  // has stopped the timer already, so that `schedule` fails.
  void continueAfter(RequestExecution<?> execution, Duration delay, Runnable nextStep) {
    delayedRequests.add(execution);
    Runnable continuation =
        () -> {
          delayedRequests.remove(execution);
          nextStep.run();
        };
    if (!schedule(delay, continuation)) {
      delayedRequests.remove(execution);
      execution.abort();
    }
  }

  /**
   * Creates the retry state of one request, with random jitter for its delays.
   *
   * @param repeatable whether a second attempt takes effect only if no earlier one did
   */
  RetryState newRetryState(List<Endpoint> candidates, boolean repeatable) {
    return RetryState.create(
        candidates, repeatable, () -> ThreadLocalRandom.current().nextDouble());
  }

  /**
   * Runs a task after a delay, unless the client closes before that. Returns false if the client is
   * already closed.
   */
  boolean schedule(Duration delay, Runnable task) {
    try {
      var unused = timer.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
      return true;
    } catch (RejectedExecutionException e) {
      return false;
    }
  }

  /** Returns a random duration up to this one. */
  Duration jitter(Duration max) {
    return Duration.ofNanos(ThreadLocalRandom.current().nextLong(max.toNanos() + 1));
  }

  /**
   * Waits between two attempts. Returns false if there must be no other attempt: the deadline would
   * pass, the thread is interrupted, or the client is closed.
   */
  boolean pause(Duration delay, TimeLimit deadline) {
    if (delay.compareTo(deadline.remaining()) >= 0) {
      return false;
    }
    try {
      IsochroneClient.pause(delay.toMillis());
      return !closed;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  boolean isClosed() {
    return closed;
  }

  @Override
  public void close() {
    closed = true;
    timer.shutdownNow();
    channels.close();
    delayedRequests.forEach(RequestExecution::abort);
    sessions.close();
    directories.close();
  }

  private CompletableFuture<OpenedSession> openSession() {
    List<Address> servers =
        Stream.concat(
                directories.routingTable().allNodes(nextRotation()).stream().map(Address::of),
                config.endpoints().stream())
            .distinct()
            .toList();
    return new AnyServerCall<>(
            channels,
            DataGrpc.getOpenSessionMethod(),
            RequestWire.toOpenSession(
                new RequestHeader(
                    requestIds.get(), config.region(), /* noForward= */ true, Optional.empty())),
            AnswerWire::fromProto,
            deadlineAfter(config.timeout()))
        .send(servers);
  }

  /**
   * Generates request ids: a random name per client and a counter. A stream carries the name once
   * and only the number with each operation; a complete id per operation would be too expensive at
   * 200,000 operations a second. Thread-safe.
   */
  static final class RequestIds implements Supplier<String> {
    private final String name = UUID.randomUUID().toString().substring(0, 13);
    private final AtomicLong last = new AtomicLong();

    @Override
    public String get() {
      return next().text();
    }

    /** Returns the next id without formatting it as text. */
    RequestId next() {
      return new RequestId(name, last.incrementAndGet());
    }

    /** The prefix of all ids of this client. */
    String name() {
      return name;
    }
  }
}
