package dev.isochrone.sql.ddl;

import static com.google.common.base.Preconditions.checkArgument;

import dev.isochrone.model.table.Ttl;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.Temporary;
import dev.isochrone.sql.syntax.TriggerShape.Event;
import dev.isochrone.sql.type.Environment;
import dev.isochrone.sql.type.Interval;
import dev.isochrone.sql.type.Types;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The table option {@code ttl}, which says when rows expire: {@code none}, an interval after a
 * row's last write ({@code 30 days}), the time in a column ({@code expires_at}), or a column plus
 * an interval ({@code created_at + 30 days}).
 */
final class TtlOption {
  private static final Pattern WITH_INTERVAL = Pattern.compile("(?:([^+]+)\\+\\s*)?(\\d.*)");

  private TtlOption() {}

  static Ttl parse(Table table, String text, Environment environment) {
    Matcher parts = WITH_INTERVAL.matcher(text);
    if (!parts.matches()) {
      return text.equals("none") ? Ttl.NONE : Ttl.at(field(table, text));
    }
    Interval span = (Interval) Types.INTERVAL.parse(parts.group(2), environment);
    checkArgument(span.months() == 0, "months and years differ in length; write days");
    checkArgument(!parts.group(2).matches("[\\d.]+"), "write a unit, as in 30 days");
    Ttl ttl =
        new Ttl(
            Duration.ofDays(span.days()).plus(span.micros(), ChronoUnit.MICROS),
            Optional.ofNullable(parts.group(1)).map(name -> field(table, name.strip())));
    checkArgument(!ttl.isNone(), "it would delete every row; for no expiry, write none");
    return ttl;
  }

  private static String field(Table table, String name) {
    SqlColumn column = Columns.get(table, name);
    checkArgument(
        column.type().is(Types.TIMESTAMPTZ) || column.type().is(Types.TIMESTAMP),
        "column \"%s\" is no timestamp",
        name);
    return column.field();
  }

  static void set(Edit edit, Table table, Ttl ttl) {
    if (Temporary.has(table.spec()) || table.materialization().isPresent()) {
      throw SqlException.notSupported("a ttl for a temporary table or a materialized view");
    }
    edit.put(table.spec().with(table.spec().attributes().with(ttl)), table.object().definition());
    warnOfTriggers(edit, table);
  }

  /** Warns if expiry would leave behind what the table's triggers maintain, such as a count. */
  static void warnOfTriggers(Edit edit, Table before) {
    Table table = edit.current(before);
    if (!table.spec().attributes().ttl().isNone() && table.hasTriggerOn(Event.DELETE)) {
      edit.notices()
          .add(
              SqlState.WARNING
                  .error("rows of \"%s\" that expire fire no trigger", table.name())
                  .withHint(
                      "If the triggers must see them, run a DELETE regularly instead of a ttl."));
    }
  }
}
