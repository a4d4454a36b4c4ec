package dev.isochrone.chaos.application;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import com.google.common.collect.Multimaps;
import com.google.common.collect.Sets;
import dev.isochrone.client.Feed;
import dev.isochrone.client.RowScan;
import dev.isochrone.client.ScanOptions;
import dev.isochrone.client.Table;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.feed.FeedPage;
import dev.isochrone.model.feed.FeedScope;
import dev.isochrone.model.feed.FeedStart;
import dev.isochrone.model.feed.RowChange;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyText;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.scan.ScannedRow;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The steps that read in other ways than the comparison after each step. */
final class Reads {
  /** Matches an index of all rows whose first key is a column. */
  private static final Pattern BY_COLUMN =
      Pattern.compile("(?:UNIQUE |USING btree )+\\((\\w)\\b(?!.*WHERE).*");

  private Reads() {}

  static void get(Life life) throws RefusedException {
    Relation table = life.table(Relation::hasKey);
    life.note("get each row of " + table.name());
    for (Row row : table.rows()) {
      Key key = Key.of(Long.parseLong(row.id()));
      assertThat(
              life.grpc(table)
                  .get(row.id(), Consistency.STRONG)
                  .document()
                  .map(document -> Row.of(key, document)))
          .contains(row);
    }
  }

  static void scan(Life life) throws RefusedException {
    Relation table = life.table(Relation::hasKey);
    boolean isStrong = life.choose.oneIn(2);
    life.note("scan " + table.name() + (isStrong ? " strongly" : " as of now"));
    ScanOptions options =
        isStrong
            ? ScanOptions.DEFAULT.withConsistency(Consistency.STRONG)
            : ScanOptions.DEFAULT.withLevel(ReadLevel.asOf(Cluster.now()));
    Table scanned = life.grpc(table);
    // A strong scan is a transaction, which its caller must repeat after a conflict.
    List<Row> rows =
        Cluster.patiently()
            .ignoreExceptionsMatching(e ->
                isStrong
                    && e instanceof RefusedException refused
                    && refused.refusal().code() == RefusalCode.TRANSACTION_CONFLICT)
            .until(() -> rowsOf(scanned, options), any -> true);
    assertThat(rows).containsExactlyInAnyOrderElementsOf(table.rows());
  }

  private static List<Row> rowsOf(Table table, ScanOptions options) throws RefusedException {
    List<Row> rows = new ArrayList<>();
    try (RowScan scan = table.scan(ScanRange.ALL, options)) {
      for (Optional<ScannedRow> row = scan.next(); row.isPresent(); row = scan.next()) {
        rows.add(rowOf(row.get()));
      }
    }
    return rows;
  }

  /** Reads first rows in some orders, which the table's key or its indexes may serve. */
  static void readInOrder(Life life) {
    Relation table = life.table();
    life.block(Stream.generate(() -> orderedQuery(life, table)).limit(10).toList());
  }

  /** It returns only what it sorts by, so ties can't differ. */
  private static String orderedQuery(Life life, Relation table) {
    Relation.Column column = life.pick(table.columns());
    String key = life.choose.of("%s", "%s", "%s", "COALESCE(%s, %1$s)").formatted(column.name());
    String value = Row.literal(Optional.of(column.type().value(life.choose)));
    String test =
        life.choose.of(
            "true",
            key + life.choose.of(" IS NULL", " IS NOT NULL"),
            key + life.choose.of(" < ", " <= ", " = ", " >= ", " > ") + value,
            "(%s, id) %s (%s, 2)".formatted(key, life.choose.of("<", ">="), value));
    String filter =
        life.choose.of(
            "true", "id > 2", "id % 3 = 1", life.pick(table.columns()).name() + " IS NOT NULL");
    String order = life.choose.of("", " DESC", " NULLS FIRST", " DESC NULLS LAST");
    String tie = life.choose.of("", ", 2", ", 2 DESC");
    return "SELECT %s%s FROM %s WHERE %s AND %s ORDER BY 1%s%s LIMIT %s"
        .formatted(
            key,
            tie.isEmpty() ? "" : ", id",
            table.name(),
            test,
            filter,
            order,
            tie,
            1 + life.choose.below(4));
  }

  /** Finds each value of a column through its index. */
  static void lookUp(Life life) throws RefusedException, SQLException {
    Relation table = life.table(Relation::hasKey);
    String rule = life.pick(table.rules().keySet(), BY_COLUMN.asMatchPredicate());
    String column = BY_COLUMN.matcher(rule).replaceFirst("$1");
    String index = requireNonNull(Snapshot.read(life.sql()).get(table.name()).rules().get(rule));
    life.note("look up each value in " + index);
    var byValue = Multimaps.index(table.rows(), row -> row.get(column));
    for (String value : Sets.difference(byValue.keySet(), Set.of(""))) {
      assertThat(life.grpc(table).lookUp(index, Key.of(value), 0))
          .map(Reads::rowOf)
          .containsExactlyInAnyOrderElementsOf(byValue.get(value));
    }
  }

  /**
   * Reads a table's feed from a remembered moment, also across renames. Each change must follow the
   * one before, and the changes must lead from the ids of that moment to the present rows.
   */
  static void watch(Life life) throws RefusedException, InterruptedException {
    Relation table = life.table(Relation::hasKey);
    Integer tableId = life.tableIds().get(table.name());
    Model.Moment moment =
        life.pick(life.model.moments, each -> each.tableIds().containsValue(tableId));
    Relation then =
        life.pick(moment.snapshot().tables(), each -> each.lineage().equals(table.lineage()));
    life.note("watch %s from %s".formatted(table.name(), moment.time()));
    Set<String> ids = new TreeSet<>(Lists.transform(then.rows(), Row::id));
    Map<String, Row> changed = new TreeMap<>();
    life.awaitCopies();
    // A copy that was away had other rows at the moment.
    Table watched =
        life.isMultiMaster()
            ? life.operator.client(life.operator.other).table(life.qualified(table.name()))
            : life.grpc(table);
    for (RowChange change : changesSince(watched, moment.time())) {
      String id = KeyText.format(change.key());
      boolean existed = ids.remove(id);
      Row before = changed.remove(id);
      if (!life.model.mayBeErased(moment, then, id)) {
        assertThat(change.before().isPresent())
            .as("%s has a former row", change)
            .isEqualTo(existed);
      }
      if (before != null) {
        assertThat(change.before().map(document -> Row.of(change.key(), document)))
            .contains(before);
      }
      change.after().ifPresent(document -> changed.put(id, Row.of(change.key(), document)));
      ids.addAll(changed.keySet());
    }
    assertThat(table.rows()).map(Row::id).containsExactlyInAnyOrderElementsOf(ids);
    assertThat(changed.values()).isSubsetOf(table.rows());
  }

  /** The cluster's own checks must find nothing. */
  static void verify(Life life) throws SQLException {
    for (Relation table : life.present().tables()) {
      String query =
          "SELECT * FROM verify_indexes('%s') UNION ALL SELECT * FROM verify_foreign_keys('%1$s')"
              .formatted(table.name());
      assertThat(life.sql().rows(query)).as(query).isEmpty();
    }
  }

  /** Lets a continuous view follow some writes. */
  static void follow(Life life) throws SQLException {
    Relation table = life.table();
    String query =
        "SELECT %s, count(*) FROM %s GROUP BY 1"
            .formatted(life.pick(table.fields()).name(), table.name());
    String residency = life.isResident() ? ", residency = '" + Operator.BOTH + "'" : "";
    life.ours(
        "CREATE MATERIALIZED VIEW counts WITH (refresh = 'continuous'%s) AS %s"
            .formatted(residency, query),
        Life.DONE);
    for (int id : life.choose.some(3, () -> life.choose.below(ColumnType.IDS))) {
      Writes.insert(life, table, id);
    }
    List<Row> expected = Row.query(life.model.sql, query);
    Cluster.patiently()
        .untilAsserted(() -> assertThat(Row.query(life.sql(), "TABLE counts")).isEqualTo(expected));
    life.ours("DROP MATERIALIZED VIEW counts", Life.DONE);
  }

  private static List<RowChange> changesSince(Table table, HlcTimestamp start)
      throws RefusedException, InterruptedException {
    HlcTimestamp end = Cluster.now();
    Feed feed = table.watch(FeedScope.ALL, FeedStart.after(start));
    List<RowChange> changes = new ArrayList<>();
    Cluster.patiently()
        .alias("the feed reaches the present")
        .until(() -> {
          FeedPage page = feed.poll();
          changes.addAll(page.changes());
          return page.upTo().isAfter(end);
        });
    return changes;
  }

  private static Row rowOf(ScannedRow row) {
    return Row.of(row.key(), row.document().orElseThrow());
  }
}
