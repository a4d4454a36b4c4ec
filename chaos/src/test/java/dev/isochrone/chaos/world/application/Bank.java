package dev.isochrone.chaos.world.application;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.world.cluster.Draws;
import dev.isochrone.chaos.world.cluster.Shape;
import java.sql.SQLException;
import java.util.List;

/**
 * Transfers between accounts in all regions, at each level of isolation and with row locks.
 * Accounts also move. Every snapshot must have all accounts and the same total.
 */
public final class Bank implements Workload {
  private static final int ACCOUNTS = 9;
  private static final int BALANCE = 100;

  @Override
  public void create(Session session) throws SQLException {
    session.run(
        """
        CREATE TABLE accounts (id int PRIMARY KEY, balance int NOT NULL) WITH (locality = 'by-row');
        CREATE INDEX ON accounts (balance);
        INSERT INTO accounts (id, balance, sql_home) SELECT id, %s, %s FROM generate_series(0, %s) id\
        """
            .formatted(BALANCE, Session.homeOf("id"), ACCOUNTS - 1));
  }

  @Override
  public void play(Session session) throws SQLException {
    int from = Draws.below(ACCOUNTS);
    int to = (from + 1 + Draws.below(ACCOUNTS - 1)) % ACCOUNTS;
    switch (Draws.below(11)) {
      case 0 ->
          session.run(
              "UPDATE accounts SET balance = balance + CASE id WHEN %1$s THEN -1 ELSE 1 END WHERE id IN (%1$s, %2$s)"
                  .formatted(from, to));
      case 1 -> transfer(session, "READ COMMITTED", " FOR UPDATE", from, to);
      case 2 -> transfer(session, "READ COMMITTED", " FOR SHARE", from, to);
      case 3 -> transfer(session, "REPEATABLE READ", "", from, to);
      case 4 -> transfer(session, "SERIALIZABLE", "", from, to);
      case 5 ->
          session.run(
              "UPDATE accounts SET sql_home = '%s' WHERE id = %s"
                  .formatted(Draws.oneOf(Shape.REGIONS), from));
      case 6 -> sumInParts(session);
      case 9 ->
          session.run(
              Draws.oneIn(4) ? "ALTER TABLE accounts SET (locality = 'by-row')" : "TABLE accounts");
      case 7, 8 -> collect(session, to);
      default -> check(session);
    }
  }

  /** Writes what it has computed from its reads, so a lost update changes the total. */
  private static void transfer(Session session, String isolation, String lock, int from, int to)
      throws SQLException {
    int amount = 1 + Draws.below(20);
    session.transact(
        isolation,
        () -> {
          for (int id : List.of(from, to)) {
            long balance = session.number("SELECT balance FROM accounts WHERE id = " + id + lock);
            session.run(
                "UPDATE accounts SET balance = %s WHERE id = %s"
                    .formatted(balance + (id == from ? -amount : amount), id));
          }
        });
  }

  /** With small limits, this is a large transaction. It leaves some accounts to others. */
  private static void collect(Session session, int to) throws SQLException {
    String fee =
        "UPDATE accounts SET balance = balance - 1 WHERE id % 3 <> " + to % 3 + " RETURNING id";
    session.transact(
        "READ COMMITTED",
        () -> {
          int fees = session.run(fee).size();
          session.run("SAVEPOINT twice; " + fee + "; ROLLBACK TO twice");
          session.run(
              "UPDATE accounts SET balance = balance + %s WHERE id = %s".formatted(fees, to));
        });
  }

  private static void sumInParts(Session session) throws SQLException {
    session.transact(
        Draws.oneOf(List.of("REPEATABLE READ", "SERIALIZABLE")),
        () -> {
          long rich =
              session.number(
                  "SELECT coalesce(sum(balance), 0) FROM accounts WHERE balance > " + BALANCE);
          long poor =
              session.number(
                  "SELECT coalesce(sum(balance), 0) FROM accounts WHERE balance <= " + BALANCE);
          assertThat(rich + poor)
              .as("the total of two reads in one snapshot")
              .isEqualTo(ACCOUNTS * BALANCE);
        });
  }

  @Override
  public void check(Session session) throws SQLException {
    assertThat(session.run("SELECT count(*), count(DISTINCT id), sum(balance) FROM accounts"))
        .as("the accounts and their total")
        .containsExactly(ACCOUNTS + " " + ACCOUNTS + " " + ACCOUNTS * BALANCE);
  }
}
