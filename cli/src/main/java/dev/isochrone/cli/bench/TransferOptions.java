package dev.isochrone.cli.bench;

import dev.isochrone.cli.command.InputException;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Transaction;
import dev.isochrone.model.Region;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options of the workload {@code transfer}. */
final class TransferOptions {
  private static final int ACCOUNTS_MAX = 100_000;

  @Option(
      names = "--accounts",
      paramLabel = "N",
      defaultValue = "10000",
      description = "For transfer: number of accounts (default: ${DEFAULT-VALUE}).")
  private int count;

  @Option(
      names = "--hot-account",
      description = "For transfer: one account takes part in every transfer.")
  private boolean hasHot;

  @Option(
      names = "--transfer-to",
      paramLabel = "REGION",
      description =
          "For transfer: the home of half of the accounts. Every transfer is then between this"
              + " region and that of the first endpoint.")
  private Optional<String> far = Optional.empty();

  @Option(
      names = "--waive-standbys",
      description = "For transfer: a commit over regions is faster, but a failover can tear it.")
  private boolean waivesStandbys;

  Transaction.Options transactions() {
    return waivesStandbys ? Transaction.Options.WAIVE_STANDBYS : Transaction.Options.DEFAULT;
  }

  void check() throws InputException {
    if (count < 2 || count > ACCOUNTS_MAX) {
      throw new InputException("--accounts must be from 2 to " + ACCOUNTS_MAX + ", not " + count);
    }
  }

  TransferWorkload.Accounts accounts(IsochroneClient client) throws InputException {
    Optional<Region> region =
        far.isEmpty()
            ? Optional.empty()
            : Optional.of(BenchCommand.region(client, "--transfer-to", far.get()));
    if (region.equals(Optional.of(client.region()))) {
      throw new InputException(
          "--transfer-to "
              + client.region()
              + " is the region of the endpoint that answered; give --endpoints of another region");
    }
    return new TransferWorkload.Accounts(count, hasHot, client.region(), region);
  }
}
