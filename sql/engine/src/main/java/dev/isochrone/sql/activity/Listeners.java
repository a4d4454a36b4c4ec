package dev.isochrone.sql.activity;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.sql.error.SqlState;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The listening sessions of a node, and the notifications that wait for them. Thread-safe: one
 * monitor guards all.
 */
public final class Listeners {
  /**
   * How far a session may fall behind the node. Inboxes share their notifications, so this bounds
   * them all.
   */
  public static final long LAG_BYTES_MAX = 32 << 20;

  private final Set<Inbox> inboxes = new HashSet<>();

  /**
   * The total size of the notifications that were put into any inbox so far. An inbox lags by the
   * difference to the position of its oldest notification.
   */
  private long position;

  private record Queued(Notification notification, long position) {}

  /** When the oldest {@code LISTEN} in force has committed. */
  public synchronized Optional<HlcTimestamp> earliest() {
    return inboxes.stream()
        .flatMap(inbox -> inbox.channels.values().stream())
        .min(Comparator.naturalOrder());
  }

  /**
   * Passes notifications to the sessions that began to listen before these committed. It ends the
   * sessions that have fallen too far behind.
   */
  public synchronized void deliver(List<Notification> notifications, HlcTimestamp committed) {
    for (Notification notification : notifications) {
      Queued queued = new Queued(notification, position);
      boolean isTaken = false;
      for (Inbox inbox : inboxes) {
        isTaken |= inbox.offer(queued, committed);
      }
      position += isTaken ? notification.bytes() : 0;
    }
    end(
        inbox ->
            !inbox.queue.isEmpty() && position - inbox.queue.element().position() > LAG_BYTES_MAX,
        "it has left its notifications unread for too long");
  }

  /** Ends all listening sessions, so that their clients learn of a gap. */
  public synchronized void onLoss() {
    end(inbox -> true, "it may have missed notifications");
  }

  private void end(Predicate<Inbox> isEnded, String cause) {
    for (Inbox inbox : inboxes.stream().filter(isEnded).toList()) {
      inbox.listen(Map.of());
      inbox.session.terminate(
          SqlState.ADMIN_SHUTDOWN
              .error("terminating connection because %s", cause)
              .withHint("Connect and LISTEN again, and then read the present state."));
    }
  }

  /**
   * Creates an inbox without channels. {@code onFirst} runs when it stops being empty, and must not
   * block.
   */
  public Inbox open(SessionActivity session, int database, Runnable onFirst) {
    return new Inbox(session, database, onFirst);
  }

  /** The notifications for one session. */
  public final class Inbox {
    private final SessionActivity session;
    private final int database;
    private final Runnable onFirst;
    private final Queue<Queued> queue = new ArrayDeque<>();

    /** For each channel, the time after which commits notify this session. */
    private Map<String, HlcTimestamp> channels = Map.of();

    private @Nullable Notification expected;
    private CountDownLatch arrival = new CountDownLatch(0);

    private Inbox(SessionActivity session, int database, Runnable onFirst) {
      this.session = session;
      this.database = database;
      this.onFirst = onFirst;
    }

    /** Replaces the channels. Each has the time from which it counts. */
    public void listen(Map<String, HlcTimestamp> next) {
      synchronized (Listeners.this) {
        channels = Map.copyOf(next);
        queue.removeIf(each -> !channels.containsKey(each.notification().channel()));
        if (channels.isEmpty()) {
          inboxes.remove(this);
        } else {
          inboxes.add(this);
        }
      }
    }

    /**
     * Returns a latch that opens when this notification arrives. A commit waits on it for the
     * session's own notification, which clients expect together with the commit's answer.
     */
    public CountDownLatch expect(Notification own) {
      synchronized (Listeners.this) {
        expected = own;
        arrival = new CountDownLatch(1);
        return arrival;
      }
    }

    public Optional<Notification> poll() {
      synchronized (Listeners.this) {
        return Optional.ofNullable(queue.poll()).map(Queued::notification);
      }
    }

    /**
     * Queues a notification if it is for this session's database, and has committed after the
     * session began to listen on its channel. A channel on which the session does not listen gets
     * the time MAX, which no commit is after. Returns whether the notification was queued.
     */
    private boolean offer(Queued queued, HlcTimestamp committed) {
      Notification notification = queued.notification();
      if (notification.database() != database
          || !committed.isAfter(channels.getOrDefault(notification.channel(), HlcTimestamp.MAX))) {
        return false;
      }
      queue.add(queued);
      if (notification.equals(expected)) {
        arrival.countDown();
      }
      if (queue.size() == 1) {
        onFirst.run();
      }
      return true;
    }
  }
}
