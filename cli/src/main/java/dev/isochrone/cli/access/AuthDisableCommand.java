package dev.isochrone.cli.access;

import dev.isochrone.cli.CommandOutput;
import dev.isochrone.cli.ConnectionOptions;
import dev.isochrone.cli.ExitCode;
import dev.isochrone.cli.InputException;
import dev.isochrone.cli.OutputOptions;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.access.AccessChange;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.server.directory.AccessDirectoryClient;
import dev.isochrone.server.directory.ControllerClient;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.ChannelConfig;
import dev.isochrone.wire.grpc.Channels;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code isochrone auth disable}. */
@Command(
    name = "disable",
    description =
        "Turns access control off: every client certificate may do everything again. Users and grants stay.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExample:%n",
    footer = {
      "  isochrone auth disable",
      "  isochrone auth disable --controller eu-west-c0.example:7401 --tls-ca ca.crt --tls-cert eu-west-a.crt --tls-key eu-west-a.key"
    })
final class AuthDisableCommand implements Callable<Integer> {
  @Option(
      names = "--controller",
      paramLabel = "HOST:PORT",
      description =
          "If no administrator can log in: ask this controller instead of a node. Needs the certificate of a server.")
  private String controller = "";

  @Mixin private ConnectionOptions connection = new ConnectionOptions();
  @Mixin private OutputOptions output = new OutputOptions();

  @Override
  public Integer call() throws Exception {
    CommandOutput result = new CommandOutput().text("access control", "off").json("enabled", false);
    ExitCode exit = ExitCode.DONE;
    if (controller.isEmpty()) {
      try (IsochroneClient client = connection.connect()) {
        exit = ChangeOptions.awaitNodes(client, client.access().setEnabled(false), result);
      }
    } else {
      disableAtController();
    }
    output.print(result);
    return exit.number();
  }

  private void disableAtController() throws InputException, RefusedException {
    Address address;
    try {
      address = Address.parse(controller);
    } catch (IllegalArgumentException e) {
      throw new InputException("--controller " + controller + ": not HOST:PORT");
    }
    try (Channels channels =
        Channels.open(ChannelConfig.DEFAULT, Ticker.system(), connection.tls().credentials())) {
      long unused =
          new AccessDirectoryClient(
                  new ControllerClient(channels, List.of(address)), Optional.empty())
              .change(new AccessChange.SetEnabled(false))
              .join()
              .orThrow();
    }
  }
}
