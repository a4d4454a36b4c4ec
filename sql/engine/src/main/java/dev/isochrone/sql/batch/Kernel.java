package dev.isochrone.sql.batch;

import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import java.util.Arrays;
import java.util.List;

/**
 * Computes a scalar expression for the selected rows of a batch. It gives the same values and
 * errors as {@link Scalar#evaluate}. It has fast loops only for plain cases of values that fit a
 * {@code long}, and leaves all else to that method.
 */
@FunctionalInterface
public interface Kernel {
  /** The caller must not change the result. */
  Vector evaluate(Batch batch);

  /**
   * Whether kernels can compute these scalars. They can't compute subqueries, which need the
   * scanned row, and may take long for rows that a page never reaches.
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
