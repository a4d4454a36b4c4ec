package dev.isochrone.client;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.feed.FeedPage;
import dev.isochrone.model.feed.FeedToken;
import dev.isochrone.model.feed.GroupRows;
import dev.isochrone.model.feed.GroupRows.Definition;
import dev.isochrone.model.feed.GroupRows.Position;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member of a consumer group: one of several clients that share the work of reading a feed. The
 * group divides the feed into <b>shards</b>, and stores in a table of its own the <b>position</b>
 * up to which each shard is consumed. A member reads its share of the shards.
 *
 * <pre>{@code
 * try (GroupMember member = client.feedGroups().join("mailer")) {
 *   while (true) {
 *     Optional<GroupMember.Batch> batch = member.poll();
 *     if (batch.isPresent()) {
 *       send(batch.get().page().changes());
 *       batch.get().commit();
 *     }
 *   }
 * }
 * }</pre>
 *
 * <p>Each member rewrites its own row in the group's table every second, as a sign of life, and the
 * living members divide the shards ({@link GroupShares}). A shard has no lock. A commit succeeds
 * only if the shard's stored position is still the one from which the batch was read.
 *
 * <p>Not thread-safe. It has a thread for its signs of life, and one for each shard that it reads.
 */
public final class GroupMember implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(GroupMember.class);
  private static final Duration BEAT = Duration.ofSeconds(1);

  /** A member that polls less often gives its shards up until it polls again. */
  private static final Duration POLL_GAP_MAX = Duration.ofMinutes(5);

  /** Leaves a transaction room for many effects of each change. */
  private static final int BATCH_CHANGES_MAX = 1_024;

  /** A page of one shard. Until it is committed, polls return its changes again. */
  public final class Batch {
    private final int shard;
    private final Position from;
    private final FeedPage page;

    private Batch(int shard, Position from, FeedPage page) {
      this.shard = shard;
      this.from = from;
      this.page = page;
    }

    public int shard() {
      return shard;
    }

    public FeedPage page() {
      return page;
    }

    /**
     * Moves the group past this batch.
     *
     * @return false if another member was first, or the group was reset
     */
    @CanIgnoreReturnValue
    public boolean commit() throws RefusedException {
      return commit(transaction -> {});
    }

    /**
     * Moves the group past this batch and runs the effects in one transaction, so each change takes
     * effect once. That also holds if this throws: poll again in any case.
     *
     * @return false if another member was first, or the group was reset; the effects did not run
     */
    @CanIgnoreReturnValue
    public boolean commit(Transaction.Body effects) throws RefusedException {
      return group.advance(
          shard, from, new Position(page.token(), page.upTo().max(from.upTo())), effects);
    }
  }

  /** A read of a shard that is under way, or whose page waits for a poll. */
  private record Read(Feed feed, Position from, CompletableFuture<Outcome<FeedPage>> page) {}

  private final IsochroneClient client;
  private final GroupTable group;
  private final Definition definition;
  private final FollowedTable table;
  private final Key self;
  private final Ticker ticker;
  private final GroupShares shares;
  private final ScheduledExecutorService beats =
      Executors.newSingleThreadScheduledExecutor(GroupMember::newThread);
  private final ExecutorService readers;

  /** The reads by shard, in the order of their starts, so that no shard starves. */
  private final Map<Integer, Read> reads = new LinkedHashMap<>();

  private final Map<Integer, Feed> idleFeeds = new HashMap<>();

  /**
   * The positions at which shards have reached the end of a table that was replaced. A poll reports
   * that end only once all of this member's shards have reached it.
   */
  private final Map<Integer, Position> ended = new HashMap<>();

  private volatile Set<Integer> shards = Set.of();

  /** When this member stops showing signs of life, unless it polls again. */
  private volatile TimeLimit nextPoll;

  private GroupMember(IsochroneClient client, GroupTable group) throws RefusedException {
    this.client = client;
    this.group = group;
    GroupTable.Source source = group.source();
    this.definition = source.feed();
    this.table = source.table();
    int count = definition.shards();
    this.readers =
        new ThreadPoolExecutor(
            count,
            count,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(count),
            GroupMember::newThread);
    this.self = GroupRows.memberKey(client.nextRequestId());
    this.ticker = client.newDeadline().ticker();
    this.shares = new GroupShares(self, definition.shards(), ticker);
    this.nextPoll = TimeLimit.in(POLL_GAP_MAX, ticker);
  }

  static GroupMember join(IsochroneClient client, GroupTable group) throws RefusedException {
    GroupMember member = new GroupMember(client, group);
    member.beat();
    var unused =
        member.beats.scheduleWithFixedDelay(
            member::tryToBeat, BEAT.toMillis(), BEAT.toMillis(), TimeUnit.MILLISECONDS);
    return member;
  }

  /** The table and the rows that the group follows. */
  public Definition definition() {
    return definition;
  }

  /** Whether the group has no other member. A member that has died counts for up to 10 s. */
  public boolean isAlone() throws RefusedException {
    return group.members().keySet().stream().allMatch(self::equals);
  }

  /** The shards that this member reads now. */
  public Set<Integer> shards() {
    return shards;
  }

  /**
   * Returns the next changes of one of this member's shards; empty if it has found none within
   * about a second.
   *
   * @throws RefusedException as {@link Feed#next}. After {@code HISTORY_GONE}, reset the group
   */
  public Optional<Batch> poll() throws RefusedException, InterruptedException {
    nextPoll = TimeLimit.in(POLL_GAP_MAX, ticker);
    Map<Integer, Position> due = findPositions();
    due.forEach((shard, from) -> reads.computeIfAbsent(shard, any -> startRead(shard, from)));
    try {
      var unused =
          CompletableFuture.anyOf(
                  reads.values().stream().map(Read::page).toArray(CompletableFuture<?>[]::new))
              .get(2 * BEAT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      return Optional.empty();
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    }
    int shard =
        reads.entrySet().stream()
            .filter(read -> read.getValue().page.isDone())
            .findFirst()
            .orElseThrow()
            .getKey();
    Read read = Objects.requireNonNull(reads.remove(shard));
    idleFeeds.put(shard, read.feed);
    if (!read.from.equals(due.get(shard))) {
      return Optional.empty(); // Another member has the shard, or has moved it.
    }
    // The refusal at the end of a replaced table is thrown below, but only once each of this
    // member's shards has reached that end at its present position.
    if (isAtEnd(read)) {
      ended.put(shard, read.from);
      if (!ended.entrySet().containsAll(due.entrySet())) {
        return Optional.empty(); // The other shards return their last changes first.
      }
    }
    Batch batch = new Batch(shard, read.from, read.page.join().orThrow());
    if (batch.page.changes().isEmpty()) {
      // An empty page is committed here, because it still moves the position on in time.
      batch.commit(); // Or the position of a quiet shard would leave the history.
      return Optional.empty();
    }
    return Optional.of(batch);
  }

  /** Whether a read was refused because the table of its token is no longer in use. */
  private boolean isAtEnd(Read read) throws RefusedException {
    Optional<FeedToken> token = read.from.findToken();
    return read.page.join() instanceof Outcome.Refused<FeedPage> refused
        && refused.refusal().code() == RefusalCode.HISTORY_GONE
        && token.isPresent()
        && client.refreshDirectory().table(token.get().tableId()).isEmpty();
  }

  /**
   * Reads the stored positions of this member's shards. Each poll starts from these, because a
   * commit can fail or have an unknown outcome.
   */
  private Map<Integer, Position> findPositions() throws RefusedException {
    Map<Key, Position> all = group.positions();
    Map<Integer, Position> own = new TreeMap<>();
    for (int shard : shards) {
      Position from = all.get(GroupRows.positionKey(shard));
      if (from == null) {
        throw group.damaged("no position of shard " + shard);
      }
      own.put(shard, from);
    }
    return own;
  }

  private Read startRead(int shard, Position from) {
    Feed feed =
        Objects.requireNonNullElseGet(
            idleFeeds.remove(shard),
            () -> client.feed(definition.table(), definition.scopeOf(shard), from.start()));
    feed.seek(from.start());
    // The table may have been renamed, or replaced by a load. The id in the token, and the table's
    // identity, let the feed find it under its present name.
    int tableId = from.findToken().map(FeedToken::tableId).orElse(table.id());
    feed.follow(new FollowedTable(definition.table(), tableId, table.identity()));
    return new Read(feed, from, CompletableFuture.supplyAsync(() -> next(feed), readers));
  }

  private static Outcome<FeedPage> next(Feed feed) {
    try {
      return Outcome.done(feed.next(BATCH_CHANGES_MAX));
    } catch (RefusedException e) {
      return Outcome.refused(e.refusal());
    } catch (InterruptedException e) {
      return Outcome.refused(Refusal.of(RefusalCode.NOT_READY, "the member has left its group"));
    }
  }

  private void tryToBeat() {
    try {
      beat();
    } catch (RefusedException e) {
      LOG.debug(
          "a member of {} can't show that it lives: {}", group.table().name(), e.getMessage());
    }
  }

  private void beat() throws RefusedException {
    if (!nextPoll.isExpired()) {
      group.beat(self);
    }
    GroupShares.Share share = shares.update(group.members());
    shards = share.shards();
    for (Key silent : share.silent()) {
      group.remove(silent);
    }
  }

  /** Leaves the group, so that the others take over at once. Idempotent. */
  @Override
  public void close() {
    readers.shutdownNow();
    beats.shutdown();
    try {
      boolean unused = beats.awaitTermination(BEAT.toMillis(), TimeUnit.MILLISECONDS);
      group.remove(self);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RefusedException e) {
      LOG.debug(
          "the other members of {} notice in a few seconds that this one has left",
          group.table().name());
    }
  }

  private static Thread newThread(Runnable task) {
    Thread thread = new Thread(task, "isochrone-feed-group");
    thread.setDaemon(true);
    return thread;
  }
}
