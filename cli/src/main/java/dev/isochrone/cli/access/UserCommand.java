package dev.isochrone.cli.access;

import dev.isochrone.cli.command.CommandGroup;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.wire.access.PolicyListing;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code isochrone user}. */
@Command(
    name = "user",
    description = "Manages the users that log in with a password.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      UserCommand.Create.class,
      UserCommand.ListUsers.class,
      UserCommand.Drop.class,
      UserCommand.Password.class,
      CommandLine.HelpCommand.class
    })
public final class UserCommand extends CommandGroup {
  @Command(
      name = "create",
      description = "Creates a user without grants. A password has 12 to 256 characters.",
      footer = {
        "  isochrone user create alice",
        "  isochrone user create shop --password-file shop.password"
      })
  static final class Create extends AccessChangeCommand {
    @Parameters(paramLabel = "USER", description = "The name: a-z, 0-9 and _ . @ -")
    private String name = "";

    @Mixin private PasswordInput password = new PasswordInput();

    @Override
    protected ExitCode run() throws Exception {
      String secret = password.readNew();
      return change("created", name, access -> access.createUser(name, secret));
    }
  }

  @Command(
      name = "list",
      description = "Lists the users and their grants.",
      footer = "  isochrone user list")
  static final class ListUsers extends GranteeListCommand {
    @Override
    protected ExitCode run() throws Exception {
      return list("USER", "users", PolicyListing::users);
    }
  }

  @Command(
      name = "drop",
      description = "Drops a user, with the user's grants and tokens.",
      footer = "  isochrone user drop alice")
  static final class Drop extends AccessChangeCommand {
    @Parameters(paramLabel = "USER", description = "The user's name.")
    private String name = "";

    @Override
    protected ExitCode run() throws Exception {
      return change("dropped", name, access -> access.dropUser(name));
    }
  }

  @Command(
      name = "password",
      description =
          "Replaces a password, which ends the user's tokens. Without USER it replaces your own, and asks for the old one.",
      footer = {
        "  isochrone user password",
        "  isochrone user password alice --password-file new.password"
      })
  static final class Password extends AccessChangeCommand {
    @Parameters(
        paramLabel = "USER",
        arity = "0..1",
        description = "Any user; needs the action admin.")
    private String name = "";

    @Option(
        names = "--old-password-file",
        paramLabel = "FILE",
        description =
            "Without USER: read the old password from this file (default: ask on the terminal).")
    private String oldFile = "";

    @Mixin private PasswordInput password = new PasswordInput();

    @Override
    protected ExitCode run() throws Exception {
      if (!name.isEmpty()) {
        String secret = password.readNew();
        return change("changed", name, access -> access.setPassword(name, secret));
      }
      String old = PasswordInput.read(oldFile, "--old-password-file", "Old password: ");
      String secret = password.readNew();
      return change(
          "changed", "your password; log in again", access -> access.changePassword(old, secret));
    }
  }
}
