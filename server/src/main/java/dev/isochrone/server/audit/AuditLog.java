package dev.isochrone.server.audit;

import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.table.TableName;
import dev.isochrone.server.Threads;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's audit log, in {@code DATA-DIR/audit}. Its records form a chain: each has the hash of the
 * record before, so a change or a gap shows. Callers only queue events. One thread hashes, writes
 * and syncs them. Thread-safe.
 *
 * <p>There are three kinds of event. A <b>change</b> waits until its {@code started} record is on
 * disk, and only then runs. A <b>request</b> is queued without waiting. A <b>refusal</b> is queued
 * too, but may only be counted if there are too many. While the disk fails, changes and audited
 * requests are refused, and events that were already accepted wait in memory.
 */
public final class AuditLog implements AuditTrail, AutoCloseable {
  /** The name of the log's directory in a node's data directory. */
  public static final String DIRECTORY = "audit";

  private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);
  private static final String SECRET = "audit-secret";

  /**
   * The most entries that wait in memory for a failing disk. Further events, such as the results of
   * changes, are only counted.
   */
  private static final int UNWRITTEN_MAX = 65_536;

  private static final long CLOSE_MILLIS = 10_000;

  /** The node that writes a chain. */
  public record Owner(String node, String region) {}

  private final Path directory;
  private final AuditLevel level;
  private final AuditFiles files;
  private final LongSupplier secureRandom;
  private final PhysicalClock clock;
  private final AuditQueue queue;
  private final Thread writer;
  private final LongAdder failures = new LongAdder();
  private final LongAdder countedRefusals = new LongAdder();
  private volatile boolean isKilled;

  /**
   * Hashes row keys with a secret, so that records don't show them. Present before the log takes a
   * request or lets a change start.
   */
  private volatile @Nullable KeyHasher hasher;

  // Only the writer uses these.
  private final Deque<AuditEntry> unwritten = new ArrayDeque<>();

  /** How many of the {@code failures} a record has reported already. */
  private long recordedFailures;

  /** The number of the file that was the newest when old files were last removed. */
  private long trimmedAtFile;

  /** Whether the secret is loaded, and the end of the chain on disk is found. */
  private boolean isRecovered;

  private boolean isFailing;

  private AuditLog(
      Path dataDir,
      Owner owner,
      AuditConfig config,
      PhysicalClock clock,
      Ticker ticker,
      LongSupplier secureRandom)
      throws IOException {
    this.directory = dataDir.resolve(DIRECTORY);
    this.level = config.level();
    this.files = new AuditFiles(directory, owner, config, secureRandom.getAsLong());
    this.hasher =
        config.secretFile().isPresent() ? KeyHasher.read(config.secretFile().get()) : null;
    this.secureRandom = secureRandom;
    this.clock = clock;
    this.queue = new AuditQueue(clock, ticker);
    this.writer = Threads.vital("audit-" + owner.node(), this::run);
  }

  /**
   * Continues the chain in the data directory, or begins one. If its own files can't be used, the
   * log opens in the failing state and keeps trying.
   *
   * @param secureRandom for the id of a new chain and for a new secret
   * @throws IOException the configured secret can't be read
   */
  public static AuditLog open(
      Path dataDir,
      Owner owner,
      AuditConfig config,
      PhysicalClock clock,
      Ticker ticker,
      LongSupplier secureRandom)
      throws IOException {
    AuditLog log = new AuditLog(dataDir, owner, config, clock, ticker, secureRandom);
    log.note(AuditEntry.START, "level " + config.level().name().toLowerCase(Locale.ROOT));
    log.flush();
    log.writer.setDaemon(true);
    log.writer.start();
    return log;
  }

  @Override
  public boolean records(AuditLevel wanted) {
    return wanted.compareTo(level) <= 0;
  }

  @Override
  public boolean tryAppend(AuditEvent event) {
    boolean isTaken = queue.offer(AuditQueue.Kind.REQUEST, event, Optional.empty());
    if (!isTaken) {
      failures.increment();
    }
    return isTaken;
  }

  @Override
  public CompletableFuture<Boolean> appendDurably(AuditEvent event) {
    CompletableFuture<Boolean> written = new CompletableFuture<>();
    if (!queue.offer(AuditQueue.Kind.CHANGE, event, Optional.of(written))) {
      failures.increment();
      written.complete(false);
    }
    return written;
  }

  @Override
  public void appendRefusal(AuditEvent event) {
    if (!queue.offerRefusal(event)) {
      countedRefusals.increment();
    }
  }

  /** Registers the log's metrics. */
  public void bind(MeterRegistry registry) {
    FunctionCounter.builder("isochrone_audit_records", files, all -> (double) all.appended())
        .description("Records written to the audit log")
        .register(registry);
    FunctionCounter.builder("isochrone_audit_failures", failures, LongAdder::doubleValue)
        .description("Events that the audit log could not take or write")
        .register(registry);
    FunctionCounter.builder(
            "isochrone_audit_counted_refusals", countedRefusals, LongAdder::doubleValue)
        .description("Refusals that the audit log counted, without a record for each")
        .register(registry);
  }

  String node() {
    return files.owner().node();
  }

  Path directory() {
    return directory;
  }

  AuditFiles.End end() {
    return files.end();
  }

  /** See {@link AuditFiles#endOnDisk}. Fails until the chain is known and has a record. */
  AuditFiles.End endOnDisk() throws IOException {
    AuditFiles.End end = files.endOnDisk();
    if (end.head().sequence() == 0) {
      throw new IOException("the audit log has not been opened yet");
    }
    return end;
  }

  KeyHasher hasher() {
    return Objects.requireNonNull(hasher);
  }

  private void run() {
    try {
      AuditQueue.Batch batch;
      do {
        batch = queue.take();
        write(batch);
      } while (!batch.isLast());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      queue.close();
    }
  }

  /**
   * Writes a batch, and tells the callers that wait for its events whether they are on the disk. If
   * the disk fails, the events stay in {@code unwritten} for the next attempt.
   */
  private void write(AuditQueue.Batch batch) {
    boolean isWritten = false;
    try {
      // After a failure, the waiting entries are written first. If that fails again, the new events
      // are only kept, up to UNWRITTEN_MAX. The exception is the `started` event of a change, which
      // is the kind of event whose caller waits for `written`. That change is refused and never
      // runs, so its event is dropped.
      boolean canWrite = !isKilled && (!isFailing || flush());
      for (AuditQueue.Item item : batch.items()) {
        boolean isKeptForRetry =
            !item.event().result().equals(AuditEvent.STARTED) || item.written().isEmpty();
        if (canWrite || (isKeptForRetry && unwritten.size() < UNWRITTEN_MAX)) {
          add(item);
        } else {
          failures.increment();
        }
      }
      unwritten.addAll(batch.summaries());
      if (canWrite) {
        noteFailures();
        if (batch.isLast()) {
          note(AuditEntry.STOP, "");
        }
        isWritten = flush();
      }
    } finally {
      for (AuditQueue.Item item : batch.items()) {
        if (item.written().isPresent()) {
          item.written().get().complete(isWritten);
        }
      }
    }
  }

  /**
   * Adds the entries of an event to those that wait for the disk. An event with many keys gets
   * several entries, and only the first has the count 1.
   */
  private void add(AuditQueue.Item item) {
    AuditEvent event = item.event();
    String table = event.table().map(TableName::toString).orElse("");
    int from = 0;
    do {
      int to = Math.min(event.keys().size(), from + AuditEntry.KEYS_MAX);
      List<String> keys =
          event.keys().subList(from, to).stream()
              .map(key -> hasher().hash(KeyHasher.digest(table, key)))
              .toList();
      unwritten.add(
          new AuditEntry(
              item.time(),
              event.principal(),
              event.address(),
              event.call(),
              event.result(),
              table,
              keys,
              event.detail(),
              from == 0 ? 1 : 0));
      from = to;
    } while (from < event.keys().size());
  }

  private void noteFailures() {
    long count = failures.sum() - recordedFailures;
    if (count > 0) {
      recordedFailures += count;
      note(AuditEntry.FAILURE, count + " events could not be recorded");
    }
  }

  private void note(String call, String detail) {
    unwritten.add(AuditEntry.ofLog(Instant.ofEpochMilli(clock.millis()), call, detail));
  }

  /**
   * Loads the secret and finds the end of the chain. The records about repairs are put before the
   * record of the start.
   */
  private void recover() throws IOException {
    if (hasher == null) {
      Path secret = directory.resolveSibling(SECRET);
      boolean wasEmpty = KeyHasher.isEmpty(secret);
      hasher = KeyHasher.readOrCreate(secret, secureRandom);
      if (wasEmpty) {
        noteRepair("replaced an empty secret, so keys have other hashes from here on");
      }
    }
    files.recover();
    isRecovered = true;
    List<String> repairs = files.repairs();
    for (int i = repairs.size() - 1; i >= 0; i--) {
      noteRepair(repairs.get(i));
    }
  }

  private void noteRepair(String repair) {
    LOG.warn("the audit log in {}: {}", directory, repair);
    unwritten.addFirst(
        AuditEntry.ofLog(Instant.ofEpochMilli(clock.millis()), AuditEntry.REPAIR, repair));
  }

  /**
   * Returns whether all entries are on the disk. The first of a series of failures adds a record
   * about itself, and so counts in {@code recordedFailures} too. That record warns that the {@code
   * started} entries of this attempt stay queued, although their changes are refused.
   */
  private boolean flush() {
    try {
      if (!isRecovered) {
        recover();
      }
      files.append(unwritten);
      if (trimmedAtFile != files.end().file()) {
        files.trim(Instant.ofEpochMilli(clock.millis()));
        trimmedAtFile = files.end().file();
      }
      if (isFailing) {
        LOG.info("the audit log can be written again");
      }
      isFailing = false;
    } catch (IOException | RuntimeException e) {
      if (!isFailing) {
        LOG.error(
            "the audit log in {} can't be written, so audited calls are refused", directory, e);
        failures.increment();
        note(
            AuditEntry.FAILURE,
            "a write failed; calls that started just before may have been refused");
        recordedFailures++;
      }
      isFailing = true;
    }
    queue.setFailing(isFailing);
    return !isFailing;
  }

  /** Stops as a crash would: waiting events are not written. */
  public void kill() {
    isKilled = true;
    close();
  }

  /** Writes the waiting events and a last record. */
  @Override
  public void close() {
    queue.close();
    try {
      writer.join(CLOSE_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
