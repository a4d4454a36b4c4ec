package dev.isochrone.cli.access;

import dev.isochrone.cli.command.CommandGroup;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.wire.access.PolicyListing;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code isochrone role}. */
@Command(
    name = "role",
    description = "Manages the cluster's own roles, which bundle grants.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      RoleCommand.Create.class,
      RoleCommand.ListRoles.class,
      RoleCommand.Drop.class,
      CommandLine.HelpCommand.class
    })
public final class RoleCommand extends CommandGroup {
  @Command(
      name = "create",
      description =
          "Creates a role. 'isochrone grant' gives rights to it, and gives it to callers.",
      footer = "  isochrone role create shop")
  static final class Create extends AccessChangeCommand {
    @Parameters(paramLabel = "ROLE", description = "The name: a-z, 0-9 and _ . @ -")
    private String name = "";

    @Override
    protected ExitCode run() throws Exception {
      return change("created", name, access -> access.createRole(name));
    }
  }

  @Command(
      name = "list",
      description = "Lists the cluster's own roles and their grants.",
      footer = "  isochrone role list")
  static final class ListRoles extends GranteeListCommand {
    @Override
    protected ExitCode run() throws Exception {
      return list("ROLE", "roles", PolicyListing::roles);
    }
  }

  @Command(
      name = "drop",
      description = "Drops a role, and takes it from all who hold it.",
      footer = "  isochrone role drop shop")
  static final class Drop extends AccessChangeCommand {
    @Parameters(paramLabel = "ROLE", description = "The role's name.")
    private String name = "";

    @Override
    protected ExitCode run() throws Exception {
      return change("dropped", name, access -> access.dropRole(name));
    }
  }
}
