package dev.isochrone.client;

import dev.isochrone.api.v1.BackupsGrpc;
import dev.isochrone.api.v1.ReadCatalogRequest;
import dev.isochrone.api.v1.RestoreUserRequest;
import dev.isochrone.api.v1.SetAttributesRequest;
import dev.isochrone.api.v1.StatusRequest;
import dev.isochrone.api.v1.TablesGrpc;
import dev.isochrone.client.routing.RoutingTable;
import dev.isochrone.model.Region;
import dev.isochrone.model.access.AccessChange;
import dev.isochrone.model.access.AccessCodec;
import dev.isochrone.model.access.PasswordKey;
import dev.isochrone.model.backup.BackupTables;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.feed.FeedScope;
import dev.isochrone.model.feed.FeedStart;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.scan.ScannedRow;
import dev.isochrone.model.table.Links;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.model.table.Ttl;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.wire.backup.Catalog;
import dev.isochrone.wire.backup.CatalogWire;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.cluster.TableAttributesWire;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * What backups and restores need beside scans and puts. The caller must be an administrator.
 * Thread-safe.
 */
public final class Backups {
  private final IsochroneClient client;
  private final ClientDirectoryCache directories;

  Backups(IsochroneClient client, ClientDirectoryCache directories) {
    this.client = client;
    this.directories = directories;
  }

  /**
   * Reads the catalog: the cluster's tables, access policy and subjects, as one node knows them. It
   * also refreshes the client's directory.
   */
  public Catalog catalog() throws RefusedException {
    return catalog(0);
  }

  /** Like {@code catalog()}, from a node that has at least this {@link Catalog#version}. */
  public Catalog catalog(long versionMin) throws RefusedException {
    Catalog catalog =
        client.askAnyNode(
            BackupsGrpc.getReadCatalogMethod(),
            ReadCatalogRequest.newBuilder().setVersionMin(versionMin).build(),
            CatalogWire::fromProto);
    if (catalog.directory().version() != client.directory().version()) {
      var unused =
          IsochroneClient.outcome(
              directories.fetch(directories.servers().get(0), client.newDeadline()));
    }
    return catalog;
  }

  /**
   * Scans the stored documents of a table, or of the domain that the options name if it has
   * residency by home. The table must be from the catalog, and may be a dropped one. The scan never
   * reads another table that has taken its name.
   */
  public RowScan scan(Catalog catalog, TableSpec table, ScanOptions options) {
    RowScan scan =
        client.scan(
            new RowScan.Scanned(
                table.name(), ScanRange.ALL, Optional.empty(), /* isByColumn= */ false),
            options);
    scan.routeBy(() -> routesTo(catalog, table));
    return scan;
  }

  private Outcome<RoutingTable> routesTo(Catalog catalog, TableSpec table) {
    if (table.dropped().isPresent()) { // The client's directory lacks it.
      return Outcome.done(new RoutingTable(catalog.directory(), client.region()));
    }
    RoutingTable routes = directories.routingTable();
    return routes.directory().table(table.name()).filter(now -> now.id() == table.id()).isPresent()
        ? Outcome.done(routes)
        : Outcome.refused(
            Refusal.of(
                RefusalCode.NO_SUCH_TABLE, table.label() + " was dropped, renamed or replaced"));
  }

  /**
   * Returns a feed of stored documents, also that of a dropped table under the name by which it is
   * kept.
   */
  public Feed feed(TableName table, FeedScope scope, FeedStart start) {
    return client.feed(table, scope, start).stored();
  }

  /**
   * The brief status of the nodes that answer. It does not wait for a region that is failed over.
   */
  public List<NodeStatus> survey() {
    List<NodeEntry> nodes = client.nodes(client.directory().overrides().versions()::counts);
    return client.status(nodes, StatusRequest.newBuilder().setBrief(true).build()).values().stream()
        .flatMap(status -> status.toOptional().stream())
        .toList();
  }

  /**
   * Makes the client ask these regions last, as if they were failed over, until the next call. A
   * region that is cut off from the others still answers, but its copies stand still.
   */
  public void avoid(Set<Region> regions) {
    directories.avoid(regions);
  }

  /** The region whose copy of a multi-master table this client reads. */
  public Region servingRegion(TableSpec table) {
    return directories.routingTable().servingRegion(table);
  }

  /** A table for restored rows. No write reaches another table that takes its name meanwhile. */
  public Table target(TableName name, int id) {
    return new Table(client, name).withId(id);
  }

  /**
   * Creates a table for restored rows, and waits until the nodes know it.
   *
   * @param table the saved definition, under the name that the new table gets
   * @param subjectsOf the table whose subjects also cover the new table's rows, named by its first
   *     id, which renames and loads don't change; 0 for none
   */
  public TableSpec createCopy(TableSpec table, int subjectsOf)
      throws RefusedException, InterruptedException {
    TableSpec created =
        client
            .schema()
            .createTable(
                table,
                TableAttributes.Change.to(table.attributes()),
                subjectsOf,
                table.attributes().ancestry());
    client.awaitDirectory(directory -> directory.lastTableId() >= created.id());
    if (!table.attributes().links().equals(Links.NONE)) {
      define(created.name(), table.attributes()); // Its owner's grants apply from the start.
    }
    return created;
  }

  /**
   * Gives a restored table its saved definition of SQL, and its {@code links}: its relations to
   * other tables, such as foreign keys. Nothing may write the table meanwhile. Idempotent.
   */
  public void define(TableName table, TableAttributes saved) throws RefusedException {
    var attributes =
        TableAttributesWire.toProto(
            TableAttributes.NONE
                .withDefinition(saved.definition())
                .with(saved.links())
                .withSurvival(saved.survivesRegion()));
    setAttributes(table, attributes);
  }

  /** Gives a restored table its saved ttl, which names a stored field. Idempotent. */
  public void restoreTtl(TableName table, Ttl saved) throws RefusedException {
    setAttributes(table, TableAttributesWire.toProto(TableAttributes.Change.NONE.with(saved)));
  }

  private void setAttributes(TableName table, dev.isochrone.api.v1.TableAttributes attributes)
      throws RefusedException {
    var unused =
        client.askAnyNode(
            TablesGrpc.getSetAttributesMethod(),
            SetAttributesRequest.newBuilder()
                .setTable(table.toString())
                .setTableId(client.findTable(table).id())
                .setAttributes(attributes)
                .build(),
            Outcome::done);
  }

  /** Creates a user with a password of a catalog. Idempotent. */
  public void restoreUser(String name, PasswordKey key) throws RefusedException {
    Bytes change = AccessCodec.encode(new AccessChange.CreateUser(name, key.withoutScram()));
    var unused =
        client.askAnyNode(
            BackupsGrpc.getRestoreUserMethod(),
            RestoreUserRequest.newBuilder().setChange(ProtoBytes.toProto(change)).build(),
            Outcome::done);
  }

  /** Returns one of the {@link BackupTables}, and creates it if it is missing. */
  public Table open(TableSpec definition) throws RefusedException, InterruptedException {
    Optional<Table> found = find(definition.name());
    if (found.isPresent()) {
      return found.get();
    }

    try {
      var unused = client.schema().createTable(definition);
    } catch (RefusedException e) {
      // A client in another region may just have created it, with another home.
      if (!e.refusal().message().contains("already exists")) {
        throw e;
      }
    }
    client.awaitDirectory(directory -> directory.table(definition.name()).isPresent());
    return client.table(definition.name().toString());
  }

  /** Returns one of the {@link BackupTables}; empty if nothing has needed it yet. */
  public Optional<Table> find(TableName name) throws RefusedException {
    try {
      return Optional.of(client.table(name.toString()));
    } catch (RefusedException e) {
      if (e.refusal().code() != RefusalCode.NO_SUCH_TABLE) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /**
   * The rows of {@link BackupTables#STATE} with this prefix, without those that can't be parsed.
   */
  public <T> List<T> readState(Key prefix, Function<Document, T> parse) throws RefusedException {
    List<T> rows = new ArrayList<>();
    Optional<Table> state = find(BackupTables.STATE);
    if (state.isPresent()) {
      try (RowScan scan = state.get().scan(ScanRange.of(prefix))) {
        for (Optional<ScannedRow> row = scan.next(); row.isPresent(); row = scan.next()) {
          try {
            rows.add(parse.apply(row.get().documents().get(0)));
          } catch (IllegalArgumentException e) {
            // Any writer of the table can put such a row, and it must not stop a restore.
          }
        }
      }
    }
    return rows;
  }
}
