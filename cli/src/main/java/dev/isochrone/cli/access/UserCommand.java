package dev.isochrone.cli.access;

import dev.isochrone.wire.access.PolicyListing;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code isochrone user}. */
@Command(
    name = "user",
    description = "Manages the users that log in with a password.",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      UserCommand.Create.class,
      UserCommand.ListUsers.class,
      UserCommand.Drop.class,
      UserCommand.Password.class,
      CommandLine.HelpCommand.class
    })
public final class UserCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }

  @Command(
      name = "create",
      description = "Creates a user without grants. A password has 12 to 256 characters.",
      mixinStandardHelpOptions = true,
      footerHeading = "%nExample:%n",
      footer = {
        "  isochrone user create alice",
        "  isochrone user create shop --password-file shop.password"
      })
  static final class Create implements Callable<Integer> {
    @Parameters(paramLabel = "USER", description = "The name: a-z, 0-9 and _ . @ -")
    private String name = "";

    @Mixin private PasswordInput password = new PasswordInput();
    @Mixin private ChangeOptions change = new ChangeOptions();

    @Override
    public Integer call() throws Exception {
      String secret = password.readNew();
      return change.run("created", name, access -> access.createUser(name, secret));
    }
  }

  @Command(
      name = "list",
      description = "Lists the users and their grants.",
      mixinStandardHelpOptions = true,
      footerHeading = "%nExample:%n",
      footer = "  isochrone user list")
  static final class ListUsers implements Callable<Integer> {
    @Mixin private HolderList list = new HolderList();

    @Override
    public Integer call() throws Exception {
      return list.print("USER", "users", PolicyListing::users);
    }
  }

  @Command(
      name = "drop",
      description = "Drops a user, with the user's grants and tokens.",
      mixinStandardHelpOptions = true,
      footerHeading = "%nExample:%n",
      footer = "  isochrone user drop alice")
  static final class Drop implements Callable<Integer> {
    @Parameters(paramLabel = "USER", description = "The user's name.")
    private String name = "";

    @Mixin private ChangeOptions change = new ChangeOptions();

    @Override
    public Integer call() throws Exception {
      return change.run("dropped", name, access -> access.dropUser(name));
    }
  }

  @Command(
      name = "password",
      description =
          "Replaces a password, which ends the user's tokens. Without USER it replaces your own, and asks for the old one.",
      mixinStandardHelpOptions = true,
      footerHeading = "%nExample:%n",
      footer = {
        "  isochrone user password",
        "  isochrone user password alice --password-file new.password"
      })
  static final class Password implements Callable<Integer> {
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
    @Mixin private ChangeOptions change = new ChangeOptions();

    @Override
    public Integer call() throws Exception {
      if (!name.isEmpty()) {
        String secret = password.readNew();
        return change.run("changed", name, access -> access.setPassword(name, secret));
      }
      String old = PasswordInput.read(oldFile, "--old-password-file", "Old password: ");
      String secret = password.readNew();
      return change.run(
          "changed", "your password; log in again", access -> access.changePassword(old, secret));
    }
  }
}
