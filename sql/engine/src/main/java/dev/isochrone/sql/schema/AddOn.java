package dev.isochrone.sql.schema;

import dev.isochrone.sql.type.Collation;

/**
 * A collation or an extension in a database. It never changes and can't be renamed, so other
 * definitions refer to it by name.
 */
public sealed interface AddOn extends ObjectDefinition.Body permits AddOn.OfCollation, Extension {
  record OfCollation(Collation collation) implements AddOn {}
}
