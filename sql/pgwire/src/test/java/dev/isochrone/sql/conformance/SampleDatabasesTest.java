package dev.isochrone.sql.conformance;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.base.Splitter;
import dev.isochrone.sql.testing.Postgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Loads two well-known databases, and compares their content, their schema and some reports with
 * PostgreSQL. {@code -Dchinook} names {@code Chinook_PostgreSql.sql} of lerocha/chinook-database,
 * and {@code -Dnorthwind} names {@code northwind.sql} of pthom/northwind_psql.
 */
@Tag("full")
class SampleDatabasesTest {
  private static final String SCHEMA =
      """
      SELECT table_name::text, column_name::text, data_type::text, is_nullable::text, character_maximum_length::int
      FROM information_schema.columns WHERE table_schema = 'public';
      SELECT conname, pg_get_constraintdef(oid) FROM pg_constraint WHERE connamespace = 'public'::regnamespace\
      """;

  @Test
  void chinook_loaded_answersAsPostgres() throws Exception {
    // The script's first lines, which create its own database, are left out.
    String script = read("chinook").replaceFirst("(?s).*\\\\c chinook;", "");
    compare(
        script,
        """
        SELECT ar.name, count(*), sum(t.milliseconds), avg(t.unit_price) FROM artist ar
          JOIN album USING (artist_id) JOIN track t USING (album_id) GROUP BY 1 ORDER BY 2 DESC, 1 LIMIT 20;
        SELECT billing_country, date_trunc('year', invoice_date), sum(total),
          rank() OVER (PARTITION BY billing_country ORDER BY sum(total) DESC) FROM invoice GROUP BY 1, 2;
        SELECT DISTINCT ON (i.customer_id) i.customer_id, g.name, sum(l.unit_price * l.quantity) FROM invoice i
          JOIN invoice_line l USING (invoice_id) JOIN track USING (track_id) JOIN genre g USING (genre_id)
          GROUP BY 1, 2 ORDER BY 1, 3 DESC, 2;
        SELECT name FROM track t WHERE NOT EXISTS (SELECT FROM invoice_line l WHERE l.track_id = t.track_id) AND name ILIKE '%love%';
        WITH RECURSIVE chain AS (SELECT employee_id, last_name::text AS path FROM employee WHERE reports_to IS NULL
          UNION ALL SELECT e.employee_id, path || '/' || e.last_name FROM employee e JOIN chain c ON e.reports_to = c.employee_id)
          SELECT * FROM chain;
        SELECT p.name, json_agg(t.name ORDER BY t.track_id) FROM playlist p LEFT JOIN playlist_track USING (playlist_id)
          LEFT JOIN track t USING (track_id) GROUP BY p.playlist_id;
        DELETE FROM artist WHERE artist_id = 1;
        UPDATE track SET unit_price = unit_price * 1.1 WHERE genre_id = 2 RETURNING track_id, unit_price\
        """);
  }

  @Test
  void northwind_loaded_answersAsPostgres() throws Exception {
    compare(
        read("northwind"),
        """
        SELECT category_name, extract(year FROM order_date), sum((d.unit_price * quantity * (1 - discount))::numeric(12, 2))
          FROM order_details d JOIN orders USING (order_id) JOIN products USING (product_id) JOIN categories USING (category_id) GROUP BY 1, 2;
        SELECT company_name FROM customers WHERE customer_id NOT IN (SELECT customer_id FROM orders);
        SELECT e.last_name, m.last_name, age(e.hire_date, e.birth_date), (SELECT avg(shipped_date - order_date) FROM orders o
          WHERE o.employee_id = e.employee_id) FROM employees e LEFT JOIN employees m ON m.employee_id = e.reports_to;
        SELECT customer_id, order_id, order_date - lag(order_date) OVER (PARTITION BY customer_id ORDER BY order_id) FROM orders;
        SELECT city, country FROM customers INTERSECT SELECT city, country FROM suppliers;
        SELECT c.customer_id, o.* FROM customers c, LATERAL (SELECT order_id, freight FROM orders
          WHERE customer_id = c.customer_id ORDER BY freight DESC, 1 LIMIT 2) o;
        INSERT INTO order_details VALUES (10248, 11, 1, 1, 0);
        INSERT INTO order_details VALUES (1, 11, 1, 1, 0)\
        """);
  }

  private static String read(String property) throws IOException {
    String path = System.getProperty(property, "");
    assumeTrue(!path.isEmpty(), "-D" + property + " does not name the script");
    return Files.readString(Path.of(path));
  }

  private static void compare(String script, String reports) throws Exception {
    try (Postgres postgres = Postgres.start();
        Pair pair = new Pair(postgres)) {
      // As psql does, send one statement at a time.
      Splitter.onPattern("(?<=;)\\r?\\n")
          .trimResults()
          .omitEmptyStrings()
          .split(script)
          .forEach(pair::require);
      List<String> queries = new ArrayList<>();
      pair.postgres("SELECT tablename FROM pg_tables WHERE schemaname = 'public'").lines().stream()
          .skip(1)
          .forEach(table -> queries.add("TABLE " + table));
      queries.addAll(Splitter.on(";\n").splitToList(SCHEMA + ";\n" + reports));
      Tally tally = new Tally();
      queries.forEach(sql -> tally.add(sql, pair.postgres(sql), pair.ours(sql)));
      tally.check(0);
    }
  }
}
