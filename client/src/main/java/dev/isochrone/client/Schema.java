package dev.isochrone.client;

import com.google.common.collect.Maps;
import dev.isochrone.api.v1.AddColumnRequest;
import dev.isochrone.api.v1.CreateDomainRequest;
import dev.isochrone.api.v1.CreateTableRequest;
import dev.isochrone.api.v1.DropDomainRequest;
import dev.isochrone.api.v1.DropTableRequest;
import dev.isochrone.api.v1.FollowingGrpc;
import dev.isochrone.api.v1.GatherRowsRequest;
import dev.isochrone.api.v1.ListDroppedTablesRequest;
import dev.isochrone.api.v1.SetAttributesRequest;
import dev.isochrone.api.v1.SetFollowUsersRequest;
import dev.isochrone.api.v1.TableAnswer;
import dev.isochrone.api.v1.TablesGrpc;
import dev.isochrone.api.v1.UndropAnswer;
import dev.isochrone.api.v1.UndropColumnRequest;
import dev.isochrone.api.v1.UndropRowsRequest;
import dev.isochrone.api.v1.UndropTableRequest;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.Ancestry;
import dev.isochrone.model.table.Column;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.Dropped;
import dev.isochrone.model.table.FollowUsers;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.cluster.DirectoryWire;
import dev.isochrone.wire.cluster.FollowUsersWire;
import dev.isochrone.wire.cluster.TableAttributesWire;
import dev.isochrone.wire.cluster.TableWire;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Creates, changes and drops tables and residency domains. The cluster's controllers apply each
 * change once, even if it is sent several times. A call blocks for at most the configured timeout.
 * When it returns, the change is committed; nodes learn of it shortly afterwards: see {@link
 * #awaitPropagation}.
 *
 * <p>Thread-safe.
 */
public final class Schema {

  /** How long to wait for the calls that write many rows of a table, such as {@code undropRows}. */
  private static final Duration BACKFILL_WAIT = Duration.ofHours(1);

  private final IsochroneClient client;

  Schema(IsochroneClient client) {
    this.client = client;
  }

  /**
   * Creates a table.
   *
   * @param table its id and versions are ignored. With {@link TableAttributes#NONE} it gets the
   *     cluster's defaults: a day of history, once the format level allows that
   * @return the table with its assigned id
   * @throws RefusedException another table has this name, or the table contradicts the directory;
   *     the message says how
   */
  public TableSpec createTable(TableSpec table) throws RefusedException {
    boolean hasAttributes = !table.attributes().equals(TableAttributes.NONE);
    return createTable(
        table,
        hasAttributes
            ? TableAttributes.Change.to(table.attributes())
            : TableAttributes.Change.NONE);
  }

  /**
   * Like {@link #createTable(TableSpec)}, with the cluster's defaults for all attributes but these.
   * The attributes in {@code table} are ignored.
   */
  public TableSpec createTable(TableSpec table, TableAttributes.Change attributes)
      throws RefusedException {
    return createTable(table, attributes, /* subjectsOf= */ 0, Ancestry.NONE);
  }

  /**
   * Also sets what a restore needs for a copy of a table.
   *
   * @param subjectsOf the first id of the table whose subjects also cover this one; 0 for none
   */
  TableSpec createTable(
      TableSpec table, TableAttributes.Change attributes, int subjectsOf, Ancestry ancestry)
      throws RefusedException {
    var named = TableAttributesWire.toProto(attributes).toBuilder();
    if (!ancestry.equals(Ancestry.NONE)) {
      named.setAncestry(TableAttributesWire.toProto(ancestry));
    }
    TableSpec created =
        client.askAnyNode(
            TablesGrpc.getCreateTableMethod(),
            CreateTableRequest.newBuilder()
                .setSubjectsOf(subjectsOf)
                .setRequest(client.nextRequestId())
                .setTable(toRequest(table).setAttributes(named))
                .build(),
            Schema::table);
    // Controllers of 0.2.0 ignore attributes. Setting them again then fails, which tells the caller
    // so.
    return attributes.isMetBy(created.attributes()) ? created : setAttributes(created, attributes);
  }

  /**
   * Changes a table's window of history or its ttl, or makes the table transactional.
   *
   * @throws RefusedException {@code NO_SUCH_TABLE}; {@code NOT_SUPPORTED} until an upgrade from
   *     0.2.0 is finalized; or the attributes don't fit the table
   */
  public TableSpec setAttributes(TableName table, TableAttributes.Change change)
      throws RefusedException {
    return setAttributes(client.findTable(table), change);
  }

  private TableSpec setAttributes(TableSpec table, TableAttributes.Change change)
      throws RefusedException {
    return client.askAnyNode(
        TablesGrpc.getSetAttributesMethod(),
        SetAttributesRequest.newBuilder()
            .setTable(table.name().toString())
            .setTableId(table.id())
            .setAttributes(TableAttributesWire.toProto(change))
            .setSqlColumns(true)
            .build(),
        Schema::table);
  }

  /**
   * Declares another column, after the existing ones.
   *
   * @throws RefusedException {@code NO_SUCH_TABLE}; or the table declares no columns, or already
   *     has one of this name
   */
  public TableSpec addColumn(TableName table, Column column) throws RefusedException {
    return client.askAnyNode(
        TablesGrpc.getAddColumnMethod(),
        AddColumnRequest.newBuilder()
            .setTable(table.toString())
            .setTableId(client.findTable(table).id())
            .setColumn(TableWire.toProto(column))
            .build(),
        Schema::table);
  }

  /**
   * Sets whether and when the rows of a table follow their users.
   *
   * @throws RefusedException {@code NO_SUCH_TABLE}; or it is a multi-master table
   */
  public TableSpec setFollowUsers(TableName table, FollowUsers settings) throws RefusedException {
    return client.askAnyNode(
        FollowingGrpc.getSetFollowUsersMethod(),
        SetFollowUsersRequest.newBuilder()
            .setTableId(client.findCurrentTable(table).id())
            .setFollowUsers(FollowUsersWire.toProto(settings))
            .build(),
        Schema::table);
  }

  /**
   * Drops a table and its rows. A table with history is kept for its window: see {@link
   * #undropTable}.
   *
   * @throws RefusedException {@code NO_SUCH_TABLE}
   */
  public void dropTable(TableName table) throws RefusedException {
    drop(client.findTable(table), /* isPurge= */ false);
  }

  /** Like {@link #dropTable}, but for good. */
  public void purgeTable(TableName table) throws RefusedException {
    purgeTable(client.findTable(table));
  }

  /** Drops a table for good. It may be one of the {@link #droppedTables}. */
  public void purgeTable(TableSpec table) throws RefusedException {
    drop(table, /* isPurge= */ true);
  }

  private void drop(TableSpec table, boolean isPurge) throws RefusedException {
    client.askAnyNode(
        TablesGrpc.getDropTableMethod(),
        DropTableRequest.newBuilder()
            .setTable(table.name().toString())
            .setTableId(table.id())
            .setPurge(isPurge)
            .build(),
        Outcome::done);
  }

  /** The dropped tables that are kept, the last drop first. */
  public List<TableSpec> droppedTables() throws RefusedException {
    return client
        .askAnyNode(
            TablesGrpc.getListDroppedTablesMethod(),
            ListDroppedTablesRequest.getDefaultInstance(),
            answer ->
                FieldPath.toOutcome(() ->
                    FieldPath.of("table")
                        .list(
                            answer.getTableList(),
                            (table, path) -> TableWire.fromProto(table).orThrow())))
        .stream()
        .sorted(
            Comparator.comparing((TableSpec table) -> table.dropped().orElseThrow().at())
                .reversed())
        .toList();
  }

  /**
   * By the ids of the {@link #droppedTables}, when each will be purged; {@link Dropped#NO_END}
   * while it waits for a failback. Empty if no controller answers.
   */
  public Map<Integer, Instant> keptUntil() throws RefusedException {
    return client.askAnyNode(
        TablesGrpc.getListDroppedTablesMethod(),
        ListDroppedTablesRequest.newBuilder().setWithEnds(true).build(),
        answer ->
            Outcome.done(
                Map.copyOf(
                    Maps.transformValues(answer.getKeptUntilMillisMap(), Instant::ofEpochMilli))));
  }

  /**
   * Gives one of the {@link #droppedTables} its name back, with its rows, history and moved homes.
   *
   * @throws RefusedException {@code NO_SUCH_TABLE} if it was purged; or another table has the name
   */
  public TableSpec undropTable(TableSpec dropped) throws RefusedException {
    return undropTable(dropped, note -> {});
  }

  /**
   * Like {@code undropTable(TableSpec)}. For a table of SQL, the notes say what else came back, and
   * what did not.
   */
  public TableSpec undropTable(TableSpec dropped, Consumer<String> notes) throws RefusedException {
    UndropTableRequest request =
        UndropTableRequest.newBuilder()
            .setTable(dropped.undropped().name().toString())
            .setTableId(dropped.id())
            .build();
    Function<TableAnswer, Outcome<TableSpec>> parser =
        answer -> {
          answer.getNoteList().forEach(notes);
          return table(answer);
        };
    // A table of SQL is undropped by DDL, which is sent only once. It can take longer than the
    // short timeout of a repeated attempt, and goes on when the client gives up.
    return dropped.attributes().hasDefinition()
        ? client.askOneNode(TablesGrpc.getUndropTableMethod(), request, parser)
        : client.askAnyNode(TablesGrpc.getUndropTableMethod(), request, parser);
  }

  /** How {@link #undropRows} treats other tables and newer rows. */
  public enum UndropOption {
    /** Also in the tables that refer to the table, directly or not. */
    CASCADE,
    /** Leaves out the rows whose keys or unique values other rows have now, instead of refusing. */
    SKIP_CONFLICTS
  }

  /**
   * Takes back a {@code TRUNCATE}: inserts the rows that a table had at a moment, and lacks now. It
   * waits up to an hour, whatever the configured timeout. After a failure, some rows may be back;
   * call it again for the rest.
   *
   * @return notes for people
   */
  public List<String> undropRows(TableName table, HlcTimestamp moment, Set<UndropOption> options)
      throws RefusedException {
    return backfill(
        TablesGrpc.getUndropRowsMethod(),
        UndropRowsRequest.newBuilder()
            .setTableId(client.findCurrentTable(table).id())
            .setAsOfHlc(moment.packed())
            .setCascade(options.contains(UndropOption.CASCADE))
            .setSkipConflicts(options.contains(UndropOption.SKIP_CONFLICTS))
            .build());
  }

  /**
   * Takes back the last {@code DROP COLUMN} of this name. It waits, fails and answers like {@link
   * #undropRows}.
   */
  public List<String> undropColumn(TableName table, String column) throws RefusedException {
    return backfill(
        TablesGrpc.getUndropColumnMethod(),
        UndropColumnRequest.newBuilder()
            .setTableId(client.findCurrentTable(table).id())
            .setColumn(column)
            .build());
  }

  /**
   * Moves the rows of a restored table with {@code home_of} to the present homes of their parents,
   * and validates that foreign key. It waits, fails and answers like {@link #undropRows}.
   */
  public List<String> gatherRows(TableName table) throws RefusedException {
    return backfill(
        TablesGrpc.getGatherRowsMethod(),
        GatherRowsRequest.newBuilder().setTableId(client.findCurrentTable(table).id()).build());
  }

  private <Q> List<String> backfill(MethodDescriptor<Q, UndropAnswer> method, Q request)
      throws RefusedException {
    return client.askOneNode(
        method, request, answer -> Outcome.done(List.copyOf(answer.getNoteList())), BACKFILL_WAIT);
  }

  /**
   * Allows the undrop of one of the {@link #droppedTables}, although that brings back rows which
   * were erased in the table that has replaced it. The caller must be an administrator.
   */
  public void waiveErasures(TableSpec dropped) throws RefusedException {
    client.askAnyNode(
        TablesGrpc.getSetAttributesMethod(),
        TableAttributesWire.markErasedRows(dropped, /* hasErasedRows= */ false),
        Outcome::done);
  }

  /**
   * Creates a residency domain.
   *
   * @throws RefusedException another domain has this name, or a region in it does not exist
   */
  public void createDomain(ResidencyDomain domain) throws RefusedException {
    client.askAnyNode(
        TablesGrpc.getCreateDomainMethod(),
        CreateDomainRequest.newBuilder().setDomain(DirectoryWire.toProto(domain)).build(),
        Outcome::done);
  }

  /**
   * Drops a residency domain, and purges its dropped tables. Does nothing if it does not exist.
   *
   * @throws RefusedException a table uses the domain
   */
  public void dropDomain(DomainName domain) throws RefusedException {
    client.askAnyNode(
        TablesGrpc.getDropDomainMethod(),
        DropDomainRequest.newBuilder().setDomain(domain.name()).build(),
        Outcome::done);
  }

  /**
   * Waits until a change has reached every node and this client, for at most the configured
   * timeout. It does not wait for the nodes of a failed-over region, but may return them.
   *
   * @param hasChange whether a directory contains the change
   * @return the nodes that had not received the change or did not answer by the timeout, in
   *     ascending order
   */
  public SortedSet<NodeId> awaitPropagation(Predicate<Directory> hasChange)
      throws InterruptedException {
    return client.awaitNodes(client::fetchDirectories, hasChange, client::counts);
  }

  /**
   * Translates a table for a request. Controllers of 0.2.0 ignore unknown fields, and would create
   * another table than the caller wants. So a table that needs a newer field also gets a value in
   * an old field that those controllers refuse.
   */
  private static dev.isochrone.api.v1.Table.Builder toRequest(TableSpec table) {
    var request = TableWire.toProto(table).toBuilder();
    table.placement().policy().ifPresent(policy -> request.setConflictPolicyValue(policy.number()));
    return table.placement().isResidentByHome() ? request.setResidency("by home") : request;
  }

  private static Outcome<TableSpec> table(TableAnswer answer) {
    return TableWire.fromProto(answer.getTable());
  }

  /**
   * Waits until a change has reached every node and this client.
   *
   * @deprecated use {@link #awaitPropagation}
   */
  @Deprecated
  public SortedSet<NodeId> awaitEverywhere(Predicate<Directory> hasChange)
      throws InterruptedException {
    return awaitPropagation(hasChange);
  }
}
