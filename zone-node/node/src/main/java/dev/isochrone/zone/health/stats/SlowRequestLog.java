package dev.isochrone.zone.health.stats;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.WriteAnswer;
import java.time.Duration;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/** Logs slow requests, with a rate limit. Thread-safe. A fast request costs only a comparison. */
public final class SlowRequestLog {
  private static final Logger LOG = LoggerFactory.getLogger(SlowRequestLog.class);

  /** Maximum number of lines per second. The next line reports how many requests were omitted. */
  static final int LINES_MAX = 20;

  private static final double NANOS_PER_MILLI = 1e6;

  private final String node;
  private final Ticker ticker;
  private final long thresholdNanos;

  @GuardedBy("this") private long windowNanos;

  @GuardedBy("this") private int lines;

  @GuardedBy("this") private long omitted;

  /**
   * Creates the log of a node.
   *
   * @param threshold requests that take at least this long are slow; zero disables the log
   */
  public SlowRequestLog(String node, Duration threshold, Ticker ticker) {
    this.node = node;
    this.ticker = ticker;
    this.thresholdNanos = threshold.isZero() ? Long.MAX_VALUE : threshold.toNanos();
    this.windowNanos = ticker.nanos();
  }

  /** The minimum duration of a slow request; {@link Long#MAX_VALUE} if the log is disabled. */
  public long thresholdNanos() {
    return thresholdNanos;
  }

  /** Whether slow requests are logged. */
  public boolean isEnabled() {
    return thresholdNanos != Long.MAX_VALUE;
  }

  /**
   * Executes a request and logs it if it is slow.
   *
   * @param details computed only for slow requests
   */
  public <T> CompletableFuture<Outcome<T>> measure(
      Supplier<SlowRequest.Details> details, Supplier<CompletableFuture<Outcome<T>>> request) {
    if (!isEnabled()) {
      return request.get();
    }
    long startNanos = ticker.nanos();
    return request
        .get()
        .whenComplete((outcome, failure) -> {
          long nanos = ticker.nanos() - startNanos;
          if (nanos >= thresholdNanos) {
            RequestOutcome requestOutcome =
                failure == null ? RequestOutcome.of(outcome) : RequestOutcome.DEFECT;
            log(new SlowRequest(nanos, details.get(), requestOutcome, servedBy(outcome, false)));
          }
        });
  }

  /**
   * The node that served a request.
   *
   * @param outcome null if the request failed
   * @param isForwarded whether another node forwarded the request to this one
   */
  public static SlowRequest.ServedBy servedBy(@Nullable Outcome<?> outcome, boolean isForwarded) {
    if (outcome instanceof Outcome.Done<?> done) {
      if (done.value() instanceof WriteAnswer written) {
        return SlowRequest.ServedBy.of(written.header(), isForwarded);
      } else if (done.value() instanceof ReadAnswer read) {
        return SlowRequest.ServedBy.of(read.header(), isForwarded);
      }
    }
    return new SlowRequest.ServedBy("", isForwarded);
  }

  /** Logs the request unless the rate limit is exceeded. */
  public void log(SlowRequest request) {
    long omittedBefore;
    synchronized (this) {
      long now = ticker.nanos();
      if (now - windowNanos >= TimeUnit.SECONDS.toNanos(1)) {
        windowNanos = now;
        lines = 0;
      }
      if (lines == LINES_MAX) {
        omitted++;
        return;
      }
      lines++;
      omittedBefore = omitted;
      omitted = 0;
    }
    write(request, omittedBefore);
  }

  private void write(SlowRequest request, long omittedBefore) {
    SlowRequest.Details details = request.details();
    String millis = String.format(Locale.ROOT, "%.1f", request.nanos() / NANOS_PER_MILLI);
    LoggingEventBuilder line =
        LOG.atWarn()
            .addKeyValue("request", details.requestId())
            .addKeyValue("kind", details.kind().label())
            .addKeyValue("millis", millis)
            .addKeyValue("outcome", request.outcome().label());
    StringBuilder description = new StringBuilder();
    if (!details.consistency().isEmpty()) {
      line = line.addKeyValue("consistency", details.consistency());
      description.append(" at ").append(details.consistency());
    }
    if (details.partition().isPresent()) {
      line = line.addKeyValue("partition", details.partition().getAsInt());
      description.append(" of partition ").append(details.partition().getAsInt());
    }
    OptionalInt hops = request.servedBy().hops(node);
    if (hops.isPresent()) {
      line = line.addKeyValue("hops", hops.getAsInt());
      description.append(", ").append(hops.getAsInt()).append(" hops");
    }
    if (omittedBefore > 0) {
      line = line.addKeyValue("left_out", omittedBefore);
      description
          .append("; ")
          .append(omittedBefore)
          .append(" earlier slow requests were not logged");
    }
    line.log(
        "slow request {}: {}{}: {} after {} ms",
        details.requestId(),
        details.kind().label(),
        description,
        request.outcome().label(),
        millis);
  }
}
