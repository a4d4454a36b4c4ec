package dev.isochrone.cli.local;

import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.Subcommand;
import dev.isochrone.local.deployment.LocalDeployment;
import dev.isochrone.local.deployment.LocalDeployment.Server;
import dev.isochrone.local.deployment.ProxyNetwork;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code isochrone local cut}. */
@Command(
    name = "cut",
    description = {
      "Cuts the network between one region of a local cluster and the others, until the next 'isochrone local up'.",
      "Clients still reach all nodes. The cluster must have been created with --proxies or --wan."
    },
    footer = "  isochrone local cut us-east")
final class CutCommand extends Subcommand {
  @Mixin private LocalClusterOption localClusterOption = new LocalClusterOption();

  @Parameters(paramLabel = "REGION", description = "The region that is cut off.")
  private String region = "";

  @Override
  public Integer call() throws Exception {
    LocalDeployment deployment = localClusterOption.open();
    List<String> inside = LocalClusterOption.serversOf(deployment, region);
    List<String> outside =
        deployment.servers().stream()
            .map(Server::name)
            .filter(name -> !inside.contains(name))
            .toList();
    ProxyNetwork network =
        deployment
            .network()
            .orElseThrow(() ->
                new InputException(
                    "this cluster has no proxies between its servers; create one in another --dir with: isochrone local up --proxies"));
    var _ =
        network.rejectConnections(
            ProxyNetwork.Traffic.between(inside, outside, /* oneWay= */ false));
    out().println(region + " is cut off from the other regions");
    return ExitCode.DONE.number();
  }
}
