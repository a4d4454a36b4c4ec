package dev.isochrone.zone.admin.grpc;

import static dev.isochrone.model.access.Action.SCHEMA;
import static dev.isochrone.server.access.Demand.toChange;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.TextFormat;
import dev.isochrone.api.internal.v1.AddColumnRequest;
import dev.isochrone.api.internal.v1.CreateDomainRequest;
import dev.isochrone.api.internal.v1.CreateTableRequest;
import dev.isochrone.api.internal.v1.DirectoriesGrpc;
import dev.isochrone.api.internal.v1.DropDomainRequest;
import dev.isochrone.api.internal.v1.DropTableRequest;
import dev.isochrone.api.v1.CreateDomainAnswer;
import dev.isochrone.api.v1.DropDomainAnswer;
import dev.isochrone.api.v1.DropTableAnswer;
import dev.isochrone.api.v1.ListDroppedTablesAnswer;
import dev.isochrone.api.v1.ListDroppedTablesRequest;
import dev.isochrone.api.v1.TableAnswer;
import dev.isochrone.api.v1.TableAttributes;
import dev.isochrone.api.v1.TablesGrpc;
import dev.isochrone.api.v1.UndropAnswer;
import dev.isochrone.api.v1.UndropRowsRequest;
import dev.isochrone.api.v1.UndropTableRequest;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.access.Action;
import dev.isochrone.model.refusal.Checks;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.server.Services;
import dev.isochrone.server.access.Caller;
import dev.isochrone.server.access.Demand;
import dev.isochrone.server.directory.Relays;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.cluster.TableWire;
import dev.isochrone.zone.feature.NodeFeature;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.grpc.Permissions;
import dev.isochrone.zone.grpc.Relay;
import dev.isochrone.zone.grpc.RowDemands;
import dev.isochrone.zone.security.grpc.AccessInterceptor;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * The service {@code isochrone.v1.Tables}. It passes changes of tables and residency domains on to
 * the controllers. The controllers can't read SQL's definitions, so this node itself runs the
 * undrops of SQL's objects, rows and columns.
 */
public record TablesFeature(NodeParts node, DefinedUndrops undrops) implements NodeFeature {
  private static final String WITHOUT_CONTROLLERS =
      "this cluster has no controllers; its tables and domains are defined in the cluster file of its nodes";

  /** How long a list of dropped tables waits for the controllers to say how long each is kept. */
  private static final long ENDS_WAIT_MILLIS = 1_000;

  /**
   * Declares the rights that each method needs. In the lambdas, {@code q} is the request, and
   * {@code rows} finds the table to which the demand applies. The further arguments of {@code
   * toChange} describe the request.
   */
  @Override
  public void declare(Permissions permissions) {
    // Only administrators may create a table that has SQL's attributes, or a restored copy that
    // another table's subjects also cover (`subjectsOf` names that table). Any other table needs
    // SCHEMA.
    permissions.declare(
        TablesGrpc.getCreateTableMethod(),
        (rows, q) ->
            isOfSql(q.getTable().getAttributes())
                ? toChange(Action.ADMIN, q.getTable().getName(), "definition")
                : q.getSubjectsOf() == 0
                    ? toChange(SCHEMA).on(rows.newTable(q.getTable()))
                    : toChange(
                        Action.ADMIN, q.getTable().getName(), "subjects of", q.getSubjectsOf()));
    permissions.declare(
        TablesGrpc.getAddColumnMethod(),
        (rows, q) ->
            toChange(SCHEMA, q.getColumn().getName())
                .on(rows.tableIfCurrent(q.getTable(), q.getTableId())));
    permissions.declare(
        TablesGrpc.getSetAttributesMethod(),
        (rows, q) ->
            isOfSql(q.getAttributes())
                ? toChange(Action.ADMIN, q.getTable(), "definition")
                : toChange(
                        SCHEMA,
                        TextFormat.printer()
                            .emittingSingleLine(true)
                            .printToString(q.getAttributes())
                            .strip())
                    .on(rows.tableIfCurrent(q.getTable(), q.getTableId())));
    permissions.declare(
        TablesGrpc.getDropTableMethod(),
        (rows, q) ->
            toChange(SCHEMA, Permissions.flag(q.getPurge(), "purge"))
                .on(rows.tableOrDropped(q.getTable(), q.getTableId())));
    permissions.declare(
        TablesGrpc.getUndropTableMethod(),
        (rows, q) -> toChange(SCHEMA).on(rows.tableOrDropped(q.getTable(), q.getTableId())));
    permissions.declare(
        TablesGrpc.getUndropRowsMethod(),
        (rows, q) ->
            toChange(
                    SCHEMA,
                    "as of",
                    q.getAsOfHlc(),
                    Permissions.flag(q.getCascade(), "cascade"),
                    Permissions.flag(q.getSkipConflicts(), "skip-conflicts"))
                .on(rows.table(q.getTableId())));
    permissions.declare(
        TablesGrpc.getUndropColumnMethod(),
        (rows, q) -> toChange(SCHEMA, q.getColumn()).on(rows.table(q.getTableId())));
    permissions.declare(
        TablesGrpc.getGatherRowsMethod(),
        (rows, q) -> toChange(SCHEMA).on(rows.table(q.getTableId())));
    permissions.filtered(
        TablesGrpc.getListDroppedTablesMethod(), Demand.KNOWN_CALLER, TablesFeature::visible);
    permissions.needs(
        TablesGrpc.getCreateDomainMethod(),
        q -> toChange(SCHEMA, q.getDomain().getName(), q.getDomain().getRegionList()));
    permissions.needs(TablesGrpc.getDropDomainMethod(), q -> toChange(SCHEMA, q.getDomain()));
  }

  @Override
  public void serve(Services clients, Services servers) {
    String cluster = node.cluster().hex();
    Relay relay = node.relay(clients, WITHOUT_CONTROLLERS);
    relay.translate(
        TablesGrpc.getCreateTableMethod(),
        DirectoriesGrpc.getCreateTableMethod(),
        this::createTable,
        answer -> TableAnswer.newBuilder().setTable(answer.getTable()).build());
    relay.forward(
        TablesGrpc.getSetAttributesMethod(), request -> checkWindow(request.getAttributes()));
    relay.translate(
        TablesGrpc.getAddColumnMethod(),
        DirectoriesGrpc.getAddColumnMethod(),
        request ->
            AddColumnRequest.newBuilder()
                .setClusterId(cluster)
                .setTable(request.getTable())
                .setTableId(request.getTableId())
                .setColumn(request.getColumn())
                .build(),
        answer -> TableAnswer.newBuilder().setTable(answer.getTable()).build());
    relay.translate(
        TablesGrpc.getDropTableMethod(),
        DirectoriesGrpc.getDropTableMethod(),
        request ->
            DropTableRequest.newBuilder()
                .setClusterId(cluster)
                .setTable(request.getTable())
                .setTableId(request.getTableId())
                .setPurge(request.getPurge())
                .build(),
        done -> DropTableAnswer.getDefaultInstance());
    serveUndrops(clients);
    relay.translate(
        TablesGrpc.getCreateDomainMethod(),
        DirectoriesGrpc.getCreateDomainMethod(),
        request ->
            CreateDomainRequest.newBuilder()
                .setClusterId(cluster)
                .setDomain(request.getDomain())
                .build(),
        done -> CreateDomainAnswer.getDefaultInstance());
    relay.translate(
        TablesGrpc.getDropDomainMethod(),
        DirectoriesGrpc.getDropDomainMethod(),
        request ->
            DropDomainRequest.newBuilder()
                .setClusterId(cluster)
                .setDomain(request.getDomain())
                .build(),
        done -> DropDomainAnswer.getDefaultInstance());
  }

  private void serveUndrops(Services clients) {
    Function<List<String>, UndropAnswer> toAnswer =
        notes -> UndropAnswer.newBuilder().addAllNote(notes).build();
    clients.add(TablesGrpc.getListDroppedTablesMethod(), this::listDropped, answer -> answer);
    clients.add(TablesGrpc.getUndropTableMethod(), this::undrop, answer -> answer);
    clients.add(TablesGrpc.getUndropRowsMethod(), this::undropRows, toAnswer);
    clients.add(
        TablesGrpc.getUndropColumnMethod(),
        request ->
            undrops.undropColumn(
                AccessInterceptor.CALLER.get(), request.getTableId(), request.getColumn()),
        toAnswer);
    clients.add(
        TablesGrpc.getGatherRowsMethod(),
        request -> undrops.gatherRows(AccessInterceptor.CALLER.get(), request.getTableId()),
        toAnswer);
  }

  private CompletableFuture<Outcome<List<String>>> undropRows(UndropRowsRequest request)
      throws RefusedException {
    FieldPath.of("as_of_hlc").require(request.getAsOfHlc() > 0, "must be a moment");
    return undrops.undropRows(
        AccessInterceptor.CALLER.get(),
        request.getTableId(),
        new HlcTimestamp(request.getAsOfHlc()),
        request.getCascade(),
        request.getSkipConflicts());
  }

  /** Undrops a table: here if it is an object of SQL, and otherwise at the controllers. */
  private CompletableFuture<Outcome<TableAnswer>> undrop(UndropTableRequest request)
      throws RefusedException {
    TableName name = FieldPath.of("table").construct(() -> TableName.parse(request.getTable()));
    Optional<TableSpec> kept =
        undrops.find(request.getTableId()).filter(table -> table.undropped().name().equals(name));
    if (kept.isEmpty()) {
      return node.controllers()
          .callLeader(
              Relays.methodFor(TablesGrpc.getUndropTableMethod()),
              Relays.wrap(node.cluster(), request),
              WITHOUT_CONTROLLERS);
    }
    return undrops
        .run(AccessInterceptor.CALLER.get(), kept.get())
        .thenApply(outcome -> outcome.map(notes -> undropped(kept.get(), notes)));
  }

  /**
   * Builds the answer with the undropped table. It looks by id and then by name, because a
   * materialized view returns as a new table.
   */
  private TableAnswer undropped(TableSpec kept, List<String> notes) {
    Directory directory = node.directory().get();
    TableSpec table =
        directory
            .table(kept.id())
            .filter(found -> found.dropped().isEmpty())
            .or(() -> directory.table(kept.undropped().name()))
            .orElse(kept.undropped());
    return TableAnswer.newBuilder().setTable(TableWire.toProto(table)).addAllNote(notes).build();
  }

  /**
   * Lists the dropped tables from this node's directory. Only the times until which they are kept,
   * their "ends", need a controller. If none answers in time, the list has no ends.
   */
  private CompletableFuture<Outcome<ListDroppedTablesAnswer>> listDropped(
      ListDroppedTablesRequest request) {
    var list =
        ListDroppedTablesAnswer.newBuilder()
            .addAllTable(
                node.directory().get().tables().values().stream()
                    .filter(table -> table.dropped().isPresent())
                    .map(TableWire::toProto)
                    .toList())
            .build();
    if (!request.getWithEnds() || list.getTableCount() == 0) {
      return completedFuture(Outcome.done(list));
    }
    return node.controllers()
        .callLeader(
            Relays.methodFor(TablesGrpc.getListDroppedTablesMethod()),
            Relays.wrap(node.cluster(), request),
            WITHOUT_CONTROLLERS)
        .thenApply(answer ->
            answer.fold(ends -> list.toBuilder().mergeFrom(ends).build(), refusal -> list))
        .completeOnTimeout(list, ENDS_WAIT_MILLIS, TimeUnit.MILLISECONDS)
        .thenApply(Outcome::done);
  }

  /** The list without the tables that the caller may not see, and without their ends. */
  private static ListDroppedTablesAnswer visible(
      ListDroppedTablesAnswer answer, Caller caller, RowDemands rows) {
    var visible = ListDroppedTablesAnswer.newBuilder();
    for (var table : answer.getTableList()) {
      if (caller.meets(
          Demand.toSee(rows.tableOrDropped(table.getDropped().getName(), table.getId())))) {
        visible.addTable(table);
        if (answer.containsKeptUntilMillis(table.getId())) {
          visible.putKeptUntilMillis(
              table.getId(), answer.getKeptUntilMillisOrThrow(table.getId()));
        }
      }
    }
    return visible.build();
  }

  private CreateTableRequest createTable(dev.isochrone.api.v1.CreateTableRequest request)
      throws RefusedException {
    Checks.require(checkWindow(request.getTable().getAttributes()));
    return CreateTableRequest.newBuilder()
        .setClusterId(node.cluster().hex())
        .setRequest(request.getRequest())
        .setTable(request.getTable())
        .setSubjectsOf(request.getSubjectsOf())
        .setKnownTable(node.directory().get().lastTableId())
        .build();
  }

  private Optional<Refusal> checkWindow(TableAttributes attributes) {
    return node.config()
        .retention()
        .checkHistory(Duration.ofSeconds(attributes.getHistorySeconds()));
  }

  /**
   * Whether the attributes are those of a table of SQL. Only administrators may set them, because a
   * definition or an ancestry can name any other table.
   */
  private static boolean isOfSql(TableAttributes attributes) {
    return attributes.hasLinks()
        || attributes.hasAncestry()
        || !attributes.getDefinition().isEmpty();
  }
}
