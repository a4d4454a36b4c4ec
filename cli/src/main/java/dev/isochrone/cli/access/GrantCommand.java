package dev.isochrone.cli.access;

import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.access.Grant;
import dev.isochrone.model.access.TablePattern;
import dev.isochrone.placement.Directory;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code isochrone grant}. */
@Command(
    name = "grant",
    description = {
      "Gives a role to a user, a role of the cluster, cert:NAME, oidc:NAME or group:NAME.",
      "Built-in roles: reader, writer, schema, operator, admin. TABLES: a table, NAMESPACE.* or PREFIX*.*. Conditions: action in, home in, residency in, caller in; each with a list of names."
    },
    footer = {
      "  isochrone grant admin to cert:alice",
      "  isochrone grant writer on orders where home in eu to shop",
      "  isochrone grant operator where action in monitor to cert:prometheus"
    })
public final class GrantCommand extends AccessChangeCommand {
  @Mixin private GrantWords words = new GrantWords();

  @Override
  protected ExitCode run() throws Exception {
    Grant grant = words.parse();
    IsochroneClient client = connect();
    CommandOutput result = new CommandOutput().add("granted", "granted", grant);
    ExitCode exit = awaitNodes(client, client.access().grant(grant), result);
    List<String> warnings = warnings(grant.conditions().tables(), client.directory());
    warnings.forEach(warning -> result.text("warning", warning));
    output.print(result.json("warnings", warnings));
    return exit;
  }

  private static List<String> warnings(TablePattern tables, Directory directory) {
    return tables.isAll() || directory.tables().keySet().stream().anyMatch(tables::matches)
        ? List.of()
        : List.of(
            "there is no table "
                + tables
                + "; the grant applies once it is created. 'isochrone table list' shows the tables");
  }
}
