package dev.isochrone.sql.schema;

import dev.isochrone.sql.type.Type;
import java.util.Optional;

/**
 * The settings of a sequence. Its only row holds the last value that a node has reserved.
 *
 * @param restart where the values of this generation begin
 */
public record SequenceDefinition(
    Type type,
    long start,
    long increment,
    long min,
    long max,
    boolean isCycle,
    Restart restart,
    Optional<Owner> owner)
    implements ObjectDefinition.Body {
  /**
   * The last {@code RESTART} or {@code setval}. It overrides a row of an earlier generation.
   *
   * @param isCalled whether the value is used up, so that the one after it comes next
   */
  public record Restart(long generation, long value, boolean isCalled) {}

  /** The id of a table and the number of its column. The sequence is dropped with it. */
  public record Owner(long table, int column) {}

  public SequenceDefinition restartedAt(long value, boolean isCalled) {
    return with(new Restart(restart.generation() + 1, value, isCalled));
  }

  public SequenceDefinition with(Restart next) {
    return new SequenceDefinition(type, start, increment, min, max, isCycle, next, owner);
  }

  /** Of two values, the one that the sequence reaches last. */
  public long later(long first, long second) {
    return increment > 0 ? Math.max(first, second) : Math.min(first, second);
  }

  public SequenceDefinition ownedBy(Optional<Owner> other) {
    return new SequenceDefinition(type, start, increment, min, max, isCycle, restart, other);
  }
}
