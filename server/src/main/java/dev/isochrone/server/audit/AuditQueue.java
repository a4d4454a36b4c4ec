package dev.isochrone.server.audit;

import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.bytes.Bytes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The audit events that wait for the thread that writes the audit log, in the order of their
 * arrival. Changes, requests and refusals each have their own limit, so that one kind can't
 * displace another. The caller of a change waits until its event is on the disk, so a change wakes
 * the writer at once. In a flood of refusals, the surplus is only counted, and the counts become
 * <b>summaries</b>. Thread-safe.
 */
final class AuditQueue {
  /** The limit of each kind, in estimated bytes of heap. */
  private static final long BYTES_MAX = 8 << 20;

  /** How long events that no caller waits for are collected, so that they share a sync. */
  private static final long LINGER_MILLIS = 100;

  enum Kind {
    CHANGE,
    REQUEST,
    REFUSAL
  }

  /**
   * An event and its time. A change also has {@code written}, which tells its caller whether the
   * event has reached the disk.
   */
  record Item(AuditEvent event, Instant time, Optional<CompletableFuture<Boolean>> written) {}

  /** What the writer takes at once. After the last batch the queue accepts nothing. */
  record Batch(List<Item> items, List<AuditEntry> summaries, boolean isLast) {}

  private final PhysicalClock clock;
  private final Ticker ticker;
  private final RefusalLimiter refusals;
  private final long[] bytes = new long[Kind.values().length];
  private List<Item> items = new ArrayList<>();

  /**
   * Whether the writer should skip its wait for more events: a change is queued, or a kind has used
   * an eighth of its limit.
   */
  private boolean isUrgent;

  private boolean isFailing;
  private boolean isClosed;

  AuditQueue(PhysicalClock clock, Ticker ticker) {
    this.clock = clock;
    this.ticker = ticker;
    this.refusals = new RefusalLimiter(ticker.nanos());
  }

  /** Returns false if the event was not taken. */
  @SuppressWarnings("EnumOrdinal") // An index that is never stored.
  synchronized boolean offer(
      Kind kind, AuditEvent event, Optional<CompletableFuture<Boolean>> written) {
    if (isClosed || bytes[kind.ordinal()] >= BYTES_MAX || (isFailing && kind != Kind.CHANGE)) {
      return false;
    }
    bytes[kind.ordinal()] += size(event);
    items.add(new Item(event, Instant.ofEpochMilli(clock.millis()), written));
    isUrgent |= kind == Kind.CHANGE || bytes[kind.ordinal()] >= BYTES_MAX / 8;
    if (isUrgent || items.size() == 1) {
      notifyAll();
    }
    return true;
  }

  /** Returns false if the refusal was only counted. */
  synchronized boolean offerRefusal(AuditEvent event) {
    long now = ticker.nanos();
    if (refusals.tryAcquire(now) && offer(Kind.REFUSAL, event, Optional.empty())) {
      return true;
    }
    if (!refusals.hasCounts()) {
      notifyAll();
    }
    refusals.count(event, now);
    return false;
  }

  private static long size(AuditEvent event) {
    long size = 256L + event.principal().length() + event.call().length() + event.detail().length();
    for (Bytes key : event.keys()) {
      size += 64 + key.length();
    }
    return size;
  }

  /**
   * Says whether the disk fails. While it does, only changes are taken, and each of them makes the
   * writer try the disk again.
   */
  synchronized void setFailing(boolean isFailing) {
    this.isFailing = isFailing;
  }

  /** Blocks until there may be something to write. The batch can be empty. */
  @SuppressWarnings("WaitNotInLoop") // Lingering may end early.
  synchronized Batch take() throws InterruptedException {
    while (items.isEmpty() && !refusals.hasCounts() && !isFailing && !isClosed) {
      wait();
    }
    if (!isUrgent && !isClosed) {
      wait(LINGER_MILLIS);
    }
    boolean isSummaryDue = isClosed || (!isFailing && refusals.isSummaryDue(ticker.nanos()));
    Batch batch =
        new Batch(
            items,
            isSummaryDue ? refusals.summarize(Instant.ofEpochMilli(clock.millis())) : List.of(),
            isClosed);
    items = new ArrayList<>();
    Arrays.fill(bytes, 0);
    isUrgent = false;
    return batch;
  }

  synchronized void close() {
    isClosed = true;
    notifyAll();
  }
}
