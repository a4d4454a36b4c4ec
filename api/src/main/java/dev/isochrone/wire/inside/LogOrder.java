package dev.isochrone.wire.inside;

import java.util.List;

/**
 * A request to set a log level.
 *
 * @param server the id of a node or controller, or {@code host:port} of a controller; empty: the
 *     server that receives the request
 * @param logger a package or class
 */
public record LogOrder(String server, String logger, LogLevel level) {
  /** The logger of all Isochrone classes. */
  public static final String OURS = "dev.isochrone";

  private static final int CHARS_MAX = 200;
  private static final List<String> VERBOSE_LOGGERS =
      List.of(OURS, "org.apache.ratis", "jetbrains.exodus");

  public LogOrder {
    if (logger.length() > CHARS_MAX || !logger.matches("[A-Za-z0-9_.$]+")) {
      throw new IllegalArgumentException(
          "a logger must have the name of a package or class, with at most "
              + CHARS_MAX
              + " characters");
    }
  }

  /**
   * Whether this logger may write messages below the level info. Those of gRPC, Netty and other
   * libraries for calls contain headers and messages, and so tokens, passwords and rows.
   */
  public static boolean mayBeVerbose(String logger) {
    return VERBOSE_LOGGERS.stream().anyMatch(allowed -> (logger + ".").startsWith(allowed + "."))
        && !logger.startsWith("org.apache.ratis.thirdparty");
  }

  /**
   * The result of the request.
   *
   * @param server the server that changed its level
   * @param before the previous level
   */
  public record Done(String server, String logger, LogLevel before, LogLevel level) {}
}
