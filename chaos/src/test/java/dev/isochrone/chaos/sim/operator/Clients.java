package dev.isochrone.chaos.sim.operator;

import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.request.AnswerHeader;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.ReadRequest;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.request.RowWrite;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.request.WriteRequest;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Home;
import dev.isochrone.placement.RowPlace;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.store.record.Cursor;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Clients that read a row strongly, and then mostly replace or delete it. Each request takes the
 * directory of a random node, and is not repeated.
 */
final class Clients extends Server {
  private static final int CLIENTS = 4;
  private static final int RECENT_ROWS = 8;
  private static final long THINK_MILLIS_MAX = 300;
  private static final Duration REQUEST_MAX = Duration.ofSeconds(2);

  private final List<Row> rows;
  private int writes;
  private boolean isStopped;

  Clients(World world) {
    super(world, new NodeId("clients"));
    this.rows = world.history().rows();
  }

  @Override
  void onStart() {
    for (int i = 0; i < CLIENTS; i++) {
      next();
    }
  }

  /** Stops new requests. */
  void stop() {
    isStopped = true;
  }

  /** A client does not wait for answers, so a paused node does not block it. */
  private void next() {
    if (!isStopped) {
      after(scheduler.between(1, THINK_MILLIS_MAX), this::next);
      world
          .anyOf(world.sites().stream().flatMap(site -> site.openNodes().stream()).toList())
          .map(Node::directory)
          .ifPresent(
              directory -> {
                Row row = chooseRow();
                if (world.play() == Play.DOMAINS) {
                  readNearby(row);
                }
                read(
                    directory,
                    row,
                    outcome -> {
                      if (outcome instanceof Outcome.Done<ReadAnswer> done
                          && scheduler.chance(70)) {
                        replace(
                            directory,
                            row,
                            done.value(),
                            scheduler.chance(25) ? WriteConcern.ALL : WriteConcern.HOME,
                            written -> {});
                      }
                    });
              });
    }
  }

  private Row chooseRow() {
    if (rows.isEmpty() || scheduler.chance(8)) {
      return addRow(scheduler.random().nextInt(Row.GROUPS));
    }
    return scheduler.oneOf(
        rows.subList(
            scheduler.chance(75) ? Math.max(0, rows.size() - RECENT_ROWS) : 0, rows.size()));
  }

  Row addRow(int group) {
    rows.add(new Row(Row.TABLE, group, rows.size()));
    return rows.get(rows.size() - 1);
  }

  /** Reads a row strongly. */
  void read(Directory directory, Row row, Consumer<Outcome<ReadAnswer>> onOutcome) {
    this.<ReadAnswer>send(
        directory,
        row,
        (gateway, header) ->
            gateway.read(
                new ReadRequest(
                    header, Row.TABLE, new KeyForm.Typed(row.key()), Consistency.STRONG),
                deadline()),
        ReadAnswer::header,
        (read, answer) -> {
          scheduler.count("strong reads");
          row.reads().add(new Row.Read(answer, row.lineage(read.document())));
        },
        onOutcome);
  }

  /** Asks any node for its own copy. */
  private void readNearby(Row row) {
    Node node =
        scheduler.oneOf(world.sites().stream().flatMap(site -> site.openNodes().stream()).toList());
    RequestHeader header =
        new RequestHeader("r-1", Optional.empty(), /* noForward= */ true, Optional.empty());
    ReadRequest request =
        new ReadRequest(header, Row.TABLE, new KeyForm.Typed(row.key()), Consistency.EVENTUAL);
    long began = scheduler.millis();
    this.<ReadAnswer>call(
        node,
        () -> node.ifOpen(() -> node.gateway().read(request, deadline())),
        outcome ->
            outcome
                .toOptional()
                .ifPresent(
                    answer ->
                        answer
                            .header()
                            .staleness()
                            .ifPresent(
                                age -> {
                                  scheduler.count("nearby reads");
                                  row.nearbyReads()
                                      .add(
                                          new Row.NearbyRead(
                                              node,
                                              began - age.toMillis(),
                                              row.lineage(answer.document())));
                                })));
  }

  /** Writes a row, unless it has changed since the read or may have been deleted. */
  void replace(
      Directory directory,
      Row row,
      ReadAnswer read,
      WriteConcern concern,
      Consumer<Outcome<WriteAnswer>> onOutcome) {
    if (row.deletions().findAny().isPresent()) {
      return;
    }
    Optional<Write> previous = read.document().map(row::writeOf);
    Write write =
        new Write(
            ++writes,
            previous,
            previous.isPresent() && !isStopped && row.mayBeDeleted() && scheduler.chance(8),
            concern,
            row.place(directory).home());
    Condition condition = Condition.on(previous.flatMap(any -> read.header().version()));
    row.writes().add(write);
    this.<WriteAnswer>send(
        directory,
        row,
        (gateway, header) ->
            gateway.write(
                new WriteRequest(
                        header,
                        Row.TABLE,
                        List.of(
                            new RowWrite(
                                new KeyForm.Typed(row.key()), write.document(), condition)))
                    .withConcern(concern),
                deadline()),
        WriteAnswer::header,
        (written, answer) -> {
          scheduler.count("acknowledged writes");
          write.acknowledge(answer);
        },
        outcome -> {
          if (outcome instanceof Outcome.Refused<WriteAnswer> refused
              && refused.refusal().kind() != RefusalKind.UNKNOWN) {
            write.refuse();
          }
          onOutcome.accept(outcome);
        });
  }

  /** Sends a request to the leader of a row's partition. */
  <T> void send(
      Directory directory,
      Row row,
      BiFunction<Gateway, RequestHeader, CompletableFuture<Outcome<T>>> request,
      Function<T, AnswerHeader> headerOf,
      BiConsumer<T, History.Answer> onAnswer,
      Consumer<Outcome<T>> onOutcome) {
    if (directory.table(row.table()).isEmpty()) {
      return;
    }
    RowPlace place = row.place(directory);
    Home home = place.home();
    int partition = directory.region(home.region()).orElseThrow().layout().owner(place.slot()).id();
    Site site = world.site(home.region());
    Optional<Node> leader =
        site.findLeader(partition).filter(node -> site.admitsClients(node, partition));
    if (leader.isEmpty()) {
      onOutcome.accept(
          Outcome.refused(
              Refusal.of(
                  RefusalCode.NO_LEADER, home.region() + "/" + partition + " has no leader")));
      return;
    }
    Node node = leader.get();
    RequestHeader header =
        new RequestHeader(
            "r-1",
            Optional.empty(),
            /* noForward= */ true,
            Optional.of(
                new RequestHeader.RoutedBy(place.key().tableId(), home.ruleVersion(), home.epoch())
                    .followingMoves()));
    long began = scheduler.millis();
    int heardOf = heardOf(node, partition);
    this.<T>call(
        node,
        () -> node.ifOpen(() -> request.apply(node.gateway(), header)),
        outcome -> {
          if (outcome instanceof Outcome.Done<T> done) {
            AnswerHeader answer = headerOf.apply(done.value());
            onAnswer.accept(
                done.value(),
                new History.Answer(
                    node,
                    answer.home().epoch(),
                    answer.version(),
                    heardOf,
                    began,
                    scheduler.millis()));
          }
          onOutcome.accept(outcome);
        });
  }

  private static int heardOf(Node node, int partition) {
    PartitionMetadata.Parts parts =
        node.replicas().find(partition).orElseThrow().metadata().parts();
    return parts.cursors().values().stream()
        .mapToInt(Cursor::heardFreeze)
        .reduce(
            Math.max(
                parts.freeze().homeVersion(), node.directory().overrides().versions().current()),
            Math::max);
  }

  TimeLimit deadline() {
    return TimeLimit.in(REQUEST_MAX, scheduler::nanos);
  }
}
