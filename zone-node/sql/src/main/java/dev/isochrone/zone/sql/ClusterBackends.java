package dev.isochrone.zone.sql;

import com.google.common.collect.Maps;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.access.Action;
import dev.isochrone.model.access.Target;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.server.access.Demand;
import dev.isochrone.server.audit.AuditLevel;
import dev.isochrone.sql.activity.Backend;
import dev.isochrone.sql.activity.Backends;
import dev.isochrone.sql.activity.LockState;
import dev.isochrone.sql.activity.ObservedStatement;
import dev.isochrone.sql.activity.Signal;
import dev.isochrone.sql.pgwire.CancelKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Asks the nodes for their <b>backends</b>, the sessions and transactions that views such as {@code
 * pg_stat_activity} list. It also signals sessions, to cancel or end them, with the rights of one
 * caller.
 */
record ClusterBackends(StoreContext context, Waiter waiter, Audited audited) implements Backends {
  /** Runs a change if the caller may make it, and records it in the audit log. */
  @FunctionalInterface
  interface Audited {
    void run(String call, Demand demand, Runnable change);
  }

  @Override
  public String node() {
    return context.node().self().id().name();
  }

  /**
   * Lists the backends of the nodes. A region that has failed over is not asked, because each query
   * would wait for it.
   */
  @Override
  public Listing list(boolean asksOtherRegions) {

    Map<NodeId, Outcome<List<Backend>>> answers =
        ask(
            servingNodes(asksOtherRegions),
            node -> context.backends().list(node, OptionalInt.empty()));
    Listing known = merge(answers);
    // A blocker whose node has not answered gets a placeholder, so that the wait still shows.
    Stream<Backend> unknown =
        known.backends().stream()
            .flatMap(backend -> backend.locks().blockers().stream())
            .filter(id -> !(answers.get(id.node()) instanceof Outcome.Done<?>))
            .distinct()
            .map(id ->
                Backend.of(id, Backend.UNKNOWN, new LockState(List.of(id), List.of(), List.of())));
    return new Listing(
        Stream.concat(known.backends().stream(), unknown).toList(), known.failures());
  }

  @Override
  public Listing find(int pid) {
    return merge(
        ask(
            nodes(any -> true).filter(node -> CancelKey.canBeOf(pid, node.id().name())),
            node -> context.backends().list(node, OptionalInt.of(pid))));
  }

  @Override
  public List<Backend> sessionsIn(int database) {
    return merge(ask(nodes(this::isServing), node -> context.backends().listIn(node, database)))
        .backends();
  }

  @Override
  public Observed statementsIn(int database, boolean asksOtherRegions) {
    Map<NodeId, Outcome<List<ObservedStatement>>> answers =
        ask(
            servingNodes(asksOtherRegions),
            node -> context.backends().listStatements(node, database));
    return new Observed(valuesOf(answers), failuresOf(answers, "statements"));
  }

  private Stream<NodeEntry> servingNodes(boolean hasOtherRegions) {
    Region own = context.gateway().localRegion();
    return nodes(region -> region.equals(own) || (hasOtherRegions && isServing(region)));
  }

  private boolean isServing(Region region) {
    return !context.directory().overrides().versions().isFailedOver(region);
  }

  @Override
  public boolean signal(Backend session, Signal signal, boolean isPermitted) {
    Optional<NodeEntry> node =
        nodes(any -> true).filter(each -> each.id().name().equals(session.node())).findAny();
    String detail = "pid %s of %s at %s".formatted(session.pid(), session.user(), session.node());
    // A signal that a role of SQL permits needs no right in the cluster, but is still audited.
    Set<Action> actions = isPermitted ? Set.of() : Set.of(Action.OPERATE);
    AtomicBoolean isSent = new AtomicBoolean();
    audited.run(
        signal == Signal.CANCEL ? "Sql/Cancel" : "Sql/Terminate",
        new Demand(actions, Target.CLUSTER, AuditLevel.ADMIN, max -> List.of(), detail),
        () ->
            isSent.set(
                node.isPresent()
                    && SqlErrors.valueOf(
                        waiter
                            .uncancellable()
                            .await(context.backends().signal(node.get(), session, signal)))));
    return isSent.get();
  }

  /** This node, also after its removal from the directory, and the others of some regions. */
  private Stream<NodeEntry> nodes(Predicate<Region> isWanted) {
    NodeEntry self = context.node().self();
    return Stream.concat(
        Stream.of(self),
        context.directory().regions().values().stream()
            .filter(region -> isWanted.test(region.region()))
            .flatMap(region -> region.nodes().values().stream())
            .filter(other -> !other.id().equals(self.id())));
  }

  /** Asks all at once. */
  private <T> Map<NodeId, Outcome<T>> ask(
      Stream<NodeEntry> nodes, Function<NodeEntry, CompletableFuture<Outcome<T>>> call) {
    Map<NodeId, CompletableFuture<Outcome<T>>> calls =
        nodes.collect(Collectors.toMap(NodeEntry::id, call));
    return new TreeMap<>(Maps.transformValues(calls, waiter::await));
  }

  private static Listing merge(Map<NodeId, Outcome<List<Backend>>> answers) {
    return new Listing(valuesOf(answers), failuresOf(answers, "sessions"));
  }

  private static <T> List<T> valuesOf(Map<NodeId, Outcome<List<T>>> answers) {
    List<T> values = new ArrayList<>();
    answers.values().forEach(answer -> answer.toOptional().ifPresent(values::addAll));
    return values;
  }

  private static <T> List<String> failuresOf(Map<NodeId, Outcome<T>> answers, String what) {
    List<String> failures = new ArrayList<>();
    answers.forEach((node, answer) -> {
      if (answer instanceof Outcome.Refused<?> refused) {
        failures.add(
            "the %s of node %s are unknown: %s".formatted(what, node, refused.refusal().message()));
      }
    });
    return failures;
  }
}
