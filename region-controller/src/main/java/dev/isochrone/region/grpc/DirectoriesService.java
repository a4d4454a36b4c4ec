package dev.isochrone.region.grpc;

import static dev.isochrone.server.FutureOutcomes.done;
import static dev.isochrone.server.FutureOutcomes.refused;

import com.google.common.collect.Maps;
import dev.isochrone.api.internal.v1.AddColumnRequest;
import dev.isochrone.api.internal.v1.ChangeAnswer;
import dev.isochrone.api.internal.v1.ConfirmVersionAnswer;
import dev.isochrone.api.internal.v1.CreateTableRequest;
import dev.isochrone.api.internal.v1.DirectoriesGrpc;
import dev.isochrone.api.internal.v1.FetchAnswer;
import dev.isochrone.api.internal.v1.FetchRequest;
import dev.isochrone.api.internal.v1.InitAnswer;
import dev.isochrone.api.internal.v1.JoinAnswer;
import dev.isochrone.api.internal.v1.MirrorAnswer;
import dev.isochrone.api.internal.v1.MirrorRequest;
import dev.isochrone.api.internal.v1.ReadableFormatsAnswer;
import dev.isochrone.api.internal.v1.TableAnswer;
import dev.isochrone.api.v1.ListDroppedTablesAnswer;
import dev.isochrone.api.v1.RegionsGrpc;
import dev.isochrone.api.v1.SetAttributesRequest;
import dev.isochrone.api.v1.TablesGrpc;
import dev.isochrone.api.v1.UndropTableRequest;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.FormatLevel;
import dev.isochrone.model.LastResult;
import dev.isochrone.model.backup.TableSet;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.Column;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableName;
import dev.isochrone.region.core.ControlPlane;
import dev.isochrone.region.core.DirectoryWaits;
import dev.isochrone.region.core.grpc.ClusterIds;
import dev.isochrone.region.departures.RegionRemover;
import dev.isochrone.region.directory.DirectoryVersion;
import dev.isochrone.region.directory.DirectoryView;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.format.GlobalStateCodec;
import dev.isochrone.region.nodes.RegionNodes;
import dev.isochrone.region.tables.DropWindows;
import dev.isochrone.region.tables.DroppedTables;
import dev.isochrone.region.tables.TableCommand;
import dev.isochrone.server.Services;
import dev.isochrone.server.directory.FetchedDirectory;
import dev.isochrone.server.directory.Relays;
import dev.isochrone.server.directory.SentDirectories;
import dev.isochrone.wire.EndpointWire;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.wire.cluster.DirectoryVotes;
import dev.isochrone.wire.cluster.RemovalWire;
import dev.isochrone.wire.cluster.Stall;
import dev.isochrone.wire.cluster.TableWire;
import dev.isochrone.wire.grpc.Channels;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The controller's end of the gRPC service {@code isochrone.internal.v1.Directories}. Nodes fetch
 * the directory here, and pass on changes of tables, domains and regions. Other controllers submit
 * commands, and fetch copies of the global directory. The work is delegated to {@link ControlPlane}
 * and the classes of the features.
 *
 * <p>The controllers keep two directories, each with its own version: the <b>global</b> one for the
 * whole cluster, and one for their region. A node gets a <b>view</b> of both. It also gets both
 * <b>states</b>, the directories in the controllers' own encoding, so that a restore of the
 * controllers can read them back from the nodes.
 */
public final class DirectoriesService {

  private static final GlobalStateCodec STATES = new GlobalStateCodec();

  private final ControlPlane controlPlane;
  private final DirectoryWaits waits;
  private final ControllerPeerService peers;
  private final NodeRequests nodes;
  private final UpgradeRequests upgrades;
  private final RegionRemover remover;
  private final Function<DirectoryView, FetchedDirectory> copies;

  /** Remembers recent answers, so that a caller gets only what has changed since its last one. */
  private final SentDirectories sent = new SentDirectories();

  /**
   * Creates the service.
   *
   * @param channels connections to other servers
   * @param certificateExpires when this controller's certificate expires; empty without TLS
   * @param votes the voters of both directories, which nodes show in their status
   * @param stalls the stalled work of all controllers, which nodes show in their status
   */
  public DirectoriesService(
      ControlPlane controlPlane,
      RegionNodes nodes,
      DirectoryWaits waits,
      ControllerPeerService peers,
      RegionRemover remover,
      Channels channels,
      Supplier<Optional<Instant>> certificateExpires,
      Supplier<List<DirectoryVotes>> votes,
      Supplier<List<Stall>> stalls) {
    this.controlPlane = controlPlane;
    this.copies = new LastResult<>(view -> DirectoriesWire.toCopy(view, controlPlane.region()));
    this.waits = waits;
    this.peers = peers;
    this.remover = remover;
    this.nodes = new NodeRequests(controlPlane, nodes, certificateExpires, votes, stalls);
    this.upgrades = new UpgradeRequests(controlPlane, channels);
  }

  /** Adds the methods to the port for servers. */
  public void serve(Services services) {
    services.add(
        DirectoriesGrpc.getInitMethod(),
        request -> controlPlane.init(DirectoriesWire.clusterInit(request)),
        id -> InitAnswer.newBuilder().setClusterId(id.hex()).build());
    services.add(
        DirectoriesGrpc.getJoinMethod(),
        request ->
            controlPlane.join(
                ClusterIds.read(request.getClusterId()),
                DirectoriesWire.spec(request.getRegion(), FieldPath.of("region"))),
        origin -> JoinAnswer.newBuilder().setOrigin(origin.number()).build());
    Relays.serve(
        services,
        RegionsGrpc.getRemoveRegionMethod(),
        (cluster, request) ->
            remover.remove(cluster, RemovalWire.fromProto(request).orThrow(), request.getDryRun()),
        RemovalWire::toProto);
    Relays.serve(
        services,
        RegionsGrpc.getListRemovalsMethod(),
        (cluster, request) -> remover.pending(cluster),
        RemovalWire::toProto);
    nodes.serve(services);
    serveTables(services);
    services.add(DirectoriesGrpc.getFetchMethod(), this::fetch, answer -> answer);
    services.add(
        DirectoriesGrpc.getReadableFormatsMethod(),
        request -> done(FormatLevel.NEWEST),
        level -> ReadableFormatsAnswer.newBuilder().setNewestFormatLevel(level).build());
    services.add(
        DirectoriesGrpc.getFinalizeUpgradeMethod(),
        request -> upgrades.finalizeUpgrade(ClusterIds.read(request.getClusterId()), request),
        answer -> answer);
    services.add(DirectoriesGrpc.getMirrorMethod(), this::mirror, answer -> answer);
    services.add(
        DirectoriesGrpc.getSubmitMethod(),
        request -> controlPlane.submit(DirectoriesWire.fromSubmitRequest(request)),
        DirectoriesService::toAnswer);
    services.add(
        DirectoriesGrpc.getConfirmVersionMethod(),
        request ->
            controlPlane.confirm(
                ClusterIds.read(request.getClusterId()),
                new DirectoryVersion(request.getKnownGlobal(), request.getKnownTable())),
        state -> ConfirmVersionAnswer.getDefaultInstance());
    peers.serve(services);
  }

  private void serveTables(Services services) {
    services.add(DirectoriesGrpc.getCreateTableMethod(), this::createTable, answer -> answer);
    services.add(DirectoriesGrpc.getAddColumnMethod(), this::addColumn, answer -> answer);
    Relays.serve(
        services,
        TablesGrpc.getSetAttributesMethod(),
        this::setAttributes,
        DirectoriesService::toPublic);
    services.add(
        DirectoriesGrpc.getDropTableMethod(),
        request ->
            controlPlane.change(
                ClusterIds.read(request.getClusterId()),
                new DroppedTables(controlPlane.global())
                    .drop(
                        parseTableName(request.getTable()),
                        request.getTableId(),
                        request.getPurge(),
                        HlcTimestamp.of(PhysicalClock.system().millis(), 0))),
        DirectoriesService::toAnswer);
    Relays.serve(
        services, TablesGrpc.getUndropTableMethod(), this::undrop, DirectoriesService::toPublic);
    Relays.serve(
        services,
        TablesGrpc.getListDroppedTablesMethod(),
        (cluster, request) ->
            CompletableFuture.completedFuture(controlPlane.view(Optional.of(cluster))),
        view -> endsOfKeptTables());
    services.add(
        DirectoriesGrpc.getCreateDomainMethod(),
        request ->
            controlPlane.change(
                ClusterIds.read(request.getClusterId()),
                new TableCommand.CreateDomain(DirectoriesWire.domain(request.getDomain()))),
        DirectoriesService::toAnswer);
    services.add(
        DirectoriesGrpc.getDropDomainMethod(),
        request ->
            controlPlane.change(
                ClusterIds.read(request.getClusterId()),
                new TableCommand.DropDomain(
                    FieldPath.of("domain").construct(() -> new DomainName(request.getDomain())))),
        DirectoriesService::toAnswer);
  }

  /**
   * Answers a node's request for the directory. A refusal is returned at once. Otherwise the
   * request may wait for a newer directory than the node has, and is then checked again.
   *
   * <p>The request also tells this controller what it may have lost. {@code known} has the node's
   * global version and its greatest table id, and the fetch is refused if the controller's
   * directory is older. If the controller has no directory at all, {@code hearCopy} remembers the
   * node as one that has a copy.
   */
  private CompletableFuture<Outcome<FetchAnswer>> fetch(FetchRequest request)
      throws RefusedException {
    Optional<ClusterId> cluster = ClusterIds.readOptional(request.getClusterId());
    DirectoryVersion known =
        new DirectoryVersion(request.getKnownGlobal(), request.getKnownTable());
    if (cluster.isPresent() && request.hasNode()) {
      controlPlane.hearCopy(
          cluster.get(), EndpointWire.read(request.getNode(), FieldPath.of("node")));
    }
    if (controlPlane.fetch(cluster, known) instanceof Outcome.Refused<DirectoryView> first) {
      return refused(first.refusal());
    }
    return awaitNewer(request)
        .thenApply(_ -> controlPlane.fetch(cluster, known).map(view -> answer(view, request)));
  }

  /**
   * Answers with the versions alone if the node has this directory, and needs nothing else. A node
   * that lacks the controllers' encoded states gets the full answer, if there are states to send.
   */
  private FetchAnswer answer(DirectoryView view, FetchRequest request) {
    boolean isKnown =
        request.getKnownGlobal() == view.globalVersion()
            && request.getKnownRegion() == view.regionVersion();
    return isKnown && (!request.getLacksState() || copies.apply(view).states().global().isEmpty())
        ? DirectoriesWire.current(view, controlPlane.region())
        : sent.answer(copies.apply(view), request);
  }

  private CompletableFuture<Void> awaitNewer(FetchRequest request) {
    return request.getLacksState()
        ? CompletableFuture.completedFuture(null)
        : waits.await(
            new DirectoryWaits.Versions(request.getKnownGlobal(), request.getKnownRegion()),
            Duration.ofMillis(Integer.toUnsignedLong(request.getWaitMillis())));
  }

  private CompletableFuture<Outcome<TableAnswer>> createTable(CreateTableRequest request)
      throws RefusedException {
    TableCommand.CreateTable create =
        DirectoriesWire.createTable(
            request.getRequest(),
            request.getTable(),
            request.getSubjectsOf(),
            controlPlane.global());
    ClusterId cluster = ClusterIds.read(request.getClusterId());
    return tableAfter(
        controlPlane.createTable(cluster, create, request.getKnownTable()),
        create.definition().name());
  }

  private CompletableFuture<Outcome<TableAnswer>> addColumn(AddColumnRequest request)
      throws RefusedException {
    TableName name = parseTableName(request.getTable());
    ClusterId cluster = ClusterIds.read(request.getClusterId());
    Column column = TableWire.column(request.getColumn(), FieldPath.of("column"));
    return tableAfter(
        controlPlane.change(
            cluster, new TableCommand.AddColumn(name, request.getTableId(), column)),
        name);
  }

  private CompletableFuture<Outcome<TableAnswer>> setAttributes(
      ClusterId cluster, SetAttributesRequest request) throws RefusedException {
    TableName name = parseTableName(request.getTable());
    return tableAfter(
        controlPlane.withConfirmed(
            cluster,
            state ->
                FieldPath.toOutcome(() -> DirectoriesWire.setAttributes(name, request, state))
                    .fold(
                        command -> controlPlane.change(cluster, command),
                        refusal -> refused(refusal))),
        name);
  }

  private CompletableFuture<Outcome<TableAnswer>> undrop(
      ClusterId cluster, UndropTableRequest request) throws RefusedException {
    TableName name = parseTableName(request.getTable());
    return tableAfter(
        controlPlane.change(cluster, new TableCommand.UndropTable(name, request.getTableId())),
        name);
  }

  private ListDroppedTablesAnswer endsOfKeptTables() {
    return ListDroppedTablesAnswer.newBuilder()
        .putAllKeptUntilMillis(
            Maps.transformValues(
                new DropWindows(controlPlane.global()).ends(), Instant::toEpochMilli))
        .build();
  }

  private static dev.isochrone.api.v1.TableAnswer toPublic(TableAnswer answer) {
    return dev.isochrone.api.v1.TableAnswer.newBuilder().setTable(answer.getTable()).build();
  }

  /**
   * Answers with the table as it is after a change. If the command was a repetition, the table may
   * have been dropped meanwhile.
   */
  private static CompletableFuture<Outcome<TableAnswer>> tableAfter(
      CompletableFuture<Outcome<GlobalDirectoryState>> change, TableName name) {
    return change.thenApply(outcome -> outcome.flatMap(state -> toTableAnswer(state, name)));
  }

  private static Outcome<TableAnswer> toTableAnswer(GlobalDirectoryState state, TableName name) {
    var table = state.tables().get(name);
    return table == null
        ? Outcome.refused(
            Refusal.of(
                RefusalCode.NO_SUCH_TABLE,
                "the command was applied before, and " + name + " has been dropped since"))
        : Outcome.done(
            TableAnswer.newBuilder()
                .setTable(TableWire.toProto(table))
                .setGlobalVersion(state.version())
                .build());
  }

  /**
   * Sends another controller the global directory, unless it has this version. The directory has
   * three parts: its tables, its <b>annex</b> (moved homes, the access policy and subjects, which
   * are large and seldom change), and the rest, its <b>core</b>. If the caller names the checksums
   * of its tables and its annex, it gets only the changes of the tables, and the annex only if that
   * differs.
   */
  private CompletableFuture<Outcome<MirrorAnswer>> mirror(MirrorRequest request) {
    Duration wait = Duration.ofMillis(Integer.toUnsignedLong(request.getWaitMillis()));
    return waits
        .awaitGlobalAfter(request.getKnownVersion(), wait)
        .thenApply(_ -> {
          GlobalDirectoryState state = controlPlane.global();
          MirrorAnswer.Builder answer = MirrorAnswer.newBuilder().setVersion(state.version());
          if (state.version() != request.getKnownVersion()) {
            if (request.hasKnownTables()) {
              answer.setTables(
                  sent.changes(
                      state.tableSet(), request.getKnownTables(), request.getKnownVersion()));
              answer.setSameAnnex(
                  request.getKnownAnnex() == DirectoriesWire.checksumOfAnnex(state));
              // The tables travel as changes, so the encoded state leaves them out in both cases.
              // The core also leaves out the annex.
              state = answer.getSameAnnex() ? state.core() : state.with(TableSet.NONE);
            }
            answer.setState(ProtoBytes.toProto(STATES.encode(state)));
          }
          return Outcome.done(answer.build());
        });
  }

  private static ChangeAnswer toAnswer(GlobalDirectoryState state) {
    return ChangeAnswer.newBuilder().setGlobalVersion(state.version()).build();
  }

  private static TableName parseTableName(String text) throws RefusedException {
    return FieldPath.of("table").construct(() -> TableName.parse(text));
  }
}
