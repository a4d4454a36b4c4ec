package dev.isochrone.sql.catalog;

import com.google.common.collect.Streams;
import dev.isochrone.sql.schema.Counterparts;
import dev.isochrone.sql.schema.Hints;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.IndexShape;
import dev.isochrone.sql.schema.OperatorClasses;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.syntax.Constraint;
import dev.isochrone.sql.syntax.PlacementComment;
import dev.isochrone.sql.type.Type;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Computes the rows of {@code pg_index}, {@code pg_indexes} and {@code pg_constraint} from the
 * <b>parts</b> of tables, which are their indexes and constraints. {@code Visible} has the objects
 * that the session may see.
 *
 * <p>While pg_dump reads the catalog, {@link DumpForm} changes two things. A primary key is
 * <b>inline</b>: it is listed as a check without an index, so that pg_dump prints it inside {@code
 * CREATE TABLE}. And a table without a primary key may get a dummy check, the <b>carrier</b>, for
 * the comment that holds the table's placement.
 */
final class PartRows {
  private PartRows() {}

  static void indexes(Visible visible, Rows rows) {
    for (Index index : visible.relations(Index.class)) {
      if (new DumpForm(visible).isInline(index)) {
        continue;
      }
      List<Type> types = index.keys().stream().map(Index.KeyPart::type).toList();
      IndexShape shape = index.shape();
      List<Integer> columns =
          Stream.concat(
                  shape.keys().stream().map(IndexShape.Term::column), shape.included().stream())
              .toList();
      Stream<String> classes =
          Streams.zip(
              shape.keys().stream(),
              types.stream(),
              (key, type) -> key.operatorClass().orElse(OperatorClasses.defaultOf(type)));
      rows.add()
          .set("indexrelid", index.oid())
          .set("indrelid", index.table().oid())
          .set("indnatts", columns.size())
          .set("indnkeyatts", types.size())
          .set("indisunique", index.isUnique() && index.kind() != Index.Kind.EXCLUSION)
          .set("indisclustered", index.hints().get(Hints.CLUSTERED).isPresent())
          .set("indisexclusion", index.kind() == Index.Kind.EXCLUSION)
          .set("indnullsnotdistinct", index.shape().areNullsEqual())
          .set("indisprimary", index.kind() == Index.Kind.PRIMARY)
          .set("indimmediate", !index.isDeferrable())
          .set("indisvalid", index.isValid() && PartitionRows.isComplete(index))
          .set("indkey", columns)
          .set("indexprs", DefinitionTexts.expressions(index))
          .set("indpred", shape.predicate())
          .set(
              "indcollation",
              types.stream().map(type -> AddOnRows.collationOf(visible, type)).toList())
          .set(
              "indclass",
              classes.map(name -> TypeRows.operatorClass(shape.method(), name)).toList())
          .set("indoption", index.definition().orders());
    }
  }

  static void indexDefinitions(Visible visible, Rows rows) {
    for (Index index : visible.relations(Index.class)) {
      rows.add()
          .set("schemaname", index.schema())
          .set("tablename", index.table().name())
          .set("indexname", index.name())
          .set("indexdef", DefinitionTexts.index(visible, index, /* isPretty= */ false));
    }
  }

  static void constraints(Visible visible, Rows rows) {
    DomainRows.constraints(visible, rows);
    for (Table table : visible.relations(Table.class)) {
      DumpForm dump = new DumpForm(visible);
      if (dump.needsCarrier(table)) {
        add(
                visible,
                rows,
                table,
                new Part.Check(0, PlacementComment.CARRIER, List.of(), /* isValid= */ true, "true"))
            .set("contype", 'c');
      }
      for (Index index : keys(table)) {
        add(visible, rows, table, index.definition())
            .set("contype", dump.isInline(index) ? 'c' : letter(index.kind()))
            .set("conindid", index.oid());
      }
      for (Part.Trigger trigger : table.triggers()) {
        trigger
            .shape()
            .constraint()
            .ifPresent(any ->
                add(visible, rows, table, trigger)
                    .set("contype", 't')
                    .set("conkey", Optional.empty()));
      }
      for (Part.Check check : table.parts(Part.Check.class)) {
        add(visible, rows, table, check)
            .set("contype", 'c')
            .set("connoinherit", false)
            .set("conbin", check.text());
      }
      for (Reference reference : visible.schema().referencesFrom(table)) {
        Part.ForeignKey key = reference.key();
        add(visible, rows, table, key)
            .set("contype", 'f')
            .set("conindid", reference.parentIndex().oid())
            .set("confrelid", reference.parent().oid())
            .set("confkey", key.parentColumns())
            .set("confupdtype", letter(key.onUpdate()))
            .set("confdeltype", letter(key.onDelete()))
            .set("confmatchtype", key.isMatchFull() ? 'f' : 's');
      }
    }
  }

  /** The indexes of constraints. */
  static List<Index> keys(Table table) {
    return table.allIndexes().stream().filter(Index::isConstraint).toList();
  }

  /**
   * Adds a row of {@code pg_constraint} with the columns that all kinds of constraint share. In a
   * partition of {@code PARTITION BY}, a constraint may stand for one of the parent table; {@code
   * parent} is then the OID of that one, and otherwise 0.
   */
  private static Rows.Row add(Visible visible, Rows rows, Table table, Part part) {
    int parent = Counterparts.parentOid(table, part);
    return rows.add()
        .set("conislocal", parent == 0)
        .set("coninhcount", parent == 0 ? 0 : 1)
        .set("conparentid", part instanceof Part.Check ? 0 : parent)
        .set("oid", table.oid(part))
        .set("conname", part.name())
        .set("connamespace", visible.namespace(table.schema()))
        .set("conrelid", table.oid())
        .set("condeferrable", part.deferral().isDeferrable())
        .set("condeferred", part.deferral().isInitiallyDeferred())
        .set("convalidated", part.isValid())
        .set("connoinherit", true)
        .set("conkey", Optional.of(part.columns()).filter(columns -> !columns.isEmpty()));
  }

  private static char letter(Index.Kind kind) {
    return kind == Index.Kind.PRIMARY ? 'p' : kind == Index.Kind.EXCLUSION ? 'x' : 'u';
  }

  private static char letter(Constraint.Action action) {
    return switch (action) {
      case NO_ACTION -> 'a';
      case RESTRICT -> 'r';
      case CASCADE -> 'c';
      case SET_NULL -> 'n';
      case SET_DEFAULT -> 'd';
    };
  }
}
