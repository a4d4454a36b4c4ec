package dev.isochrone.client;

import dev.isochrone.api.v1.FeedsGrpc;
import dev.isochrone.client.routing.RoutingTable;
import dev.isochrone.client.routing.ScanRoute;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.feed.FeedPage;
import dev.isochrone.model.feed.FeedRequest;
import dev.isochrone.model.feed.FeedScope;
import dev.isochrone.model.feed.FeedStart;
import dev.isochrone.model.feed.FeedToken;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.table.Dropped;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.wire.FeedWire;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.wire.grpc.Address;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The changes of a table, page by page. It holds nothing at any server, so it needs no closing. It
 * follows its table through renames. Not thread-safe.
 *
 * <p>Each page ends with a token, from which any node in a region that holds the rows can continue.
 */
public final class Feed {
  private static final long RETRY_MILLIS = 100;
  private static final Duration PREFERRED_FOR = Duration.ofSeconds(30);

  /** The refusals of a node that may soon be able to answer. */
  private static final Set<RefusalCode> PASSING =
      Set.of(RefusalCode.NOT_READY, RefusalCode.OVERLOADED);

  private final IsochroneClient client;
  private final Dispatcher dispatcher;
  private final FeedScope scope;
  private TableName table;

  /** Identifies the table across renames; empty until {@code follow} is called. */
  private Optional<FollowedTable> followed = Optional.empty();

  private FeedStart start;

  /** Whether documents of SQL's tables have their columns; otherwise they are as stored. */
  private boolean isByColumn = true;

  /** The node that has answered last is asked first, until a nearer one gets another chance. */
  private Optional<NodeId> preferred = Optional.empty();

  private TimeLimit preferredUntil;

  Feed(
      IsochroneClient client,
      Dispatcher dispatcher,
      TableName table,
      FeedScope scope,
      FeedStart start) {
    this.client = client;
    this.dispatcher = dispatcher;
    this.table = table;
    this.scope = scope;
    this.start = start;
    this.preferredUntil = dispatcher.deadlineAfter(PREFERRED_FOR);
  }

  /** Makes this feed return documents as they are stored. */
  Feed stored() {
    isByColumn = false;
    return this;
  }

  /**
   * Returns the next page. If no change comes within a second, the page has none.
   *
   * @throws RefusedException {@code HISTORY_GONE} if changes are missing. After a temporary
   *     refusal, the next call continues at the same place
   */
  public FeedPage next() throws RefusedException, InterruptedException {
    return next(FeedRequest.CHANGES_MAX);
  }

  /** Like {@link #next()}, with at most this many changes. */
  public FeedPage next(int changesMax) throws RefusedException, InterruptedException {
    return next(changesMax, FeedRequest.WAIT_MAX);
  }

  /** Like {@link #next()}, but does not wait for a change. */
  public FeedPage poll() throws RefusedException, InterruptedException {
    return next(FeedRequest.CHANGES_MAX, Duration.ZERO);
  }

  /** The place at which the next page begins. */
  public FeedStart position() {
    return start;
  }

  /**
   * Refuses a feed that can't be read. Otherwise fixes its start, so that a start such as "now" no
   * longer moves, and returns the token of its first moment.
   */
  FeedToken open() throws RefusedException, InterruptedException {
    FeedStart given = start;
    FeedPage page = next(1, Duration.ZERO);
    FeedToken first = tokenOf(page).rewound();
    start = given instanceof FeedStart.Token ? given : FeedStart.after(first.encode());
    follow(FollowedTable.of(client, table, first));
    return first;
  }

  /** From now on, looks for the present name of this table when a node refuses the last one. */
  void follow(FollowedTable identity) {
    followed = Optional.of(identity);
  }

  void seek(FeedStart other) {
    start = other;
  }

  /**
   * Reads a page. A permanent refusal may mean that the table was renamed, so the method then looks
   * up its present name and tries again. It gives up once the same name was refused twice.
   */
  private FeedPage next(int changesMax, Duration waitMax)
      throws RefusedException, InterruptedException {
    for (boolean isFirst = true; ; isFirst = false) {
      try {
        return read(changesMax, waitMax);
      } catch (RefusedException e) {
        if (followed.isEmpty()
            || e.refusal().kind() != RefusalKind.NEVER
            || e.refusal().code() == RefusalCode.HISTORY_GONE) {
          throw e;
        }
        TableName refused = table;
        table = awaitName(followed.get());
        if (table.equals(refused) && !isFirst) { // After an undrop, the same name works again.
          throw e;
        }
      }
    }
  }

  /** Waits until the nodes agree with this client on the table's present name, and returns it. */
  private TableName awaitName(FollowedTable identity) throws InterruptedException {
    client.awaitDirectory(
        directory -> identity.nameIn(directory).equals(identity.nameIn(client.directory())));
    return identity.nameIn(client.directory());
  }

  /**
   * Reads a page under the present name, and repeats after refusals that are not permanent, each
   * time with a fresh directory. It gives up once the rest of the deadline is too short for another
   * attempt that waits {@code waitMax}.
   */
  private FeedPage read(int changesMax, Duration waitMax)
      throws RefusedException, InterruptedException {
    TimeLimit deadline = dispatcher.deadlineAfter(client.newDeadline().remaining().plus(waitMax));
    while (true) {
      var request = new FeedRequest(client.newHeader(), table, scope, start, changesMax, waitMax);
      try {
        FeedPage page = ask(request, deadline);
        requireOwnScope(page);
        start = FeedStart.after(page.token());
        preferred = Optional.of(page.served().node());
        return page;
      } catch (RefusedException e) {
        if (e.refusal().kind() == RefusalKind.NEVER
            || deadline.remaining().compareTo(waitMax.plusMillis(2 * RETRY_MILLIS)) < 0) {
          throw e;
        }
      }
      IsochroneClient.pause(RETRY_MILLIS);
      ClientDirectoryCache directories = dispatcher.directories();
      Outcome<RoutingTable> unusedRoutes =
          IsochroneClient.outcome(directories.fetch(directories.servers().get(0), deadline));
    }
  }

  /**
   * Refuses a page that has changes of the homes that the scope leaves out. A node of release 0.4.0
   * ignores that part of a scope, which its token shows.
   */
  private void requireOwnScope(FeedPage page) throws RefusedException {
    if (!scope.withoutHomes().isEmpty()
        && tokenOf(page).scope() != scope.fingerprint(client.directory().cluster().id())) {
      throw Refusal.of(
              RefusalCode.NOT_SUPPORTED, "a feed can leave out homes once all nodes are upgraded")
          .asException();
    }
  }

  private static FeedToken tokenOf(FeedPage page) throws RefusedException {
    return FieldPath.of("token").decode(ProtoBytes.toProto(page.token()), FeedToken::decode);
  }

  /**
   * Asks for a page. Each region has its own history, so after {@code HISTORY_GONE} each candidate
   * is asked on its own. If all refuse, the result is {@code HISTORY_GONE}, unless one of them has
   * given a {@code PASSING} refusal. That node may soon serve the feed, so its refusal is thrown
   * instead, and the caller tries again.
   */
  private FeedPage ask(FeedRequest request, TimeLimit deadline) throws RefusedException {
    List<Endpoint> nodes = candidates();
    try {
      return ask(nodes, request, deadline);
    } catch (RefusedException e) {
      if (e.refusal().code() != RefusalCode.HISTORY_GONE) {
        throw e;
      }
      RefusedException failure = e;
      for (Endpoint node : nodes.stream().filter(each -> !isAvoided(each)).toList()) {
        try {
          return ask(List.of(node), request, AnyServerCall.attemptDeadline(deadline));
        } catch (RefusedException other) { // A node that may soon serve the feed has the last word.
          failure = PASSING.contains(other.refusal().code()) ? other : failure;
        }
      }
      throw failure;
    }
  }

  /**
   * Whether the node's region is to be asked only for what no other can answer: it is failed over,
   * or a backup avoids it.
   */
  private boolean isAvoided(Endpoint node) {
    RoutingTable routes = dispatcher.directories().routingTable();
    return routes.directory().regions().values().stream()
        .filter(region -> routes.isAvoided(region.region()))
        .anyMatch(region -> region.nodes().containsKey(node.node()));
  }

  private FeedPage ask(List<Endpoint> nodes, FeedRequest request, TimeLimit deadline)
      throws RefusedException {
    var message = FeedWire.toProto(request).toBuilder();
    message.getHeaderBuilder().setSqlColumns(isByColumn);
    // If all candidates are in one region, the request names it. A feed of a multi-master table
    // that starts at a moment must continue the copy that was read at that moment.
    for (RegionEntry region : client.directory().regions().values()) {
      if (nodes.stream().allMatch(node -> region.nodes().containsKey(node.node()))) {
        message.setCopyRegion(region.region().name());
      }
    }
    return IsochroneClient.join(
        client
            .failoverCall(FeedsGrpc.getReadMethod(), message.build(), FeedWire::fromProto, deadline)
            .send(nodes.stream().map(Address::of).toList()));
  }

  /**
   * Nodes in the regions that hold the rows, the nearest first. A failed-over region may not know
   * of its failover yet, and would continue with its lost writes. So it is asked only for rows that
   * have no home, or that no other region holds. The same goes for a region that a backup avoids.
   */
  private List<Endpoint> candidates() throws RefusedException {
    if (preferredUntil.isExpired()) {
      preferred = Optional.empty();
      preferredUntil = dispatcher.deadlineAfter(PREFERRED_FOR);
    }
    List<Endpoint> holders = holders();
    boolean asksAll =
        client.directory().table(table).filter(TableSpec::isMultiMaster).isPresent()
            || holders.stream().allMatch(this::isAvoided);
    return holders.stream()
        .filter(node -> asksAll || !isAvoided(node))
        .sorted(Comparator.comparing(node -> !preferred.equals(Optional.of(node.node()))))
        .toList();
  }

  /**
   * The nodes that may have the rows. The client's directory lacks dropped tables, so any node may
   * have such a table. A feed of a multi-master table that starts at a moment is routed like a
   * snapshot, because it must continue the copy that the snapshot has read.
   */
  private List<Endpoint> holders() throws RefusedException {
    if (table.namespace().equals(Dropped.NAMESPACE)) {
      return dispatcher.directories().routingTable().allNodes(dispatcher.nextRotation());
    }
    RoutingTable routes = dispatcher.directories().routingTable();
    boolean continuesSnapshotOfCopy =
        start instanceof FeedStart.Moment
            && routes.directory().table(table).filter(TableSpec::isMultiMaster).isPresent();
    return ScanRoute.find(
            routes,
            table,
            scope.range(),
            Optional.of(continuesSnapshotOfCopy ? ReadLevel.SNAPSHOT : ReadLevel.EVENTUAL),
            scope.domain(),
            scope.shard().first(),
            dispatcher.rotation())
        .orThrow()
        .candidates();
  }
}
