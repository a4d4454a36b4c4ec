package dev.isochrone.model.table;

import dev.isochrone.model.document.ValueType;
import java.util.Locale;
import java.util.Optional;

/**
 * A declared column of a structured table. A document's field of this name must have this type or
 * be null. If a table declares columns, its documents can't have other fields: {@link
 * DeclaredColumns}.
 *
 * @param merge how concurrent writes combine; empty if the last one wins
 */
public record Column(String name, ValueType type, Optional<MergeType> merge) {
  public Column {
    ColumnName.check(name);
    if (merge.isPresent() && !merge.get().allows(type)) {
      throw new IllegalArgumentException(
          "column "
              + name
              + " is a "
              + merge.get()
              + ", which can't have the type "
              + type.name().toLowerCase(Locale.ROOT));
    }
  }

  /** A column that does not merge. */
  public Column(String name, ValueType type) {
    this(name, type, Optional.empty());
  }

  /** A mergeable column: an int64, or a list if it is a set. */
  public static Column merging(String name, MergeType merge) {
    return new Column(name, merge.defaultType(), Optional.of(merge));
  }
}
