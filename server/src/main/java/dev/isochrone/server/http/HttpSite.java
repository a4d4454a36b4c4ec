package dev.isochrone.server.http;

import dev.isochrone.model.bytes.Bytes;
import java.net.SocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import javax.net.ssl.SSLSession;

/** Answers the requests for all paths that have no {@link HttpPage}. */
public interface HttpSite {
  /** The limit of a request's body. */
  int BODY_BYTES_MAX = 64 << 10;

  /** Called on the endpoint's event loop; must not block. */
  CompletableFuture<Response> answer(Request request);

  /**
   * A request of a caller whose certificate, if it has one, is trusted and not revoked.
   *
   * @param headers by their names in lower case
   * @param tls empty on loopback without TLS
   * @param closed completes when the connection has ended
   */
  record Request(
      String method,
      String path,
      Map<String, String> headers,
      Bytes body,
      SocketAddress peer,
      Optional<SSLSession> tls,
      CompletionStage<?> closed) {
    /** Empty text if there is none. */
    public String header(String name) {
      return headers.getOrDefault(name, "");
    }
  }

  record Response(int status, Map<String, String> headers, Bytes body) {}
}
