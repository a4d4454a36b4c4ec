package dev.isochrone.server.audit;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a flood of refused calls from filling the audit log. A token bucket decides which refusals
 * get a record of their own. The others are counted by caller, and the counts become summary
 * records. Not thread-safe.
 */
final class RefusalLimiter {
  static final int BURST = 1_000;
  static final long SUMMARY_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long REFILL_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int CALLERS_MAX = 8;

  /** Counts the refusals of all callers beyond the first {@code CALLERS_MAX}. */
  private static final Caller OTHERS = new Caller("", "", "refused");

  private record Caller(String principal, String address, String result) {}

  private final Map<Caller, Long> counts = new LinkedHashMap<>();
  private long tokens = BURST;
  private long refilledAt;
  private long countingSince;

  RefusalLimiter(long nanos) {
    refilledAt = nanos;
  }

  /** Takes a token, if there is one. */
  boolean tryAcquire(long nanos) {
    long earned = (nanos - refilledAt) / REFILL_NANOS;
    refilledAt += earned * REFILL_NANOS;
    tokens = Math.min(BURST, tokens + earned);
    if (tokens == 0) {
      return false;
    }
    tokens--;
    return true;
  }

  /** Counts a refusal that gets no record of its own. */
  void count(AuditEvent event, long nanos) {
    if (counts.isEmpty()) {
      countingSince = nanos;
    }
    Caller caller = new Caller(event.principal(), event.address(), event.result());
    boolean hasRoom = counts.size() < CALLERS_MAX || counts.containsKey(caller);
    counts.merge(hasRoom ? caller : OTHERS, 1L, Long::sum);
  }

  boolean hasCounts() {
    return !counts.isEmpty();
  }

  boolean isSummaryDue(long nanos) {
    return hasCounts() && nanos - countingSince >= SUMMARY_NANOS;
  }

  /** Returns the counts as entries, and forgets them. */
  List<AuditEntry> summarize(Instant now) {
    List<AuditEntry> entries = new ArrayList<>();
    counts.forEach((caller, count) ->
        entries.add(
            new AuditEntry(
                now,
                caller.principal(),
                caller.address(),
                AuditEntry.REFUSALS,
                caller.result(),
                "",
                List.of(),
                "",
                count)));
    counts.clear();
    return entries;
  }
}
