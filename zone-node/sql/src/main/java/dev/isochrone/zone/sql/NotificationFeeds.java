package dev.isochrone.zone.sql;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.feed.FeedPage;
import dev.isochrone.model.feed.FeedRequest;
import dev.isochrone.model.feed.FeedScope;
import dev.isochrone.model.feed.FeedStart;
import dev.isochrone.model.feed.NotificationRows;
import dev.isochrone.model.feed.RowChange;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.activity.Listeners;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Delivers notifications to this node's listeners. {@code NOTIFY} writes them as rows of a
 * <b>queue</b>, a table for each residency domain; see {@link NodeNotifications}. While the node
 * has listeners, this class reads the feed of each queue. Thread-safe; never blocks.
 */
public final class NotificationFeeds implements AutoCloseable {
  /**
   * How long a feed goes on after the last listener has left. A feed that began again at once could
   * repeat what the last one has delivered.
   */
  private static final Duration LINGER = Duration.ofSeconds(10);

  // Positions in the key of a row. The key has a home, the sending node, the time of sending, the
  // number of the row's part, and the count of parts. The notifications of one commit can fill
  // several rows, which are these parts.
  private static final int NODE = 1;
  private static final int SENT = 2;
  private static final int PART = 3;
  private static final int PARTS = 4;

  private final StoreContext context;
  private final Listeners listeners;

  /** By the ids of their queues. */
  private final Map<Integer, Reader> readers = new ConcurrentHashMap<>();

  private volatile boolean isClosed;

  public NotificationFeeds(NodeStores stores) {
    this.context = stores.context();
    this.listeners = stores.listeners();
  }

  /** Starts the feeds that are missing, and continues those that were refused. */
  public void tick() {
    listeners
        .earliest()
        .ifPresent(since -> {
          for (TableSpec queue : NotificationRows.queuesIn(context.directory().sqlTables())) {
            if (context.directory().mayHold(queue, context.gateway().localRegion())) {
              readers.computeIfAbsent(queue.id(), id -> new Reader(queue, since)).needed = linger();
            }
          }
        });
    readers.values().forEach(Reader::read);
  }

  private TimeLimit linger() {
    return TimeLimit.in(LINGER, context.node().ticker());
  }

  private long offsetMillisMax() {
    return context.node().clock().offsetMax().toMillis();
  }

  /**
   * The latest time that this node's clock can have had at the commit of this row. A session gets
   * the notification if it began to listen before that time. For a row that this node has sent,
   * that is the later of the commit's time and the time of sending, which is from this node's
   * clock. For a row from another node, the method adds the maximum clock offset.
   */
  private HlcTimestamp latestTimeOf(RowChange change) {
    boolean isOwn =
        change.key().parts().get(NODE).equals(new KeyPart.Text(context.node().self().id().name()));
    long sent = numberAt(change, SENT);
    return isOwn
        ? new HlcTimestamp(Math.max(sent, change.time().packed()))
        : HlcTimestamp.endOf(change.time().millis() + offsetMillisMax());
  }

  private static long numberAt(RowChange change, int position) {
    return ((KeyPart.Int64) change.key().parts().get(position)).value();
  }

  /** Follows the feed of one queue, with at most one request at a time. */
  private final class Reader {
    private final TableSpec queue;
    private final AtomicBoolean isReading = new AtomicBoolean();

    /** The parts that have arrived of commits that still lack some, by the start of their keys. */
    private final Map<Key, SortedMap<Long, Document>> incomplete = new HashMap<>();

    private volatile FeedStart next;

    /** Renewed while the node has listeners. Once it has expired without any, the reader ends. */
    private volatile TimeLimit needed = linger();

    /**
     * Creates a reader whose feed begins at the oldest {@code LISTEN} in force, or at the queue's
     * creation if that is later. It begins earlier by the maximum clock offset, because the times
     * of the rows come from other clocks.
     */
    Reader(TableSpec queue, HlcTimestamp since) {
      this.queue = queue;
      this.next =
          FeedStart.after(
              HlcTimestamp.of(
                  Math.max(since.millis(), NotificationRows.createdMillis(queue))
                      - offsetMillisMax(),
                  0));
    }

    void read() {
      if (isClosed || !isReading.compareAndSet(false, true)) {
        return;
      } else if (needed.isExpired() && listeners.earliest().isEmpty()) {
        readers.remove(queue.id());
        return;
      }
      var request =
          new FeedRequest(
              context.newHeader(), queue.name(), FeedScope.ALL, next, 0, FeedRequest.WAIT_MAX);
      var _ =
          context
              .feeds()
              .apply(request)
              .thenAccept(this::onAnswer)
              .exceptionally(fault -> {
                onLoss();
                return null;
              });
    }

    /**
     * Delivers a page, and asks for the next. Deletions of rows carry no notifications, and are
     * skipped. A refusal of the kind {@code NEVER}, or {@code NOT_HOME}, counts as a loss. After
     * any other refusal, the next {@code tick} repeats the request from the same position.
     */
    private void onAnswer(Outcome<FeedPage> answer) {
      if (answer instanceof Outcome.Done<FeedPage> done) {
        done.value().changes().stream()
            .filter(change -> change.after().isPresent())
            .sorted(
                Comparator.comparing(RowChange::time)
                    .thenComparingLong(change -> numberAt(change, SENT)))
            .forEachOrdered(this::onRow);
        next = FeedStart.after(done.value().token());
        isReading.set(false);
        read();
      } else if (answer instanceof Outcome.Refused<FeedPage> refused
          && (refused.refusal().kind() == RefusalKind.NEVER
              || refused.refusal().code() == RefusalCode.NOT_HOME)) {
        onLoss();
      } else {
        isReading.set(false);
      }
    }

    /**
     * Collects the parts of a commit's notifications, and delivers them once all are there. A feed
     * returns the rows of one commit in any order, and in several pages.
     */
    private void onRow(RowChange change) {
      Key batch = change.key().prefix(PART);
      SortedMap<Long, Document> parts = incomplete.computeIfAbsent(batch, any -> new TreeMap<>());
      parts.put(numberAt(change, PART), change.after().orElseThrow());
      if (parts.size() >= numberAt(change, PARTS)) {
        incomplete.remove(batch);
        parts
            .values()
            .forEach(row -> listeners.deliver(NodeNotifications.decode(row), latestTimeOf(change)));
      }
    }

    /**
     * Ends this reader, which may have missed notifications, and all listening sessions, so that
     * their clients learn of the gap.
     */
    private void onLoss() {
      listeners.onLoss();
      readers.remove(queue.id());
    }
  }

  @Override
  public void close() {
    isClosed = true;
  }
}
