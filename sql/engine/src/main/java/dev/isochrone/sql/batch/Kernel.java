package dev.isochrone.sql.batch;

import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import java.util.Arrays;
import java.util.List;

/**
 * Computes a scalar for the selected rows of a batch. It gives the values and errors of {@link
 * Scalar#evaluate}, to which it leaves all but the plain cases of small values.
 */
@FunctionalInterface
public interface Kernel {
  /** The caller must not change the result. */
  Vector evaluate(Batch batch);

  /** Subqueries need the scanned row, and may take long for rows that a page never reaches. */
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
