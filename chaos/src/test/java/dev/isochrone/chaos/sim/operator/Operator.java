package dev.isochrone.chaos.sim.operator;

import dev.isochrone.client.FailoverPreview;
import dev.isochrone.client.FailoverSurvey;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.FormatLevel;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.home.HomeScope;
import dev.isochrone.model.home.MoveReason;
import dev.isochrone.model.home.ScopePath;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.table.LeasePolicy;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.region.access.SetKeys;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.homes.FailoverHeirs;
import dev.isochrone.region.nodes.LayoutCommand;
import dev.isochrone.region.tables.TableCommand;
import dev.isochrone.server.encryption.RegionKeys;
import dev.isochrone.server.encryption.WrappingKeyUri;
import dev.isochrone.wire.cluster.LinkOrder;
import dev.isochrone.wire.cluster.LossAcceptance;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.cluster.RemovalOrder;
import dev.isochrone.wire.cluster.RemovalPreview;
import dev.isochrone.wire.failover.FailoverOrder;
import dev.isochrone.wire.failover.FailoverPlan;
import dev.isochrone.wire.failover.FailoverRequest;
import dev.isochrone.wire.failover.RevertedQuery;
import dev.isochrone.wire.failover.RevertedWrites;
import dev.isochrone.wire.failover.UnreceivedWrites;
import dev.isochrone.wire.home.ScopeMove;
import dev.isochrone.wire.home.ScopePaths;
import dev.isochrone.zone.failover.RevertedCounter;
import dev.isochrone.zone.failover.UnreceivedCounter;
import dev.isochrone.zone.links.LinkPauseHandler;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Sends the orders of the command {@code isochrone} to the product's controllers and nodes. Any
 * order may be refused.
 */
final class Operator extends Server {

  private static final int NODES_MAX = 5;
  private static final long POLL_MILLIS = 1_000;

  private int requests;

  Operator(World world) {
    super(world, new NodeId("operator"));
  }

  // Homes

  /** Moves one of these rows, or its group. */
  void move(List<Row> rows, Site to) {
    Directory directory = world.global().directory();
    Row row = scheduler.oneOf(rows);
    HomeScope scope =
        scheduler.chance(80) ? HomeScope.value(row.key().parts().get(0)) : HomeScope.key(row.key());
    TableSpec table = Row.find(directory, row.table());
    ScopePath path = ((Outcome.Done<ScopePath>) ScopePaths.of(directory, table, scope)).value();
    ScopeMove move =
        new ScopeMove(
            "move-" + ++requests,
            row.table(),
            table.id(),
            path,
            to.region(),
            MoveReason.OPERATOR,
            Optional.empty(),
            /* isDryRun= */ false);
    order(
        "move",
        (scope instanceof HomeScope.Value ? row.table() + "/" + path.scope() : row) + " to " + to,
        parts -> parts.homes().move(World.CLUSTER, move));
  }

  /**
   * Follows the client's {@code Failovers}. Clients still reach the region, although the order says
   * otherwise.
   */
  void failOver(Site site, Optional<Site> heir) {
    FailoverOrder order =
        new FailoverOrder(site.region(), heir.map(Site::region), /* isIsolated= */ true);
    long began = scheduler.millis();
    Directory directory = world.global().directory();
    List<NodeStatus> nodes = world.survey(this, directory);
    order(
        "preview",
        site + " to " + heir,
        parts ->
            parts
                .failovers()
                .failOver(
                    World.CLUSTER,
                    new FailoverRequest(order, /* isDryRun= */ true, OptionalInt.empty())),
        plan ->
            directory
                .region(site.region())
                .ifPresent(
                    failed -> {
                      FailoverPreview said =
                          preview(site, new FailoverSurvey(directory, failed, plan, nodes));
                      world
                          .history()
                          .onPreview(
                              new History.Preview(site.region(), plan.homeVersion(), began, said));

                      failOver(
                          new FailoverRequest(
                              plan.withHeirs(order),
                              /* isDryRun= */ false,
                              OptionalInt.of(plan.homeVersion())));
                    }));
  }

  /** Fails a region over to its standbys, unless there has been a failover. */
  void failOverAlone(Site site) {
    if (world.global().homes().versions().cuts().isEmpty()) {
      failOver(site, Optional.empty());
    }
  }

  /** The same a moment after the region's links have stopped, so that the heirs lack commits. */
  void failOverBehind(Site site) {
    if (world.global().homes().versions().cuts().isEmpty()) {
      world.members().stream()
          .filter(to -> to != site)
          .forEach(to -> pauseLink(site, to, /* isPaused= */ true));
      scheduler.after(scheduler.between(1, 2_000), () -> failOverAlone(site));
    }
  }

  /** Asks what the region's open cut waits for, and keeps all if the answer says so. */
  void askAboutCut(Site site) {
    keepAllIfCutWaitsFor(site, "--keep-all");
  }

  /** Asks what a cut waits for, and gives it up if the answer has these words. */
  void keepAllIfCutWaitsFor(Site site, String words) {
    FailoverOrder order = FailoverOrder.of(site.region());
    order(
        "question about the cut",
        site,
        parts ->
            parts
                .failovers()
                .failOver(
                    World.CLUSTER,
                    new FailoverRequest(order, /* isDryRun= */ true, OptionalInt.empty())),
        plan -> {
          if (plan.cutWaitsFor().filter(cause -> cause.contains(words)).isPresent()) {
            scheduler.count("cuts that keep all");
            failOver(
                new FailoverRequest(
                    order.keepingAll(), /* isDryRun= */ false, OptionalInt.of(plan.homeVersion())));
          }
        });
  }

  private FailoverPreview preview(Site site, FailoverSurvey survey) {
    SortedMap<Integer, UnreceivedWrites> counts = new TreeMap<>();
    survey
        .queries()
        .forEach(
            (query, id) -> {
              Node node = site.node(id);
              if (reaches(node) && node.isOpen()) {
                node.replicas()
                    .findReadable(query.partition())
                    .ifPresent(
                        replica ->
                            counts.put(
                                query.partition(),
                                UnreceivedCounter.count(
                                    site.region(),
                                    survey.directory(),
                                    replica,
                                    query.heirs(),
                                    TimeLimit.in(Duration.ofSeconds(1), scheduler::nanos))));
              }
            });
    Map<RevertedQuery, RevertedWrites> reverted = new LinkedHashMap<>();
    survey
        .revertedQueries()
        .forEach(
            (query, id) -> {
              Node node = world.site(query.heir()).node(id);
              if (reaches(node) && node.isOpen()) {
                TimeLimit limit = TimeLimit.in(Duration.ofSeconds(1), scheduler::nanos);
                node.replicas()
                    .findReadable(query.partition())
                    .map(
                        replica ->
                            new RevertedCounter(
                                    survey.directory(), survey.failed(), replica, query, limit)
                                .count())
                    .ifPresent(count -> reverted.put(query, count));
              }
            });
    return survey.preview(counts, reverted);
  }

  private void failOver(FailoverRequest request) {
    order(
        "failover",
        request.order().region(),
        parts -> parts.failovers().failOver(World.CLUSTER, request),
        plan -> {
          if (plan.stage() != FailoverPlan.Stage.DONE) {
            if (request.plannedAt().orElseThrow() < plan.homeVersion()) {
              world.history().onOlderOrderWaits(request.order().region(), plan.homeVersion());
            }
            after(POLL_MILLIS, () -> failOver(request));
          }
        });
  }

  void failBack(Site site) {
    order(
        "failback",
        site,
        parts -> parts.failovers().failBack(World.CLUSTER, site.region(), /* isDryRun= */ false));
  }

  void setLeases() {
    Duration length = Duration.ofSeconds(scheduler.chance(20) ? 0 : scheduler.between(2, 6));
    LeasePolicy.Settings settings =
        new LeasePolicy.Settings(
            length, length.multipliedBy(world.isUpgraded() && scheduler.chance(20) ? 2 : 0));
    order(
        "leases",
        settings,
        parts -> parts.failovers().leases(World.CLUSTER, Optional.of(settings)));
  }

  // Regions

  void addRegion() {
    if (world.sites().size() < World.REGIONS.size()
        && world.sites().stream().allMatch(site -> site.controller().hasStarted())) {
      world.addSite();
    }
    Site site = world.sites().get(world.sites().size() - 1);
    if (!site.controller().hasStarted()) {
      order(
          "add",
          site,
          parts -> parts.plane().join(World.CLUSTER, site.spec()),
          origin -> {
            site.controller().start();
            after(scheduler.between(0, 2_000), () -> site.nodes().forEach(Node::start));
          });
    }
  }

  void remove(Site site, Optional<Site> heir) {
    RemovalOrder order =
        new RemovalOrder(site.region(), heir.map(Site::region), /* isLost= */ false);
    order(
        "remove",
        site + " to " + heir,
        parts -> parts.remover().remove(World.CLUSTER, order, /* isDryRun= */ false));
  }

  /**
   * Notes the preview that comes with the order. If the answer is lost, that of the dry run counts.
   */
  void forget(Site site, Optional<Site> heir) {
    if (FailoverHeirs.checkFailedOverFirst(world.global(), site.region()).isPresent()) {
      failOver(site, Optional.empty()); // As the refusal would say.
    }
    RemovalOrder order =
        new RemovalOrder(site.region(), heir.map(Site::region), /* isLost= */ true);
    order(
        "preview of forget",
        site + " to " + heir,
        parts -> parts.remover().remove(World.CLUSTER, order, /* isDryRun= */ true),
        preview -> {
          if (world.members().contains(site)) {
            world.history().lostAfter().remove(site.region());
            giveUp(site, preview);
            order(
                "forget",
                site + " after " + world.history().lostAfter().get(site.region()),
                parts -> parts.remover().remove(World.CLUSTER, order, /* isDryRun= */ false),
                begun -> giveUp(site, begun));
          }
        });
  }

  /** The preview also speaks of earlier lost regions, whose writes only this one may have had. */
  private void giveUp(Site site, RemovalPreview preview) {
    HlcTimestamp after =
        preview.tables().stream()
            .flatMap(table -> table.lostAfter().stream())
            .findAny()
            .orElse(HlcTimestamp.MAX);
    Stream<Region> earlier =
        world.global().departures().pending().stream()
            .filter(Departure::isSealed)
            .map(Departure::region);
    Stream.concat(Stream.of(site.region()), earlier)
        .forEach(
            region ->
                world
                    .history()
                    .lostAfter()
                    .merge(region, after, BinaryOperator.minBy(Comparator.naturalOrder())));
  }

  void finalizeUpgrade() {
    if (world.global().formatLevel() < FormatLevel.NEWEST) {
      order(
          "finalize",
          "",
          parts ->
              parts
                  .plane()
                  .change(
                      World.CLUSTER,
                      new GlobalDirectoryCommand.RaiseFormatLevel(FormatLevel.NEWEST)));
    }
  }

  // Tables

  void drop() {
    int id = Row.find(world.global().directory(), Row.TABLE).id();
    var command =
        new TableCommand.KeepDropped(Row.TABLE, id, HlcTimestamp.of(scheduler.millis(), 0));
    order("drop", Row.TABLE, parts -> parts.plane().change(World.CLUSTER, command));
  }

  void undrop() {
    TableSpec table = Row.find(world.global().directory(), Row.TABLE);
    if (table.dropped().isPresent()) {
      var command = new TableCommand.UndropTable(Row.TABLE, table.id());
      order("undrop", Row.TABLE, parts -> parts.plane().change(World.CLUSTER, command));
    }
  }

  // Partitions and nodes

  void split(Site site) {
    site.directory()
        .layout()
        .filter(layout -> layout.partitions().size() < 3)
        .ifPresent(
            layout -> {
              var command =
                  new LayoutCommand.SplitPartition(
                      scheduler.oneOf(layout.partitions()).id(), layout.nextSplit());
              order(
                  site.controller(),
                  "split",
                  site + "/" + command.partition(),
                  parts -> parts.nodes().split(World.CLUSTER, command, /* isDryRun= */ false),
                  done -> {});
            });
  }

  void merge(Site site) {
    site.directory()
        .layout()
        .flatMap(
            layout ->
                world.anyOf(layout.partitions().stream().filter(PartitionEntry::isChild).toList()))
        .ifPresent(
            child -> {
              var command = new LayoutCommand.MergePartition(child.id());
              order(
                  site.controller(),
                  "merge",
                  site + "/" + child.id(),
                  parts -> parts.nodes().merge(World.CLUSTER, command, /* isDryRun= */ false),
                  done -> {});
            });
  }

  /** Starts another node in the zone of a node, and drains that one. */
  void drain(Site site) {
    world
        .anyOf(site.openNodes())
        .filter(any -> site.nodes().size() < NODES_MAX)
        .ifPresent(
            node -> {
              site.addNode(node.zone()).start();
              after(scheduler.between(500, 2_000), () -> replace(site, node.id()));
            });
  }

  /** Moves the replicas of a node away; once it has none, stops and removes it. */
  void replace(Site site, NodeId id) {
    order(
        site.controller(),
        "replace",
        id,
        parts -> parts.nodes().replace(World.CLUSTER, id, Optional.empty(), /* isDryRun= */ false),
        remaining -> {
          if (remaining.isEmpty()) {
            order(
                site.controller(),
                "remove node",
                id,
                parts -> parts.nodes().change(World.CLUSTER, new LayoutCommand.RemoveNode(id)),
                done -> site.node(id).destroy());
          }
        });
  }

  /** Adds a key, or makes the last one primary. Like {@code KeyChanges}, it needs all nodes. */
  void rotateKey(Site site) {
    Optional<RegionKeys> keys = site.directory().keys();
    if (site.directory().nodes().keySet().stream()
        .map(site::node)
        .allMatch(node -> node.isOpen() && node.view().region().keys().equals(keys))) {
      Bytes wrapped = Bytes.wrap(new byte[1]);
      RegionKeys next =
          keys.map(
                  now ->
                      now.primary() < now.last() ? now.activating(now.last()) : now.adding(wrapped))
              .orElseGet(() -> RegionKeys.first(WrappingKeyUri.parse("file:/unused"), wrapped));
      order(
          site.controller(),
          next.primary() == next.last() ? "activate key" : "add key",
          site,
          parts -> parts.nodes().change(World.CLUSTER, new SetKeys(next)),
          done -> {});
    }
  }

  // Links

  void pauseLink(Site from, Site to, boolean isPaused) {
    orderNodes(
        from,
        isPaused ? "pause link" : "resume link",
        from + " -> " + to,
        links -> links.handle(new LinkOrder(from.region(), to.region(), isPaused)));
  }

  void acceptLoss(Site site) {
    orderNodes(
        site,
        "accept-loss",
        site,
        links -> links.acceptLoss(new LossAcceptance(site.region(), Optional.empty())));
  }

  // Sending orders

  private <T> void orderNodes(
      Site site,
      String name,
      Object subject,
      Function<LinkPauseHandler, CompletableFuture<Outcome<T>>> request) {
    scheduler.trace("operator: " + name + " " + subject);
    scheduler.count(name);
    site.openNodes()
        .forEach(
            node ->
                call(node, () -> node.ifOpen(() -> request.apply(node.links())), outcome -> {}));
  }

  <T> void order(
      String name,
      Object subject,
      Function<Controller.Parts, CompletableFuture<Outcome<T>>> request) {
    order(name, subject, request, done -> {});
  }

  private <T> void order(
      String name,
      Object subject,
      Function<Controller.Parts, CompletableFuture<Outcome<T>>> request,
      Consumer<T> onDone) {
    world.findLeader().ifPresent(leader -> order(leader, name, subject, request, onDone));
  }

  private <T> void order(
      Controller controller,
      String name,
      Object subject,
      Function<Controller.Parts, CompletableFuture<Outcome<T>>> request,
      Consumer<T> onDone) {
    call(
        controller,
        () -> request.apply(controller.parts()),
        outcome -> {
          scheduler.trace(
              "operator: "
                  + name
                  + " "
                  + subject
                  + ": "
                  + outcome.fold(done -> "done", Refusal::message));
          if (outcome instanceof Outcome.Done<T> done) {
            scheduler.count(name);
            onDone.accept(done.value());
          }
        });
  }
}
