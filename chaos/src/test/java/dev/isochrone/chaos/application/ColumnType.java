package dev.isochrone.chaos.application;

import dev.isochrone.sql.conformance.Choices;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;

/** The types of columns. They have few values, so that constraints are both met and violated. */
enum ColumnType {
  INT4,
  INT8,
  TEXT,
  TIMESTAMPTZ,
  MOOD;

  static final String CREATE_MOOD = "CREATE TYPE mood AS ENUM ('sad', 'calm', 'glad')";
  static final int IDS = 6;

  String sql() {
    return name().toLowerCase(Locale.ROOT);
  }

  boolean isInteger() {
    return this == INT4 || this == INT8;
  }

  Object value(Choices choose) {
    return switch (this) {
      case INT4, INT8 -> choose.below(IDS);
      case TEXT -> "text" + choose.below(20);
      case TIMESTAMPTZ ->
          Instant.parse(choose.of("200", "290") + choose.below(10) + "-01-01T00:00:00Z");
      case MOOD -> choose.of("sad", "calm", "glad");
    };
  }

  Optional<Object> valueOrNull(Choices choose) {
    return choose.oneIn(3) ? Optional.empty() : Optional.of(value(choose));
  }
}
