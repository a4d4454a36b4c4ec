package dev.isochrone.zone.sql.grpc;

import com.google.common.collect.Lists;
import dev.isochrone.api.internal.v1.LockClaimsRequest;
import dev.isochrone.api.internal.v1.SqlLocksGrpc;
import dev.isochrone.api.internal.v1.VisitRequest;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.server.Services;
import dev.isochrone.server.directory.ControllerClient;
import dev.isochrone.sql.store.LockName;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.sql.lock.AdvisoryHomes;
import dev.isochrone.zone.sql.lock.Claim;
import dev.isochrone.zone.sql.lock.LockEnvironment;
import dev.isochrone.zone.sql.lock.LockPeer;
import dev.isochrone.zone.sql.lock.Receipt;
import dev.isochrone.zone.sql.lock.Vote;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Carries the claims of table and advisory locks between nodes: both ends of {@code
 * isochrone.internal.v1.SqlLocks}. {@code peer} makes the calls, and {@code serve} answers them. A
 * call's result is empty if the other node is unknown, refuses or stays silent.
 *
 * <p>It also tells the lock protocol which nodes and regions there are, by this node's directory.
 */
final class GrpcLocks implements LockEnvironment {
  private static final Duration SILENCE_MAX = Duration.ofSeconds(2);

  private final NodeParts node;
  private volatile Members members;

  /**
   * What the lock protocol needs of one version of the directory. {@code nodes} has all nodes, but
   * {@code regions} leaves out the regions that are failed over. {@code homes} has the regions
   * whose nodes grant advisory locks.
   */
  private record Members(
      long version,
      int formatLevel,
      Map<NodeId, NodeEntry> nodes,
      Map<Region, Set<NodeId>> regions,
      AdvisoryHomes homes) {
    static Members of(Directory directory, int formatLevel) {
      Map<NodeId, NodeEntry> nodes = new TreeMap<>();
      Map<Region, Set<NodeId>> regions = new TreeMap<>();
      directory
          .regions()
          .forEach((region, entry) -> {
            nodes.putAll(entry.nodes());
            if (!directory.overrides().versions().isFailedOver(region)) {
              regions.put(region, entry.nodes().keySet());
            }
          });
      return new Members(
          directory.version(),
          formatLevel,
          nodes,
          regions,
          AdvisoryHomes.of(directory, formatLevel));
    }
  }

  GrpcLocks(NodeParts node) {
    this.node = node;
    this.members = Members.of(node.directory().get(), node.formatLevel());
  }

  private Members members() {
    Directory directory = node.directory().get();
    Members known = members;
    int formatLevel = node.formatLevel();
    if (known.version() != directory.version() || known.formatLevel() != formatLevel) {
      known = Members.of(directory, formatLevel);
      members = known;
    }
    return known;
  }

  @Override
  public NodeId self() {
    return node.self().id();
  }

  @Override
  public Ticker ticker() {
    return node.ticker();
  }

  @Override
  public HlcTimestamp now() {
    return node.clock().now();
  }

  @Override
  public Set<NodeId> nodes() {
    return members().nodes().keySet();
  }

  @Override
  public Map<Region, Set<NodeId>> regions() {
    return members().regions();
  }

  @Override
  public AdvisoryHomes advisoryHomes() {
    return members().homes();
  }

  /**
   * Whether this node's region is one of those that grant advisory locks, and this node's region
   * lease lets it serve. {@code checkLease} returns a refusal if it does not.
   */
  @Override
  public boolean servesAdvisoryHome() {
    int homeVersion = node.directory().get().overrides().versions().current();
    return advisoryHomes().all().contains(node.region().region())
        && node.controllers().checkLease(homeVersion).isEmpty();
  }

  /**
   * The calls to another node's <b>keeper</b>, the part of a node that stores claims and votes on
   * requests for locks:
   *
   * <ul>
   *   <li>{@code ask} stores a claim, and gets the vote once the request is decided, or the
   *       patience has run out.
   *   <li>{@code publish} stores or renews claims.
   *   <li>{@code collect} asks for the claims that this node's keeper must know after a start,
   *       because it has kept its claims only in memory.
   *   <li>{@code fences} lists the last claims that were granted without waiting for a silent node.
   *       Such a node may go on writing, so leaders use these claims to refuse its writes. They
   *       have nothing to do with the fence of a home version.
   *   <li>{@code visit} announces a <b>guest</b>, a node that uses a table from outside its homes.
   *       The answer has the table's strong claims: those for more than ordinary reads and writes.
   * </ul>
   */
  @Override
  public LockPeer peer(NodeId other) {
    return new LockPeer() {
      @Override
      public CompletableFuture<Optional<Vote>> ask(Claim claim, Duration patience) {
        return call(
            other,
            SqlLocksGrpc.getAskMethod(),
            request(List.of(claim), patience),
            LockWire::fromProto);
      }

      @Override
      public CompletableFuture<Optional<Receipt>> publish(List<Claim> claims) {
        return call(
            other,
            SqlLocksGrpc.getPublishMethod(),
            request(claims, Duration.ZERO),
            LockWire::fromProto);
      }

      @Override
      public CompletableFuture<Optional<Collected>> collect() {
        return call(
            other,
            SqlLocksGrpc.getCollectMethod(),
            request(List.of(), Duration.ZERO),
            LockWire::fromProto);
      }

      @Override
      public CompletableFuture<Optional<List<Claim>>> fences() {
        return call(
            other,
            SqlLocksGrpc.getListFencesMethod(),
            request(List.of(), Duration.ZERO),
            answer -> LockWire.fromProto(answer.getClaimList()));
      }

      @Override
      public CompletableFuture<Optional<List<Claim>>> visit(NodeId guest, LockName table) {
        return call(
            other,
            SqlLocksGrpc.getVisitMethod(),
            VisitRequest.newBuilder()
                .setClusterId(node.cluster().hex())
                .setGuest(guest.name())
                .setTableId(table.key())
                .build(),
            answer -> LockWire.fromProto(answer.getClaimList()));
      }
    };
  }

  private LockClaimsRequest request(List<Claim> claims, Duration patience) {
    return LockClaimsRequest.newBuilder()
        .setClusterId(node.cluster().hex())
        .addAllClaim(Lists.transform(claims, LockWire::toProto))
        .setPatienceMillis((int) patience.toMillis())
        .build();
  }

  private <R, A, T> CompletableFuture<Optional<T>> call(
      NodeId to, MethodDescriptor<R, A> method, R request, Function<A, T> read) {
    NodeEntry other = members().nodes().get(to);
    if (other == null) {
      return CompletableFuture.completedFuture(Optional.empty());
    }

    return new ControllerClient(node.channels(), List.of(Address.of(other.internal())), SILENCE_MAX)
        .callAny(method, request)
        .thenApply(answer -> answer.toOptional().map(read));
  }

  void serve(Services servers, LockPeer keeper) {
    servers.add(
        SqlLocksGrpc.getAskMethod(),
        request ->
            done(
                keeper.ask(
                    claimsOf(request).get(0), Duration.ofMillis(request.getPatienceMillis()))),
        (Vote vote) -> LockWire.toProto(vote));
    servers.add(
        SqlLocksGrpc.getPublishMethod(),
        request -> done(keeper.publish(claimsOf(request))),
        (Receipt receipt) -> LockWire.toProto(receipt));
    servers.add(
        SqlLocksGrpc.getCollectMethod(),
        request -> {
          checkCluster(request.getClusterId());
          return done(keeper.collect());
        },
        (LockPeer.Collected collected) -> LockWire.toProto(collected));
    servers.add(
        SqlLocksGrpc.getListFencesMethod(),
        request -> {
          checkCluster(request.getClusterId());
          return done(keeper.fences());
        },
        claims -> LockWire.toProto(new LockPeer.Collected(claims, List.of())));
    servers.add(
        SqlLocksGrpc.getVisitMethod(),
        request -> {
          checkCluster(request.getClusterId());
          NodeId guest = FieldPath.of("guest").construct(() -> new NodeId(request.getGuest()));
          return done(keeper.visit(guest, new LockName(LockName.Kind.TABLE, request.getTableId())));
        },
        claims -> LockWire.toProto(new LockPeer.Collected(claims, List.of())));
  }

  private List<Claim> claimsOf(LockClaimsRequest request) throws RefusedException {
    checkCluster(request.getClusterId());
    return FieldPath.of("claim").construct(() -> LockWire.fromProto(request.getClaimList()));
  }

  private void checkCluster(String id) throws RefusedException {
    if (!id.equals(node.cluster().hex())) {
      throw Refusal.of(RefusalCode.WRONG_CLUSTER, "this node belongs to another cluster")
          .asException();
    }
  }

  /** An answer is empty only if a node was silent, so this node's own keeper always has one. */
  private static <T> CompletableFuture<Outcome<T>> done(CompletableFuture<Optional<T>> answer) {
    return answer.thenApply(value -> Outcome.done(value.orElseThrow()));
  }
}
