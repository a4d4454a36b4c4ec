package dev.isochrone.local.deployment;

import dev.isochrone.local.NodeCommandLine;
import dev.isochrone.region.config.ControllerFile;
import dev.isochrone.server.config.EnvironmentOverrides;
import dev.isochrone.zone.config.NodeFile;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/** The environment variables of a local deployment's servers. */
final class ServerVariables {

  private static final String ALLOW_RAM_DISK = "ISOCHRONE_ENGINE_ALLOW_RAM_DISK";

  private static final Pattern SHARED_VARIABLES =
      Pattern.compile(
          "ISOCHRONE_(OFFSET_MAX|SLOW_REQUEST|(ENGINE|STORE|GROUP|DISK|RETENTION|LOG)_.*)");

  private ServerVariables() {}

  /**
   * Returns the environment variables for a server: the settings in this process's environment that
   * suit all servers of its kind, a node's SQL port, and the variables of an adjustable clock.
   */
  static Map<String, String> of(
      LocalDeployment.Server server, ServerClock clock, NodeCommandLine program)
      throws IOException {
    Map<String, String> variables = new HashMap<>(clock.variables());
    boolean isNode = server.isNode();
    // The SQL port is not in the node's file, because older releases must be able to read that.
    if (isNode && program.isThisRelease()) {
      variables.put(
          "ISOCHRONE_SQL_LISTEN", NodeFile.Sql.beside(server.address()).listen().toString());
    }
    if (!isNode && Boolean.TRUE.equals(program.engine().allowRamDisk())) {
      variables.put(ALLOW_RAM_DISK, "true"); // The files of nodes contain it.
    }
    EnvironmentOverrides.of(System.getenv())
        .namesFor(isNode ? NodeFile.class : ControllerFile.class)
        .stream()
        .filter(name -> SHARED_VARIABLES.matcher(name).matches())
        .forEach(name -> variables.put(name, System.getenv(name)));
    return variables;
  }
}
