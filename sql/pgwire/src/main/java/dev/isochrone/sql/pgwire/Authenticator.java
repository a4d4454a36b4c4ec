package dev.isochrone.sql.pgwire;

import dev.isochrone.server.access.ScramExchange;
import dev.isochrone.sql.store.Store;
import java.net.SocketAddress;
import java.util.Optional;
import javax.net.ssl.SSLSession;

/** Decides who a new connection is. Thread-safe; may block. */
public interface Authenticator {
  /**
   * Checks the credentials of a connection, or throws {@code SqlException}.
   *
   * @param user the name that the client claims
   */
  Login logIn(String user, SocketAddress peer, Optional<SSLSession> tls, Prompt client);

  /** Asks the client for its password or for a proof of it, at most once. */
  interface Prompt extends ScramExchange.Client {
    String password();

    /** Sends the last message of SCRAM. */
    void confirm(String signature);
  }

  /**
   * An accepted user.
   *
   * @param store the cluster with this user's rights
   * @param checkValid runs before each request, and throws if the credentials are no longer valid
   */
  record Login(String user, Store store, Runnable checkValid) {}
}
