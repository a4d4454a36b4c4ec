package dev.isochrone.sql.catalog;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Lists;
import dev.isochrone.sql.bind.ColumnNames;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Relation;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.Temporary;
import dev.isochrone.sql.schema.TypeDefinition;
import dev.isochrone.sql.schema.View;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A relation of the user or of the system, in the form in which the catalog lists both.
 *
 * @param kind as in {@code pg_class.relkind}
 * @param relation empty for a system table or composite type
 */
record RelationEntry(
    int oid,
    String schema,
    String name,
    char kind,
    List<SqlColumn> columns,
    Optional<Relation> relation) {

  private static final ImmutableList<SqlColumn> SEQUENCE_COLUMNS =
      ImmutableList.of(
          SqlColumn.of("last_value", Types.INT8, 1, "").withNotNull(true),
          SqlColumn.of("log_cnt", Types.INT8, 2, "").withNotNull(true),
          SqlColumn.of("is_called", Types.BOOL, 3, "").withNotNull(true));

  static RelationEntry of(Declaration table) {
    char kind = table.isView() ? 'v' : 'r';
    return new RelationEntry(
        table.oid(), table.schema(), table.name(), kind, table.columns(), Optional.empty());
  }

  /** Present for the types of {@code CREATE TYPE AS}. */
  static Optional<RelationEntry> ofComposite(SqlObject object) {
    return object.definition().body() instanceof TypeDefinition type && !type.isDomain()
        ? Optional.of(
            new RelationEntry(
                object.oid(),
                object.schema(),
                object.name(),
                'c',
                type.shape().columns(),
                Optional.empty()))
        : Optional.empty();
  }

  static RelationEntry of(Relation relation) {
    return switch (relation) {
      case Table table ->
          of(
              table,
              table.materialization().isPresent() ? 'm' : table.isPartitioned() ? 'p' : 'r',
              table.visibleColumns());
      case View view -> of(view, 'v', view.columns());
      case Index index -> {
        List<SqlColumn> columns = new ArrayList<>();
        Table table = index.table();
        List<Type> types = new ArrayList<>(Lists.transform(index.keys(), Index.KeyPart::type));
        table
            .positions(index.shape().included())
            .forEach(at -> types.add(table.columns().get(at).type()));
        for (String name : ColumnNames.ofIndex(table, index.shape())) {
          columns.add(SqlColumn.of(name, types.get(columns.size()), columns.size() + 1, ""));
        }
        yield of(index, table.isPartitioned() ? 'I' : 'i', columns);
      }
      default -> of(relation, 'S', SEQUENCE_COLUMNS);
    };
  }

  private static RelationEntry of(Relation relation, char kind, List<SqlColumn> columns) {
    return new RelationEntry(
        relation.oid(), relation.schema(), relation.name(), kind, columns, Optional.of(relation));
  }

  <T extends Relation> Optional<T> as(Class<T> type) {
    return relation.filter(type::isInstance).map(type::cast);
  }

  boolean isTable() {
    return kind == 'r' || kind == 'p';
  }

  boolean isTableOrView() {
    return isTable() || kind == 'v';
  }

  boolean isTemporary() {
    return relation.map(Relation::spec).filter(Temporary::has).isPresent();
  }
}
