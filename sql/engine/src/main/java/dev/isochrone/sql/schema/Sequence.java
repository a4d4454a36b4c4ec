package dev.isochrone.sql.schema;

import com.google.common.primitives.Longs;
import dev.isochrone.model.Region;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.syntax.Mention;
import java.util.Optional;

/**
 * A sequence of SQL. Its stored table has <b>counters</b> of how far nodes have reserved its
 * values: one counter, or one in each home if the sequence is <b>regional</b>.
 */
public record Sequence(SqlObject object, SequenceDefinition definition) implements Relation {
  /**
   * The number of the counter that a region uses: that of its own home, or else that of the
   * <b>anchor</b>, the home that serves all regions without one. It is 0 unless the sequence is
   * regional.
   */
  public int stripeOf(Region region) {
    return definition
        .homes()
        .map(all ->
            all.names()
                .indexOf(
                    HomeKeys.ofRegion(spec(), all.names(), region.name()).orElse(all.anchor())))
        .orElse(0);
  }

  @Override
  public int oid() {
    return object.oid();
  }

  @Override
  public String schema() {
    return object.schema();
  }

  @Override
  public String name() {
    return object.name();
  }

  @Override
  public TableSpec spec() {
    return object.spec();
  }

  @Override
  public Optional<String> comment() {
    return object.comment(0);
  }

  /**
   * The value that comes next after a {@code RESTART} or {@code setval}. With {@code isCalled}, the
   * value that was set is used up.
   */
  public long first(SequenceDefinition.Restart position) {
    return position.isCalled() ? after(position.value()) : position.value();
  }

  /** The value after another one. Fails at the limit, unless the sequence cycles. */
  public long after(long value) {
    boolean isAscending = definition.increment() > 0;
    if (definition.stepsAfter(value) > 0) {
      // ALTER SEQUENCE may have moved the other limit past the counter.
      return Longs.constrainToRange(
          value + definition.increment(), definition.min(), definition.max());
    } else if (definition.isCycle()) {
      return isAscending ? definition.min() : definition.max();
    }
    throw SqlState.SEQUENCE_GENERATOR_LIMIT_EXCEEDED.error(
        "nextval: reached %s value of sequence \"%s\" (%s)",
        isAscending ? "maximum" : "minimum",
        name(),
        isAscending ? definition.max() : definition.min());
  }

  /** Whether it fills this identity column of its owner, which may own further sequences. */
  public boolean isIdentityOf(SqlColumn column) {
    return column.isIdentity()
        && column
            .defaultText()
            .orElseThrow()
            .contains(SqlObject.textOf(Mention.Kind.RELATION, schema(), name()));
  }
}
