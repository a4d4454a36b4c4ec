package dev.isochrone.cli.access;

import dev.isochrone.cli.CommandOutput;
import dev.isochrone.cli.EndpointOptions;
import dev.isochrone.cli.ExitCode;
import dev.isochrone.cli.OutputOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code isochrone logout}. */
@Command(
    name = "logout",
    description =
        "Deletes the token that 'login' has kept. Copies of it stay valid until they expire or the password changes.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExample:%n",
    footer = "  isochrone logout")
public final class LogoutCommand implements Callable<Integer> {
  @Mixin private EndpointOptions endpoints = new EndpointOptions();
  @Mixin private OutputOptions output = new OutputOptions();

  @Override
  public Integer call() throws Exception {
    Path file = endpoints.tokenFile().path();
    boolean isDeleted = Files.deleteIfExists(file);
    output.print(
        new CommandOutput()
            .text(isDeleted ? "deleted" : "no token in", file)
            .json("deleted", isDeleted));
    return ExitCode.DONE.number();
  }
}
