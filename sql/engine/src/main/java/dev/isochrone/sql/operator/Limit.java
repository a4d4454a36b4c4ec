package dev.isochrone.sql.operator;

import com.google.common.math.LongMath;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.Stage;
import java.util.List;

/** {@code LIMIT} and {@code OFFSET}. */
public record Limit(Node input, Bounds bounds) implements Stage {
  /** Both are of type bigint. Null is no bound. */
  public record Bounds(Scalar limit, Scalar offset) {
    long start(Execution run) {
      long start = offset.evaluate(run) instanceof Long count ? count : 0;
      if (start < 0) {
        throw SqlState.INVALID_ROW_COUNT_IN_RESULT_OFFSET_CLAUSE.error(
            "OFFSET must not be negative");
      }
      return start;
    }

    long count(Execution run) {
      long count = limit.evaluate(run) instanceof Long given ? given : Long.MAX_VALUE;
      if (count < 0) {
        throw SqlState.INVALID_ROW_COUNT_IN_LIMIT_CLAUSE.error("LIMIT must not be negative");
      }
      return count;
    }

    /** The number of rows that the input must give. */
    public long end(Execution run) {
      return LongMath.saturatedAdd(start(run), count(run));
    }
  }

  @Override
  public Cursor open(Execution run) {
    long start = bounds.start(run);
    long count = bounds.count(run);
    if (count == 0) {
      return () -> false;
    }
    Cursor rows = input.open(run);
    return new Cursor() {
      // The number of rows returned. It is negative while the offset is skipped.
      private long taken = -start;

      @Override
      public boolean next() {
        while (taken < count && rows.next()) {
          if (++taken > 0) {
            return true;
          }
        }
        return false;
      }
    };
  }

  @Override
  public List<Scalar> scalars() {
    return List.of(bounds.limit(), bounds.offset());
  }

  @Override
  public Node withInput(Node other) {
    return new Limit(other, bounds);
  }

  @Override
  public String describe(ScalarText text) {
    return "Limit";
  }
}
