package dev.isochrone.client;

import static dev.isochrone.client.IsochroneClient.address;
import static dev.isochrone.client.IsochroneClient.answers;
import static dev.isochrone.client.IsochroneClient.pause;

import dev.isochrone.api.v1.FailBackRequest;
import dev.isochrone.api.v1.FailOverRequest;
import dev.isochrone.api.v1.FailoversGrpc;
import dev.isochrone.api.v1.LeasesRequest;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.Dropped;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.LeasePolicy;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.wire.cluster.DirectoryWire;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.failover.Failback;
import dev.isochrone.wire.failover.FailoverOrder;
import dev.isochrone.wire.failover.FailoverPlan;
import dev.isochrone.wire.failover.FailoverRequest;
import dev.isochrone.wire.failover.FailoverWire;
import dev.isochrone.wire.failover.LeaseState;
import dev.isochrone.wire.failover.LeaseWire;
import dev.isochrone.wire.failover.RevertedQuery;
import dev.isochrone.wire.failover.RevertedWrites;
import dev.isochrone.wire.failover.UnreceivedQuery;
import dev.isochrone.wire.failover.UnreceivedWrites;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Gives the rows of a region that does not answer to other regions, and back; for operators.
 * Thread-safe.
 *
 * <pre>{@code
 * FailoverPreview preview = client.failovers().preview(region, Optional.empty());
 * client.failovers().failOver(FailoverOrder.of(region).isolated());
 * }</pre>
 */
public final class Failovers {
  private static final long POLL_MILLIS = 200;

  /** Shorter than the time that a node waits for a controller in a region that is gone. */
  private static final Duration ATTEMPT_MAX = Duration.ofMillis(2_500);

  /**
   * How often {@code awaitCut} asks the controllers what a cut waits for. Most cuts end sooner, and
   * each question is in the audit log.
   */
  private static final Duration QUESTION_INTERVAL = Duration.ofSeconds(3);

  private final IsochroneClient client;

  Failovers(IsochroneClient client) {
    this.client = client;
  }

  /**
   * Returns what {@link #failOver} would do and lose, and changes nothing. Waits two seconds for
   * nodes that do not answer.
   *
   * @param to the heir; empty: the nearest region with a copy
   * @throws RefusedException the region can't be failed over, or not now; the message says why
   */
  public FailoverPreview preview(Region region, Optional<Region> to)
      throws RefusedException, InterruptedException {
    return preview(new FailoverOrder(region, to, /* isIsolated= */ false));
  }

  /** As {@link #preview(Region, Optional)}, for any order. */
  public FailoverPreview preview(FailoverOrder order)
      throws RefusedException, InterruptedException {
    return preview(survey(order));
  }

  /**
   * Fails a region over, and waits until the other regions' nodes that answer know it. With region
   * leases this takes up to a lease longer. Transactional tables are served after {@link
   * #awaitCut}. Idempotent.
   *
   * @return the preview from right before the failover
   * @throws RefusedException as {@link #preview}; or the order lacks a required statement; {@code
   *     CONDITION_FAILED} if a table's heir has changed since the preview. After {@code
   *     OUTCOME_UNKNOWN} the failover may have happened, or may follow
   */
  public FailoverPreview failOver(FailoverOrder order)
      throws RefusedException, InterruptedException {
    FailoverSurvey survey = survey(order);
    FailoverPreview preview = preview(survey);
    List<NodeEntry> nodes = answering(survey.nodes(), order.region());
    // The request expects the heirs of the preview, and is refused if they have changed. It also
    // names the home version of the plan, so it has no effect once the region is failed over. The
    // loop can therefore repeat it while the region's lease runs out.
    FailoverRequest request =
        new FailoverRequest(
            survey.plan().withHeirs(order),
            /* isDryRun= */ false,
            OptionalInt.of(survey.plan().homeVersion()));
    FailoverPlan plan = send(request, nodes);
    while (plan.stage() != FailoverPlan.Stage.DONE) {
      pause(POLL_MILLIS);
      plan = send(request, nodes);
    }
    awaitHomes(nodes, plan.homeVersion());
    // This failover raises the home version by one, or to FIRST if it is the first change of homes.
    // If the version has risen by more, rows may have left the region since the survey. They lose
    // what their new homes lack, so the preview is made again. The same holds if the directory now
    // names other heirs than the plan.
    boolean hasMoved =
        plan.homeVersion() > Math.max(HomeVersions.FIRST, survey.plan().homeVersion() + 1);
    FailoverSurvey after = survey.with(client.directory());
    return hasMoved || !after.plan().equals(survey.plan()) ? preview(after) : preview;
  }

  /**
   * Waits until the heirs of a failed-over region have reverted its torn transactions. Until then,
   * they serve no inherited rows of transactional tables.
   *
   * @param progress receives each new reason for which the cut waits
   * @return the last reason after a timeout; empty if the region has no open cut
   */
  public Optional<String> awaitCut(Region region, Duration timeout, Consumer<String> progress)
      throws InterruptedException {
    TimeLimit deadline = TimeLimit.in(timeout, client.newDeadline().ticker());
    TimeLimit nextQuestion = TimeLimit.in(QUESTION_INTERVAL, deadline.ticker());
    String waitsFor = "";
    while (true) {
      List<NodeEntry> nodes = refresh(client.nodes(other -> !other.equals(region)));
      if (client.directory().overrides().versions().openCut(region).isEmpty()) {
        return Optional.empty();
      }
      boolean isLast = deadline.isExpired();
      if (isLast || nextQuestion.isExpired()) {
        Optional<String> now = cutWaitsFor(region, nodes);
        if (isLast) {
          return now;
        }
        now.filter(Predicate.not(waitsFor::equals)).ifPresent(progress);
        waitsFor = now.orElse(waitsFor);
        nextQuestion = TimeLimit.in(QUESTION_INTERVAL, deadline.ticker());
      }
      pause(POLL_MILLIS);
    }
  }

  /**
   * Asks the controllers what an open cut waits for. It sends a dry run that claims to be planned
   * at home version 0, before the failover, so the controllers only report on that failover.
   */
  private Optional<String> cutWaitsFor(Region region, List<NodeEntry> nodes)
      throws InterruptedException {
    try { // A request that was planned before the failover only asks.
      return send(
              new FailoverRequest(
                  FailoverOrder.of(region), /* isDryRun= */ true, OptionalInt.of(0)),
              nodes)
          .cutWaitsFor();
    } catch (RefusedException e) {
      return Optional.of("the controllers: " + e.refusal().message());
    }
  }

  /**
   * Returns the tables with rows that {@link #failBack} would move, and changes nothing.
   *
   * @throws RefusedException as {@link #failBack} would
   */
  public List<TableName> previewFailBack(Region region)
      throws RefusedException, InterruptedException {
    return sendFailBack(region, /* isDryRun= */ true, refresh()).tables();
  }

  /**
   * Returns the rows that failovers took from a region, without losing a write. Idempotent.
   *
   * @return the tables with such rows
   * @throws RefusedException {@code REGION_BUSY} if the region has not handed in its late writes
   *     within the client's timeout
   */
  public List<TableName> failBack(Region region) throws RefusedException, InterruptedException {
    List<NodeEntry> nodes = refresh();
    Failback failback = sendFailBack(region, /* isDryRun= */ false, nodes);
    awaitHomes(nodes, failback.homeVersion());
    return failback.tables();
  }

  /**
   * Returns the state of region leases.
   *
   * @throws RefusedException the controllers have no leader, or can't be reached
   */
  public LeaseState leases() throws RefusedException, InterruptedException {
    return sendLeases(LeasesRequest.getDefaultInstance(), refresh());
  }

  /**
   * Sets region leases, and waits until they are in force, at most for the client's timeout. With
   * leases, a region that reaches no majority of the voting controllers for the length of a lease
   * refuses writes and strong reads of its rows. Idempotent.
   *
   * @throws RefusedException the controllers have no leader, or a failover waits for a lease
   */
  public LeaseState setLeases(LeasePolicy.Settings settings)
      throws RefusedException, InterruptedException {
    List<NodeEntry> nodes = refresh();
    TimeLimit deadline = client.newDeadline();
    LeaseState state =
        sendLeases(
            LeasesRequest.newBuilder().setSettings(LeaseWire.toProto(settings)).build(), nodes);
    while (state.policy().isOn() && !state.policy().isInForce() && !deadline.isExpired()) {
      pause(POLL_MILLIS);
      state = sendLeases(LeasesRequest.getDefaultInstance(), nodes);
    }
    return state;
  }

  private LeaseState sendLeases(LeasesRequest request, List<NodeEntry> nodes)
      throws RefusedException, InterruptedException {
    return send(
        FailoversGrpc.getLeasesMethod(),
        request,
        LeaseWire::fromProto,
        !request.hasSettings(),
        nodes);
  }

  /**
   * Collects the nodes' status and the controllers' plan. The failed region's nodes are asked first
   * and awaited last, so that their timeout passes while the other calls run.
   */
  private FailoverSurvey survey(FailoverOrder order) throws RefusedException, InterruptedException {
    Region region = order.region();
    Collection<CompletableFuture<NodeStatus>> ofFailed =
        client.requestStatus(client.nodes(region::equals)).values();
    List<NodeStatus> nodes =
        new ArrayList<>(
            answers(client.requestStatus(client.nodes(other -> !other.equals(region))).values()));
    List<NodeEntry> answering = answering(nodes, region);
    // This call is made for its effect: it gives the client the newest directory of these nodes.
    Map<NodeId, Directory> unused = client.fetchDirectories(answering, client.newDeadline());
    Directory directory = client.directory();
    FailoverPlan plan =
        send(new FailoverRequest(order, /* isDryRun= */ true, OptionalInt.empty()), answering);
    nodes.addAll(answers(ofFailed));
    RegionEntry failed =
        directory
            .region(region)
            .orElseThrow(() ->
                Refusal.of(RefusalCode.REGION_BUSY, region + " has just joined; try again")
                    .asException());
    // Dropped tables that are kept for an undrop are failed over too, and can make the cut earlier.
    // The client's directory lacks them, so they are fetched if the plan has any.
    boolean hasDropped =
        plan.tables().stream()
            .anyMatch(table -> table.table().namespace().equals(Dropped.NAMESPACE));
    List<TableSpec> dropped = hasDropped ? client.schema().droppedTables() : List.of();
    return new FailoverSurvey(
        FailoverSurvey.withDropped(directory, dropped), failed, plan, nodes, order.keepsAll());
  }

  /**
   * Counts what the failover would lose, and builds the preview. The failed region's partitions, if
   * they answer, count the writes that the heirs have not received. The heirs' partitions count the
   * writes that the cut would revert. A count that fails or is late is left out.
   */
  private FailoverPreview preview(FailoverSurvey survey) {
    var directory = DirectoryWire.toProto(survey.directory());
    Map<UnreceivedQuery, NodeId> toFailed = survey.queries();
    Map<RevertedQuery, NodeId> toHeirs = survey.revertedQueries();
    // The limit begins only now, because the steps above can take seconds on a busy machine.
    TimeLimit deadline = TimeLimit.in(ATTEMPT_MAX, client.newDeadline().ticker());
    Map<UnreceivedQuery, CompletableFuture<UnreceivedWrites>> unreceived =
        count(
            survey.directory(),
            toFailed,
            query ->
                client.failoverCall(
                    FailoversGrpc.getCountUnreceivedMethod(),
                    FailoverWire.toProto(query).toBuilder().setDirectory(directory).build(),
                    FailoverWire::fromProto,
                    deadline));
    Map<RevertedQuery, CompletableFuture<RevertedWrites>> reverted =
        count(
            survey.directory(),
            toHeirs,
            query ->
                client.failoverCall(
                    FailoversGrpc.getCountRevertedMethod(),
                    FailoverWire.toProto(query),
                    FailoverWire::fromProto,
                    deadline));
    return survey.preview(
        arrived(unreceived, UnreceivedQuery::partition), arrived(reverted, query -> query));
  }

  /**
   * Sends the queries to their nodes. Each node gets its queries one by one, because it counts on
   * one thread, with a short queue.
   */
  private static <Q, V> Map<Q, CompletableFuture<V>> count(
      Directory directory, Map<Q, NodeId> queries, Function<Q, AnyServerCall<?, ?, V>> calls) {
    Map<NodeId, NodeEntry> nodes = new HashMap<>();
    directory.regions().values().forEach(region -> nodes.putAll(region.nodes()));
    Map<Q, CompletableFuture<V>> pending = new HashMap<>();
    Map<NodeId, CompletableFuture<?>> lastOfNode = new HashMap<>();
    queries.forEach((query, id) -> {
      NodeEntry node = nodes.get(id);
      if (node != null) {
        CompletableFuture<V> count =
            lastOfNode
                .getOrDefault(id, CompletableFuture.completedFuture(null))
                .handle((done, failure) -> calls.apply(query))
                .thenCompose(call -> call.send(address(node)));
        lastOfNode.put(id, count);
        pending.put(query, count);
      }
    });
    return pending;
  }

  private static <Q, K, V> Map<K, V> arrived(
      Map<Q, CompletableFuture<V>> pending, Function<Q, K> key) {
    Map<K, V> counts = new HashMap<>();
    pending.forEach((query, count) ->
        answers(List.of(count)).forEach(answer -> counts.put(key.apply(query), answer)));
    return counts;
  }

  private FailoverPlan send(FailoverRequest request, List<NodeEntry> nodes)
      throws RefusedException, InterruptedException {
    return send(
        FailoversGrpc.getFailOverMethod(),
        FailoverWire.toProto(request),
        FailoverWire::fromProto,
        request.isDryRun(),
        nodes);
  }

  /**
   * Asks the nodes in turn until the client's timeout, because an election may be under way. Two
   * refusals end the attempts at once: a permanent one, and {@code CONDITION_FAILED} for a
   * failover, which means that its heirs have changed since the preview.
   *
   * <p>After the timeout, {@code REGION_BUSY} is passed on, because it says what the request waits
   * for. Any other refusal is reported as a lack of answers from the controllers. The outcome is
   * then unknown if any attempt may have reached them, unless the request is a dry run.
   */
  private <Q, A, V> V send(
      MethodDescriptor<Q, A> method,
      Q request,
      Function<A, Outcome<V>> parser,
      boolean isDryRun,
      List<NodeEntry> nodes)
      throws RefusedException, InterruptedException {
    TimeLimit deadline = client.newDeadline();
    boolean mayHaveHappened = false;
    for (int attempt = 0; ; attempt++) {
      TimeLimit part = TimeLimit.in(ATTEMPT_MAX, deadline.ticker());
      TimeLimit limit = AnyServerCall.lengthen(part, client.timeout(), deadline);
      try {
        return IsochroneClient.join(
            client
                .failoverCall(method, request, parser, limit)
                .send(address(nodes.get(attempt % nodes.size()))));
      } catch (RefusedException e) {
        Refusal refusal = e.refusal();
        boolean needsPreview =
            refusal.code() == RefusalCode.CONDITION_FAILED && request instanceof FailOverRequest;
        if (refusal.kind() == RefusalKind.NEVER || needsPreview) {
          throw e;
        }
        mayHaveHappened |=
            refusal.kind() == RefusalKind.UNKNOWN || refusal.code() == RefusalCode.HOME_UNREACHABLE;
        if (deadline.isExpired()) {
          throw refusal.code() == RefusalCode.REGION_BUSY
              ? e
              : unanswered(refusal, mayHaveHappened && !isDryRun);
        }
      }
      pause(POLL_MILLIS);
    }
  }

  private static RefusedException unanswered(Refusal last, boolean mayHaveHappened) {
    String why = "no answer from a majority of the voting controllers (" + last.message() + ")";
    return mayHaveHappened
        ? Refusal.of(RefusalCode.OUTCOME_UNKNOWN, why + "; it may have happened, so repeat it")
            .asException()
        : Refusal.of(RefusalCode.NO_LEADER, why + "; see 'isochrone status'").asException();
  }

  private Failback sendFailBack(Region region, boolean isDryRun, List<NodeEntry> nodes)
      throws RefusedException, InterruptedException {
    return send(
        FailoversGrpc.getFailBackMethod(),
        FailBackRequest.newBuilder().setRegion(region.name()).setDryRun(isDryRun).build(),
        FailoverWire::fromProto,
        isDryRun,
        nodes);
  }

  /**
   * Waits until the nodes have this home version. It returns quietly after the client's timeout,
   * because the change has happened, whatever the nodes know.
   */
  private void awaitHomes(List<NodeEntry> nodes, int version) throws InterruptedException {
    TimeLimit deadline = client.newDeadline();
    while (!deadline.isExpired()
        && client.fetchDirectories(nodes, deadline).values().stream()
            .anyMatch(directory -> homeVersion(directory) < version)) {
      pause(POLL_MILLIS);
    }
  }

  /** Fetches the newest directory. Returns the nodes that answered; all if none did. */
  private List<NodeEntry> refresh() {
    return refresh(client.nodes());
  }

  private List<NodeEntry> refresh(List<NodeEntry> all) {
    Set<NodeId> answered = client.fetchDirectories(all, client.newDeadline()).keySet();
    return all.stream().filter(node -> answered.isEmpty() || answered.contains(node.id())).toList();
  }

  /** The nodes outside the region that answered; all nodes if none did. */
  private List<NodeEntry> answering(List<NodeStatus> statuses, Region failed) {
    Set<NodeId> answered = statuses.stream().map(NodeStatus::node).collect(Collectors.toSet());
    List<NodeEntry> nodes =
        client.nodes(region -> !region.equals(failed)).stream()
            .filter(node -> answered.contains(node.id()))
            .toList();
    return nodes.isEmpty() ? client.nodes() : nodes;
  }

  private static int homeVersion(Directory directory) {
    return directory.overrides().versions().current();
  }
}
