package dev.isochrone.sql.pgwire;

import dev.isochrone.sql.store.Store;
import java.net.SocketAddress;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;

/** Decides who a new connection is. Thread-safe; may block. */
public interface Authenticator {
  /**
   * Checks the credentials of a connection, or throws {@code SqlException}.
   *
   * @param user the name that the client claims
   * @param password asks the client for its password; call it at most once
   */
  Login logIn(String user, SocketAddress peer, Optional<SSLSession> tls, Supplier<String> password);

  /**
   * An accepted user.
   *
   * @param store the cluster with this user's rights
   * @param checkValid runs before each request, and throws if the credentials are no longer valid
   */
  record Login(String user, Store store, Runnable checkValid) {}
}
