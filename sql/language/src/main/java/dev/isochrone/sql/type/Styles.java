package dev.isochrone.sql.type;

import com.google.common.base.Ascii;
import com.google.common.base.Splitter;
import java.time.Instant;
import java.time.ZoneId;
import java.util.EnumSet;
import java.util.Set;

/** A session's {@code DateStyle}, {@code IntervalStyle} and {@code bytea_output}. */
public record Styles(Dates dates, Order order, boolean hasIsoIntervals, boolean hasEscapedBytes) {
  public static final Styles DEFAULT = new Styles(Dates.ISO, Order.MDY, false, false);

  /** The form in which dates print. */
  public enum Dates {
    ISO("ISO"),
    SQL("SQL"),
    POSTGRES("Postgres"),
    GERMAN("German");
    private final String spelling;

    Dates(String spelling) {
      this.spelling = spelling;
    }
  }

  /** The meaning of the numbers in a date such as 01/02/03. */
  public enum Order {
    MDY,
    DMY,
    YMD
  }

  /** The value of {@code DateStyle}. */
  public String dateStyle() {
    return dates.spelling + ", " + order;
  }

  /**
   * Applies a value of {@code DateStyle}, which may name only the form or only the order.
   *
   * @throws IllegalArgumentException with a hint, if the value is invalid
   */
  public Styles withDateStyle(String value) {
    Set<Dates> forms = EnumSet.noneOf(Dates.class);
    Set<Order> orders = EnumSet.noneOf(Order.class);
    Styles rest = this;
    for (String word : Splitter.on(',').trimResults().split(Ascii.toUpperCase(value))) {
      switch (word) {
        case "ISO", "SQL", "POSTGRES", "GERMAN" -> forms.add(Dates.valueOf(word));
        case "MDY", "US", "NONEURO", "NONEUROPEAN" -> orders.add(Order.MDY);
        case "DMY", "EURO", "EUROPEAN" -> orders.add(Order.DMY);
        case "YMD" -> orders.add(Order.YMD);
        case "DEFAULT" -> rest = DEFAULT;
        default ->
            throw new IllegalArgumentException(
                "Write ISO, SQL, Postgres or German, and MDY, DMY or YMD.");
      }
    }
    if (forms.size() > 1 || orders.size() > 1) {
      throw new IllegalArgumentException("Write at most one form and one order.");
    }
    return new Styles(
        forms.stream().findAny().orElse(rest.dates),
        orders.stream().findAny().orElse(forms.contains(Dates.GERMAN) ? Order.DMY : rest.order),
        hasIsoIntervals,
        hasEscapedBytes);
  }

  /** An environment for printing values that every session must read alike. */
  public static Environment withIsoDates(Environment session) {
    return session.styles().dates == Dates.ISO ? session : new Restyled(session, "ISO");
  }

  /** An environment that reads dates in the default order. */
  public static Environment withMonthFirst(Environment session) {
    return new Restyled(session, "MDY");
  }

  private record Restyled(Environment session, String dateStyle) implements Environment {
    @Override
    public Styles styles() {
      return session.styles().withDateStyle(dateStyle);
    }

    @Override
    public ZoneId timeZone() {
      return session.timeZone();
    }

    @Override
    public Instant transactionStart() {
      return session.transactionStart();
    }

    @Override
    public Instant statementStart() {
      return session.statementStart();
    }

    @Override
    public Instant now() {
      return session.now();
    }

    @Override
    public long random() {
      return session.random();
    }

    @Override
    public void checkCancelled() {
      session.checkCancelled();
    }

    @Override
    public long oidOf(int regTypeOid, String name) {
      return session.oidOf(regTypeOid, name);
    }

    @Override
    public String nameOf(int regTypeOid, long oid) {
      return session.nameOf(regTypeOid, oid);
    }
  }
}
