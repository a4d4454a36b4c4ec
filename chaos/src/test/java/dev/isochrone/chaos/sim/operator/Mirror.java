package dev.isochrone.chaos.sim.operator;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Version;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.feed.FeedOrder;
import dev.isochrone.model.feed.FeedPage;
import dev.isochrone.model.feed.FeedRequest;
import dev.isochrone.model.feed.FeedScope;
import dev.isochrone.model.feed.FeedStart;
import dev.isochrone.model.feed.RowChange;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.table.TableName;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A consumer that builds a copy of a table from its feed. It takes its token to any node of any
 * region, and begins anew from a snapshot when the feed says so.
 */
final class Mirror extends Server {
  private static final long CATCH_UP_MILLIS_MAX = 30_000;

  private final TableName table;
  private final Supplier<List<Row>> rows;
  private final FeedOrder order;
  private final BiConsumer<String, Function<Row, Optional<Document>>> onResolved;
  private final Map<Key, Document> documents = new LinkedHashMap<>();
  private final Map<Key, Version> versions = new LinkedHashMap<>();

  /** Empty while it needs a snapshot. */
  private Optional<FeedStart> next = Optional.empty();

  private HlcTimestamp upTo = HlcTimestamp.MIN;
  private HlcTimestamp resolved = HlcTimestamp.MIN;
  private Site site;
  private String lastRefusal = "";

  Mirror(
      World world,
      TableName table,
      Supplier<List<Row>> rows,
      FeedOrder order,
      BiConsumer<String, Function<Row, Optional<Document>>> onResolved) {
    super(world, new NodeId(("mirror-" + table.table() + "-" + order).toLowerCase(Locale.ROOT)));
    this.table = table;
    this.rows = rows;
    this.order = order;
    this.onResolved = onResolved;
    this.site = scheduler.oneOf(world.members());
  }

  @Override
  void onStart() {
    step();
  }

  private void pauseAndStep() {
    after(scheduler.between(1, scheduler.chance(2) ? 4_000 : 150), this::step);
  }

  private void step() {
    if (scheduler.chance(5) || !world.members().contains(site)) {
      site = scheduler.oneOf(world.members());
    }
    Optional<Node> node = world.anyOf(site.openNodes());
    if (node.isPresent() && next.isPresent()) {
      read(node.get(), next.get());
      return;
    }
    node.filter(any -> !rows.get().isEmpty())
        .flatMap(it -> ResolvedCopies.read(it, rows.get()))
        .ifPresent(this::begin);
    if (next.isEmpty()) {
      site = scheduler.oneOf(world.members());
    }
    pauseAndStep();
  }

  private void begin(ResolvedCopies snapshot) {
    scheduler.trace(this + " begins with " + snapshot);
    documents.clear();
    versions.clear();
    snapshot
        .documents()
        .forEach((key, row) -> row.ifPresent(document -> documents.put(key, document)));
    next = Optional.of(FeedStart.after(snapshot.at()));
    resolved = snapshot.at();
    upTo = snapshot.at();
  }

  private void read(Node node, FeedStart start) {
    var header =
        new RequestHeader("feed", Optional.empty(), /* noForward= */ false, Optional.empty());
    var request =
        new FeedRequest(
            header,
            table,
            FeedScope.ALL.with(order),
            start,
            scheduler.oneOf(List.of(1, 3, 50, 0)),
            Duration.ZERO);
    call(
        node,
        () -> node.ifOpen(() -> node.feeds().read(request)),
        outcome -> {
          if (outcome instanceof Outcome.Refused<FeedPage> refused) {
            onRefused(refused.refusal());
          }
          outcome.toOptional().ifPresent(page -> onPage(node, page));
          pauseAndStep();
        });
  }

  private void onRefused(Refusal refusal) {
    lastRefusal = refusal.toString();
    scheduler.trace(this + " is refused: " + refusal);
    if (refusal.code() == RefusalCode.HISTORY_GONE) {
      scheduler.count(
          refusal.message().contains("failover")
              ? "feeds ahead of an heir"
              : "feeds without history");
      next = Optional.empty();
    }
    site = refusal.region().map(world::site).orElseGet(() -> scheduler.oneOf(world.members()));
  }

  private void onPage(Node node, FeedPage page) {
    scheduler.trace(this + " gets from " + node + " up to " + page.upTo() + ": " + page.changes());
    page.changes().forEach(this::apply);
    next = Optional.of(FeedStart.after(page.token()));
    upTo = page.upTo();
    if (page.isResolved()) {
      resolved = page.upTo();
      if (node.isOpen() && !mayHaveSeenLostWrites()) {
        ResolvedCopies.read(node, rows.get(), Optional.of(resolved)).ifPresent(this::checkEqual);
      }
      Map<Key, Document> then = Map.copyOf(documents);
      onResolved.accept(this + " at " + resolved, row -> Optional.ofNullable(then.get(row.key())));
    }
  }

  private void apply(RowChange change) {
    scheduler.count("changes in feeds");
    Version last = versions.put(change.key(), change.version());
    require(
        last == null || last.compareTo(change.version()) < 0,
        "a change is repeated or out of order",
        change);
    if (!mayHaveSeenLostWrites()) {
      require(
          change.before().equals(Optional.ofNullable(documents.get(change.key()))),
          "a change is missing before",
          change);
      require(
          order == FeedOrder.REGION || change.time().isAfter(resolved),
          "a change follows its resolved time",
          change);
    }
    change
        .after()
        .ifPresentOrElse(
            row -> documents.put(change.key(), row), () -> documents.remove(change.key()));
  }

  /** A failover or a rollback changes the past. Then only the order and the end are certain. */
  private boolean mayHaveSeenLostWrites() {
    return !world.history().ousters().isEmpty() || world.history().rollback().isPresent();
  }

  private void checkEqual(ResolvedCopies copies) {
    scheduler.count("mirrors compared at resolved times");
    copies
        .documents()
        .forEach(
            (key, row) ->
                require(
                    row.equals(Optional.ofNullable(documents.get(key))),
                    "a mirror differs from " + copies,
                    key + " " + row));
  }

  /** After the recovery, the mirror must catch up and equal the table. */
  void checkEnd() {
    HlcTimestamp end =
        world.members().stream()
            .flatMap(each -> each.openNodes().stream())
            .map(node -> node.clock().now())
            .reduce(HlcTimestamp.MIN, HlcTimestamp::max);
    long endMillis = scheduler.millis() + CATCH_UP_MILLIS_MAX;
    while (next.isEmpty() || end.isAfter(upTo)) {
      require(scheduler.millis() < endMillis, "a feed does not catch up", upTo + " " + lastRefusal);
      scheduler.runUntil(scheduler.millis() + 200);
    }
    for (Row row : rows.get()) {
      Copy copy = Copy.all(world, row).get(0);
      require(
          copy.version()
              .flatMap(Row::content)
              .equals(Optional.ofNullable(documents.get(row.key()))),
          "a mirror ends with another row",
          row + " " + copy);
    }
  }

  private void require(boolean holds, String violation, Object detail) {
    scheduler.require(holds, () -> violation + ": " + this + ", " + detail);
  }
}
