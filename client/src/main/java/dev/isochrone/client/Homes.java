package dev.isochrone.client;

import dev.isochrone.api.v1.HomesGrpc;
import dev.isochrone.api.v1.ListHomesRequest;
import dev.isochrone.api.v1.MoveHomeRequest;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.home.HomeChange;
import dev.isochrone.model.home.HomeMove;
import dev.isochrone.model.home.HomeScope;
import dev.isochrone.model.home.MovedScope;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.home.HomeListing;
import dev.isochrone.wire.home.HomesWire;
import dev.isochrone.wire.home.ScopePaths;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Moves rows to other home regions. Reads and writes go on meanwhile, and all clients follow by
 * themselves. Thread-safe.
 *
 * <pre>{@code
 * client.homes().move(TableName.parse("users"), HomeScope.value("NL"), new Region("eu-west"));
 * }</pre>
 */
public final class Homes {
  private static final long RETRY_MILLIS = 100;

  private final IsochroneClient client;

  Homes(IsochroneClient client) {
    this.client = client;
  }

  /**
   * Returns what {@link #move} would do, and changes nothing.
   *
   * @throws RefusedException as {@link #move} would
   */
  public HomeMove preview(TableName table, HomeScope scope, Region to)
      throws RefusedException, InterruptedException {
    return send(table, scope, request(table, scope, to).setDryRun(true).build());
  }

  /**
   * Gives the rows another home, and returns when the directory has it. Requests wait until the new
   * home has the last writes of the old one. Moving rows to their present home changes nothing.
   *
   * @throws RefusedException the rows can't move there, or not now; the message says why. {@code
   *     CONDITION_FAILED} if they were moved by another request meanwhile. After {@code
   *     OUTCOME_UNKNOWN} they may have moved
   */
  public HomeMove move(TableName table, HomeScope scope, Region to)
      throws RefusedException, InterruptedException {
    // The real request names the home version of the preview. If the rows are moved by another
    // request after that, it is refused. So a delayed attempt can't undo a later move.
    HomeMove planned = preview(table, scope, to);
    return planned.isUnchanged()
        ? planned
        : send(
            table, scope, request(table, scope, to).setHomeVersion(planned.homeVersion()).build());
  }

  /**
   * Waits until all partitions of the new home serve the rows. This client must reach their nodes.
   *
   * @throws RefusedException {@code NOT_READY} after the timeout, with what the move waits for; it
   *     goes on
   */
  public void await(HomeMove move, Duration timeout) throws RefusedException, InterruptedException {
    TimeLimit deadline = TimeLimit.in(timeout, client.newDeadline().ticker());
    while (true) {
      List<NodeEntry> nodes = client.nodes(move.to()::equals);
      Map<NodeId, Directory> directories = client.fetchDirectories(nodes, client.newDeadline());
      List<NodeStatus> statuses = IsochroneClient.answers(client.requestStatus(nodes).values());
      Optional<String> obstacle = new HomeArrival(move, directories, statuses).findObstacle();
      if (obstacle.isEmpty()) {
        return;
      } else if (deadline.isExpired()) {
        throw Refusal.of(
                RefusalCode.NOT_READY,
                "the directory has the move, and the rows wait for "
                    + obstacle.get()
                    + "; see 'isochrone status'")
            .asException();
      }
      IsochroneClient.pause(RETRY_MILLIS);
    }
  }

  /** The regions of a move of which no node answers this client. The rows would wait for them. */
  public List<Region> silentRegions(HomeMove move) {
    return Stream.of(move.from(), move.to())
        .distinct()
        .filter(region ->
            client.fetchDirectories(client.nodes(region::equals), client.newDeadline()).isEmpty())
        .toList();
  }

  /** The moved homes of all tables. Rows that have moved back are listed too. */
  public List<MovedScope> list() throws RefusedException {
    return listing("").homes();
  }

  /** The moved homes of a table, wider scopes first. */
  public List<MovedScope> list(TableName table) throws RefusedException {
    return listing(table.toString()).homes();
  }

  /** The last 256 moves, failovers and failbacks, oldest first. */
  public List<HomeChange> history() throws RefusedException {
    return listing("").history();
  }

  /** Like {@code history()}, without the moves in other tables. */
  public List<HomeChange> history(TableName table) throws RefusedException {
    return listing(table.toString()).history();
  }

  private HomeListing listing(String table) throws RefusedException {
    return client.askAnyNode(
        HomesGrpc.getListHomesMethod(),
        ListHomesRequest.newBuilder().setTable(table).build(),
        HomesWire::fromProto);
  }

  private MoveHomeRequest.Builder request(TableName table, HomeScope scope, Region to) {
    return HomesWire.toProto(table, scope, to).setRequest(client.nextRequestId());
  }

  /**
   * Repeats the request while the controllers elect a leader, or a node does not answer. Each
   * attempt goes to the next node, and gets only a part of the time if there are several.
   *
   * <p>A refusal is thrown at once if a repetition can't help, if the request is outdated ({@code
   * READ_AGAIN}), or if a region's state forbids the move ({@code REGION_BUSY}). Otherwise the
   * attempts end at the deadline. If one of them may have reached the controllers, the caller then
   * gets {@code OUTCOME_UNKNOWN} instead of the last refusal, unless this is a preview.
   */
  private HomeMove send(TableName table, HomeScope scope, MoveHomeRequest request)
      throws RefusedException, InterruptedException {
    TimeLimit deadline = client.newDeadline();
    List<Address> nodes = nodesThatMayHold(table, scope);
    boolean mayHaveMoved = false;
    for (int attempt = 0; ; attempt++) {
      TimeLimit part = nodes.size() > 1 ? AnyServerCall.attemptDeadline(deadline) : deadline;
      TimeLimit limit = AnyServerCall.lengthen(part, client.timeout(), deadline);
      try {
        return IsochroneClient.join(
            client
                .failoverCall(HomesGrpc.getMoveHomeMethod(), request, HomesWire::fromProto, limit)
                .send(List.of(nodes.get(attempt % nodes.size()))));
      } catch (RefusedException e) {
        Refusal refusal = e.refusal();
        if (refusal.kind() == RefusalKind.NEVER
            || refusal.kind() == RefusalKind.READ_AGAIN
            || refusal.code() == RefusalCode.REGION_BUSY) {
          throw e;
        }
        mayHaveMoved |=
            refusal.kind() == RefusalKind.UNKNOWN || refusal.code() == RefusalCode.HOME_UNREACHABLE;
        if (deadline.isExpired()) {
          throw mayHaveMoved && !request.getDryRun()
              ? Refusal.of(
                      RefusalCode.OUTCOME_UNKNOWN,
                      "the rows may have moved; repeat the request. " + refusal.message())
                  .asException()
              : e;
        }
      }
      IsochroneClient.pause(RETRY_MILLIS);
    }
  }

  /**
   * The nodes to which a request about these rows may be sent. The scope can contain key values,
   * which must stay in their residency domain. The nodes that serve this client come first.
   */
  List<Address> nodesThatMayHold(TableName name, HomeScope scope) throws RefusedException {
    TableSpec table = client.findTable(name);
    if (table.placement().isResidentByHome()) {
      Optional<DomainName> domain = new ScopePaths(client.directory(), table).findDomain(scope);
      if (domain.isPresent()) {
        return client.nodesIn(domain.get());
      }
    }

    Set<Address> nodes = new LinkedHashSet<>(client.servingNodes(name));
    Directory directory = client.directory();
    nodes.addAll(
        IsochroneClient.addresses(client.nodes(region -> directory.mayHold(table, region))));
    return List.copyOf(nodes);
  }
}
