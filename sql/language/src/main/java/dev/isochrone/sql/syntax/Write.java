package dev.isochrone.sql.syntax;

import java.util.List;
import java.util.Optional;

/** A statement that changes rows. */
public sealed interface Write extends Statement {
  Query.With with();

  From.Named table();

  List<Query.Item> returning();

  /** A column that gets a value. In {@code SET}, subscripts can name one of its elements. */
  record Target(int at, String name, List<Expr> subscripts) {}

  /** {@code a = 1}, or {@code (a, b) = value} if it is a list. */
  record Assignment(List<Target> columns, boolean isList, Expr value) {}

  /**
   * An insert.
   *
   * @param source empty for {@code DEFAULT VALUES}
   * @param isOverriding whether it says {@code OVERRIDING SYSTEM VALUE}
   */
  record Insert(
      Query.With with,
      From.Named table,
      List<Target> columns,
      boolean isOverriding,
      Optional<Query> source,
      Optional<OnConflict> onConflict,
      List<Query.Item> returning)
      implements Write {}

  /** {@code ON CONFLICT}; without assignments it is {@code DO NOTHING}. */
  record OnConflict(
      int at,
      List<Definition.IndexKey> keys,
      Optional<Expr> predicate,
      Optional<String> constraint,
      List<Assignment> assignments,
      Optional<Expr> where) {}

  record Update(
      Query.With with,
      From.Named table,
      List<Assignment> assignments,
      List<From> from,
      Optional<Expr> where,
      List<Query.Item> returning)
      implements Write {}

  record Delete(
      Query.With with,
      From.Named table,
      List<From> using,
      Optional<Expr> where,
      List<Query.Item> returning)
      implements Write {}
}
