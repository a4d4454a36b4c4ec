package dev.isochrone.chaos.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.access.Sql;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.awaitility.Awaitility;

/**
 * A client of a bank in one region. On its own thread, it transfers money from the region's
 * accounts to those of all regions, and remembers what the database answered. An error that a
 * restart does not explain fails the test.
 */
final class Teller implements AutoCloseable {
  static final int ACCOUNTS_PER_REGION = 10;

  static final List<String> SCHEMA =
      List.of(
          "CREATE TABLE currencies (code text PRIMARY KEY) WITH (locality = 'global')",
          "INSERT INTO currencies VALUES ('EUR')",
          "CREATE TABLE accounts (id int PRIMARY KEY, balance int NOT NULL DEFAULT 0) WITH (locality = 'by-row')",
          """
          CREATE TABLE transfers (id serial PRIMARY KEY, code text UNIQUE, payer int REFERENCES accounts,
            payee int REFERENCES accounts, currency text DEFAULT 'EUR' REFERENCES currencies)
          WITH (home_of = 'payer')
          """,
          "CREATE INDEX ON transfers (payer)");

  /**
   * After these errors, the transaction has had no effect. 58000 means that it needed a region
   * whose only node is restarting.
   */
  private static final Set<String> REFUSED = Set.of("40001", "40P01", "58000");

  /** After these errors, the transaction may have committed. */
  private static final Set<String> UNKNOWN = Set.of("40003", "08006", "57P01");

  /** A new connection returns to the teller's region once its node is back. */
  private static final int TRANSFERS_PER_CONNECTION = 10;

  private final ReleasedCluster cluster;
  private final List<String> regions;
  private final int place;
  private final Random random;
  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
  private final Set<String> unknown = ConcurrentHashMap.newKeySet();
  private final CompletableFuture<Void> work;
  private volatile boolean isStopping;
  private int attempts;

  /** Opens the accounts of the region at {@code place} in the list of regions. */
  static void openAccounts(Sql sql, int place) throws SQLException {
    sql.run(
        "INSERT INTO accounts (id) SELECT generate_series(%s, %s)"
            .formatted(place * ACCOUNTS_PER_REGION, (place + 1) * ACCOUNTS_PER_REGION - 1));
  }

  /** Starts to work in the region at {@code place} in {@code regions}. */
  Teller(ReleasedCluster cluster, List<String> regions, int place) {
    this.cluster = cluster;
    this.regions = regions;
    this.place = place;
    this.random = new Random(place);
    this.work = CompletableFuture.runAsync(this::run, task -> new Thread(task).start());
  }

  /** The codes of the transfers that must exist. */
  Set<String> acknowledged() {
    return acknowledged;
  }

  /** The codes of the transfers that may exist. */
  Set<String> unknown() {
    return unknown;
  }

  /** Waits until further transfers are acknowledged, on more than one connection. */
  void awaitProgress() {
    int goal = acknowledged.size() + 2 * TRANSFERS_PER_CONNECTION;
    Awaitility.await("transfers in " + regions.get(place))
        .atMost(Duration.ofMinutes(3))
        .until(() -> acknowledged.size() >= goal || work.isDone());
    assertThat(work).isNotDone();
  }

  private void run() {
    while (!isStopping) {
      try (Sql sql = cluster.connectSqlNear(regions.get(place))) {
        for (int i = 0; i < TRANSFERS_PER_CONNECTION && !isStopping; i++) {
          transfer(sql);
        }
        assertThat(sql.rows("SELECT sum(balance) FROM accounts")).containsExactly("0");
      } catch (SQLException e) {
        if (!REFUSED.contains(e.getSQLState()) && !UNKNOWN.contains(e.getSQLState())) {
          throw new AssertionError("Unexpected " + e.getSQLState(), e);
        }
      }
    }
  }

  private void transfer(Sql sql) throws SQLException {
    String code = regions.get(place) + "-" + attempts++;
    int payer = place * ACCOUNTS_PER_REGION + random.nextInt(ACCOUNTS_PER_REGION);
    int payee = random.nextInt(regions.size() * ACCOUNTS_PER_REGION);
    sql.run(
        "BEGIN",
        "UPDATE accounts SET balance = balance - 1 WHERE id = " + payer,
        "UPDATE accounts SET balance = balance + 1 WHERE id = " + payee,
        "INSERT INTO transfers (code, payer, payee) VALUES ('%s', %s, %s)"
            .formatted(code, payer, payee));
    try {
      sql.run("COMMIT");
      acknowledged.add(code);
    } catch (SQLException e) {
      if (UNKNOWN.contains(e.getSQLState())) {
        unknown.add(code);
      }
      throw e;
    }
  }

  /** Ends the work after the current transfer, and throws its failure if it had one. */
  @Override
  public void close() {
    isStopping = true;
    work.join();
  }
}
