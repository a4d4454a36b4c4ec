package dev.isochrone.cli.demo;

import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Transaction;
import dev.isochrone.client.TypedTable;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.scan.ScanRange;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Shows a transaction that moves money between rows with different home regions. */
final class TransferDemo {
  private static final Account ADA = new Account(DemoTable.EU_WEST.name(), "ada", 100);
  private static final Account BOB = new Account(DemoTable.US_EAST.name(), "bob", 100);
  private static final long AMOUNT = 30;

  private final DemoOutput output;
  private final IsochroneClient client;

  record Account(String region, String owner, long balance) {
    Key key() {
      return Key.of(region, owner);
    }

    Account plus(long amount) {
      return new Account(region, owner, balance + amount);
    }
  }

  TransferDemo(DemoOutput output, IsochroneClient client) {
    this.output = output;
    this.client = client;
  }

  void run() throws RefusedException, InterruptedException {
    output.chapter("Ada in eu-west pays Bob in us-east: one transaction changes both rows or none");
    try {
      DemoCluster.createMissing(client, List.of(DemoTable.accounts()));
    } catch (RefusedException e) {
      if (e.refusal().code() != RefusalCode.NOT_SUPPORTED) {
        throw e;
      }
      output.line("left out: the data is of an earlier release; see 'isochrone upgrade finalize'");
      return;
    }
    TypedTable<Account> accounts = client.table("accounts", Account.class);
    accounts.put(ADA);
    accounts.put(BOB);
    output.line("before     " + balances(accounts));
    Transaction.Committed committed =
        client.transact(
            tx -> {
              List<Optional<Account>> both =
                  tx.getAllForUpdate(accounts, List.of(ADA.key(), BOB.key()));
              tx.put(accounts, both.get(0).orElseThrow().plus(-AMOUNT));
              tx.put(accounts, both.get(1).orElseThrow().plus(AMOUNT));
            });
    output.line(
        "committed  at %s, after %s round trips between regions"
            .formatted(committed.time(), committed.roundTrips()));
    output.line("after      " + balances(accounts));
  }

  /** Reads the whole table at one moment. */
  private String balances(TypedTable<Account> accounts) throws RefusedException {
    return client.transactAndGet(tx -> tx.list(accounts, ScanRange.ALL)).stream()
        .map(account -> account.owner() + " has " + account.balance())
        .sorted()
        .collect(Collectors.joining(", "));
  }
}
