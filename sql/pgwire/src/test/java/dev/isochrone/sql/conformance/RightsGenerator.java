package dev.isochrone.sql.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Seeded changes of roles, privileges and policies, with statements that try them under some role.
 */
final class RightsGenerator {
  private static final String SCHEMA =
      """
      CREATE SCHEMA s; GRANT USAGE ON SCHEMA s TO PUBLIC;
      CREATE TABLE t (id int PRIMARY KEY, a int, b int); INSERT INTO t VALUES (1, 1, 1), (2, 2, 1), (3, 3, 2);
      CREATE TABLE s.u (id int PRIMARY KEY, a int, b int); INSERT INTO s.u TABLE t;
      CREATE VIEW v AS SELECT id, a FROM t\
      """;

  private final Choices choose;

  /** Roles belong to the whole server, so each seed has its own. */
  private final List<String> roles;

  RightsGenerator(long seed) {
    this.choose = new Choices(seed);
    this.roles = Stream.of("a", "b", "c").map(name -> name + "_" + seed).toList();
  }

  /** Fails on the first statement whose rows or SQLSTATE differ. */
  void compare(int steps, Pair pair) {
    List<String> story = new ArrayList<>();
    pair.require(SCHEMA);
    roles.forEach(role -> pair.require("CREATE ROLE " + role));
    int refused = 0;
    for (int step = 0; step < steps; step++) {
      boolean isChange = choose.oneIn(3);
      // Only the superuser changes tables' privileges, because PostgreSQL chooses among grantors in
      // its own way.
      for (String sql :
          isChange
              ? List.of("RESET ROLE", change())
              : List.of("SET ROLE " + choose.of(roles), "BEGIN", use(), "ROLLBACK")) {
        Answer theirs = pair.postgres(sql);
        story.add(sql);
        assertThat(pair.ours(sql).lines())
            .as(() ->
                String.join(
                        ";\n",
                        Iterables.filter(
                            story, each -> each.matches("(GRANT|REVOKE|ALTER|CREATE|DROP).*")))
                    + "\n"
                    + story.subList(Math.max(0, story.size() - 3), story.size()))
            .isEqualTo(theirs.lines());
        refused += theirs.lines().contains("ERROR 42501") ? 1 : 0;
      }
    }
    assertThat(refused).isBetween(steps / 20, 6 * steps / 10);
  }

  private String change() {
    String grantee = choose.oneIn(8) ? "PUBLIC" : choose.of(roles);
    String role = choose.of(roles);
    String policy = choose.of("p", "q") + " ON " + table();
    return switch (choose.below(16)) {
      case 0, 1, 2, 3, 4, 5 -> "GRANT %s ON %s TO %s".formatted(privilege(), table(), grantee);
      case 6, 7 -> "REVOKE %s ON %s FROM %s".formatted(privilege(), table(), grantee);
      case 8 ->
          choose
              .of("GRANT %s TO %s", "REVOKE %s FROM %s")
              .formatted(choose.oneIn(6) ? "pg_read_all_data" : choose.of(roles), role);
      case 9 ->
          "ALTER ROLE %s %s"
              .formatted(
                  role,
                  choose.of("INHERIT", "NOINHERIT", "NOBYPASSRLS", "NOBYPASSRLS", "BYPASSRLS"));
      case 10 ->
          "ALTER TABLE %s %s ROW LEVEL SECURITY"
              .formatted(table(), choose.of("ENABLE", "DISABLE", "FORCE", "NO FORCE"));
      case 11, 12 ->
          "CREATE POLICY %s AS %s FOR %s TO %s USING (%s < 3)"
              .formatted(
                  policy,
                  choose.of("PERMISSIVE", "PERMISSIVE", "RESTRICTIVE"),
                  choose.of("ALL", "SELECT", "UPDATE", "DELETE"),
                  grantee,
                  column());
      case 13 -> "DROP POLICY IF EXISTS " + policy;
      case 14 ->
          choose
              .of(
                  "GRANT SELECT ON v TO %s",
                  "ALTER VIEW v OWNER TO %s", "ALTER TABLE s.u OWNER TO %s")
              .formatted(role);
      default ->
          choose
              .of("GRANT USAGE ON SCHEMA s TO %s", "REVOKE USAGE ON SCHEMA s FROM %s")
              .formatted(grantee);
    };
  }

  private String privilege() {
    return choose.oneIn(3)
        ? choose.of("SELECT", "INSERT", "UPDATE", "DELETE", "ALL")
        : "%s (%s)"
            .formatted(
                choose.of("SELECT", "SELECT", "INSERT", "UPDATE", "ALL"),
                String.join(", ", choose.some(2, this::column)));
  }

  /** In each form, {@code %1$s} is a table, and the others are columns. */
  private String use() {
    return choose
        .of(
            "SELECT %2$s FROM %1$s WHERE %3$s > 0 ORDER BY 1",
            "SELECT count(*) FROM %1$s",
            "SELECT * FROM %1$s ORDER BY 1",
            "SELECT x FROM %1$s x ORDER BY 1",
            "SELECT ROW(x.*)::text FROM %1$s x ORDER BY 1",
            "SELECT count(x.*) FROM %1$s x",
            "SELECT count(*) FROM t JOIN s.u USING (%2$s)",
            "SELECT count(*) FROM t NATURAL JOIN (VALUES (1)) n (%2$s)",
            "SELECT %2$s FROM %1$s ORDER BY 1 FOR UPDATE",
            "SELECT a FROM v ORDER BY 1",
            "INSERT INTO %1$s (id) VALUES (0)",
            "INSERT INTO %1$s VALUES (0, 1) RETURNING %2$s",
            "INSERT INTO %1$s (id) VALUES (1) ON CONFLICT (id) DO UPDATE SET a = excluded.%2$s",
            "UPDATE %1$s SET a = 2",
            "UPDATE %1$s SET b = %2$s WHERE %3$s = 1",
            "DELETE FROM %1$s WHERE %2$s = 1",
            "SELECT has_column_privilege('t', '%2$s', 'SELECT'), has_any_column_privilege('t', 'UPDATE'), has_table_privilege('t', 'INSERT')",
            "SELECT table_name::text, column_name::text FROM information_schema.columns WHERE table_schema IN ('public', 's') ORDER BY 1, 2",
            "SELECT table_name::text FROM information_schema.tables WHERE table_schema IN ('public', 's') ORDER BY 1")
        .formatted(table(), column(), column());
  }

  private String table() {
    return choose.of("t", "s.u");
  }

  private String column() {
    return choose.of("id", "a", "b");
  }
}
