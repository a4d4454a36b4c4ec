package dev.isochrone.sql.schema;

import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.function.Routines;
import dev.isochrone.sql.syntax.Mention;
import dev.isochrone.sql.syntax.Names;
import dev.isochrone.sql.type.Collation;
import dev.isochrone.sql.type.Collations;
import dev.isochrone.sql.type.Types;
import java.util.Optional;

/**
 * An object of SQL. Every object, even a view or a function, is stored as a table in the directory;
 * this is that table with its decoded definition. Its <b>parts</b> are such things as its indexes,
 * constraints and triggers.
 *
 * @param schema the SQL name of its namespace
 * @param oid derived from the table's first id, which stays when a load replaces the table. So
 *     loads and renames keep the OID
 */
public record SqlObject(TableSpec spec, int oid, String schema, ObjectDefinition definition) {
  /** PostgreSQL's lowest OID for objects of users. */
  public static final int FIRST_OID = 16_384;

  /** An object has this many OIDs: its own, and those of its parts. */
  static final int OIDS = 256;

  /** The OIDs suffice for this many objects. */
  static final int OBJECTS = (Integer.MAX_VALUE - FIRST_OID) / OIDS;

  static int oidOf(int tableId) {
    return FIRST_OID + tableId % OBJECTS * OIDS;
  }

  /** The OID of the object to which a part with this OID belongs. */
  public static int oidOfOwner(int part) {
    return part - (part - FIRST_OID) % OIDS;
  }

  /**
   * The SQL name, without its schema. A copy that a restore has given another name goes by that
   * name.
   */
  public String name() {
    return isCopy() ? spec.name().table() : definition.name();
  }

  /**
   * The random number by which other definitions refer to this one. Unlike the table's id, it
   * survives loads and restores.
   */
  public long id() {
    return definition.id();
  }

  SqlObject in(String otherSchema) {
    return new SqlObject(spec, oid, otherSchema, definition);
  }

  public Protection protection() {
    return definition.protection();
  }

  /** Whether it is a collation or an extension. */
  public boolean isAddOn() {
    return definition.body() instanceof AddOn;
  }

  /**
   * Whether a restore has stored it under another name than its definition was written for. Such a
   * copy has the id of its original.
   */
  public boolean isCopy() {
    return !definition.storedName().equals(spec.name());
  }

  /** A quoted name, with its schema unless that is {@code public}. */
  public static String textOf(String schema, String name) {
    return (schema.equals(Schema.PUBLIC) ? "" : Names.quote(schema) + ".") + Names.quote(name);
  }

  /**
   * How a default or check mentions the object with this name. The name gets its schema if a
   * built-in object would hide it. Relations and {@code regtype} values are string literals, as in
   * {@code nextval('ids')}.
   */
  public static String textOf(Mention.Kind kind, String schema, String name) {
    if (kind == Mention.Kind.COLLATION) {
      boolean isBare =
          schema.equals(Collation.CATALOG)
              || (schema.equals(Schema.PUBLIC) && !Collations.isBuiltIn(name));
      return (isBare ? "" : Names.quote(schema) + ".") + Names.quote(name);
    }
    boolean isHidden =
        kind == Mention.Kind.FUNCTION
            ? Routines.isBuiltIn(name)
            : (kind != Mention.Kind.RELATION && Types.isBuiltIn(name));
    String text = isHidden ? Names.quote(schema) + "." + Names.quote(name) : textOf(schema, name);
    return (kind == Mention.Kind.TYPE || kind == Mention.Kind.FUNCTION)
        ? text
        : "'" + text.replace("'", "''") + "'";
  }

  /**
   * The text of a {@code COMMENT ON}.
   *
   * @param subject 0 for the object, a column's number, or the negated number of a part
   */
  public Optional<String> comment(int subject) {
    return Optional.ofNullable(definition.comments().get(subject));
  }

  /** The lowest format level at which a cluster may store it. */
  public int formatLevel() {
    return spec.attributes().survivesRegion()
        ? FormatFeature.SURVIVAL.level()
        : definition.formatLevel();
  }
}
