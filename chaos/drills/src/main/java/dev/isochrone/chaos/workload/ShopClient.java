package dev.isochrone.chaos.workload;

import dev.isochrone.chaos.workload.SqlSession.Mode;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Sends the requests of {@link ShopWorkload}. Each request has a unique token. A request that
 * writes also inserts rows with its token into {@code receipts}, by which {@link ShopChecks} sees
 * whether it has committed.
 *
 * @param tenant the tenant that this client serves, from 1 to {@code tenants}; each lives in
 *     another region. The next {@code tenants} ids are a second tenant for each region, which
 *     receives the transfers
 */
record ShopClient(SqlSession sql, int tenant, int tenants, ShopChecks checks) {
  static final Duration TIMEOUT = Duration.ofSeconds(5);

  /**
   * A kind of request, with the number of receipts that it leaves, and the interval between two
   * requests. The intervals are long enough that two cores can also run six servers. A measured
   * time without answers includes up to one interval.
   */
  enum Kind {
    ORDER(1, Duration.ofSeconds(2)),
    SIGN_UP(1, Duration.ofSeconds(3)),
    TRANSFER(2, Duration.ofSeconds(2)),
    PRICE(1, Duration.ofSeconds(3)),
    LOCK(1, Duration.ofSeconds(3)),
    LISTEN(0, Duration.ofSeconds(1));

    final int receipts;
    final Duration interval;

    Kind(int receipts, Duration interval) {
      this.receipts = receipts;
      this.interval = interval;
    }

    String text() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  void send(Kind kind, String token) throws RefusedException {
    sql.begin(kind == Kind.LISTEN ? Mode.AUTOCOMMIT : Mode.READ_COMMITTED);
    switch (kind) {
      case ORDER -> order(token);
      case SIGN_UP -> signUp(token);
      case TRANSFER -> transfer(token);
      case PRICE -> raisePrice(token);
      case LOCK -> runJob(token);
      case LISTEN -> hearAllTenants();
    }
    sql.commit();
  }

  private void order(String token) throws RefusedException {
    Shop.insertLines(sql, insert("orders", "(tenant_id) VALUES (?)", tenant));
    sql.number("UPDATE counters SET n = n + 1 WHERE id = ? RETURNING n", tenant);
    sql.execute("SELECT pg_notify('orders', ?)", Integer.toString(tenant));
    addReceipt(Kind.ORDER, token, tenant, 0);
  }

  private void signUp(String token) throws RefusedException {
    long created = insert("tenants", "(name) VALUES (?)", token);
    var _ = insert("users", "(tenant_id, email) VALUES (?, ?)", created, token + "@example.org");
    addReceipt(Kind.SIGN_UP, token, created, 0);
  }

  /** Pays the next region's second tenant. */
  private void transfer(String token) throws RefusedException {
    int payee = tenants + tenant % tenants + 1;
    for (int each : List.of(tenant, payee)) {
      int amount = each == payee ? tenant : -tenant;
      sql.number(
          "UPDATE tenants SET balance = balance + ? WHERE id = ? RETURNING id", amount, each);
      addReceipt(Kind.TRANSFER, token, each, amount);
    }
  }

  private void raisePrice(String token) throws RefusedException {
    sql.number("UPDATE products SET price = price + 1 WHERE id = ? RETURNING id", tenant);
    addReceipt(Kind.PRICE, token, tenant, 0);
  }

  /**
   * Counts one run of a job by a read and a later write. Only the advisory lock keeps two regions
   * from counting the same run.
   */
  private void runJob(String token) throws RefusedException {
    addReceipt(Kind.LOCK, token, tenant, 0);
    sql.execute("SELECT pg_advisory_xact_lock(1)");
    long runs = sql.number("SELECT runs FROM jobs WHERE id = 1");
    sql.number("UPDATE jobs SET runs = ? WHERE id = 1 RETURNING id", runs + 1);
  }

  private void hearAllTenants() throws RefusedException {
    sql.execute("LISTEN orders");
    TimeLimit limit = TimeLimit.in(TIMEOUT, Ticker.system());
    Set<String> heard = new HashSet<>();
    while (heard.size() < tenants) {
      if (limit.isExpired()) {
        throw Refusal.of(RefusalCode.NOT_READY, "only the orders of " + heard + " were heard")
            .asException();
      }
      heard.addAll(sql.awaitNotifications(Duration.ofMillis(500)));
      heard.remove("");
    }
  }

  private void addReceipt(Kind kind, String token, long owner, int amount) throws RefusedException {
    String row = "(kind, token, tenant_id, amount) VALUES (?, ?, ?, ?)";
    var _ = insert("receipts", row, kind.text(), token, owner, amount);
  }

  private long insert(String table, String row, Object... values) throws RefusedException {
    long id = sql.number("INSERT INTO " + table + " " + row + " RETURNING id", values);
    checks.onId(table, id);
    return id;
  }
}
