package dev.isochrone.sql.syntax;

import java.util.List;
import java.util.Optional;

/**
 * A type as it was written.
 *
 * @param name as in {@code pg_type}: {@code int4} for {@code integer}, {@code bpchar} for {@code
 *     char}
 * @param modifiers such as 12 and 2 in {@code numeric(12,2)}
 * @param collation that of a column or domain with this type
 */
public record TypeName(
    QualifiedName name,
    List<Integer> modifiers,
    boolean isArray,
    Optional<QualifiedName> collation) {
  public TypeName(QualifiedName name, List<Integer> modifiers, boolean isArray) {
    this(name, modifiers, isArray, Optional.empty());
  }

  TypeName collated(Optional<QualifiedName> other) {
    return new TypeName(name, modifiers, isArray, other);
  }
}
