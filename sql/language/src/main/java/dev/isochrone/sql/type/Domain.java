package dev.isochrone.sql.type;

import java.util.Optional;
import java.util.SortedMap;

/**
 * What a domain adds to its base type. Values, operators and keys are those of the base type.
 *
 * @param base may be a domain itself
 * @param checks the texts of the conditions on {@code VALUE}, by their names
 */
public record Domain(
    int oid,
    String name,
    Type base,
    boolean isNotNull,
    Optional<String> defaultText,
    SortedMap<String, String> checks) {
  /** The column by which checks read the value. */
  public static final String VALUE = "value";

  public Type type() {
    return base.withDomain(this);
  }
}
