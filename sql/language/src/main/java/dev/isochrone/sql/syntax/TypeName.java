package dev.isochrone.sql.syntax;

import java.util.List;

/**
 * A type as it was written.
 *
 * @param name as in {@code pg_type}: {@code int4} for {@code integer}, {@code bpchar} for {@code
 *     char}
 * @param modifiers such as 12 and 2 in {@code numeric(12,2)}
 */
public record TypeName(QualifiedName name, List<Integer> modifiers, boolean isArray) {}
