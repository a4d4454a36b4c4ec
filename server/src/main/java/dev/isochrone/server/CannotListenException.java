package dev.isochrone.server;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Thrown if a server can't listen on its configured address. The message says what to do. */
public final class CannotListenException extends IOException {
  private static final long serialVersionUID = 1L;

  private CannotListenException(String message, @Nullable IOException cause) {
    super(message, cause);
  }

  static CannotListenException unknownHost(ListenConfig config, IOException cause) {
    return new CannotListenException(
        "unknown host " + config.host() + "; correct the name, or listen on 127.0.0.1", cause);
  }

  static CannotListenException tlsRequired(ListenConfig config) {
    return new CannotListenException(
        config.host()
            + " is reachable from other machines, but TLS is not configured: add tls (isochrone"
            + " cert creates the certificates, see docs/setup/tls.md), or listen on 127.0.0.1",
        /* cause= */ null);
  }

  /** The port is in use, or this user may not bind it. */
  public static CannotListenException cannotBind(ListenConfig config, IOException cause) {
    return new CannotListenException(
        "can't listen on "
            + config.host()
            + ":"
            + config.port()
            + " ("
            + cause.getMessage()
            + "); stop the process that uses the port, or choose another port",
        cause);
  }
}
