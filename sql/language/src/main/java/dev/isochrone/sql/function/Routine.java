package dev.isochrone.sql.function;

import dev.isochrone.sql.type.Environment;
import dev.isochrone.sql.type.Type;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A function, operator or aggregate, resolved for the types of one call.
 *
 * @param parameters one concrete type for each argument, to which the caller casts implicitly
 * @param isStrict whether the body never gets a NULL argument. The caller handles that case
 *     instead: a scalar then yields NULL, a generator no rows, and an aggregate skips the row
 * @param isVolatile whether equal arguments can give different results within one statement
 */
public record Routine(
    String name,
    List<Type> parameters,
    Type result,
    boolean isStrict,
    boolean isVolatile,
    Body body) {
  /** What a routine computes. */
  public sealed interface Body {}

  /** Computes one value. */
  public non-sealed interface Scalar extends Body {
    @Nullable Object apply(@Nullable Object[] arguments, Environment environment);
  }

  /** Computes rows. Rows of several columns are records. */
  public non-sealed interface Generator extends Body {
    Iterator<@Nullable Object> generate(@Nullable Object[] arguments, Environment environment);
  }

  /** Computes one value from many rows. */
  public non-sealed interface Aggregate extends Body {
    Accumulator start(Environment environment);
  }
}
