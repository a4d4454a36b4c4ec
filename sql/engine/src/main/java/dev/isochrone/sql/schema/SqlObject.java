package dev.isochrone.sql.schema;

import dev.isochrone.model.table.TableSpec;
import java.util.Optional;

/**
 * A stored table with its decoded definition.
 *
 * @param schema the SQL name of its namespace
 */
public record SqlObject(TableSpec spec, String schema, ObjectDefinition definition) {
  /** PostgreSQL's lowest OID for objects of users. */
  public static final int FIRST_OID = 16_384;

  /** An object has this many OIDs: its own, and those of its parts. */
  static final int OIDS = 256;

  /** Derived from the table's first id, so loads and renames keep it. */
  public int oid() {
    return oidOf(spec);
  }

  static int oidOf(TableSpec spec) {
    return FIRST_OID + spec.firstId() % ((Integer.MAX_VALUE - FIRST_OID) / OIDS) * OIDS;
  }

  /** The OID of the object to which a part with this OID belongs. */
  public static int oidOfOwner(int part) {
    return part - (part - FIRST_OID) % OIDS;
  }

  /** A copy that a restore has given another name goes by that name. */
  public String name() {
    return isCopy() ? spec.name().table() : definition.name();
  }

  boolean isCopy() {
    return !definition.storedName().equals(spec.name());
  }

  /** See {@link ObjectDefinition#comments}. */
  public Optional<String> comment(int subject) {
    return Optional.ofNullable(definition.comments().get(subject));
  }
}
