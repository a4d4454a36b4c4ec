package dev.isochrone.sql.batch;

import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import java.util.Arrays;
import java.util.List;

/**
 * Computes a scalar expression for many scanned rows at once. They come as a <b>batch</b>, and only
 * its selected rows count: those that have passed all filters so far. The result is a vector with a
 * value for each of them.
 *
 * <p>A kernel gives the same values and errors as {@link Scalar#evaluate}, which computes one row
 * at a time. It has fast loops only for plain cases of values that fit a {@code long}, and leaves
 * all else to that method.
 */
@FunctionalInterface
public interface Kernel {
  /** The caller must not change the result. */
  Vector evaluate(Batch batch);

  /**
   * Whether kernels can compute these scalars. They can't compute subqueries, which need the
   * scanned row. A subquery may also take long, and would run for rows of the batch that the reader
   * never gets to.
   */
  static boolean canRun(List<? extends Scalar> scalars) {
    return scalars.stream().noneMatch(Scalars::hasSubquery);
  }

  static List<Kernel> of(List<? extends Scalar> scalars, Execution run) {
    return scalars.stream().map(scalar -> of(scalar, run)).toList();
  }

  static Kernel of(Scalar scalar, Execution run) {
    return new Kernels(run).compile(scalar, 0);
  }

  static Vector[] evaluateAll(List<Kernel> kernels, Batch batch) {
    Vector[] vectors = new Vector[kernels.size()];
    Arrays.setAll(vectors, i -> kernels.get(i).evaluate(batch));
    return vectors;
  }
}
