package dev.isochrone.zone.feed;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.common.collect.Streams;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.HybridClock;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.feed.FeedOrder;
import dev.isochrone.model.feed.FeedPage;
import dev.isochrone.model.feed.FeedRequest;
import dev.isochrone.model.feed.FeedStart;
import dev.isochrone.model.feed.FeedToken;
import dev.isochrone.model.feed.RowChange;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Checks;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.AnswerHeader;
import dev.isochrone.model.row.Cause;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.table.Links;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.read.HistoryThreads;
import dev.isochrone.zone.read.LocalRowReader;
import dev.isochrone.zone.routing.LocalNode;
import dev.isochrone.zone.routing.LocalReplicas;
import dev.isochrone.zone.routing.TableLookup;
import dev.isochrone.zone.store.history.ChangePage;
import dev.isochrone.zone.store.history.RowHistory;
import dev.isochrone.zone.store.history.StoredChange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Answers the requests of feeds, without keeping state between them. Each page comes with a
 * <b>token</b>, which says how far the consumer has read, and which the consumer sends with its
 * next request.
 *
 * <p>A request runs in <b>rounds</b>. A round asks one replica of each partition for its {@link
 * FeedPart}, which has its next changes, and merges the parts into a page. A change is <b>due</b>
 * only once all partitions have reported up to its time; until then it is <b>held</b> back. If the
 * page has no change, another round follows after a short pause, until the request's time to wait
 * is over.
 *
 * <p>A truncation, load or rewrite replaces a table by a successor under the same name. A token of
 * the old table first gets that table's last changes ({@link ReplacedTable}). The feed then ends,
 * or, if it follows replacements, gets the difference between the two tables ({@link Replacement})
 * and continues in the successor.
 *
 * <p>Thread-safe; never blocks. No future that it returns completes exceptionally.
 *
 * @param region the region whose replicas it reads; normally the node's own
 * @param suspected the nodes that seem dead
 */
public record Feeds(
    Region region,
    LocalNode node,
    Gateway gateway,
    LocalReplicas replicas,
    HybridClock clock,
    OtherNodes otherNodes,
    Supplier<List<NodeId>> suspected,
    HistoryThreads threads) {

  /**
   * The limit of a page, 1.5 MiB. A page has its first change in any case, and a change can have
   * two rows of 1 MiB.
   */
  private static final int PAGE_BYTES_MAX = 3 << 19;

  /**
   * How many rounds of a waiting request are followed by the short pause. Later rounds take the
   * long pause, which costs less.
   */
  private static final int QUICK_ROUNDS = 10;

  private static final Executor QUICK = after(5);
  private static final Executor SLOW = after(25);

  /** The other nodes. */
  @FunctionalInterface
  public interface OtherNodes {
    /** Calls {@link Feeds#readPart} there. */
    CompletableFuture<Outcome<FeedPart>> readPart(Region region, NodeEntry node, PartQuery query);
  }

  /** Reads the next page of a feed that ends when its table is replaced. */
  public CompletableFuture<Outcome<FeedPage>> read(FeedRequest request) {
    return read(request, /* followsReplacements= */ false);
  }

  /**
   * Reads the next page for a consumer within this node, and turns to another region where a client
   * would. During a failover only the heir serves the feed, so this then reads the heir's replicas.
   * It also tries other regions if this region's history has a late write in the page.
   */
  public CompletableFuture<Outcome<FeedPage>> readHereOrAtHeir(FeedRequest request) {
    return read(request)
        .thenCompose(
            here -> here.fold(page -> completedFuture(here), why -> readAtHeir(request, why)));
  }

  /**
   * Turns to other regions after this region's refusal. {@code NOT_CAUGHT_UP} names the region that
   * can serve the feed. A late write in this region's history may be no obstacle in the former
   * heir. Any other refusal stays.
   */
  private CompletableFuture<Outcome<FeedPage>> readAtHeir(FeedRequest request, Refusal here) {
    if (here.code() == RefusalCode.NOT_CAUGHT_UP) {
      return in(here.region().orElseThrow()).read(request);
    } else if (!here.message().equals(RowHistory.LATE.message())) {
      return completedFuture(Outcome.refused(here));
    }
    // After the failback, the directory no longer says which region was the heir. So try all
    // regions that are not failed over.
    Directory directory = gateway.directory(); // After the failback, it names no heir.
    Iterator<Region> others =
        directory.regions().keySet().stream()
            .filter(other -> !other.equals(region))
            .filter(other -> !directory.overrides().versions().isFailedOver(other))
            .iterator();
    return readInAny(others, request, here);
  }

  /**
   * Tries the regions in turn until one returns a page. If none does, the result is the last
   * refusal that a retry may overcome, or else {@code last}.
   */
  private CompletableFuture<Outcome<FeedPage>> readInAny(
      Iterator<Region> regions, FeedRequest request, Refusal last) {
    if (!regions.hasNext()) {
      return completedFuture(Outcome.refused(last));
    }
    return in(regions.next())
        .read(request)
        .thenCompose(there ->
            there.fold(
                page -> completedFuture(there),
                why -> readInAny(regions, request, why.kind() == RefusalKind.LATER ? why : last)));
  }

  private Feeds in(Region other) {
    return new Feeds(other, node, gateway, replicas, clock, otherNodes, suspected, threads);
  }

  /** Reads the next page, and waits for a change as long as the request allows. */
  public CompletableFuture<Outcome<FeedPage>> read(
      FeedRequest request, boolean followsReplacements) {
    TimeLimit end = TimeLimit.in(request.waitMax(), gateway.ticker());
    return read(request, followsReplacements, request.start(), HlcTimestamp.MIN, end, 1);
  }

  /**
   * Runs rounds until one has changes, is refused, or must be the last, or until the time is over.
   *
   * @param closeUpTo the time of the last change that the previous round held back. The replicas
   *     are asked to advance their closed timestamps that far, so that the change becomes due
   */
  private CompletableFuture<Outcome<FeedPage>> read(
      FeedRequest request,
      boolean follows,
      FeedStart start,
      HlcTimestamp closeUpTo,
      TimeLimit end,
      int round) {
    return readOnce(request, follows, start, closeUpTo)
        .thenCompose(outcome -> {
          if (!(outcome instanceof Outcome.Done<Round> done)
              || !done.value().page.changes().isEmpty()
              || done.value().isLast
              || end.isExpired()) {
            return completedFuture(outcome.map(Round::page));
          }
          FeedStart next = FeedStart.after(done.value().page.token());
          HlcTimestamp held = done.value().heldUpTo;
          // Later rounds are quick too if this one has found a newly held change, which is due
          // soon.
          boolean isQuick = round <= QUICK_ROUNDS || held.isAfter(closeUpTo);
          return CompletableFuture.runAsync(() -> {}, isQuick ? QUICK : SLOW)
              .thenCompose(waited -> read(request, follows, next, held, end, round + 1));
        });
  }

  /**
   * The result of a round.
   *
   * @param heldUpTo the time of the last change that waits for another partition; MIN if none does
   * @param isLast whether the request must end even without changes. It ends at a replacement,
   *     because the caller has chosen the columns to show by the table of the request's token
   */
  private record Round(FeedPage page, HlcTimestamp heldUpTo, boolean isLast) {
    Round(FeedPage page, HlcTimestamp heldUpTo) {
      this(page, heldUpTo, /* isLast= */ false);
    }
  }

  /**
   * Runs one round. The token is in the named table, in a table that was replaced under that name,
   * or in the middle of a replacement.
   *
   * @param follows whether the feed continues past a replacement of its table
   */
  private CompletableFuture<Outcome<Round>> readOnce(
      FeedRequest request, boolean follows, FeedStart start, HlcTimestamp closeUpTo) {
    try {
      Directory directory = gateway.directory();
      TableSpec named =
          TableLookup.find(
                  directory,
                  gateway.localRegion(),
                  request.table(),
                  request.header().routedBy(),
                  /* isAsStored= */ !follows)
              .orThrow();
      // A table is sealed during the last step of a load or staged commit. Other nodes may then
      // know already that it has taken effect. The feed must wait, because a page could otherwise
      // pass the time of the replacement, and the consumer would miss it.
      if (follows && named.isSealed()) {
        throw FeedRows.SEALED.asException(); // No page may pass the time that a load will get.
      }
      // A feed that does not follow replacements reads a replaced table only to finish the changes
      // after its token. If it starts at a moment, it reads the named table.
      Optional<ReplacedTable> replaced =
          ReplacedTable.find(directory, named, start)
              .filter(any -> follows || start instanceof FeedStart.Token);
      FeedRows rows = locate(request, directory, replaced.map(ReplacedTable::table).orElse(named));
      FeedToken token = rows.patches().open(FeedTokens.open(rows, start, clock.now()));
      Optional<Replacement> replacement = Replacement.of(rows, token);
      // The successor of the table that the token is leaving, if the feed may continue there.
      Optional<TableSpec> next =
          ReplacedTable.findNext(
                  directory, named, replacement.map(Replacement::old).orElse(rows).table())
              .filter(any -> follows);
      // A replacement that has begun goes on only if the feed may still continue from the old table
      // into the token's table.
      if (replacement.isPresent()) {
        return next.equals(Optional.of(rows.table()))
            ? readReplacement(request, replacement.get(), token)
            : completedFuture(Outcome.refused(ReplacedTable.ENDED));
      }
      // Read ordinary changes. Those of a replaced table lead to its successor, or end the feed.
      var round = readParts(request, rows, token, closeUpTo);
      return replaced.isEmpty()
          ? round
          : round.thenApply(read ->
              read.fold(
                  last ->
                      next.isPresent()
                          ? leadTo(next.get(), rows, start, last)
                          : limit(last, replaced.get()),
                  why ->
                      Outcome.refused(
                          why.code() == RefusalCode.HISTORY_GONE ? ReplacedTable.ENDED : why)));
    } catch (RefusedException e) {
      return completedFuture(Outcome.refused(e.refusal()));
    }
  }

  static Optional<HlcTimestamp> momentOf(FeedStart start) {
    return start instanceof FeedStart.Moment at ? Optional.of(at.moment()) : Optional.empty();
  }

  /**
   * Ends a round in a replaced table whose feed continues in the successor {@code next}. If that
   * moves the token on to the replacement, the round is the request's last.
   */
  private static Outcome<Round> leadTo(TableSpec next, FeedRows rows, FeedStart start, Round read) {
    try {
      FeedPage page = ReplacedTable.leadTo(next, rows, start, read.page);
      return Outcome.done(new Round(page, read.heldUpTo, !page.token().equals(read.page.token())));
    } catch (RefusedException e) {
      return Outcome.refused(e.refusal());
    }
  }

  private CompletableFuture<Outcome<Round>> readReplacement(
      FeedRequest request, Replacement replacement, FeedToken token) throws RefusedException {
    Checks.require(replacement.old().checkHeld());
    var limit = new ChangePage.Limit(request.changesMax(), PAGE_BYTES_MAX);
    return askPartition(
            replacement.successor(), replacement.partition(), token, limit, replacement.time())
        .thenCompose(part -> threads.run(() -> replacement.toPage(part.orThrow(), token, node)))
        .thenApply(read -> read.map(page -> new Round(page, HlcTimestamp.MIN, /* isLast= */ true)));
  }

  /**
   * Ends a round in a replaced table whose feed does not continue. The page's time does not pass
   * the end of that table, and the page after its last change is refused.
   */
  private static Outcome<Round> limit(Round read, ReplacedTable table) {
    return table.limit(read.page).map(page -> new Round(page, read.heldUpTo));
  }

  private CompletableFuture<Outcome<Round>> readParts(
      FeedRequest request, FeedRows rows, FeedToken token, HlcTimestamp closeUpTo) {
    List<PartitionEntry> partitions = rows.partitions();
    var limit = new ChangePage.Limit(request.changesMax(), PAGE_BYTES_MAX / partitions.size());
    List<CompletableFuture<Outcome<FeedPart>>> parts = new ArrayList<>();
    for (PartitionEntry partition : partitions) {
      parts.add(askPartition(rows, partition, token, limit, closeUpTo));
    }
    return CompletableFuture.allOf(parts.toArray(CompletableFuture<?>[]::new))
        .thenCompose(all -> threads.run(() -> merge(request, rows, token, parts)));
  }

  private CompletableFuture<Outcome<FeedPart>> askPartition(
      FeedRows rows,
      PartitionEntry partition,
      FeedToken token,
      ChangePage.Limit limit,
      HlcTimestamp closeUpTo) {
    var query =
        new PartQuery(
            partition.id(),
            rows.layout().version(),
            rows.homeVersions().current(),
            rows.scope(),
            token,
            limit,
            closeUpTo);
    return ask(candidates(rows, partition).iterator(), query);
  }

  private FeedRows locate(FeedRequest request, Directory directory, TableSpec table)
      throws RefusedException {
    FeedRows rows = FeedRows.locate(directory, region, table, request.scope());
    Optional<HlcTimestamp> moment = momentOf(request.start());
    Checks.require(rows.checkHeld().or(() -> gateway.moments().check(table, moment)));
    return rows;
  }

  /**
   * The partition's replicas, in the order in which to ask them. The leader comes first: it has the
   * newest changes, and can advance the closed timestamp at once. Then comes this node, and
   * suspected nodes come last. That matters in another region: its leaders are unknown, and each
   * call to a dead node there would wait for its timeout.
   */
  private List<NodeEntry> candidates(FeedRows rows, PartitionEntry partition) {
    Map<NodeId, NodeEntry> nodes = rows.directory().region(rows.region()).orElseThrow().nodes();
    Optional<NodeId> leader = gateway.leader(partition.id()).map(NodeEntry::id);
    return partition.replicas().stream()
        .sorted(
            Comparator.comparing((NodeId id) -> !leader.equals(Optional.of(id)))
                .thenComparing(id -> !id.equals(node.node()))
                .thenComparing(suspected.get()::contains))
        .map(nodes::get)
        .toList();
  }

  /**
   * Asks the replicas in turn until one returns its part. Each replica has its own history, so the
   * history is gone only if all replicas say so. But changes that a failover has lost are lost for
   * all replicas, so that refusal ends the search, and a dead replica does not delay it.
   */
  private CompletableFuture<Outcome<FeedPart>> ask(Iterator<NodeEntry> nodes, PartQuery query) {
    NodeEntry next = nodes.next();
    return (next.id().equals(node.node())
            ? readPart(query)
            : otherNodes.readPart(region, next, query))
        .thenCompose(first ->
            first instanceof Outcome.Refused<FeedPart> refused && !isFinal(first) && nodes.hasNext()
                ? ask(nodes, query).thenApply(other -> better(refused, other))
                : completedFuture(first));
  }

  /**
   * Chooses between a replica's refusal and the outcome from the remaining replicas. A part or a
   * loss wins. Otherwise the first refusal stays, unless it is permanent ({@code NEVER}), as when
   * that replica's history is gone. So the result is permanent only if all refusals are.
   */
  private static Outcome<FeedPart> better(
      Outcome.Refused<FeedPart> first, Outcome<FeedPart> other) {
    return isFinal(other) || first.refusal().kind() == RefusalKind.NEVER ? other : first;
  }

  /**
   * Whether no other replica need be asked: the answer is a part, or says that changes were lost.
   */
  private static boolean isFinal(Outcome<FeedPart> answer) {
    return answer.fold(part -> true, ReplicaFeed::isLoss);
  }

  /** Reads the part of this node's replica. */
  public CompletableFuture<Outcome<FeedPart>> readPart(PartQuery query) {
    return threads.run(() -> {
      PartitionReplica replica =
          replicas.findReadable(query.partition()).orElseThrow(ReplicaFeed.UNSETTLED::asException);
      return new ReplicaFeed(gateway, replica, query).read();
    });
  }

  /**
   * Merges the parts of all partitions into a page, and advances the token.
   *
   * <p>A staged commit can take minutes to write its patch, but the feed shows the whole patch at
   * the time when it takes effect. For that it may read the same span of time in two <b>passes</b>,
   * first without the patch and then only the patch. {@code patches} selects the changes of the
   * token's pass, and corrects their times. A page is <b>resolved</b> if the consumer then has
   * exactly the changes up to its time, and so only whole transactions.
   */
  private Round merge(
      FeedRequest request,
      FeedRows rows,
      FeedToken token,
      List<CompletableFuture<Outcome<FeedPart>>> answers)
      throws RefusedException, FormatException {
    List<FeedPart> parts = new ArrayList<>();
    for (CompletableFuture<Outcome<FeedPart>> answer : answers) {
      parts.add(answer.join().orThrow());
    }
    FeedOrder order = request.scope().order();
    FeedPatches patches = rows.patches();
    var limit = new ChangePage.Limit(request.changesMax(), PAGE_BYTES_MAX);
    FeedMerge merged =
        rows.isMultiMaster()
            ? FeedMerge.ofCopy(
                rows.origin(),
                Objects.requireNonNull(token.positions().get(rows.origin())),
                parts,
                limit)
            : FeedMerge.of(order, token.positions(), parts, limit).only(patches.inPass(token));
    List<RowChange> changes = new ArrayList<>();
    for (StoredChange change : merged.changes()) {
      HlcTimestamp time =
          rows.isMultiMaster() ? change.position().time() : patches.timeOf(token, change);
      open(change, time, rows).ifPresent(changes::add);
    }
    // A moment that a failover's cut hides can show parts of transactions, so it is not resolved.
    boolean isResolved =
        order == FeedOrder.TRANSACTION
            && merged.isExact()
            && rows.moments().cuts().stream().noneMatch(cut -> cut.hides(merged.upTo()));
    FeedPage page =
        new FeedPage(
            changes,
            patches
                .advance(token, FeedTokens.advance(token, rows, merged), merged.upTo())
                .after(rows.homeVersions().current(), merged.lastChange())
                .encode(),
            merged.upTo().max(token.since()),
            isResolved,
            new AnswerHeader.Served(rows.region(), node.node()));
    return new Round(patches.date(token, page), merged.heldUpTo());
  }

  /**
   * Decodes and decrypts a change for the consumer. Empty for three kinds of change that the feed
   * hides:
   *
   * <ul>
   *   <li>A version without a readable document that is no deletion, as in a row of an erased
   *       subject. Of such a row, only a deletion shows.
   *   <li>An erasure in an internal table, because the key of an index entry has the erased values.
   *   <li>The deletion of an index entry that never existed; see {@code deletesNothing}.
   * </ul>
   */
  private Optional<RowChange> open(StoredChange change, HlcTimestamp time, FeedRows rows)
      throws FormatException, RefusedException {
    StoredKey key = change.key();
    var reader = new LocalRowReader(node.sealer());
    LocalRowReader.RowContent after = reader.decode(rows.table(), key, Optional.of(change.after()));
    if (newestDocument(after).isEmpty() && !RecordCodec.isTombstone(change.after().record())) {
      return Optional.empty();
    } else if (rows.table().attributes().links().isInternal()
        && RecordCodec.isErasure(change.after().record())) {
      return Optional.empty();
    } else if (rows.table().attributes().links().kind() == Links.Kind.INDEX
        && deletesNothing(change)) {
      return Optional.empty();
    }
    return Optional.of(
        new RowChange(
            KeyTuple.decode(key.tuple()),
            newestDocument(reader.decode(rows.table(), key, change.before())),
            newestDocument(after),
            change.after().version(),
            time,
            rows.directory()
                .regionName(change.origin())
                .orElseThrow(ReplicaFeed.UNSETTLED::asException),
            after.siblings()));
  }

  /**
   * Whether a change deletes an index entry that did not exist before, because one transaction has
   * written and deleted it. The feed hides this deletion: no version of a row has the values in
   * that key, so no erasure would find them. An heir's deletion still shows, because a consumer may
   * have got the lost entry from another region.
   */
  private static boolean deletesNothing(StoredChange change) throws FormatException {
    Bytes after = change.after().record();
    // `RE_HOME` is the cause of an heir's deletion.
    return RecordCodec.isTombstone(after)
        && change.before().stream().allMatch(row -> RecordCodec.isTombstone(row.record()))
        && RecordCodec.decode(change.key(), after).cause().cause() != Cause.RE_HOME;
  }

  /** The row's document, or that of its last sibling that has one. */
  private static Optional<Document> newestDocument(LocalRowReader.RowContent row) {
    return row.document()
        .or(() ->
            Streams.findLast(
                row.siblings().stream().flatMap(sibling -> sibling.document().stream())));
  }

  private static Executor after(int millis) {
    return CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS, Runnable::run);
  }
}
