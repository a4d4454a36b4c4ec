package dev.isochrone.model;

import java.util.function.BiPredicate;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A slow function that remembers its last result. Thread-safe; two threads may both compute a
 * result.
 */
public final class LastResult<A, R> implements Function<A, R> {
  private record Call<A, R>(A argument, R result) {}

  private final BiPredicate<A, A> isEquivalent;
  private final Function<A, R> function;
  private volatile @Nullable Call<A, R> last;

  /** Compares arguments by identity, because comparing their content would be as slow. */
  public LastResult(Function<A, R> function) {
    this((one, other) -> false, function);
  }

  private LastResult(BiPredicate<A, A> isEquivalent, Function<A, R> function) {
    this.isEquivalent = isEquivalent;
    this.function = function;
  }

  /**
   * Creates a function that reuses its result while the argument's {@code inputs} are equal. The
   * inputs must be all that the result depends on. Comparing them is quick if their large parts
   * stay the same objects.
   */
  public static <A, R> LastResult<A, R> dependingOn(
      Function<A, ?> inputs, Function<A, R> function) {
    return new LastResult<>(
        (one, other) -> inputs.apply(one).equals(inputs.apply(other)), function);
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // A shortcut before the comparison of inputs.
  public R apply(A argument) {
    Call<A, R> call = last;
    if (call == null || call.argument() != argument) {
      R result =
          (call != null && isEquivalent.test(call.argument(), argument))
              ? call.result()
              : function.apply(argument);
      call = new Call<>(argument, result);
      last = call;
    }
    return call.result();
  }
}
