package dev.isochrone.sql.catalog;

import dev.isochrone.sql.operator.Cursors;
import dev.isochrone.sql.schema.Hints;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Sequence;
import dev.isochrone.sql.schema.SequenceDefinition;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.View;
import dev.isochrone.sql.syntax.Alteration.Tune;
import dev.isochrone.sql.type.Type;
import java.util.List;
import java.util.Optional;

/**
 * Fills the tables and views of {@code pg_catalog} about relations and their columns. Each method
 * that takes {@code (visible, rows)} adds the rows of one of them, for the objects that the session
 * may see: {@code classes} fills {@code pg_class}, {@code attributes} fills {@code pg_attribute},
 * {@code defaults} fills {@code pg_attrdef}, and so on.
 *
 * <p>While pg_dump reads the catalog, {@link DumpForm} changes some values so that the script suits
 * both PostgreSQL and Isochrone, and {@link DumpGaps} makes a dump fail that would silently lack
 * something.
 */
final class RelationRows {
  /** The OID of PostgreSQL's access method {@code heap}. */
  private static final int HEAP = 2;

  private RelationRows() {}

  /**
   * Fills {@code pg_class}. The kinds are PostgreSQL's: r is a table, m a materialized view and v a
   * view. A relation has a row type, with its own OID, if the schema has such a type.
   */
  static void classes(Visible visible, Rows rows) {
    new DumpGaps(visible).addStandIns(rows);
    for (RelationEntry entry : visible.entries()) {
      char kind = entry.kind();
      Rows.Row row =
          rows.add()
              .set("oid", entry.oid())
              .set("relname", entry.name())
              .set("relnamespace", visible.namespace(entry.schema()))
              .set("relkind", kind)
              .set(
                  "reltype",
                  entry.as(Index.class).isEmpty() && visible.schema().type(entry.oid()).isPresent()
                      ? entry.oid()
                      : 0)
              .set(
                  "relpersistence",
                  entry.isTemporary() ? 't' : isUnlogged(visible, entry) ? 'u' : 'p')
              .set(
                  "relam",
                  kind == 'r' || kind == 'm'
                      ? HEAP
                      : entry.as(Index.class).map(index -> index.shape().method().oid()).orElse(0))
              .set("relnatts", entry.columns().size())
              .set("relhasrules", kind == 'v' || kind == 'm')
              .set("relreplident", entry.as(Table.class).isPresent() ? 'd' : 'n');
      entry.as(Table.class).ifPresent(table -> describe(visible, table, row));
      entry
          .as(Index.class)
          .ifPresent(index -> row.set("reloptions", orNull(index.hints().options())));
      entry.relation().ifPresent(relation -> PartitionRows.describe(visible, relation, row));
    }
  }

  /** Whether a relation is unlogged. An index or owned sequence is so if its table is. */
  private static boolean isUnlogged(Visible visible, RelationEntry entry) {
    return visible
        .tableOfPart(entry.oid())
        .or(() -> entry.as(Sequence.class).flatMap(visible::owner))
        .filter(table -> table.object().definition().isUnlogged())
        .isPresent();
  }

  /**
   * Adds the columns of {@code pg_class} that only tables have. {@code relnatts} counts dropped
   * columns too, as in PostgreSQL. The options of a placement are left out for a dump, and for a
   * partitioned table.
   */
  private static void describe(Visible visible, Table table, Rows.Row row) {
    DumpForm dump = new DumpForm(visible);
    row.set("relnatts", table.definition().lastNumber())
        .set("relhasindex", !table.allIndexes().isEmpty())
        .set("relchecks", table.parts(Part.Check.class).size() + dump.addedChecks(table))
        .set("relhastriggers", hasTriggers(visible, table))
        .set(
            "relispopulated",
            table.materialization().stream().allMatch(view -> view.definition().isPopulated()))
        .set(
            "reloptions",
            orNull(
                Cursors.concat(
                    (dump.isOn() || table.isPartitioned()) ? List.of() : PlacementOptions.of(table),
                    Hints.of(table.object().definition(), 0).options())));
  }

  private static Optional<List<String>> orNull(List<String> options) {
    return Optional.of(options).filter(all -> !all.isEmpty());
  }

  private static void addHints(RelationEntry entry, SqlColumn column, Rows.Row row) {
    entry
        .as(Index.class)
        .flatMap(index -> index.hints().get(Tune.STATISTICS + column.number()))
        .ifPresent(target -> row.set("attstattarget", Integer.valueOf(target)));
    entry
        .as(Table.class)
        .map(table -> Hints.of(table.object().definition(), column.number()))
        .ifPresent(hints -> {
          hints
              .get(Tune.STATISTICS)
              .ifPresent(target -> row.set("attstattarget", Integer.valueOf(target)));
          hints.get(Tune.STORAGE).ifPresent(code -> row.set("attstorage", code));
          hints.get(Tune.COMPRESSION).ifPresent(code -> row.set("attcompression", code));
          row.set("attoptions", orNull(hints.options()));
        });
  }

  /**
   * The value of {@code relhastriggers}. Foreign keys count, because PostgreSQL enforces them by
   * triggers, and clients look for foreign keys only if this flag is set.
   */
  private static boolean hasTriggers(Visible visible, Table table) {
    return !visible.schema().referencesFrom(table).isEmpty()
        || !table.triggers().isEmpty()
        || !visible.schema().referencesTo(table).isEmpty();
  }

  static void attributes(Visible visible, Rows rows) {
    for (RelationEntry entry : visible.entries()) {
      int last = 0;
      boolean isPartition = entry.as(Table.class).flatMap(Table::partitionParent).isPresent();
      for (SqlColumn column : new DumpForm(visible).columnsOf(entry)) {
        while (++last < column.number()) {
          addDropped(rows, entry, last);
        }

        Type type = column.type();
        Rows.Row row =
            rows.add()
                .set("attrelid", entry.oid())
                .set("attname", column.name())
                .set("attnum", column.number())
                .set("atttypid", type.catalogOid())
                .set("atttypmod", TypeRows.modifier(type))
                .set("attlen", type.length())
                .set("attndims", entry.isTable() && type.element().isPresent() ? 1 : 0)
                .set("attbyval", TypeRows.isByValue(type))
                .set("attalign", TypeRows.alignment(type))
                .set("attstorage", TypeRows.storage(type))
                .set("attcollation", AddOnRows.collationOf(visible, type))
                .set("attnotnull", column.isNotNull())
                .set("attislocal", !isPartition)
                .set("attinhcount", isPartition ? 1 : 0)
                .set("attgenerated", column.isGenerated() ? "s" : "")
                .set(
                    "attacl",
                    entry
                        .as(Table.class)
                        .map(table -> table.object().protection().columns().get(column.number()))
                        .map(AccessFunctions::print))
                .set("atthasdef", defaultOf(column).isPresent())
                .set(
                    "attidentity",
                    switch (column.identity()) {
                      case NONE, STORED -> "";
                      case BY_DEFAULT -> "d";
                      case ALWAYS -> "a";
                    });
        addHints(entry, column, row);
      }
    }
  }

  /** Adds the row of a dropped column. pg_dump expects a row for each column number. */
  private static void addDropped(Rows rows, RelationEntry entry, int number) {
    rows.add()
        .set("attrelid", entry.oid())
        .set("attname", "........pg.dropped." + number + "........")
        .set("attnum", number)
        .set("attisdropped", true);
  }

  /** An identity column has no default in PostgreSQL. */
  static Optional<String> defaultOf(SqlColumn column) {
    return column.defaultText().filter(text -> !column.isIdentity());
  }

  static void defaults(Visible visible, Rows rows) {
    for (Table table : visible.relations(Table.class)) {
      for (SqlColumn column : table.columns()) {
        defaultOf(column)
            .ifPresent(text ->
                rows.add()
                    .set("oid", memberOid(table.oid(), column.number()))
                    .set("adrelid", table.oid())
                    .set("adnum", column.number())
                    .set("adbin", text));
      }
    }
  }

  /**
   * Makes up an OID for the default of a column or the label of an enum, above the OIDs of all
   * objects. The OIDs of objects are 256 apart, so the factor 16 leaves each object 4,096 numbers.
   */
  static long memberOid(int owner, int number) {
    return (1L << 31) + (owner * 16L + number) % (1L << 31);
  }

  static void sequences(Visible visible, Rows rows) {
    for (Sequence sequence : visible.relations(Sequence.class)) {
      SequenceDefinition definition = sequence.definition();
      rows.add()
          .set("seqrelid", sequence.oid())
          .set("seqtypid", definition.type().oid())
          .set("seqstart", definition.start())
          .set("seqincrement", definition.increment())
          .set("seqmin", definition.min())
          .set("seqmax", definition.max())
          .set("seqcache", definition.cache())
          .set("seqcycle", definition.isCycle());
    }
  }

  static boolean isIdentity(Visible visible, Sequence sequence) {
    return visible.owner(sequence).stream()
        .flatMap(table -> table.columns().stream())
        .anyMatch(sequence::isIdentityOf);
  }

  static void tables(Visible visible, Rows rows) {
    for (RelationEntry entry : visible.entries()) {
      if (entry.isTable()) {
        Optional<Table> table = entry.as(Table.class);
        rows.add()
            .set("schemaname", entry.schema())
            .set("tablename", entry.name())
            .set("hasindexes", table.filter(each -> !each.allIndexes().isEmpty()).isPresent())
            .set("hastriggers", table.filter(each -> hasTriggers(visible, each)).isPresent());
      }
    }
  }

  static void views(Visible visible, Rows rows) {
    for (View view : visible.relations(View.class)) {
      rows.add()
          .set("schemaname", view.schema())
          .set("viewname", view.name())
          .set("definition", DefinitionTexts.view(view));
    }
  }

  static void materializedViews(Visible visible, Rows rows) {
    for (Table table : visible.relations(Table.class)) {
      table
          .materialization()
          .ifPresent(view ->
              rows.add()
                  .set("schemaname", table.schema())
                  .set("matviewname", table.name())
                  .set("hasindexes", !table.allIndexes().isEmpty())
                  .set("ispopulated", view.definition().isPopulated())
                  .set("definition", DefinitionTexts.view(view.query())));
    }
  }
}
