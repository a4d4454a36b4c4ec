package dev.isochrone.local.proxy;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The executable of the Toxiproxy server.
 *
 * @param file path of the executable
 */
public record ToxiproxyProgram(Path file) {
  /** Environment variable with the path of the executable, if it is not on the {@code PATH}. */
  public static final String VARIABLE = "TOXIPROXY_SERVER";

  private static final String NAME = "toxiproxy-server";

  /** Instructions for users who don't have it. */
  public static final String HOW_TO_GET_IT =
      "install it with chaos/tools/install-toxiproxy.sh (needs Go), or name its executable in "
          + VARIABLE;

  /**
   * Finds the executable in {@value #VARIABLE}, or else as {@code toxiproxy-server} on the {@code
   * PATH}.
   *
   * @param environment environment variables
   */
  public static Optional<ToxiproxyProgram> find(Map<String, String> environment) {
    String named = environment.get(VARIABLE);
    if (named != null && !named.isBlank()) {
      return Optional.of(Path.of(named)).filter(Files::isExecutable).map(ToxiproxyProgram::new);
    }
    return List.of(environment.getOrDefault("PATH", "").split(File.pathSeparator)).stream()
        .filter(directory -> !directory.isEmpty())
        .map(directory -> Path.of(directory, NAME))
        .filter(Files::isExecutable)
        .findFirst()
        .map(ToxiproxyProgram::new);
  }

  /** Returns the command line of a server with this address of its HTTP interface. */
  public List<String> command(String host, int port) {
    return List.of(file.toString(), "-host", host, "-port", Integer.toString(port));
  }
}
