package dev.isochrone.cli.access;

import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.output.CommandOutput;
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
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code isochrone auth disable}. */
@Command(
    name = "disable",
    description =
        "Turns access control off: every client certificate may do everything again. Users and grants stay.",
    footer = {
      "  isochrone auth disable",
      "  isochrone auth disable --controller eu-west-c0.example:7401 --tls-ca ca.crt --tls-cert eu-west-a.crt --tls-key eu-west-a.key"
    })
final class AuthDisableCommand extends ClientCommand {
  @Option(
      names = "--controller",
      paramLabel = "HOST:PORT",
      description =
          "If no administrator can log in: ask this controller instead of a node. Needs the certificate of a server.")
  private String controller = "";

  @Override
  protected ExitCode run() throws Exception {
    CommandOutput result = new CommandOutput().text("access control", "off").json("enabled", false);
    ExitCode exit = ExitCode.DONE;
    if (controller.isEmpty()) {
      IsochroneClient client = connect();
      exit = AccessChangeCommand.awaitNodes(client, client.access().setEnabled(false), result);
    } else {
      disableAtController();
    }
    output.print(result);
    return exit;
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
      var _ =
          new AccessDirectoryClient(
                  new ControllerClient(channels, List.of(address)), Optional.empty())
              .change(new AccessChange.SetEnabled(false))
              .join()
              .orThrow();
    }
  }
}
