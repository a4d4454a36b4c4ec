package dev.isochrone.sql.schema;

import com.google.common.base.Ascii;
import dev.isochrone.sql.error.SqlState;
import java.util.stream.Stream;

/** What follows {@code USING}. Definitions store the position in this list. */
public enum IndexMethod {
  BTREE(403),
  /** Stored as a B-tree, like {@link #BRIN}. */
  HASH(405),
  BRIN(3580),
  GIN(2742),
  /** Stored as {@link #GIN}. */
  GIST(783),
  /** It has no entries. */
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

  /** Whether a row has an entry for each of its {@link IndexTokens}. */
  public boolean isInverted() {
    return this == GIN || this == GIST || this == SPGIST;
  }

  @Override
  public String toString() {
    return Ascii.toLowerCase(name());
  }
}
