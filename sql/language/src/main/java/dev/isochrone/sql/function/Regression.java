package dev.isochrone.sql.function;

import dev.isochrone.sql.type.Numerics;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The aggregates of two variables, such as {@code corr}, whose arguments are Y and X. Like the
 * variances of {@link Statistics}, they sum the products of the distances from the means: {@code
 * xx} and {@code yy} sum the squared distances of X and of Y, and {@code xy} sums the product of
 * both distances.
 */
final class Regression implements Accumulator.Mergeable {
  private final Function<Regression, @Nullable Object> finish;
  private double count;
  private double sumX;
  private double sumY;
  private double xx;
  private double yy;
  private double xy;

  private Regression(Function<Regression, @Nullable Object> finish) {
    this.finish = finish;
  }

  static void define(Overloads o) {

    define(o, "regr_sxx", r -> r.xx);
    define(o, "regr_syy", r -> r.yy);
    define(o, "regr_sxy", r -> r.xy);
    define(o, "regr_avgx", r -> r.sumX / r.count);
    define(o, "regr_avgy", r -> r.sumY / r.count);
    define(o, "covar_pop", r -> r.xy / r.count);
    define(o, "covar_samp", r -> r.count < 2 ? null : r.xy / (r.count - 1));
    define(o, "corr", r -> r.xx == 0 || r.yy == 0 ? null : r.xy / Math.sqrt(r.xx * r.yy));
    define(o, "regr_slope", r -> r.xx == 0 ? null : r.xy / r.xx);
    define(o, "regr_intercept", r -> r.xx == 0 ? null : (r.sumY - r.sumX * r.xy / r.xx) / r.count);
    define(o, "regr_r2", r -> r.xx == 0 ? null : r.yy == 0 ? 1.0 : r.xy * r.xy / (r.xx * r.yy));
  }

  private static void define(
      Overloads o, String name, Function<Regression, @Nullable Double> finish) {
    o.aggregate(
        name + "(float8, float8) float8",
        (types, environment) -> new Regression(r -> r.count == 0 ? null : finish.apply(r)));
  }

  @Override
  public void add(@Nullable Object[] arguments) {
    double y = (Double) Objects.requireNonNull(arguments[0]);
    double x = (Double) Objects.requireNonNull(arguments[1]);
    count++;
    sumX = FloatFunctions.calculate(sumX, '+', x);
    sumY = FloatFunctions.calculate(sumY, '+', y);
    // The update of Youngs and Cramer: dx and dy are `count` times the distances from the new
    // means.
    double dx = x * count - sumX;
    double dy = y * count - sumY;
    double scale = count == 1 ? 0 : 1 / (count * (count - 1));
    setProducts(xx + dx * dx * scale, yy + dy * dy * scale, xy + dx * dy * scale);
  }

  private void setProducts(double ofX, double ofY, double ofBoth) {
    xx = checked(ofX, Double.isFinite(sumX));
    yy = checked(ofY, Double.isFinite(sumY));
    xy = checked(ofBoth, Double.isFinite(sumX) && Double.isFinite(sumY));
  }

  /**
   * Returns a sum of products, and reports its overflow. The sum is NaN if an argument was infinite
   * or NaN.
   */
  private static double checked(double product, boolean areValuesFinite) {
    return areValuesFinite
        ? Numerics.checkFloat(product, /* mayBeInfinite= */ false, /* mayBeZero= */ true)
        : Double.NaN;
  }

  @Override
  public @Nullable Object result() {
    return finish.apply(this);
  }

  @Override
  public @Nullable Object state() {
    return count == 0 ? null : List.of(count, sumX, sumY, xx, yy, xy);
  }

  @Override
  public void merge(Object state) {
    // As `state()` lists them: count, sumX, sumY, xx, yy, xy.
    double[] other = ((List<?>) state).stream().mapToDouble(Double.class::cast).toArray();
    double dx = count == 0 ? 0 : sumX / count - other[1] / other[0];
    double dy = count == 0 ? 0 : sumY / count - other[2] / other[0];
    double weight = count * other[0] / (count + other[0]);
    count += other[0];
    sumX = FloatFunctions.calculate(sumX, '+', other[1]);
    sumY = FloatFunctions.calculate(sumY, '+', other[2]);
    setProducts(
        xx + other[3] + weight * dx * dx,
        yy + other[4] + weight * dy * dy,
        xy + other[5] + weight * dx * dy);
  }
}
