package dev.isochrone.server.directory;

import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.FormatLevel;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.server.GrowingPause;
import dev.isochrone.server.Threads;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Delayed;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the newest cluster directory that this node received. It starts with the saved directory
 * and regularly asks the controllers for a newer one. Each new directory is saved before the node
 * uses it, so that after a restart the node knows at least the version it has acted on. The cache
 * never returns to an older directory and never accepts one of another cluster or region, or one
 * that has lost keys.
 *
 * <p>{@link #newest} and {@link #refusal} are thread-safe; everything else runs on the cache's own
 * thread.
 */
public final class DirectoryCache implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DirectoryCache.class);

  private final FetchedDirectoryFile file;
  private final DirectorySource source;
  private final IntSupplier oldestKeyNeeded;
  private final Consumer<FetchedDirectory> listener;
  private final List<Runnable> onChange = new CopyOnWriteArrayList<>();
  private final ScheduledExecutorService thread;
  private final Duration interval;
  private final GrowingPause firstPause;
  private final CompletableFuture<Void> firstAnswer = new CompletableFuture<>();
  private volatile Optional<FetchedDirectory> newest;
  private volatile Optional<Refusal> refusal = Optional.empty();

  /**
   * The refusal of a directory that lacked encryption keys. It stays until a later directory is
   * saved.
   */
  private volatile Optional<Refusal> lostKeys = Optional.empty();

  private volatile int formatLevel = FormatLevel.UNKNOWN;

  /** The last logged error, so that a repeated one is logged once. */
  private String lastLoggedError = "";

  /** Whether the last request was answered within the interval, and without a newer directory. */
  private boolean wasEarlyWithoutNews;

  private DirectoryCache(
      FetchedDirectoryFile file,
      DirectorySource source,
      Duration interval,
      IntSupplier oldestKeyNeeded,
      Consumer<FetchedDirectory> listener)
      throws IOException {
    this.file = file;
    this.source = source;
    this.interval = interval;
    this.firstPause = new GrowingPause(interval);
    this.oldestKeyNeeded = oldestKeyNeeded;
    this.listener = listener;
    this.newest = file.load();
    this.thread = Threads.scheduler("directory-cache");
  }

  /**
   * Opens the cache with the saved directory and immediately asks for a newer one.
   *
   * @param file saved directory; its parent directory must exist
   * @param interval the pause after a refusal, and after two requests that the controllers answered
   *     at once without a newer directory. Otherwise the next request follows at once. The pauses
   *     are shorter until there is a directory
   * @param oldestKeyNeeded the oldest key of the region that the node's disk may need
   * @param listener notified of each newer directory on the cache's thread, but not of the saved
   *     one
   * @throws IOException if the file can't be read
   */
  public static DirectoryCache open(
      Path file,
      DirectorySource source,
      Duration interval,
      IntSupplier oldestKeyNeeded,
      Consumer<FetchedDirectory> listener)
      throws IOException {
    DirectoryCache cache =
        new DirectoryCache(
            new FetchedDirectoryFile(file), source, interval, oldestKeyNeeded, listener);
    cache.thread.execute(cache::fetch);
    return cache;
  }

  /**
   * The saved directory of a node that is not running; empty if it never received one.
   *
   * @throws IOException if the file can't be read
   */
  public static Optional<FetchedDirectory> readSaved(Path file) throws IOException {
    return new FetchedDirectoryFile(file).load();
  }

  /** The newest directory; empty if this node never received one. */
  public Optional<FetchedDirectory> newest() {
    return newest;
  }

  /** Completes when {@link #newest} has the result of the first request, also after a refusal. */
  public CompletableFuture<Void> firstAnswer() {
    return firstAnswer.copy();
  }

  /**
   * Lets the file use the format of this level. Call it once the disk is marked so that earlier
   * releases refuse it.
   */
  public void raiseFormatLevel(int level) {
    formatLevel = level;
  }

  /** Runs a task on the cache's thread after each newer directory. */
  public void onChange(Runnable task) {
    onChange.add(task);
  }

  /** Why the last request, or the last newer directory, was refused; otherwise empty. */
  public Optional<Refusal> refusal() {
    return refusal.or(() -> lostKeys);
  }

  private void fetch() {
    long pauseNanos = newest.isEmpty() ? firstPause.nextNanos() : interval.toNanos();
    // The empty task is only a timer. It tells how much of the pause is left at the answer.
    Delayed next = thread.schedule(() -> {}, pauseNanos, TimeUnit.NANOSECONDS);
    var _ = source.fetch(newest).thenAccept(answer -> onAnswer(answer, next));
  }

  /** Runs on any thread; continues on the cache's thread. */
  private void onAnswer(Outcome<Optional<FetchedDirectory>> answer, Delayed next) {
    Threads.runUnlessStopped(
        thread,
        () -> {
          long before = versions();
          try {
            handle(answer);
          } finally {
            firstAnswer.complete(null);
            fetchAgain(versions() != before, next.getDelay(TimeUnit.NANOSECONDS));
          }
        });
  }

  /**
   * Schedules the next request, usually at once: moved rows pause until nodes know of their move,
   * so a request should always be waiting at a controller. It waits for the rest of the pause after
   * a refusal, and after two early answers in a row without a newer directory. An answer is early
   * if it arrives before the pause is over. Without that wait, a controller that always answers at
   * once would be asked in a busy loop.
   */
  private void fetchAgain(boolean isNewer, long restNanos) {
    boolean isEarlyWithoutNews = !isNewer && restNanos > 0;
    boolean pauses = refusal.isPresent() || (isEarlyWithoutNews && wasEarlyWithoutNews);
    wasEarlyWithoutNews = isEarlyWithoutNews;
    var _ = thread.schedule(this::fetch, pauses ? restNanos : 0, TimeUnit.NANOSECONDS);
  }

  /** Grows with every newer directory. */
  private long versions() {
    return newest.map(copy -> copy.globalVersion() + copy.regionVersion()).orElse(0L);
  }

  private void handle(Outcome<Optional<FetchedDirectory>> answer) {
    if (answer instanceof Outcome.Refused<Optional<FetchedDirectory>> refused) {
      refusal = Optional.of(refused.refusal());
      logFailure(refused.refusal());
      return;
    }
    refusal = Optional.empty();
    lastLoggedError = "";
    ((Outcome.Done<Optional<FetchedDirectory>>) answer).value().ifPresent(this::updateIfNewer);
  }

  /**
   * Saves a directory and then uses it, if it supersedes the current one. That is so if it belongs
   * to the same region of the same cluster, neither its global nor its regional version is older,
   * and one of these versions, or the state of the region, is newer.
   */
  private void updateIfNewer(FetchedDirectory copy) {
    Optional<FetchedDirectory> current = newest;
    if (current.isPresent() && !copy.supersedes(current.get())) {
      return;
    }
    // The node could not read its disk with a directory that lacks encryption keys which it still
    // needs. So it keeps its current directory, and takes only the access policy of the new one.
    if (current.isPresent() && !copy.keepsKeysOf(current.get(), oldestKeyNeeded)) {
      newest = Optional.of(current.get().with(copy.access()));
      reportLostKeys(copy.region());
      return;
    }
    try {
      if (FormatFeature.TABLES_APART.isOn(formatLevel)) {
        file.append(copy);
      } else {
        file.save(copy);
      }
    } catch (IOException e) {
      LOG.warn("could not save the newer cluster directory; keeping the current one", e);
      newest =
          current.map(
              kept -> kept.with(copy.access())); // A full disk must not keep a revoked right.
      return;
    }
    lostKeys = Optional.empty();
    newest = Optional.of(copy);
    listener.accept(copy);
    onChange.forEach(Runnable::run);
  }

  private void reportLostKeys(Region region) {
    String message =
        "the controllers of region %s lack encryption keys that some of its nodes have. These nodes keep their directory, and take only changes of access. If the region's directory was restored without them, stop each, move the file 'directory' out of its data directory, and start it. Otherwise a controller has probably started with an older copy of its disk: follow 'An older directory' in docs/recovery/failures.md"
            .formatted(region);
    if (lostKeys.isEmpty()) {
      LOG.error("{}", message);
    }
    lostKeys = Optional.of(Refusal.later(RefusalCode.DIRECTORY_REVERTED, message, interval));
  }

  private void logFailure(Refusal refusal) {
    String error = refusal.code() + ": " + refusal.message();
    if (!error.equals(lastLoggedError)) {
      lastLoggedError = error;
      LOG.info("could not fetch a newer cluster directory ({}); using the current one", error);
    }
  }

  /** Stops fetching; {@link #newest} remains available. */
  @Override
  public void close() {
    thread.shutdownNow();
  }
}
