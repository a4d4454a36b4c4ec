package dev.isochrone.chaos.workload;

import static dev.isochrone.chaos.workload.SqlSession.id;
import static dev.isochrone.chaos.workload.SqlSession.region;

import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.chaos.workload.SqlSession.Mode;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The {@link BankWorkload} over JDBC. A transfer is either serializable and writes what it has
 * computed from its reads, or it runs at READ COMMITTED and leaves the arithmetic to {@code
 * UPDATE}.
 */
final class SqlBankWorkload extends BankWorkload {
  private static final String OF_KEY = " WHERE region = ? AND id = ?";

  private final WorkloadContext context;
  private final BankView view;

  SqlBankWorkload(WorkloadContext context) {
    super(context);
    this.context = context;
    this.view = new BankView(context);
  }

  @Override
  public List<String> statements() {
    return List.of(
        """
        CREATE TABLE bank (region text, id text, balance bigint, receipt text, PRIMARY KEY (region, id))
        WITH (home_column = region)\
        """,
        accounts().stream()
            .map(key -> "('%s', '%s', %s)".formatted(region(key), id(key), FIRST_BALANCE))
            .collect(
                Collectors.joining(", ", "INSERT INTO bank (region, id, balance) VALUES ", "")),
        BankView.CREATE);
  }

  @Override
  public List<String> closingStatements() {
    return List.of(BankView.DROP);
  }

  @Override
  public List<WorkerPool.Worker> workers() {
    return Stream.concat(super.workers().stream(), context.regions().stream().map(view::worker))
        .toList();
  }

  @Override
  public synchronized List<CheckResult> check(History history) throws RefusedException {
    return Stream.concat(super.check(history).stream(), Stream.of(view.check())).toList();
  }

  @Override
  Teller newTeller(WorkerContext worker) {
    return new SqlTeller(worker, context.newSession(worker.region()), context.regions());
  }

  private record SqlTeller(WorkerContext worker, SqlSession sql, List<Region> regions)
      implements Teller {
    @Override
    public void transfer(Transfer transfer) throws RefusedException {
      long amount = worker.pick(2) == 0 ? readAndWrite(transfer) : update(transfer);
      String key = transfer.receiptKey();
      sql.execute(
          "INSERT INTO bank (region, id, receipt) VALUES (?, ?, ?)",
          region(key),
          id(key),
          transfer.receipt(amount));
      sql.commit();
    }

    private long readAndWrite(Transfer transfer) throws RefusedException {
      sql.begin(Mode.SERIALIZABLE);
      long from = balance(transfer.from());
      long to = balance(transfer.to());
      long amount = Math.min(transfer.wanted(), from);
      String set = "UPDATE bank SET balance = ?" + OF_KEY;
      sql.execute(set, from - amount, region(transfer.from()), id(transfer.from()));
      sql.execute(set, to + amount, region(transfer.to()), id(transfer.to()));
      return amount;
    }

    private long balance(String account) throws RefusedException {
      return Long.parseLong(
          sql.execute("SELECT balance FROM bank" + OF_KEY, region(account), id(account))
              .get(0)
              .get(0));
    }

    private long update(Transfer transfer) throws RefusedException {
      sql.begin(Mode.READ_COMMITTED);
      List<List<String>> debited =
          sql.execute(
              "UPDATE bank SET balance = balance - ?" + OF_KEY + " AND balance >= ? RETURNING id",
              transfer.wanted(),
              region(transfer.from()),
              id(transfer.from()),
              transfer.wanted());
      long amount = debited.isEmpty() ? 0 : transfer.wanted();
      // The key is given as a list on purpose: the update then reads its row first, and locks it
      // afterwards.
      sql.execute(
          "UPDATE bank SET balance = balance + ? WHERE region = ? AND id IN (?, ?)",
          amount,
          region(transfer.to()),
          id(transfer.to()),
          id(transfer.to()));
      return amount;
    }

    /** One statement has one snapshot, and so have all statements of a serializable transaction. */
    @Override
    public SortedMap<String, Long> readBalances() throws RefusedException {
      String select = "SELECT region || '/' || id, balance FROM bank WHERE balance IS NOT NULL";
      List<List<String>> rows = new ArrayList<>();
      if (worker.pick(2) == 0) {
        sql.begin(Mode.AUTOCOMMIT);
        rows.addAll(sql.execute(select));
      } else {
        sql.begin(Mode.SERIALIZABLE);
        for (Region home : regions) {
          rows.addAll(sql.execute(select + " AND region = ?", home.name()));
        }
        sql.commit();
      }
      SortedMap<String, Long> balances = new TreeMap<>();
      rows.forEach(row -> balances.merge(row.get(0), Long.valueOf(row.get(1)), Long::sum));
      return balances;
    }
  }
}
