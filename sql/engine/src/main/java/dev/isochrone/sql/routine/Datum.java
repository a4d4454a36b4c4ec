package dev.isochrone.sql.routine;

import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A value with its type. */
record Datum(Type type, @Nullable Object value) {
  static final Datum NULL = text(null);

  static Datum text(@Nullable String value) {
    return new Datum(Types.TEXT, value);
  }

  /** A field of a row; null beyond its last. */
  Datum field(int position) {
    return position >= type.fields().size()
        ? NULL
        : new Datum(
            type.fields().get(position).type(),
            value instanceof List<?> fields ? fields.get(position) : null);
  }
}
