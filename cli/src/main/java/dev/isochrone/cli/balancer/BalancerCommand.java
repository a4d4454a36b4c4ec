package dev.isochrone.cli.balancer;

import dev.isochrone.cli.command.ConnectionOptions;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.Inputs;
import dev.isochrone.cli.command.Subcommand;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.wire.grpc.Address;
import java.net.InetAddress;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code isochrone balancer}. */
@Command(
    name = "balancer",
    description = {
      "Prints the configuration of a load balancer for gRPC and SQL in front of a region's nodes.",
      "It passes TLS through. Print it again after nodes have come or gone."
    },
    footer = "  isochrone balancer haproxy --region eu-west > haproxy.cfg")
public final class BalancerCommand extends Subcommand {
  @Mixin private ConnectionOptions connection = new ConnectionOptions();

  @Parameters(paramLabel = "haproxy|nginx", description = "The load balancer.")
  private String product = "";

  @Option(
      names = "--listen",
      paramLabel = "HOST:PORT",
      description =
          "Its address for gRPC; SQL's port is 4 above. Beyond loopback the cluster needs TLS (default: ${DEFAULT-VALUE}).")
  private String listen = "127.0.0.1:7500";

  @Override
  public Integer call() throws Exception {
    if (!List.of("haproxy", "nginx").contains(product)) {
      throw new InputException("'" + product + "' is not one of haproxy, nginx");
    }
    Address address = Inputs.parse("--listen: ", () -> Address.parse(listen));
    boolean hasTls = connection.hasTls();
    if (!hasTls && !InetAddress.getByName(address.host()).isLoopbackAddress()) {
      throw new InputException(
          "--listen "
              + listen
              + ": the cluster has no TLS, so the balancer may listen on loopback only");
    }
    try (IsochroneClient client = connection.connect()) {
      RegionEntry region = client.directory().region(client.region()).orElseThrow();
      BalancerFiles files = Inputs.parse("", () -> new BalancerFiles(region, address, hasTls));
      out().print(product.equals("haproxy") ? files.haproxy() : files.nginx());
      out().flush();
    }
    return ExitCode.DONE.number();
  }
}
