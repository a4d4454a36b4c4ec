package dev.isochrone.sql.schema;

import com.google.common.collect.Lists;
import dev.isochrone.model.table.TableName;
import dev.isochrone.sql.schema.Schema.Namespace;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Maps the cluster's stored namespaces to the databases and schemas of SQL. The namespace {@code
 * shop__sales} is the schema {@code sales} of the database {@code shop}, unless a stored schema
 * object gives it another name. Here {@code shop__} is the database's <b>prefix</b>. The default
 * database has the empty prefix. Immutable.
 */
final class Namespaces {
  private static final int PUBLIC_OID = 2200;

  // By the prefixes of databases.
  private final Map<String, Database> databases = new TreeMap<>();

  /** The schemas by their database's prefix, and then by their SQL names. */
  private final Map<String, Map<String, Namespace>> byName = new HashMap<>();

  private final Map<String, Namespace> byStored = new HashMap<>();

  /**
   * Gives each namespace its SQL name.
   *
   * @param founders the first object of each namespace. If two namespaces want the same name, the
   *     one with the earlier founder gets it
   */
  Namespaces(List<SqlObject> founders, List<SqlObject> databaseObjects) {
    for (Database database : Lists.transform(databaseObjects, Database::of)) {
      // An undrop or a restore puts a database beside the record of its drop.
      databases.merge(
          database.prefix(), database, (older, newer) -> older.exists() ? older : newer);
    }
    databases.putIfAbsent("", Database.DEFAULT);
    for (String prefix : databases.keySet()) {
      add(
          PUBLIC_OID,
          Schema.PUBLIC,
          prefix.isEmpty() ? TableName.DEFAULT_NAMESPACE : prefix + Schema.PUBLIC,
          Optional.empty());
    }
    for (SqlObject founder : founders) {
      String stored = founder.spec().name().namespace();
      if (founder.definition().body() instanceof ObjectDefinition.Namespace) {
        String name = founder.definition().name();
        add(founder.oid(), name, stored, Optional.of(founder.in(name)));
      } else {
        add(founder.oid(), stored.substring(prefixOf(stored).length()), stored, Optional.empty());
      }
    }
  }

  private void add(int oid, String wanted, String stored, Optional<SqlObject> object) {
    if (!byStored.containsKey(stored)) {
      Map<String, Namespace> siblings =
          byName.computeIfAbsent(prefixOf(stored), any -> new TreeMap<>());
      Namespace namespace =
          new Namespace(oid, StoredNames.unused(wanted, siblings::containsKey), stored, object);
      siblings.put(namespace.name(), namespace);
      byStored.put(stored, namespace);
    }
  }

  /** The prefix of the database that has a stored namespace. */
  String prefixOf(String stored) {
    String prefix = StoredNames.prefixIn(stored);
    return databases.containsKey(prefix) ? prefix : "";
  }

  Optional<Database> database(String prefix) {
    return Optional.ofNullable(databases.get(prefix));
  }

  List<Database> databases() {
    return List.copyOf(databases.values());
  }

  /** The schemas of a database, by their names. */
  Map<String, Namespace> in(String prefix) {
    return byName.getOrDefault(prefix, Map.of());
  }

  /** The SQL name of a stored namespace; its own name if it is unknown. */
  String nameOf(String stored) {
    Namespace namespace = byStored.get(stored);
    return namespace == null ? stored : namespace.name();
  }
}
