package dev.isochrone.sql.pgwire;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

/**
 * The statements of a server by their outcome.
 *
 * @param repeated conflicts that the server hid by running the transaction again
 */
record StatementCounts(LongAdder done, LongAdder failed, LongAdder repeated) {
  StatementCounts() {
    this(new LongAdder(), new LongAdder(), new LongAdder());
  }

  void bind(MeterRegistry registry) {
    Map.of("done", done, "failed", failed, "repeated", repeated)
        .forEach((outcome, count) ->
            FunctionCounter.builder("isochrone_sql_statements", count, LongAdder::sum)
                .description("SQL statements by outcome")
                .tag("outcome", outcome)
                .register(registry));
  }
}
