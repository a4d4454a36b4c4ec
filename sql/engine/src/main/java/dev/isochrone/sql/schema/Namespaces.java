package dev.isochrone.sql.schema;

import dev.isochrone.model.table.TableName;
import dev.isochrone.sql.schema.Schema.Namespace;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The SQL names of the stored namespaces. Immutable. */
final class Namespaces {
  private static final int PUBLIC_OID = 2200;

  private final Map<String, Namespace> byName = new TreeMap<>();
  private final Map<String, Namespace> byStored = new HashMap<>();

  /**
   * Names the namespaces.
   *
   * @param founders the first object of each. An earlier one wins a name that two of them want
   */
  Namespaces(List<SqlObject> founders) {
    add(PUBLIC_OID, Schema.PUBLIC, TableName.DEFAULT_NAMESPACE, Optional.empty());
    for (SqlObject founder : founders) {
      String stored = founder.spec().name().namespace();
      if (founder.definition().body() instanceof ObjectDefinition.Namespace) {
        String name = founder.definition().name();
        add(founder.oid(), name, stored, Optional.of(founder.in(name)));
      } else {
        add(founder.oid(), stored, stored, Optional.empty());
      }
    }
  }

  private void add(int oid, String wanted, String stored, Optional<SqlObject> object) {
    if (!byStored.containsKey(stored)) {
      Namespace namespace =
          new Namespace(oid, StoredNames.unused(wanted, byName::containsKey), stored, object);
      byName.put(namespace.name(), namespace);
      byStored.put(stored, namespace);
    }
  }

  Optional<Namespace> named(String name) {
    return Optional.ofNullable(byName.get(name));
  }

  /** The SQL name of a stored namespace; its own name if it is unknown. */
  String nameOf(String stored) {
    Namespace namespace = byStored.get(stored);
    return namespace == null ? stored : namespace.name();
  }

  List<Namespace> all() {
    return List.copyOf(byName.values());
  }
}
