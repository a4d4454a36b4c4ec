package dev.isochrone.sql.syntax;

import com.google.common.collect.Sets;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The clauses of a trigger that name no other object.
 *
 * @param constraint present for a constraint trigger
 * @param oldTable with {@code newTable}, the names of the transition tables ({@code REFERENCING OLD
 *     TABLE AS ...}), in which the trigger sees the changed rows
 */
public record TriggerShape(
    boolean isBefore,
    boolean isForRow,
    Set<Event> events,
    Optional<Deferral> constraint,
    Optional<String> oldTable,
    Optional<String> newTable,
    List<String> arguments) {
  /** In the order in which PostgreSQL prints them. */
  public enum Event {
    INSERT(4),
    DELETE(8),
    UPDATE(16),
    TRUNCATE(32);

    private final int bit;

    Event(int bit) {
      this.bit = bit;
    }
  }

  public TriggerShape {
    events = Sets.immutableEnumSet(events);
  }

  /** The inverse of {@link #type}. */
  public static TriggerShape of(
      int type,
      Optional<Deferral> constraint,
      Optional<String> oldTable,
      Optional<String> newTable,
      List<String> arguments) {
    return new TriggerShape(
        (type & 2) != 0,
        (type & 1) != 0,
        Sets.filter(EnumSet.allOf(Event.class), event -> (type & event.bit) != 0),
        constraint,
        oldTable,
        newTable,
        arguments);
  }

  /** The value of {@code pg_trigger.tgtype}. */
  public int type() {
    return (isForRow ? 1 : 0)
        + (isBefore ? 2 : 0)
        + events.stream().mapToInt(event -> event.bit).sum();
  }

  public String timing() {
    return isBefore ? "BEFORE" : "AFTER";
  }

  public String level() {
    return isForRow ? "ROW" : "STATEMENT";
  }

  public boolean hasTransitions() {
    return oldTable.isPresent() || newTable.isPresent();
  }
}
