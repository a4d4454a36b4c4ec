package dev.isochrone.client;

import dev.isochrone.api.v1.AccessGrpc;
import dev.isochrone.api.v1.LoginRequest;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.wire.access.AccessWire;
import dev.isochrone.wire.access.IssuedToken;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.ChannelConfig;
import dev.isochrone.wire.grpc.Channels;
import dev.isochrone.wire.grpc.TlsContexts;
import dev.isochrone.wire.tls.Credentials;
import dev.isochrone.wire.tls.TlsFileException;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens a client's channels with its credentials, and keeps the token of a login fresh. */
final class ClientChannels {
  private static final Logger LOG = LoggerFactory.getLogger(ClientChannels.class);
  private static final Duration RENEWAL_RETRY_DELAY = Duration.ofMinutes(1);
  private static final Pattern LOOPBACK =
      Pattern.compile("localhost|127(\\.\\d{1,3}){3}|\\[?::1]?");

  private final ClientConfig config;
  private final Channels channels;
  private volatile IssuedToken issued = new IssuedToken("", Duration.ZERO);

  /**
   * Opens the channels; logs in first if the configuration has a password.
   *
   * @throws RefusedException a TLS file can't be used, a secret would be sent without TLS, or the
   *     login is refused
   */
  static ClientChannels open(ClientConfig config, Ticker ticker) throws RefusedException {
    ClientChannels opened = new ClientChannels(config, ticker);
    try {
      if (config.signIn().orElse(null) instanceof SignIn.Password password) {
        opened.issued = IsochroneClient.join(opened.login(password, config.endpoints()));
      }
      return opened;
    } catch (RefusedException | RuntimeException e) {
      opened.channels.close();
      throw e;
    }
  }

  private ClientChannels(ClientConfig config, Ticker ticker) throws RefusedException {
    Optional<SslContext> tls = tls(config);
    if (tls.isEmpty() && config.signIn().isPresent()) {
      requireLoopback(config.endpoints());
    }
    this.config = config;
    this.channels =
        Channels.open(
            ChannelConfig.DEFAULT,
            ticker,
            tls,
            config.signIn().orElse(null) instanceof SignIn.Token token
                ? token.current()
                : () -> issued.text());
  }

  Channels channels() {
    return channels;
  }

  /** The token of the last login. */
  IssuedToken issued() {
    return issued;
  }

  /** Logs in again after half of each token's life, until the channels are closed. */
  void keepLoggedIn(Supplier<List<Address>> servers) {
    if (config.signIn().orElse(null) instanceof SignIn.Password password) {
      renewAfter(issued.validFor().dividedBy(2), password, servers);
    }
  }

  private void renewAfter(
      Duration delay, SignIn.Password password, Supplier<List<Address>> servers) {
    try {
      var unused =
          channels
              .eventLoop()
              .schedule(() -> renew(password, servers), delay.toMillis(), TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      // The client is closed.
    }
  }

  private void renew(SignIn.Password password, Supplier<List<Address>> servers) {
    var unused =
        login(password, servers.get())
            .whenComplete((token, failure) -> {
              if (failure == null) {
                issued = token;
                keepLoggedIn(servers);
              } else {
                LOG.warn(
                    "login of {} was not renewed; trying again in a minute: {}",
                    password.user(),
                    failure.getMessage());
                renewAfter(RENEWAL_RETRY_DELAY, password, servers);
              }
            });
  }

  private CompletableFuture<IssuedToken> login(SignIn.Password password, List<Address> servers) {
    return new AnyServerCall<>(
            channels,
            AccessGrpc.getLoginMethod(),
            LoginRequest.newBuilder()
                .setUser(password.user())
                .setPassword(password.password())
                .build(),
            AccessWire::fromProto,
            TimeLimit.in(config.timeout(), channels.ticker()))
        .send(servers);
  }

  private static Optional<SslContext> tls(ClientConfig config) throws RefusedException {
    try {
      if (config.tls().isPresent()) {
        return Optional.of(TlsContexts.forClient(Credentials.open(config.tls().get())));
      }
      return config.authority().isPresent()
          ? Optional.of(TlsContexts.forClient(config.authority().get()))
          : Optional.empty();
    } catch (TlsFileException e) {
      throw Refusal.of(RefusalCode.NOT_TRUSTED, String.valueOf(e.getMessage())).asException();
    }
  }

  private static void requireLoopback(List<Address> endpoints) throws RefusedException {
    for (Address endpoint : endpoints) {
      if (!LOOPBACK.matcher(endpoint.host()).matches()) {
        throw Refusal.of(
                RefusalCode.NOT_TRUSTED,
                "a password or token is not sent to "
                    + endpoint
                    + " without TLS; name the authority of the servers")
            .asException();
      }
    }
  }
}
