package dev.isochrone.sql.schema;

import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.syntax.QualifiedName;
import java.util.List;
import java.util.Optional;

/**
 * Recognizes temporary objects, which only their session knows. Every object of SQL has a table id,
 * and temporary ones take theirs from a range of their own.
 */
public final class Temporary {
  /** The number of ids in that range. */
  public static final int IDS = 1 << 16;

  /**
   * The first id of the range. It is far above the ids that the cluster gives out. An OID is
   * computed from the id modulo {@code OBJECTS}, and the range ends at a multiple of that, so
   * temporary objects get the highest OIDs.
   */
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
