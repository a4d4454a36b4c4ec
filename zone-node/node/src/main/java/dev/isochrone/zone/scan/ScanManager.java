package dev.isochrone.zone.scan;

import com.google.common.collect.Sets;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.scan.ScanRequest;
import dev.isochrone.server.Threads;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.routing.HomeFence;
import dev.isochrone.zone.routing.LocalNode;
import dev.isochrone.zone.routing.LocalReplicas;
import dev.isochrone.zone.routing.RowRouter;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.memory.Memtable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/**
 * Opens the scans of a node, runs them on a small thread pool, and limits their number, age and
 * memory. A scan reads one <b>segment</b> after the other: its part in one partition, from one
 * snapshot of a local replica. A scan in the order of the primary key over several partitions is a
 * <b>merge</b>: {@code divide} splits it into one part for each partition, and each part is opened
 * like any other scan.
 *
 * <p>Thread-safe; never blocks, except for the tasks passed to {@link #execute} and for {@link
 * #close}.
 */
public final class ScanManager implements AutoCloseable {
  private static final Duration RETRY_AFTER = Duration.ofMillis(200);
  private static final Duration CLOSE_WAIT = Duration.ofSeconds(5);
  private static final Refusal KEEPS_TOO_MUCH =
      Refusal.later(
          RefusalCode.OVERLOADED,
          "the node needs the memory of this scan's snapshot; continue with the last page's token",
          Duration.ZERO);

  /** Maximum number of other tasks that wait or run on the scan threads. */
  private static final int OTHER_TASKS_MAX = 8;

  private final Context context;
  private final ScanLimits limits;
  private final ScanRouter router;
  private final ScanRedirects redirects;

  /** A scan holds one from {@code open} until it is closed or has failed to open. */
  private final Semaphore scanPermits;

  private final Semaphore taskPermits = new Semaphore(OTHER_TASKS_MAX);
  private final ThreadPoolExecutor executor;
  private final Map<OpenScan, Scan> openScans = new ConcurrentHashMap<>();
  private final Set<OpenScan> merges = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean closed = new AtomicBoolean();
  private volatile ScanFilters filters = ScanFilters.NONE;

  /** The parts of a node that scans use. */
  public record Context(
      LocalNode localNode,
      Gateway gateway,
      LocalReplicas replicas,
      Ticker ticker,
      IntSupplier formatLevel) {}

  /** An open scan and the callback that ends it early. */
  private record OpenScan(TimeLimit deadline, Consumer<Refusal> onEnd) {}

  /**
   * Creates the manager. Its threads {@code scan-NODE-1} and so on start when they are first
   * needed.
   */
  public ScanManager(Context context, ScanLimits limits) {
    this.context = context;
    this.limits = limits;
    this.router = new ScanRouter(context);
    this.redirects = new ScanRedirects(context.gateway().redirects(), router);
    this.scanPermits = new Semaphore(limits.openMax());
    AtomicInteger number = new AtomicInteger();
    this.executor =
        new ThreadPoolExecutor(
            limits.threads(),
            limits.threads(),
            1,
            TimeUnit.MINUTES,
            // An open scan has at most one task, and one more to close it.
            new ArrayBlockingQueue<>(2 * limits.openMax() + OTHER_TASKS_MAX),
            task ->
                Threads.daemon(
                    "scan-" + context.localNode().node() + "-" + number.incrementAndGet(), task));
    executor.allowCoreThreadTimeOut(true);
  }

  /** Sets what applies the filters of later scans. */
  public void filterBy(ScanFilters others) {
    filters = others;
  }

  /**
   * Divides a scan into parts if it must be merged from all partitions. Empty for a scan that
   * {@link #open} serves as it is.
   */
  public Outcome<Optional<ScanParts>> divide(ScanRequest request) {
    // A scan without an order needs no merge, and a part of a merge is not divided again. `fix`
    // gives a scan of the past its moment, so that all parts read as of the same one.
    return (request.order().isEmpty() || request.part().isPresent())
        ? Outcome.done(Optional.empty())
        : router
            .locate(request)
            .flatMap(router.moments()::fix)
            .map(scan ->
                scan.isMerged()
                    ? Optional.of(ScanParts.of(scan, router.layout()))
                    : Optional.empty());
  }

  /**
   * Registers a merge, and returns what removes it. Merges have the limits of open scans, but their
   * own count, so that they leave room for their parts.
   *
   * @param onEnd called on any thread if the merge is too old, or the node stops
   */
  public synchronized Outcome<Runnable> admitMerge(Consumer<Refusal> onEnd) {
    if (merges.size() >= limits.openMax()) {
      return Outcome.refused(limits.tooMany());
    }
    OpenScan merge = new OpenScan(TimeLimit.in(limits.ageMax(), context.ticker()), onEnd);
    merges.add(merge);
    return Outcome.done(() -> merges.remove(merge));
  }

  /**
   * Opens a scan on one of the scan threads.
   *
   * @param onEnd called at most once, on any thread, if the scan must end early because it is too
   *     old, keeps too much memory, or the node stops; the owner of the scan must then close it
   * @return the scan, which the caller must close; never completes exceptionally
   */
  public CompletableFuture<Outcome<Scan>> open(ScanRequest request, Consumer<Refusal> onEnd) {
    Outcome<LocatedScan> located = router.locate(request).flatMap(router.moments()::fix);
    if (located instanceof Outcome.Refused<LocatedScan> refused) {
      return CompletableFuture.completedFuture(refused.as());
    }
    LocatedScan scan = ((Outcome.Done<LocatedScan>) located).value();
    Outcome<ServingReplica> serving = router.chooseReplica(scan);
    if (serving instanceof Outcome.Refused<ServingReplica> refused) {
      return CompletableFuture.completedFuture(refused.as());
    }
    if (!scanPermits.tryAcquire()) {
      return CompletableFuture.completedFuture(Outcome.refused(limits.tooMany()));
    }
    return open(scan, ((Outcome.Done<ServingReplica>) serving).value(), onEnd);
  }

  /**
   * Waits until the replica may serve the scan, and then opens it on a scan thread. A leader
   * confirms its leadership, waits for prepared transactions, and checks the region lease. A
   * multi-master table needs no lease. A scan of the past waits for its moment, and any other scan
   * for nothing.
   *
   * <p>The caller has acquired a permit. {@code read} takes it over, and this method releases it if
   * {@code read} never runs.
   */
  private CompletableFuture<Outcome<Scan>> open(
      LocatedScan scan, ServingReplica serving, Consumer<Refusal> onEnd) {
    int homeVersion = scan.directory().overrides().versions().current();
    HomeFence fence =
        scan.table().placement().locality().isHomed()
            ? context.localNode().fence()
            : HomeFence.NONE;
    CompletableFuture<Optional<Refusal>> confirmation =
        serving.isConfirmationRequired()
            ? serving
                .replica()
                .confirmLeadership(scan.level().consistency())
                .thenCompose(refusal ->
                    refusal.isPresent()
                        ? CompletableFuture.completedFuture(refusal)
                        : awaitDecided(scan, serving.replica()))
                .thenApply(refusal -> refusal.or(() -> fence.check(homeVersion)))
            : router.moments().await(scan, serving.replica()).thenApply(any -> Optional.empty());
    CompletableFuture<Outcome<Scan>> opened = new CompletableFuture<>();
    var _ =
        confirmation.whenComplete((refusal, failure) -> {
          boolean isAccepted =
              failure == null
                  && refusal.isEmpty()
                  && execute(() -> opened.complete(read(scan, serving, onEnd)));
          if (!isAccepted) {
            scanPermits.release();
            opened.complete(
                Outcome.refused(
                    failure == null ? refusal.orElseGet(ScanManager::stopping) : stopping()));
          }
        });
    return opened;
  }

  /**
   * Waits for the prepared transactions that write rows of the scan, because other partitions may
   * already show their commits.
   */
  private static CompletableFuture<Optional<Refusal>> awaitDecided(
      LocatedScan scan, PartitionReplica leader) {
    return leader.awaitDecided(leader.transactions().writing(scan.segment().keys()));
  }

  /**
   * Opens the first segment and registers the scan, on a scan thread. The scan takes over the
   * caller's permit; a refusal releases it.
   */
  private Outcome<Scan> read(LocatedScan located, ServingReplica serving, Consumer<Refusal> onEnd) {
    OpenScan entry = new OpenScan(TimeLimit.in(limits.ageMax(), context.ticker()), onEnd);
    Scan.OpenSegment first = null;
    try {
      Outcome<Scan.OpenSegment> opened = router.open(located, serving, filters);
      if (opened instanceof Outcome.Refused<Scan.OpenSegment> refused) {
        scanPermits.release();
        return refused.as();
      }
      first = ((Outcome.Done<Scan.OpenSegment>) opened).value();
      Scan scan =
          new Scan(
              params(located),
              first,
              slot -> openNext(located.atSlot(router.layout(), slot)),
              () -> {
                openScans.remove(entry);
                scanPermits.release();
              });
      openScans.put(entry, scan);
      if (closed.get()) {
        scan.close(); // A concurrent close() may have missed it.
        return Outcome.refused(stopping());
      }
      return Outcome.done(scan);
    } catch (StoreException e) {
      if (first != null) {
        first.snapshot().close();
      }
      scanPermits.release();
      return Outcome.refused(Scan.refusal(e));
    }
  }

  /**
   * Opens the next segment. Scans do not wait for another leadership confirmation or safe time: a
   * scan that needs one ends, and the client continues in a new stream.
   */
  private Outcome<Scan.OpenSegment> openNext(LocatedScan located) {
    Outcome<ServingReplica> serving = router.chooseReplica(located);
    if (serving instanceof Outcome.Refused<ServingReplica> refused) {
      return refused.as();
    }
    ServingReplica next = ((Outcome.Done<ServingReplica>) serving).value();
    return next.isConfirmationRequired() || router.moments().isAhead(located, next.replica())
        ? Outcome.refused(Scan.tooStale())
        : router.open(located, next, filters);
  }

  /**
   * What the scan reads. The node that merges a scan keeps a page of each partition in memory, so a
   * part gets only its share of the bytes of a page. The last argument tells which rows to skip:
   * the chunks of large values, unless the request asks for them, and rows of another residency
   * domain that a relocation has left in the store.
   */
  private Scan.Params params(LocatedScan located) {
    ScanRequest request = located.request();
    return new Scan.Params(
        located.table().id(),
        located.table().placement().locality().isHomed(),
        request.range(),
        request.order(),
        located.place(),
        located.moment(),
        request.limits().rows() == 0 ? Long.MAX_VALUE : request.limits().rows(),
        limits
            .withPageRows(request.limits().pageRows())
            .sharedBy(request.part().isPresent() ? router.layout().entries().size() : 1),
        context.localNode().sealer(),
        key ->
            (!request.hasChunks() && key.isChunk())
                || RowRouter.isOfOtherDomain(
                    located.directory(), located.table(), key, context.gateway().localRegion()));
  }

  /** Runs a task that may block on a scan thread; false if the node is stopping. */
  public boolean execute(Runnable task) {
    try {
      executor.execute(task);
      return true;
    } catch (RejectedExecutionException e) {
      return false;
    }
  }

  /**
   * Runs a blocking task that is not a scan. Returns false if too many such tasks are pending, so
   * that they can't hold up scans, or if the node is stopping.
   */
  public boolean executeOther(Runnable task) {
    if (!taskPermits.tryAcquire()) {
      return false;
    }
    boolean isAccepted =
        execute(() -> {
          try {
            task.run();
          } finally {
            taskPermits.release();
          }
        });
    if (!isAccepted) {
      taskPermits.release();
    }
    return isAccepted;
  }

  /** Ends scans that are too old. Must be called periodically. */
  public void endExpired() {
    for (OpenScan scan : Sets.union(openScans.keySet(), merges)) {
      if (scan.deadline().isExpired()) {
        end(scan, limits.tooOld());
      }
    }
  }

  /**
   * Limits the memory that the snapshots of scans hold on to: a snapshot keeps its memtables in the
   * heap even after they were flushed. Ends the oldest scans with such memtables, until the others
   * keep at most this much. A memtable that several scans share counts once, for the newest of
   * them. Returns what they keep. Must be called periodically.
   */
  public long limitMemory(long bytesMax) {
    List<Map.Entry<OpenScan, Scan>> newestFirst = new ArrayList<>(openScans.entrySet());
    // The negated deadline sorts the newest scan first.
    newestFirst.sort(Comparator.comparingLong(scan -> -scan.getKey().deadline().endNanos()));
    Set<Memtable> kept = new HashSet<>();
    long keptBytes = 0;
    for (Map.Entry<OpenScan, Scan> scan : newestFirst) {
      List<Memtable> more = new ArrayList<>(scan.getValue().flushedMemtables());
      more.removeAll(kept);
      long moreBytes = more.stream().mapToLong(Memtable::bytes).sum();
      if (keptBytes + moreBytes > bytesMax) {
        end(scan.getKey(), KEEPS_TOO_MUCH);
      } else {
        kept.addAll(more);
        keptBytes += moreBytes;
      }
    }
    return keptBytes;
  }

  private void end(OpenScan scan, Refusal refusal) {
    if (openScans.remove(scan) != null || merges.remove(scan)) {
      scan.onEnd().accept(refusal);
    }
  }

  public Context context() {
    return context;
  }

  public ScanLimits limits() {
    return limits;
  }

  public ScanRedirects redirects() {
    return redirects;
  }

  /** The number of scans that are open or being opened. */
  public int openCount() {
    return limits.openMax() - scanPermits.availablePermits() + merges.size();
  }

  /** Ends all scans and rejects new ones. Waits until pages that are being read are finished. */
  @Override
  public void close() {
    closed.set(true);
    Sets.union(openScans.keySet(), merges).forEach(scan -> end(scan, stopping()));
    executor.shutdown();
    Threads.awaitEnd(executor, CLOSE_WAIT, () -> {});
  }

  public static Refusal stopping() {
    return Refusal.later(RefusalCode.NOT_READY, "the node is stopping", RETRY_AFTER);
  }
}
