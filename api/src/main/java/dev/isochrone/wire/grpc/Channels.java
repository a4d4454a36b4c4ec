package dev.isochrone.wire.grpc;

import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.Endpoint;
import dev.isochrone.wire.access.BearerToken;
import dev.isochrone.wire.tls.Credentials;
import dev.isochrone.wire.tls.Revocations;
import io.grpc.ClientInterceptor;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Holds one gRPC channel per server and opens it on first use. Calls complete on the channels'
 * event loop, so callbacks must not block. Channels never retry calls; the caller decides that.
 *
 * <p>Thread-safe. Closing ends all calls in progress.
 */
public final class Channels implements AutoCloseable {
  private final ChannelConfig config;
  private final Ticker ticker;
  private final NettyConnector connector;
  private final Supplier<String> token;
  private final Optional<Delegate> delegate;
  private final ConcurrentHashMap<Address, CachedChannel> cachedChannels =
      new ConcurrentHashMap<>();
  private final AtomicBoolean closed = new AtomicBoolean();

  private Channels(
      ChannelConfig config,
      Ticker ticker,
      NettyConnector connector,
      Supplier<String> token,
      Optional<Delegate> delegate) {
    this.config = config;
    this.ticker = ticker;
    this.connector = connector;
    this.token = token;
    this.delegate = delegate;
  }

  /** A channel and the time of its last forced reconnect. */
  private record CachedChannel(ManagedChannel channel, AtomicLong lastReconnectNanos) {}

  /**
   * Creates the channels of a server.
   *
   * @param credentials empty: plaintext
   */
  public static Channels open(
      ChannelConfig config, Ticker ticker, Optional<Credentials> credentials) {
    return new Channels(
        config,
        ticker,
        new NettyConnector(
            config,
            credentials.map(TlsContexts::forClient),
            credentials.map(Credentials::revocations).orElse(Revocations.NONE)),
        () -> "",
        Optional.empty());
  }

  /**
   * How a node calls the services for clients in the name of one of its callers.
   *
   * @param route maps a node's address for clients to its address for servers
   * @param naming adds the headers that name the caller
   */
  public record Delegate(UnaryOperator<Address> route, ClientInterceptor naming) {}

  /**
   * Creates channels with the same credentials, whose calls are made in the name of a caller with
   * this token.
   */
  public Channels delegating(Delegate to, String callerToken) {
    return new Channels(config, ticker, connector.copy(), () -> callerToken, Optional.of(to));
  }

  /**
   * Creates the channels of a client.
   *
   * @param tls empty: plaintext
   * @param token supplies the token of each call, or empty text; must not block
   */
  public static Channels open(
      ChannelConfig config, Ticker ticker, Optional<SslContext> tls, Supplier<String> token) {
    return new Channels(
        config, ticker, new NettyConnector(config, tls, Revocations.NONE), token, Optional.empty());
  }

  /** The caller's current token; empty text if it has none. */
  public String token() {
    return token.get();
  }

  public ManagedChannel to(Endpoint endpoint) {
    return to(Address.of(endpoint));
  }

  /**
   * Returns the channel to this server.
   *
   * @throws IllegalStateException the channels are closed, or {@code channelsMax} others are open
   */
  public ManagedChannel to(Address server) {
    Address address = delegate.isEmpty() ? server : delegate.get().route().apply(server);
    if (closed.get()) {
      throw new IllegalStateException("channels are closed");
    }
    CachedChannel cached = cachedChannels.get(address);
    if (cached == null) {
      cached = cachedChannels.computeIfAbsent(address, this::connect);
      if (closed.get()) {
        cached.channel().shutdownNow(); // A concurrent close may have missed this new channel.
      }
    }
    reconnect(cached);
    return cached.channel();
  }

  /** Ends all calls in progress and prevents new ones. */
  @Override
  public void close() {
    closed.set(true);
    cachedChannels.values().forEach(cached -> cached.channel().shutdownNow());
    connector.close();
  }

  /**
   * The single thread that runs the callbacks of all channels. Tasks submitted to it run in order,
   * between the channels' events, and must not block.
   */
  public ScheduledExecutorService eventLoop() {
    return connector.eventLoop();
  }

  public Ticker ticker() {
    return ticker;
  }

  private CachedChannel connect(Address address) {
    if (cachedChannels.size() >= config.channelsMax()) {
      throw new IllegalStateException("more than " + config.channelsMax() + " channels");
    }
    List<ClientInterceptor> interceptors = new ArrayList<>();
    delegate.map(Delegate::naming).ifPresent(interceptors::add);
    interceptors.add(BearerToken.interceptor(token));
    ManagedChannel channel = connector.connect(address, interceptors);
    return new CachedChannel(channel, new AtomicLong(ticker.nanos()));
  }

  /** Reconnects a channel in back-off, so that a server that came back is usable at once. */
  private void reconnect(CachedChannel cached) {
    if (cached.channel().getState(false) != ConnectivityState.TRANSIENT_FAILURE) {
      return;
    }
    long now = ticker.nanos();
    long last = cached.lastReconnectNanos().get();
    if (now - last >= config.reconnectInterval().toNanos()
        && cached.lastReconnectNanos().compareAndSet(last, now)) {
      cached.channel().resetConnectBackoff();
    }
  }
}
