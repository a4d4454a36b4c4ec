package dev.isochrone.sql.optimize;

import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.type.Cast;
import dev.isochrone.sql.type.Times;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * Lets an index serve a comparison that converts its {@code date} or {@code timestamp} column, as
 * {@code run_at < now()} does. The conversion would hide the column from its indexes. So this class
 * converts the other value to the column's type instead, and derives bounds from that. The bounds
 * may be a little wide, because the time zone's offset from UTC can change around that value.
 */
final class TimeBounds {
  /** More than any zone has changed its clocks at once. */
  private static final Duration CLOCK_CHANGE_MAX = Duration.ofDays(2);

  private TimeBounds() {}

  /**
   * Derives bounds for the bare column from a comparison whose {@code own} side is the converted
   * column: one bound for an inequality, and two for an equality. Empty for a comparison of another
   * form.
   */
  static Stream<Comparison> impliedBy(Comparison found) {
    if (!(found.own() instanceof Scalar.Conversion cast)
        || !isWidening(cast.operand().type(), cast.type())
        || found.isAny()
        || !Scalars.isFixed(found.other())) {
      return Stream.empty();
    }
    return Stream.of(">", "<")
        .filter(side -> found.isEquality() || found.symbol().startsWith(side))
        .map(side -> bound(cast.operand(), side, found.other()));
  }

  private static boolean isWidening(Type from, Type to) {
    return (from.is(Types.DATE) || from.is(Types.TIMESTAMP))
        && (to.equals(Types.TIMESTAMP) || to.equals(Types.TIMESTAMPTZ))
        && !from.is(to);
  }

  private static Comparison bound(Scalar column, String side, Scalar other) {
    Type type = column.type().withoutModifier();
    Cast cast =
        (value, environment) -> {
          List<LocalDateTime> times = localTimes(value, environment.timeZone());
          LocalDateTime widest = side.equals(">") ? Collections.min(times) : Collections.max(times);
          return type.is(Types.DATE) ? widest.toLocalDate() : widest;
        };
    Scalar limit = new Scalar.Conversion(type, cast, other, /* isExplicit= */ true);
    return new Comparison(column, side + "=", limit, /* isAny= */ false);
  }

  /**
   * The local times that a moment has under each UTC offset that its zone uses around then. A value
   * without a zone stays as it is.
   */
  private static List<LocalDateTime> localTimes(Object value, ZoneId zone) {
    if (!(value instanceof Instant at)) {
      return List.of((LocalDateTime) value);
    } else if (!Times.isFinite(at)) {
      return List.of(Times.toLocal(at, zone));
    }
    return Stream.of(at.minus(CLOCK_CHANGE_MAX), at, at.plus(CLOCK_CHANGE_MAX))
        .map(near -> LocalDateTime.ofInstant(at, zone.getRules().getOffset(near)))
        .toList();
  }
}
