package dev.isochrone.sql.syntax;

import java.util.List;

/** The type of a parameter or variable, as it was written. */
public sealed interface DeclaredType {
  /** Also {@code table%ROWTYPE}. */
  record Named(TypeName name) implements DeclaredType {}

  /** The type of a column or variable: {@code column%TYPE} or {@code variable%TYPE}. */
  record Copied(List<String> parts) implements DeclaredType {}
}
