package dev.isochrone.console;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.RemovalCause;
import com.github.benmanes.caffeine.cache.Scheduler;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.server.access.Caller;
import dev.isochrone.zone.boot.FrontEnd;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a client of the cluster for each recent caller of the console. The client's requests have
 * that caller's rights. Thread-safe.
 */
final class Clients implements AutoCloseable {
  /** The limit is low, because each client has a thread, and a connection to every node. */
  private static final int CLIENTS_MAX = 16;

  private static final Duration IDLE_MAX = Duration.ofMinutes(1);

  /**
   * The key of a cached client. It includes the version of the access policy, because a client's
   * directory has only the tables that its caller could see under that policy.
   */
  private record Holder(Caller.Connection connection, String token, long policyVersion) {}

  /**
   * A client with a count of its users, which are the cache and the running calls. It is closed
   * when the last user releases it.
   */
  private static final class Shared {
    final IsochroneClient client;
    final AtomicInteger users = new AtomicInteger(1);

    Shared(IsochroneClient client) {
      this.client = client;
    }

    void release() {
      if (users.decrementAndGet() == 0) {
        client.close();
      }
    }
  }

  private final FrontEnd node;
  private final Cache<Holder, Shared> clients =
      Caffeine.newBuilder()
          .maximumSize(CLIENTS_MAX)
          .expireAfterAccess(IDLE_MAX)
          .scheduler(Scheduler.systemScheduler())
          .executor(Runnable::run)
          .removalListener((@Nullable Holder holder, @Nullable Shared shared, RemovalCause cause) ->
              Objects.requireNonNull(shared).release())
          .build();

  Clients(FrontEnd node) {
    this.node = node;
  }

  Lease lease(Caller caller) {
    return new Lease(caller);
  }

  /** One call's use of a client. The client is acquired when the call first needs it. */
  final class Lease implements AutoCloseable {
    private final Caller caller;
    private @Nullable Shared held;

    private Lease(Caller caller) {
      this.caller = caller;
    }

    /** Returns a client whose directory is as new as the node's. */
    IsochroneClient client() throws RefusedException {
      if (held == null) {
        held = acquire(caller);
        if (held.client.directory().version() < node.directory().get().version()) {
          var _ = held.client.refreshDirectory();
        }
      }
      return held.client;
    }

    @Override
    public void close() {
      if (held != null) {
        held.release();
      }
    }
  }

  private Shared acquire(Caller caller) throws RefusedException {
    Holder holder =
        new Holder(caller.connection(), caller.token(), node.access().policy().version());
    Shared known = clients.getIfPresent(holder);
    // Count this call as a user, unless the count has reached 0 and the client is closed.
    if (known != null && known.users.getAndUpdate(users -> users == 0 ? 0 : users + 1) > 0) {
      return known;
    }
    Shared connected = new Shared(connect(caller));
    connected.users.incrementAndGet();
    clients.put(holder, connected);
    return connected;
  }

  private IsochroneClient connect(Caller caller) throws RefusedException {
    return IsochroneClient.connect(
        ClientConfig.forEndpoints(node.self().client().address()).withRegion(node.region()),
        node.delegations().channelsFor(caller));
  }

  @Override
  public void close() {
    clients.invalidateAll();
  }
}
