package shop;

import static shop.Database.prepare;

import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;

/** Takes an order and lowers the stock in one transaction, also if they are on two continents. */
record Orders(Database database) {
  String place(String email, String item, int quantity) throws SQLException {
    return database.transact(
        sql -> {
          long customer = Customers.find(sql, email).id();
          String insert = "INSERT INTO orders (customer, item, quantity) VALUES (?, ?, ?)";
          prepare(sql, insert, customer, item, quantity).execute();
          BigDecimal total = take(sql, item, quantity);
          prepare(sql, "INSERT INTO sales (item, total) VALUES (?, ?)", item, total).execute();
          return "ordered " + quantity + " " + item + " for " + total;
        });
  }

  /**
   * Returns the price of all pieces. The constraint {@code in_stock} fails if there are too few.
   */
  private static BigDecimal take(Connection sql, String item, int quantity) throws SQLException {
    try (ResultSet row =
        prepare(
                sql,
                "UPDATE stock SET pieces = pieces - ? WHERE item = ? RETURNING price",
                quantity,
                item)
            .executeQuery()) {
      if (!row.next()) {
        throw new IllegalArgumentException("the shop has no " + item);
      }
      return row.getBigDecimal("price").multiply(BigDecimal.valueOf(quantity));
    }
  }
}
