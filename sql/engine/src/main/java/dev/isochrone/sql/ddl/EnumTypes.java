package dev.isochrone.sql.ddl;

import dev.isochrone.model.bytes.Utf8;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.ObjectDefinition;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.syntax.Definition;
import dev.isochrone.sql.syntax.Names;
import dev.isochrone.sql.syntax.QualifiedName;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Creates enum types and adds their labels. */
final class EnumTypes {
  private EnumTypes() {}

  static void create(Edit edit, Definition.CreateEnum create) {

    String name = create.name().name();

    create.labels().forEach(EnumTypes::checkLabel);
    if (Set.copyOf(create.labels()).size() < create.labels().size()) {
      throw SqlState.UNIQUE_VIOLATION.error("the labels of enum \"%s\" are not distinct", name);
    }
    UserTypes.create(edit, create.name(), new ObjectDefinition.Labels(create.labels()));
  }

  static void addLabel(Edit edit, Definition.AddLabel add) {
    Schema.UserType type = get(edit, add.type());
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
    UserTypes.reviseTables(edit, type.object());
  }

  static Schema.UserType get(Edit edit, QualifiedName name) {
    Schema.UserType type = UserTypes.get(edit, name);
    if (!(type.object().definition().body() instanceof ObjectDefinition.Labels)) {
      throw SqlState.WRONG_OBJECT_TYPE.error("%s is not an enum", name);
    }
    return type;
  }

  static void checkLabel(String label) {
    if (Utf8.encode(label).length > Names.BYTES_MAX) {
      throw SqlState.INVALID_NAME
          .error("invalid enum label \"%s\"", label)
          .withDetail("Labels must be " + Names.BYTES_MAX + " bytes or less.");
    }
  }
}
