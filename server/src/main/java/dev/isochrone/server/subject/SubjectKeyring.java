package dev.isochrone.server.subject;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.subject.Subject;
import dev.isochrone.model.subject.Subjects;
import dev.isochrone.server.encryption.WrappingKey;
import dev.isochrone.server.encryption.WrappingKeyException;
import dev.isochrone.server.encryption.WrappingKeyUri;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Unwraps the data keys that a node needs, in the background, and holds them in memory only. A key
 * that fails is tried again, less and less often. Thread-safe; only methods that say so block.
 */
public final class SubjectKeyring implements SubjectKeys, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SubjectKeyring.class);
  private static final int THREADS = 4;
  private static final Duration RETRY_MIN = Duration.ofMillis(250);
  private static final Duration RETRY_MAX = Duration.ofSeconds(15);

  private final Supplier<Subjects> subjects;
  private final Predicate<Subject> isNeeded;
  private final Function<WrappingKeyUri, WrappingKey> wrappingKeys;

  /** It has at most one task for each subject. */
  private final ScheduledThreadPoolExecutor executor;

  private final Map<Long, SubjectKey> keys = new ConcurrentHashMap<>();
  private final Map<Long, String> problems = new ConcurrentHashMap<>();

  @GuardedBy("this") private final Set<Long> loading = new HashSet<>();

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
    this.subjects = subjects;
    this.isNeeded = isNeeded;
    this.wrappingKeys = wrappingKeys;
    this.executor =
        new ScheduledThreadPoolExecutor(
            THREADS,
            task -> {
              Thread thread = new Thread(task, "subject-keys");
              thread.setDaemon(true);
              return thread;
            },
            new ThreadPoolExecutor.DiscardPolicy());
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
      long id = subject.id();
      if (wanted(current, id).isPresent() && !keys.containsKey(id) && loading.add(id)) {
        executor.execute(() -> load(subject, RETRY_MIN));
      }
    }
  }

  private Optional<Subject> wanted(Subjects current, long id) {
    return current.withId(id).filter(subject -> !subject.isErased() && isNeeded.test(subject));
  }

  private void load(Subject subject, Duration delay) {
    try {
      onLoaded(
          subject,
          SubjectKey.unwrap(subject.id(), subject.wrappedKey(), open(subject.wrappingKey())));
    } catch (WrappingKeyException | RuntimeException e) {
      onFailed(subject, delay, String.valueOf(e.getMessage()));
    }
  }

  /** The subject may have been erased during the call. */
  private synchronized void onLoaded(Subject subject, SubjectKey key) {
    loading.remove(subject.id());
    problems.remove(subject.id());
    if (wanted(subjects.get(), subject.id()).isPresent()) {
      keys.put(subject.id(), key);
    }
  }

  private synchronized void onFailed(Subject subject, Duration delay, String problem) {
    if (wanted(subjects.get(), subject.id()).isEmpty()) {
      loading.remove(subject.id());
      return;
    }
    if (problems.put(subject.id(), problem) == null) {
      LOG.warn("the rows of subject {} can't be served: {}", subject.name(), problem);
    }
    Duration next = Collections.min(List.of(delay.multipliedBy(2), RETRY_MAX));
    var unused =
        executor.schedule(() -> load(subject, next), delay.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Whether this node may hold rows of the subject. */
  public boolean isNeeded(Subject subject) {
    return isNeeded.test(subject);
  }

  /** Why the node lacks the subject's key; empty if it has it. */
  public Optional<String> problem(Subject subject) {
    return keys.containsKey(subject.id())
        ? Optional.empty()
        : Optional.of(problems.getOrDefault(subject.id(), "the key is being unwrapped"));
  }

  /** Returns the subject with a new data key. Blocks. */
  public Subject withNewKey(Subject subject) throws WrappingKeyException {
    return subject.withWrappedKey(SubjectKey.generate(subject.id(), open(subject.wrappingKey())));
  }

  /**
   * Returns whether a key exists under the name of the subject's wrapping key. Blocks.
   *
   * @throws WrappingKeyException its service or directory does not tell
   */
  public boolean wrappingKeyExists(Subject subject) throws WrappingKeyException {
    try {
      byte[] unused =
          open(subject.wrappingKey()).wrap(new byte[1], SubjectKey.context(subject.id()));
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
