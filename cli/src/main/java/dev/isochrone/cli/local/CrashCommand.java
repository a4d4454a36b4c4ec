package dev.isochrone.cli.local;

import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.Subcommand;
import dev.isochrone.local.deployment.LocalDeployment;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code isochrone local crash}. */
@Command(
    name = "crash",
    description =
        "Kills the servers of one region of a local cluster. Their data stays, and 'isochrone local up' starts them again.",
    footer = "  isochrone local crash us-east")
final class CrashCommand extends Subcommand {
  @Mixin private LocalClusterOption localClusterOption = new LocalClusterOption();

  @Parameters(paramLabel = "REGION", description = "The region that crashes.")
  private String region = "";

  @Override
  public Integer call() throws Exception {
    LocalDeployment deployment = localClusterOption.open();
    deployment.kill(LocalClusterOption.serversOf(deployment, region));
    out().println(region + " is down");
    return ExitCode.DONE.number();
  }
}
