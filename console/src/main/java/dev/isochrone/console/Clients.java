package dev.isochrone.console;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.RemovalCause;
import com.github.benmanes.caffeine.cache.Scheduler;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.server.access.Caller;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.zone.boot.FrontEnd;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A client for each recent caller, whose calls have that caller's rights. Thread-safe. */
final class Clients implements AutoCloseable {
  /** Each has a thread, and a connection to every node. */
  private static final int CLIENTS_MAX = 16;

  private static final Duration IDLE_MAX = Duration.ofMinutes(1);

  /** A client's directory has the tables that its caller could see under one policy. */
  private record Holder(Caller.Connection connection, String token, long policyVersion) {}

  private final FrontEnd node;
  private final Cache<Holder, Outcome<IsochroneClient>> clients =
      Caffeine.newBuilder()
          .maximumSize(CLIENTS_MAX)
          .expireAfterAccess(IDLE_MAX)
          .scheduler(Scheduler.systemScheduler())
          .executor(Runnable::run)
          .removalListener(Clients::onRemoved)
          .build();

  Clients(FrontEnd node) {
    this.node = node;
  }

  /** Returns a client whose directory is as new as the node's. */
  IsochroneClient of(Caller caller) throws RefusedException {
    Holder holder =
        new Holder(caller.connection(), caller.token(), node.access().policy().version());
    Outcome<IsochroneClient> connected =
        clients.get(holder, any -> FieldPath.toOutcome(() -> connect(caller)));
    if (connected instanceof Outcome.Refused) {
      clients.invalidate(holder);
    }
    IsochroneClient client = connected.orThrow();
    if (client.directory().version() < node.directory().get().version()) {
      var unused = client.refreshDirectory();
    }
    return client;
  }

  private IsochroneClient connect(Caller caller) throws RefusedException {
    return IsochroneClient.connect(
        ClientConfig.forEndpoints(node.self().client().address()).withRegion(node.region()),
        node.delegations().channelsFor(caller));
  }

  private static void onRemoved(
      @Nullable Holder holder, @Nullable Outcome<IsochroneClient> client, RemovalCause cause) {
    Optional.ofNullable(client).flatMap(Outcome::toOptional).ifPresent(IsochroneClient::close);
  }

  @Override
  public void close() {
    clients.invalidateAll();
  }
}
