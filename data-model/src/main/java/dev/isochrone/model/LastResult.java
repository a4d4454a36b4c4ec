package dev.isochrone.model;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A slow function that remembers its last result. It compares arguments by identity, because
 * comparing their content would be as slow. Thread-safe; two threads may both compute a result.
 */
public final class LastResult<A, R> implements Function<A, R> {
  private record Call<A, R>(A argument, R result) {}

  private final Function<A, R> function;
  private volatile @Nullable Call<A, R> last;

  public LastResult(Function<A, R> function) {
    this.function = function;
  }

  @Override
  public R apply(A argument) {
    Call<A, R> call = last;
    if (call == null || call.argument() != argument) {
      call = new Call<>(argument, function.apply(argument));
      last = call;
    }
    return call.result();
  }
}
