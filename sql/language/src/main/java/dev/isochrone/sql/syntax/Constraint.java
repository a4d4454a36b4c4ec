package dev.isochrone.sql.syntax;

import java.util.List;
import java.util.Optional;

/** A constraint of a table, also if it was written beside a column. */
public sealed interface Constraint {
  /** The position in the statement's text at which errors about this constraint point. */
  int at();

  Optional<String> name();

  /** {@code PRIMARY KEY} or {@code UNIQUE}. */
  record Key(
      int at,
      Optional<String> name,
      boolean isPrimary,
      List<String> columns,
      Deferral deferral,
      boolean areNullsEqual)
      implements Constraint {}

  /** {@code EXCLUDE}, with {@code =} as its only operator. */
  record Exclusion(
      int at, Optional<String> name, List<Definition.IndexKey> keys, Optional<Expr> predicate)
      implements Constraint {}

  record Check(int at, Optional<String> name, Definition.Source condition) implements Constraint {}

  /** Without {@code parentColumns}, a foreign key refers to the primary key. */
  record ForeignKey(
      int at,
      Optional<String> name,
      List<String> columns,
      QualifiedName parent,
      List<String> parentColumns,
      boolean isMatchFull,
      Action onDelete,
      Action onUpdate,
      Deferral deferral)
      implements Constraint {}

  /** What happens to the rows that refer to a deleted or changed row. */
  enum Action {
    NO_ACTION,
    RESTRICT,
    CASCADE,
    SET_NULL,
    SET_DEFAULT
  }
}
