package dev.isochrone.sql.session;

import dev.isochrone.sql.plan.Result;
import java.util.Collections;
import java.util.Iterator;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * What a statement returns.
 *
 * @param tag the command tag, given the number of rows that were returned
 */
record Output(Iterator<@Nullable Object[]> rows, LongFunction<String> tag) {
  static Output of(String tag) {
    return new Output(Collections.emptyIterator(), returned -> tag);
  }

  static Output of(Result result) {
    return new Output(
        result.rows(), returned -> result.verb() + " " + result.count().orElse(returned));
  }
}
