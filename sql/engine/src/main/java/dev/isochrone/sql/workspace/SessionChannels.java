package dev.isochrone.sql.workspace;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import com.google.common.util.concurrent.Uninterruptibles;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.activity.Listeners;
import dev.isochrone.sql.activity.Notification;
import dev.isochrone.sql.activity.SessionActivity;
import dev.isochrone.sql.budget.Budget;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.store.StoreTransaction;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The channels on which a session listens, and the {@code LISTEN}, {@code UNLISTEN} and {@code
 * NOTIFY} of its open transaction. Only {@link #poll} may come from another thread.
 */
public final class SessionChannels {
  private static final long UNSENT_BYTES_MAX = Listeners.LAG_BYTES_MAX / 2;
  private static final int CHANNELS_MAX = 10_000;
  private static final int CHANNEL_BYTES = 256;

  /**
   * How long a commit waits for its session's own notifications, which clients expect with the
   * answer.
   */
  private static final Duration ECHO_WAIT_MAX = Duration.ofSeconds(2);

  /** The state at a savepoint, which a rollback to that savepoint restores. */
  public record Mark(ImmutableSet<String> wanted, int unsentCount) {}

  private final Store store;
  private final Budget budget;
  private final Deque<Notification> unsent = new ArrayDeque<>();

  /** The same notifications as {@code unsent}, to detect duplicates. */
  private final Set<Notification> distinct = new HashSet<>();

  /**
   * The residency domains of the tables that the transaction has used. A payload may contain their
   * values, and so must not leave these domains.
   */
  private final Set<DomainName> domains = new HashSet<>();

  private long unsentBytes;

  /** The channels as of the last commit, each with the time since which the session listens. */
  private ImmutableMap<String, HlcTimestamp> committed = ImmutableMap.of();

  /** The channels on which the session listens if the open transaction commits. */
  private ImmutableSet<String> wanted = committed.keySet();

  private Runnable onArrival = () -> {};

  /** Receives the session's notifications; null until its first {@code LISTEN}. */
  private volatile Listeners.@Nullable Inbox inbox;

  SessionChannels(Store store, Budget budget) {
    this.store = store;
    this.budget = budget;
  }

  long bytes() {
    return unsentBytes + (long) CHANNEL_BYTES * Math.max(wanted.size(), committed.size());
  }

  /** Sets what wakes the connection. It must not block. */
  public void onArrival(Runnable action) {
    onArrival = action;
  }

  public Optional<Notification> poll() {
    return Optional.ofNullable(inbox).flatMap(Listeners.Inbox::poll);
  }

  public Set<String> names() {
    return committed.keySet();
  }

  public boolean hasListened() {
    return inbox != null;
  }

  public void listen(SessionActivity session, int database, String channel) {
    Listeners listeners = store.listen();
    budget.keep(CHANNEL_BYTES);
    if (wanted.size() >= CHANNELS_MAX) {
      throw SqlState.PROGRAM_LIMIT_EXCEEDED.error(
          "a session can listen on at most %s channels", CHANNELS_MAX);
    } else if (inbox == null) {
      inbox = listeners.open(session, database, onArrival);
    }
    wanted = Sets.union(wanted, Set.of(channel)).immutableCopy();
  }

  /** Leaves one channel, or all. */
  public void unlisten(Optional<String> channel) {
    wanted = Sets.difference(wanted, channel.map(Set::of).orElse(wanted)).immutableCopy();
  }

  /** Notes that the transaction reads or writes a table, and so may know values of its domain. */
  public void onUse(Table table) {
    if (!table.spec().placement().domains().isEmpty()) {
      table.border().domainOf(table.spec()).ifPresent(domains::add);
    }
  }

  /** Ignores a notification that the transaction has already. */
  public void add(Notification notification) {
    budget.keep(notification.bytes());
    if (unsentBytes > UNSENT_BYTES_MAX) {
      throw SqlState.PROGRAM_LIMIT_EXCEEDED
          .error("a transaction can send at most %s MiB of notifications", UNSENT_BYTES_MAX >> 20)
          .withHint("Use smaller transactions, or notify once for each statement.");
    } else if (distinct.add(notification)) {
      unsent.add(notification);
      unsentBytes += notification.bytes();
    }
  }

  /** Adds the notifications to the writes of the store's transaction, and returns their table. */
  @CanIgnoreReturnValue
  public Optional<TableSpec> flush(StoreTransaction transaction) {
    Optional<TableSpec> queue =
        unsent.isEmpty() ? Optional.empty() : transaction.notify(unsent, domains);
    restore(new Mark(wanted, 0));
    return queue;
  }

  /**
   * Runs a commit. The session listens on its new channels from just before the commit, so that it
   * gets the commit's own notifications. Afterwards it waits briefly for the last of those to
   * arrive.
   */
  public void commit(Runnable commit) {
    Listeners.Inbox open = inbox;
    if (open == null || (unsent.isEmpty() && wanted.equals(names()))) {
      commit.run();
      return;
    }
    HlcTimestamp now = store.now();
    var both =
        Maps.toMap(
            Sets.union(names(), wanted),
            name -> Objects.requireNonNullElse(committed.get(name), now));
    open.listen(both);
    Optional<CountDownLatch> echo =
        Streams.findLast(unsent.stream().filter(each -> wanted.contains(each.channel())))
            .map(open::expect);
    try {
      commit.run();
      committed = ImmutableMap.copyOf(Maps.filterKeys(both, wanted::contains));
    } finally {
      open.listen(committed);
    }
    if (echo.isPresent()) {
      var _ =
          Uninterruptibles.awaitUninterruptibly(
              echo.get(), ECHO_WAIT_MAX.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  Mark mark() {
    return new Mark(wanted, unsent.size());
  }

  void restore(Mark mark) {
    wanted = mark.wanted();
    while (unsent.size() > mark.unsentCount()) {
      unsentBytes -= unsent.getLast().bytes();
      distinct.remove(unsent.removeLast());
    }
  }

  void endTransaction() {
    restore(new Mark(committed.keySet(), 0));
    domains.clear();
  }

  void close() {
    Optional.ofNullable(inbox).ifPresent(open -> open.listen(Map.of()));
  }
}
