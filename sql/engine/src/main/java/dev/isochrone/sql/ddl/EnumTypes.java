package dev.isochrone.sql.ddl;

import dev.isochrone.model.bytes.Utf8;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.Dependency;
import dev.isochrone.sql.schema.ObjectDefinition;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.StoredNames;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.TableDefinition;
import dev.isochrone.sql.schema.View;
import dev.isochrone.sql.syntax.Definition;
import dev.isochrone.sql.syntax.Names;
import dev.isochrone.sql.syntax.QualifiedName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Creates enum types and adds their labels. */
final class EnumTypes {
  private EnumTypes() {}

  static Optional<Schema.Enumeration> find(Edit edit, QualifiedName name) {
    return name.schema().map(List::of).orElse(edit.context().searchPath()).stream()
        .flatMap(
            schema ->
                edit.schema().enumerations().stream()
                    .filter(each -> each.object().schema().equals(schema)))
        .filter(each -> each.type().name().equals(name.name()))
        .findFirst();
  }

  static Schema.Enumeration get(Edit edit, QualifiedName name) {
    return find(edit, name).orElseThrow(() -> undefined(name));
  }

  static SqlException undefined(QualifiedName name) {
    return SqlState.UNDEFINED_OBJECT.error("type \"%s\" does not exist", name);
  }

  /** In PostgreSQL, each table and view is also a type. */
  static void checkFree(Edit edit, String schema, String name) {
    if (edit.schema().type(schema, name).isPresent()
        || edit.schema()
            .relation(schema, name)
            .filter(each -> each instanceof Table || each instanceof View)
            .isPresent()) {
      throw SqlState.DUPLICATE_OBJECT.error("type \"%s\" already exists", name);
    }
  }

  static void create(Edit edit, Definition.CreateEnum create) {
    String schema = edit.namespaceFor(create.name()).name();
    String name = create.name().name();
    checkFree(edit, schema, name);
    create.labels().forEach(EnumTypes::checkLabel);
    if (Set.copyOf(create.labels()).size() < create.labels().size()) {
      throw SqlState.UNIQUE_VIOLATION.error("the labels of enum \"%s\" are not distinct", name);
    }
    edit.createWithoutRows(
        edit.storedName(schema, StoredNames.TYPE_PREFIX + name),
        name,
        new ObjectDefinition.Labels(create.labels()));
  }

  static void addLabel(Edit edit, Definition.AddLabel add) {
    Schema.Enumeration type = get(edit, add.type());
    List<String> labels = new ArrayList<>(type.type().labels());
    checkLabel(add.label());
    if (labels.contains(add.label())) {
      edit.skipIf(
          add.ifNotExists(),
          SqlState.DUPLICATE_OBJECT.error("enum label \"%s\" already exists", add.label()));
      return;
    } else if (add.neighbor().isPresent() && !labels.contains(add.neighbor().get())) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "\"%s\" is not an existing enum label", add.neighbor().get());
    }
    labels.add(
        add.neighbor()
            .map(neighbor -> labels.indexOf(neighbor) + (add.isBefore() ? 0 : 1))
            .orElse(labels.size()),
        add.label());
    edit.put(type.object(), new ObjectDefinition.Labels(labels));
    // No node may meet the label in a row before it knows the label.
    edit.schema().dependencies().on(type.object().oid()).stream()
        .filter(edge -> edge.kind() == Dependency.Kind.COLUMN)
        .flatMap(edge -> edit.draft().basis().asTable(edge.dependent()).stream())
        .distinct()
        .forEach(table -> edit.change(table, TableDefinition::revised));
  }

  private static void checkLabel(String label) {
    if (Utf8.encode(label).length > Names.BYTES_MAX) {
      throw SqlState.INVALID_NAME
          .error("invalid enum label \"%s\"", label)
          .withDetail("Labels must be " + Names.BYTES_MAX + " bytes or less.");
    }
  }
}
