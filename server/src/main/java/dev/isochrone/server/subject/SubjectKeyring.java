package dev.isochrone.server.subject;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.subject.Subject;
import dev.isochrone.model.subject.Subjects;
import dev.isochrone.server.Threads;
import dev.isochrone.server.encryption.WrappingKey;
import dev.isochrone.server.encryption.WrappingKeyException;
import dev.isochrone.server.encryption.WrappingKeyUri;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Unwraps the data keys that a node needs, in the background, and holds them in memory only. Each
 * subject has a <b>data key</b>, which encrypts its rows. The directory has that key only in
 * encrypted form, <b>wrapped</b> by a key that is kept elsewhere, for example in a key service. A
 * subject is <b>wanted</b> if it is not erased, and this node may hold its rows.
 *
 * <p>A key that fails is tried again, less and less often. A key that the node has is
 * <b>checked</b> by unwrapping it again regularly, so that the loss of its wrapping key shows while
 * the rows can still be read. Thread-safe; only methods that say so block.
 */
public final class SubjectKeyring implements SubjectKeys, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SubjectKeyring.class);
  private static final int THREADS = 4;
  private static final Duration RETRY_MIN = Duration.ofMillis(250);
  private static final Duration RETRY_MAX = Duration.ofSeconds(15);

  /**
   * The time between two checks of a key is this much for each subject, because key services bill
   * calls.
   */
  private static final Duration CHECK_PACE = Duration.ofSeconds(3);

  /** With fewer subjects, keys are checked no more often than with this many. */
  private static final int PACED_SUBJECTS_MIN = 10;

  private final Supplier<Subjects> subjects;
  private final Predicate<Subject> isNeeded;
  private final Function<WrappingKeyUri, WrappingKey> wrappingKeys;
  private final Duration checkPace;

  private final ScheduledThreadPoolExecutor executor;

  private final Map<Long, SubjectKey> keys = new ConcurrentHashMap<>();

  /**
   * Why the last attempt failed, by subject id. The node may still have the key from an earlier
   * one.
   */
  private final Map<Long, String> problems = new ConcurrentHashMap<>();

  /** The next attempt for each wanted subject. */
  @GuardedBy("this") private final Map<Long, Future<?>> attempts = new HashMap<>();

  /**
   * Creates the keyring; its threads start when there are keys to load.
   *
   * @param subjects those of the newest directory; must not block
   * @param isNeeded whether this node may hold rows of the subject
   */
  public SubjectKeyring(
      Supplier<Subjects> subjects,
      Predicate<Subject> isNeeded,
      Function<WrappingKeyUri, WrappingKey> wrappingKeys) {
    this(subjects, isNeeded, wrappingKeys, CHECK_PACE);
  }

  SubjectKeyring(
      Supplier<Subjects> subjects,
      Predicate<Subject> isNeeded,
      Function<WrappingKeyUri, WrappingKey> wrappingKeys,
      Duration checkPace) {
    this.checkPace = checkPace;
    this.subjects = subjects;
    this.isNeeded = isNeeded;
    this.wrappingKeys = wrappingKeys;
    this.executor =
        new ScheduledThreadPoolExecutor(
            THREADS,
            task -> Threads.daemon("subject-keys", task),
            new ThreadPoolExecutor.DiscardPolicy());
    executor.setRemoveOnCancelPolicy(true);
  }

  @Override
  public Subjects subjects() {
    return subjects.get();
  }

  @Override
  public Outcome<SubjectKey> key(Subject subject) {
    SubjectKey key = keys.get(subject.id());
    if (key != null) {
      return Outcome.done(key);
    }
    // Callers who may read rows are not told where keys are kept.
    return Outcome.refused(
        Refusal.later(
            RefusalCode.NOT_READY,
            "this node does not have the key of the row's subject; if that lasts, `isochrone subject list` says why",
            RETRY_MIN));
  }

  /**
   * Forgets the keys of erased subjects, and begins to load new ones. Call it for each new
   * directory.
   */
  public synchronized void refresh() {
    Subjects current = subjects.get();
    keys.keySet().removeIf(id -> wanted(current, id).isEmpty());
    problems.keySet().removeIf(id -> wanted(current, id).isEmpty());
    for (Subject subject : current.all()) {
      if (wanted(current, subject.id()).isEmpty()) {
        cancel(attempts.remove(subject.id()));
      } else if (!attempts.containsKey(subject.id())) {
        schedule(subject, Duration.ZERO, RETRY_MIN);
      }
    }
  }

  /**
   * Replaces the subject's next attempt by one after {@code delay}. If that attempt fails, the
   * following one comes {@code retryDelay} later.
   */
  @GuardedBy("this") private void schedule(Subject subject, Duration delay, Duration retryDelay) {
    Runnable attempt = () -> load(subject, retryDelay);
    cancel(
        attempts.put(
            subject.id(), executor.schedule(attempt, delay.toMillis(), TimeUnit.MILLISECONDS)));
  }

  private static void cancel(@Nullable Future<?> attempt) {
    if (attempt != null) {
      attempt.cancel(/* mayInterruptIfRunning= */ false);
    }
  }

  private Optional<Subject> wanted(Subjects current, long id) {
    return current.withId(id).filter(subject -> !subject.isErased() && isNeeded.test(subject));
  }

  /**
   * Makes one attempt to unwrap a key. After a failure, the next attempt comes {@code delay} later.
   */
  private void load(Subject subject, Duration delay) {
    try {
      onLoaded(
          subject,
          SubjectKey.unwrap(subject.id(), subject.wrappedKey(), open(subject.wrappingKey())));
    } catch (WrappingKeyException | RuntimeException e) {
      onFailed(subject, delay, String.valueOf(e.getMessage()));
    }
  }

  /**
   * Keeps an unwrapped key, and schedules its next check, unless the subject was erased during the
   * call.
   */
  private synchronized void onLoaded(Subject subject, SubjectKey key) {
    problems.remove(subject.id());
    if (wanted(subjects.get(), subject.id()).isEmpty()) {
      attempts.remove(subject.id());
      return;
    }
    keys.put(subject.id(), key);
    int paced = Math.max(PACED_SUBJECTS_MIN, attempts.size());
    schedule(subject, checkPace.multipliedBy(paced), RETRY_MIN);
  }

  private synchronized void onFailed(Subject subject, Duration delay, String problem) {
    if (wanted(subjects.get(), subject.id()).isEmpty()) {
      attempts.remove(subject.id());
      return;
    }
    if (problems.put(subject.id(), problem) == null) {
      LOG.warn("the data key of subject {} can't be unwrapped: {}", subject.name(), problem);
    }
    schedule(subject, delay, Collections.min(List.of(delay.multipliedBy(2), RETRY_MAX)));
  }

  /** Whether this node may hold rows of the subject. */
  public boolean isNeeded(Subject subject) {
    return isNeeded.test(subject);
  }

  /** Why the node lacks the subject's key, or would after a restart; empty if nothing is wrong. */
  public Optional<String> problem(Subject subject) {
    Optional<String> problem = Optional.ofNullable(problems.get(subject.id()));
    return keys.containsKey(subject.id())
        ? problem.map(cause -> "it serves the rows only until it stops: " + cause)
        : problem.or(() -> Optional.of("the key is being unwrapped"));
  }

  /** The number of subjects whose data key failed to unwrap at the last attempt. */
  public int failing() {
    return problems.size();
  }

  /** Returns the subject with a new data key. Blocks. */
  public Subject withNewKey(Subject subject) throws WrappingKeyException {
    return subject.withWrappedKey(SubjectKey.generate(subject.id(), open(subject.wrappingKey())));
  }

  /**
   * Returns whether a key exists under the name of the subject's wrapping key. It finds out by
   * wrapping a dummy byte. Blocks.
   *
   * @throws WrappingKeyException the key service, or the file system's directory of keys, does not
   *     tell
   */
  public boolean wrappingKeyExists(Subject subject) throws WrappingKeyException {
    try {
      var _ = open(subject.wrappingKey()).wrap(new byte[1], SubjectKey.context(subject.id()));
      return true;
    } catch (WrappingKeyException e) {
      if (e.kind() == WrappingKeyException.Kind.MISSING) {
        return false;
      }
      throw e;
    }
  }

  private WrappingKey open(String uri) {
    return wrappingKeys.apply(WrappingKeyUri.parse(uri));
  }

  @Override
  public void close() {
    executor.shutdownNow();
  }
}
