package dev.isochrone.sql.schema;

import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.syntax.QualifiedName;
import java.util.List;
import java.util.Optional;

/**
 * Recognizes the objects that only their session knows. The ids of their tables have a range of
 * their own.
 */
public final class Temporary {
  public static final int IDS = 1 << 16;

  /** It is far above the ids of the cluster, and the range leads to the highest OIDs. */
  public static final int FIRST_ID = 255 * SqlObject.OBJECTS - IDS;

  private Temporary() {}

  public static boolean hasId(long tableId) {
    return tableId >= FIRST_ID;
  }

  public static boolean has(TableSpec table) {
    return hasId(table.id());
  }

  /** The schema {@code pg_temp}, once the session has created an object in it. */
  public static Optional<Schema.Namespace> namespaceIn(Schema schema) {
    return schema
        .namespace(QualifiedName.TEMPORARY)
        .filter(found -> found.object().filter(object -> has(object.spec())).isPresent());
  }

  /** All temporary objects, with their schema. */
  public static List<SqlObject> objectsIn(Schema schema) {
    return namespaceIn(schema).map(schema::objectsIn).orElse(List.of());
  }
}
