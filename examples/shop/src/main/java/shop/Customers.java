package shop;

import static shop.Database.prepare;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.UUID;

/** Customers, each at home in one region. */
record Customers(Database database) {
  record Customer(UUID id, String name) {}

  String register(String home, String email, String name) throws SQLException {
    return database.transact(
        sql -> {
          prepare(
                  sql,
                  "INSERT INTO customers (region, email, name) VALUES (?, ?, ?)",
                  home,
                  email,
                  name)
              .execute();
          return "registered " + name + " in " + home;
        });
  }

  String describe(String home, String email) throws SQLException {
    return database.transact(
        sql -> {
          Customer customer = find(sql, home, email);
          try (ResultSet count =
              prepare(
                      sql,
                      "SELECT count(*) FROM orders WHERE region = ? AND customer = ?",
                      home,
                      customer.id())
                  .executeQuery()) {
            count.next();
            return "%s is %s, at home in %s, with %s orders"
                .formatted(email, customer.name(), home, count.getLong(1));
          }
        });
  }

  /** The index is kept at each row's home, so the look-up names it. */
  static Customer find(Connection sql, String home, String email) throws SQLException {
    try (ResultSet row =
        prepare(sql, "SELECT id, name FROM customers WHERE region = ? AND email = ?", home, email)
            .executeQuery()) {
      if (!row.next()) {
        throw new IllegalArgumentException(email + " is no customer in " + home);
      }
      return new Customer(row.getObject("id", UUID.class), row.getString("name"));
    }
  }
}
