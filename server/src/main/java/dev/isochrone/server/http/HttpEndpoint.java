package dev.isochrone.server.http;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import dev.isochrone.model.access.Action;
import dev.isochrone.server.CallerCertificatePolicy;
import dev.isochrone.server.CannotListenException;
import dev.isochrone.server.Connections;
import dev.isochrone.server.ListenConfig;
import dev.isochrone.server.access.AccessControl;
import dev.isochrone.server.access.Demand;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * Serves pages over HTTP on its own two threads. Thread-safe.
 *
 * <p>With TLS, callers must present a certificate, except for the open pages of {@link #listen}.
 * These are for a kubelet or a load balancer, which have no certificate.
 */
public final class HttpEndpoint implements AutoCloseable {
  private static final int THREADS = 2;
  private static final int WAITING_MAX = 16;
  private static final int FORBIDDEN = 403;
  private static final int NOT_FOUND = 404;
  private static final int NOT_ALLOWED = 405;

  // By default the JDK's server waits indefinitely for a request or handshake, on the threads that
  // serve the pages, so two silent callers would block it. It would also accept any number of
  // connections, and look for silent ones only every ten seconds. The properties are read when the
  // first server is created.
  static {
    System.setProperty("jdk.httpserver.maxConnections", String.valueOf(Connections.httpMax()));
    System.setProperty("sun.net.httpserver.clockTick", "1000");
    System.setProperty("sun.net.httpserver.maxReqTime", "5");
  }

  private final HttpServer server;
  private final ExecutorService threads;

  private HttpEndpoint(HttpServer server, ExecutorService threads) {
    this.server = server;
    this.threads = threads;
  }

  /** Starts to listen. With TLS, all pages require a certificate. */
  public static HttpEndpoint listen(ListenConfig config, Map<String, HttpPage> pages)
      throws CannotListenException {
    return listen(config, pages, Set.of());
  }

  /**
   * Starts to listen.
   *
   * @param pages by path, such as {@code /metrics}; other paths return 404
   * @param open paths that do not require a certificate
   * @throws CannotListenException if the host is not a loopback address and there is no TLS, or the
   *     port can't be bound
   */
  public static HttpEndpoint listen(
      ListenConfig config, Map<String, HttpPage> pages, Set<String> open)
      throws CannotListenException {
    return listen(config, pages, open, Optional.empty());
  }

  /** The same on a node, where pages that are not open need the action {@code monitor}. */
  public static HttpEndpoint listen(
      ListenConfig config,
      Map<String, HttpPage> pages,
      Set<String> open,
      Optional<AccessControl> access)
      throws CannotListenException {
    InetSocketAddress address = config.socketAddress();
    HttpServer server;
    try {
      server =
          config.tls().isPresent()
              ? createHttpsServer(address, config.tls().get())
              : HttpServer.create(address, WAITING_MAX);
    } catch (IOException e) {
      throw CannotListenException.cannotBind(config, e);
    }
    ExecutorService threads =
        Executors.newFixedThreadPool(
            THREADS,
            task -> {
              Thread thread = new Thread(task, "http-" + server.getAddress().getPort());
              thread.setDaemon(true);
              return thread;
            });
    server.setExecutor(threads);
    server.createContext(
        "/",
        exchange -> {
          boolean isAllowed =
              open.contains(exchange.getRequestURI().getPath())
                  || (!isRevoked(exchange, config)
                      && access
                          .map(control -> isPermitted(exchange, control))
                          .orElseGet(() -> isTrusted(exchange)));
          answer(exchange, isAllowed, pages);
        });
    server.start();
    return new HttpEndpoint(server, threads);
  }

  private static HttpServer createHttpsServer(InetSocketAddress address, ListenConfig.Tls tls)
      throws IOException {
    HttpsServer server = HttpsServer.create(address, WAITING_MAX);
    server.setHttpsConfigurator(
        new HttpsConfigurator(CallerCertificatePolicy.createContext(tls)) {
          @Override
          public void configure(HttpsParameters parameters) {
            SSLParameters sslParameters = getSSLContext().getDefaultSSLParameters();
            sslParameters.setWantClientAuth(true); // An untrusted certificate fails the handshake.
            parameters.setSSLParameters(sslParameters);
          }
        });
    return server;
  }

  /** The port of the server. */
  public int port() {
    return server.getAddress().getPort();
  }

  /** Stops immediately, without waiting for running requests. */
  @Override
  public void close() {
    server.stop(/* delay= */ 0);
    threads.shutdownNow();
  }

  private static boolean isRevoked(HttpExchange exchange, ListenConfig config) {
    return exchange instanceof HttpsExchange secured
        && config
            .tls()
            .orElseThrow()
            .credentials()
            .revocations()
            .watch(secured.getSSLSession())
            .getAsBoolean();
  }

  private static boolean isPermitted(HttpExchange exchange, AccessControl access) {
    return access
        .callerOf(
            exchange.getRemoteAddress(),
            exchange instanceof HttpsExchange secured ? secured.getSSLSession() : null,
            exchange.getRequestHeaders().getFirst("Authorization"))
        .admit("HTTP/GET", Demand.toInspect(Action.MONITOR))
        .isEmpty();
  }

  private static boolean isTrusted(HttpExchange exchange) {
    if (!(exchange instanceof HttpsExchange secured)) {
      return true; // Plaintext is served on loopback only.
    }
    try {
      return secured.getSSLSession().getPeerCertificates().length > 0;
    } catch (SSLPeerUnverifiedException e) {
      return false;
    }
  }

  private static void answer(HttpExchange exchange, boolean isAllowed, Map<String, HttpPage> pages)
      throws IOException {
    try (exchange) {
      HttpPage page = pages.get(exchange.getRequestURI().getPath());
      if (!isAllowed) {
        exchange.sendResponseHeaders(FORBIDDEN, -1);
      } else if (page == null) {
        exchange.sendResponseHeaders(NOT_FOUND, -1);
      } else if (!exchange.getRequestMethod().equals("GET")) {
        exchange.sendResponseHeaders(NOT_ALLOWED, -1);
      } else {
        HttpPage.Content content = page.render();
        byte[] body = content.text().getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().set("Content-Type", content.type());
        exchange.sendResponseHeaders(content.status(), body.length);
        exchange.getResponseBody().write(body);
      }
    }
  }
}
