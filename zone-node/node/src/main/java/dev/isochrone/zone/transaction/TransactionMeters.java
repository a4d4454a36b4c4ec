package dev.isochrone.zone.transaction;

import dev.isochrone.zone.transaction.coordinator.Ending;
import dev.isochrone.zone.transaction.protocol.OpenTransaction;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Locale;
import java.util.function.Predicate;

/** Exports the transactions of a node as metrics. */
public final class TransactionMeters {
  private TransactionMeters() {}

  public static void bind(MeterRegistry registry, Transactions transactions) {
    for (Ending ending : Ending.values()) {
      FunctionCounter.builder(
              "isochrone_transactions", transactions, all -> all.coordinator().count(ending))
          .description("Transactions that this node has coordinated, by their end")
          .tag("result", ending.name().toLowerCase(Locale.ROOT))
          .register(registry);
    }
    FunctionCounter.builder(
            "isochrone_transactions_recovered", transactions, Transactions::recovered)
        .description("Prepares that this node has ended in place of their coordinators")
        .register(registry);
    FunctionCounter.builder("isochrone_transactions_row_gets", transactions, Transactions::rowGets)
        .description("Rows that transactions have read at this node by their keys")
        .register(registry);
    FunctionCounter.builder("isochrone_transactions_scans", transactions, Transactions::scans)
        .description("Pages of ranges that transactions have read at this node")
        .register(registry);
    gauge("isochrone_transactions_open", transactions, open -> open.partition().isEmpty())
        .description("Transactions that this node coordinates now")
        .register(registry);
    gauge(
            "isochrone_transactions_in_doubt",
            transactions,
            open -> open.state() == OpenTransaction.State.IN_DOUBT)
        .description("Prepares at this node's leaders that recovery can't end")
        .register(registry);
  }

  private static Gauge.Builder<Transactions> gauge(
      String name, Transactions transactions, Predicate<OpenTransaction> counts) {
    return Gauge.builder(name, transactions, all -> all.list().stream().filter(counts).count());
  }
}
