package dev.isochrone.model.table;

import dev.isochrone.model.document.ValueType;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * How a column combines concurrent writes, in a table with the policy {@link ConflictPolicy#MERGE}.
 * The numbers are those of {@code isochrone.v1.MergeType}, and are part of stored rows.
 */
public enum MergeType {
  /** The sum of all additions. */
  COUNTER(1),
  /** A list of distinct members. An addition wins against a concurrent removal. */
  SET(2),
  /** The greatest value that was added. */
  MAX(3),
  /** The least value that was added. */
  MIN(4);

  private static final Set<ValueType> ORDERED =
      Set.of(
          ValueType.INT64,
          ValueType.DOUBLE,
          ValueType.DECIMAL,
          ValueType.STRING,
          ValueType.TIMESTAMP,
          ValueType.DATE);

  private final int number;

  MergeType(int number) {
    this.number = number;
  }

  public int number() {
    return number;
  }

  /** The type of a column that names none. */
  public ValueType defaultType() {
    return this == SET ? ValueType.LIST : ValueType.INT64;
  }

  boolean allows(ValueType type) {
    return (this == MAX || this == MIN) ? ORDERED.contains(type) : type == defaultType();
  }

  /** Finds the type with this number; empty for 0, and if a newer release added the number. */
  public static Optional<MergeType> numbered(int number) {
    return Arrays.stream(values()).filter(type -> type.number == number).findAny();
  }

  /** The name in options, files and messages. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
