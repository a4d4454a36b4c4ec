package dev.isochrone.cli.access;

import dev.isochrone.wire.access.PolicyListing;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code isochrone role}. */
@Command(
    name = "role",
    description = "Manages the cluster's own roles, which bundle grants.",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      RoleCommand.Create.class,
      RoleCommand.ListRoles.class,
      RoleCommand.Drop.class,
      CommandLine.HelpCommand.class
    })
public final class RoleCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }

  @Command(
      name = "create",
      description =
          "Creates a role. 'isochrone grant' gives rights to it, and gives it to callers.",
      mixinStandardHelpOptions = true,
      footerHeading = "%nExample:%n",
      footer = "  isochrone role create shop")
  static final class Create implements Callable<Integer> {
    @Parameters(paramLabel = "ROLE", description = "The name: a-z, 0-9 and _ . @ -")
    private String name = "";

    @Mixin private ChangeOptions change = new ChangeOptions();

    @Override
    public Integer call() throws Exception {
      return change.run("created", name, access -> access.createRole(name));
    }
  }

  @Command(
      name = "list",
      description = "Lists the cluster's own roles and their grants.",
      mixinStandardHelpOptions = true,
      footerHeading = "%nExample:%n",
      footer = "  isochrone role list")
  static final class ListRoles implements Callable<Integer> {
    @Mixin private HolderList list = new HolderList();

    @Override
    public Integer call() throws Exception {
      return list.print("ROLE", "roles", PolicyListing::roles);
    }
  }

  @Command(
      name = "drop",
      description = "Drops a role, and takes it from all who hold it.",
      mixinStandardHelpOptions = true,
      footerHeading = "%nExample:%n",
      footer = "  isochrone role drop shop")
  static final class Drop implements Callable<Integer> {
    @Parameters(paramLabel = "ROLE", description = "The role's name.")
    private String name = "";

    @Mixin private ChangeOptions change = new ChangeOptions();

    @Override
    public Integer call() throws Exception {
      return change.run("dropped", name, access -> access.dropRole(name));
    }
  }
}
