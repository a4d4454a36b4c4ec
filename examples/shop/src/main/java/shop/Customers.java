package shop;

import static shop.Database.prepare;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;

/** Customers, each at home in the region of their registration. */
record Customers(Database database) {
  record Customer(long id, String name, String home) {}

  String register(String email, String name) throws SQLException {
    return database.transact(
        sql -> {
          prepare(sql, "INSERT INTO customers (email, name) VALUES (?, ?)", email, name).execute();
          return "registered " + name;
        });
  }

  String describe(String email) throws SQLException {
    return database.transact(
        sql -> {
          Customer customer = find(sql, email);
          try (ResultSet count =
              prepare(sql, "SELECT count(*) FROM orders WHERE customer = ?", customer.id())
                  .executeQuery()) {
            count.next();
            return "%s is %s, at home in %s, with %s orders"
                .formatted(email, customer.name(), customer.home(), count.getLong(1));
          }
        });
  }

  /**
   * Finds a customer within the residency domain of the connection's node. The query reads the
   * hidden column {@code sql_home} only so that the shop can show the home.
   */
  static Customer find(Connection sql, String email) throws SQLException {
    String query = "SELECT id, name, sql_home FROM customers WHERE email = ?";
    try (ResultSet row = prepare(sql, query, email).executeQuery()) {
      if (!row.next()) {
        throw new IllegalArgumentException(email + " is no customer here");
      }
      return new Customer(row.getLong("id"), row.getString("name"), row.getString("sql_home"));
    }
  }
}
