package dev.isochrone.cli.migrate;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Before a migration from PostgreSQL, finds the rows that Isochrone would refuse, with one scan of
 * each table within the source database. Sizes are estimates, so a row close to a limit can pass
 * here and stop the copy.
 */
final class ValueChecks {
  /**
   * A query that lists, for the table whose OID replaces {@code $1}, pairs of an SQL condition and
   * a problem. A row that meets the condition would be refused. {@code part} descends through
   * domains, composite types and arrays; a test of an element stands between its {@code prefix} and
   * {@code suffix}.
   */
  private static final String CONDITIONS =
      """
      WITH RECURSIVE field AS (
        SELECT attnum, quote_ident(attname) COLLATE "C" AS name, atttypid AS type, attlen < 0 AS varies,
               format('octet_length(%I%s)', attname, CASE WHEN atttypid <> 'bytea'::regtype THEN '::text' END) AS size
        FROM pg_attribute WHERE attrelid = $1 AND attnum > 0 AND NOT attisdropped
      ), part(value, type, prefix, suffix) AS (
        SELECT name, type, '' COLLATE "C", '' FROM field
        UNION ALL
        SELECT inside.* FROM part JOIN pg_type t ON t.oid = type, LATERAL (
          SELECT value, typbasetype, prefix, suffix WHERE typtype = 'd'
          UNION ALL SELECT format('(%s).%I', value, attname), atttypid, prefix, suffix
                    FROM pg_attribute WHERE attrelid = typrelid AND attnum > 0
          UNION ALL SELECT 'e', typelem, format('%sEXISTS (SELECT FROM (SELECT unnest(%s) e) a WHERE ', prefix, value), suffix || ')'
                    WHERE typinput = 'array_in'::regproc) inside
      )
      SELECT prefix || format(test, value) || suffix, problem
      FROM part JOIN pg_type t ON t.oid = type JOIN (VALUES
        ('numeric_in', $$%s::text ~ 'N|I'$$, 'NaN or infinity in a numeric'),
        ('numeric_in', $$length(ltrim(translate(%s::text, '-.', ''), '0')) > 153$$, 'a number of more than 153 digits'),
        ('array_in', 'array_ndims(%s) > 1', 'an array of several dimensions'),
        ('array_in', 'array_lower(%s, 1) <> 1', 'an array whose first subscript is not 1'),
        ('array_in', 'cardinality(%s) > 1048576', 'an array of more than 1,048,576 elements'),
        ('interval_in', 'NOT isfinite(%s)', 'an infinite interval'),
        ('jsonb_in', $$%s @? 'strict $.**{200} ? (@.type() == "array" || @.type() == "object")'$$, 'JSON of more than 200 levels'),
        ('timestamp(tz)?_in', $$nullif(%s, 'infinity') >= '294247-01-10'$$, 'a timestamp after the year 294246')
      ) tests(input, test, problem) ON typinput::text ~ ('^' || input)
      UNION ALL
      SELECT size || ' > 16777216', 'a value of more than 16 MiB' FROM field WHERE varies
      UNION ALL
      SELECT string_agg('coalesce(' || size || ', 0)::bigint', ' + ') || ' > 31457280', 'a row of more than 30 MiB'
      FROM field WHERE varies HAVING count(*) > 1
      UNION ALL
      SELECT format($$%s = ''$$, name), 'an empty text as a primary key'
      FROM field JOIN pg_constraint ON conrelid = $1 AND contype = 'p' AND conkey = ARRAY[attnum]
      WHERE name IN (SELECT value FROM part WHERE type = ANY ('{text,varchar,bpchar,bytea}'::regtype[]))
      UNION ALL
      SELECT format('CASE WHEN %s THEN octet_length(concat(%s)) > 4096 END', coalesce(pg_get_expr(indpred, indrelid), 'true'),
               (SELECT string_agg(pg_get_indexdef(indexrelid, k, true), ', ') FROM generate_series(1, indnkeyatts) k)),
             format('an entry of more than 4,096 bytes in the index %I', relname)
      FROM pg_index JOIN pg_class c ON c.oid = indexrelid JOIN pg_am am ON am.oid = relam
      WHERE indrelid = $1 AND indisvalid AND amname IN ('btree', 'hash')
      UNION ALL
      SELECT 'NOT ' || pg_get_expr(conbin, conrelid), format('a row that violates the %scheck %I', CASE WHEN NOT convalidated THEN 'NOT VALID ' END, conname)
      FROM pg_constraint WHERE conrelid = $1 AND contype = 'c'
        AND (NOT convalidated OR pg_get_expr(conbin, conrelid) ~* 'now\\(|current_|localtime|_timestamp\\(|age\\(')
      UNION ALL
      SELECT format('%s(SELECT NOT %s FROM (SELECT %s AS value) d)%s', prefix, pg_get_expr(conbin, 0), value, suffix),
             format('a value that violates the NOT VALID check %I', conname)
      FROM part JOIN pg_constraint ON contypid = type AND NOT convalidated
      """;

  private ValueChecks() {}

  /** Leaves the tables that the user can't read to {@link SourceChecks}. */
  static List<Finding> run(Connection source) throws SQLException {
    String tables =
        """
        SELECT oid, name FROM %s c WHERE relkind = 'r' AND has_table_privilege(oid, 'SELECT')
          AND has_schema_privilege(relnamespace, 'USAGE') AND NOT row_security_active(oid) ORDER BY name
        """
            .formatted(Catalog.RELATIONS);
    List<Finding> findings = new ArrayList<>();
    for (List<String> table : Catalog.rows(source, tables)) {
      findings.addAll(
          scan(source, table.get(1), Catalog.rows(source, CONDITIONS.replace("$1", table.get(0)))));
    }
    return findings;
  }

  private static List<Finding> scan(Connection source, String table, List<List<String>> conditions)
      throws SQLException {
    String aggregates =
        conditions.stream()
            .map(row -> "count(*) FILTER (WHERE " + row.get(0) + ")")
            .collect(Collectors.joining(", "));
    List<String> counts =
        Catalog.rows(
                source,
                "SELECT unnest(ARRAY[%s]::bigint[]) AS isochrone_migrate FROM ONLY %s"
                    .formatted(aggregates, table))
            .stream()
            .map(row -> row.get(0))
            .toList();
    return IntStream.range(0, counts.size())
        .filter(i -> !counts.get(i).equals("0"))
        .mapToObj(i ->
            Finding.error(
                table,
                "Isochrone can't take %s. Rows affected: %s."
                    .formatted(conditions.get(i).get(1), counts.get(i)),
                "Change the rows of SELECT * FROM %s WHERE %s"
                    .formatted(table, conditions.get(i).get(0))))
        .toList();
  }
}
