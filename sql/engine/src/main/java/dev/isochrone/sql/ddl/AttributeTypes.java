package dev.isochrone.sql.ddl;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.Dependencies;
import dev.isochrone.sql.schema.Dependency;
import dev.isochrone.sql.schema.ObjectDefinition;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.StoredNames;
import dev.isochrone.sql.schema.TableDefinition;
import dev.isochrone.sql.schema.TypeDefinition;
import dev.isochrone.sql.schema.UserFunction;
import dev.isochrone.sql.syntax.Definition;
import dev.isochrone.sql.type.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * {@code ALTER TYPE ... ALTER ATTRIBUTE}, for a composite type that only functions use. Dropped
 * tables and backups can hold values of the old form, so the type is not changed in place. A new
 * type takes its name, and the functions are changed to use the new type.
 */
final class AttributeTypes {
  private AttributeTypes() {}

  static void set(Edit edit, Definition.SetAttributeTypes set) {
    SqlObject old = UserTypes.get(edit, set.name()).object();
    if (!(old.definition().body() instanceof TypeDefinition body) || body.isDomain()) {
      throw SqlState.WRONG_OBJECT_TYPE.error("%s is not a composite type", set.name());
    }
    TableDefinition shape = body.shape();
    for (Definition.Attribute attribute : set.attributes()) {
      Type type = edit.resolver().type(attribute.type());
      Columns.checkStorable(attribute.name(), type);
      shape = shape.with(UserTypes.attribute(old, attribute.name()).withType(type));
    }
    ObjectDefinition changed = old.definition().withShape(shape);
    UserTypes.checkColumns(edit, changed);
    List<UserFunction> functions = functionsOf(edit.schema().dependencies(), old);

    edit.draft().drop(old.spec());
    SqlObject created =
        edit.createWithoutRows(
            edit.storedName(old.schema(), StoredNames.TYPE_PREFIX + old.name()),
            old.name(),
            changed.body());
    edit.put(created.spec(), changed.withId(created.id()).named(created.spec().name(), old.name()));
    edit.draft().refreshTypes();
    Type next = edit.schema().type(created.oid()).orElseThrow();
    // The OID of an array type follows that of its element.
    Map<Integer, Type> successors = Map.of(old.oid(), next, old.oid() + 1, next.array());
    for (UserFunction function : functions) {
      edit.put(
          function.object(),
          function
              .definition()
              .withTypes(type -> successors.getOrDefault(type.catalogOid(), type)));
    }
  }

  /** The functions that take or return a type. Nothing else may depend on it, or on them. */
  private static List<UserFunction> functionsOf(Dependencies graph, SqlObject type) {
    List<UserFunction> functions = new ArrayList<>();
    for (Dependency edge : graph.on(type.oid())) {
      SqlObject user = edge.dependent();
      functions.add(UserFunction.of(user).orElseThrow(() -> inUse(type, user)));
      List<Dependency> callers = graph.on(user.oid());
      if (!callers.isEmpty()) {
        throw inUse(type, callers.get(0).dependent());
      }
    }
    return functions;
  }

  private static SqlException inUse(SqlObject type, SqlObject user) {
    return SqlState.FEATURE_NOT_SUPPORTED.error(
        "cannot alter type \"%s\" because \"%s\" uses it", type.name(), user.name());
  }
}
