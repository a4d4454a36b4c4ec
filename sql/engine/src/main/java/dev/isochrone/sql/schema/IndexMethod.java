package dev.isochrone.sql.schema;

import com.google.common.base.Ascii;
import dev.isochrone.sql.error.SqlState;
import java.util.stream.Stream;

/**
 * The method of an index: what follows {@code USING} in {@code CREATE INDEX}, with PostgreSQL's
 * OID. Stored definitions name a method by its position in this enum, so the order must not change.
 */
public enum IndexMethod {
  BTREE(403),
  /** Stored as a B-tree, like {@link #BRIN}. */
  HASH(405),
  BRIN(3580),
  GIN(2742),
  /** Stored as {@link #GIN}. */
  GIST(783),
  /** Accepted for compatibility, but such an index stores no entries. */
  SPGIST(4000);

  private final int oid;

  IndexMethod(int oid) {
    this.oid = oid;
  }

  public static IndexMethod named(String name) {
    return Stream.of(values())
        .filter(method -> method.toString().equals(name))
        .findAny()
        .orElseThrow(
            () -> SqlState.UNDEFINED_OBJECT.error("access method \"%s\" does not exist", name));
  }

  public int oid() {
    return oid;
  }

  /**
   * Whether a row has an entry for each token of its value ({@link IndexTokens}), such as each
   * element of an array, instead of one entry for the whole value.
   */
  public boolean isInverted() {
    return this == GIN || this == GIST || this == SPGIST;
  }

  @Override
  public String toString() {
    return Ascii.toLowerCase(name());
  }
}
