package dev.isochrone.cli.command;

import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.refusal.RefusedException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;

/**
 * A command that calls a cluster and prints the result. It checks its arguments before it calls
 * {@link #connect}, so that a mistake is reported at once.
 */
public abstract class ClientCommand extends PrintingCommand {
  @Mixin protected final ConnectionOptions connection;

  private @Nullable IsochroneClient client;

  /** A command whose requests time out after 10 seconds by default. */
  protected ClientCommand() {
    connection = new ConnectionOptions();
  }

  /** A command with another default timeout. */
  protected ClientCommand(int timeoutSeconds) {
    connection = new ConnectionOptions(timeoutSeconds);
  }

  /** Returns the client, which the first call connects and the end of the command closes. */
  protected final IsochroneClient connect() throws InputException, RefusedException {
    if (client == null) {
      client = connection.connect();
      output.labelTablesOf(client);
    }
    return client;
  }

  @Override
  public final Integer call() throws Exception {
    try {
      return super.call();
    } finally {
      if (client != null) {
        client.close();
      }
    }
  }
}
