package dev.isochrone.zone.sql.grpc;

import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.table.TableName;
import dev.isochrone.server.CannotListenException;
import dev.isochrone.sql.access.Roles;
import dev.isochrone.sql.activity.NodeActivity;
import dev.isochrone.wire.cluster.NodeSample;
import dev.isochrone.zone.admin.LoadSamples;
import dev.isochrone.zone.admin.grpc.DefinedUndrops;
import dev.isochrone.zone.boot.FrontEnd;
import dev.isochrone.zone.boot.SqlLayer;
import dev.isochrone.zone.conflicts.grpc.DefinedReplays;
import dev.isochrone.zone.data.grpc.DefinedWrites;
import dev.isochrone.zone.feature.NodeFeature;
import dev.isochrone.zone.sql.DomainExits;
import dev.isochrone.zone.transaction.grpc.DefinedStatements;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Optional;

/**
 * The SQL of one node, as the rest of the node sees it. The node's module can't depend on SQL, so
 * pass {@code NodeSql::new} to {@code ZoneNode.start}.
 *
 * <p>It joins three features: {@code stores} has the engine and its access to rows, {@code
 * connections} has the port for PostgreSQL's clients, and {@code lost} serves the transactions that
 * a failover has undone. The types named {@code Defined...} let requests over gRPC use the tables
 * that SQL defines, with their constraints and indexes.
 */
public final class NodeSql implements SqlLayer {
  private final StoreFeature stores;
  private final SqlFeature connections;
  private final LostFeature lost;

  public NodeSql(Parts parts) {
    this.stores = new StoreFeature(parts);
    this.lost = new LostFeature(parts, stores);
    this.connections = new SqlFeature(parts.node(), parts.access(), stores);
  }

  /** The SQL of a node that was started with this class. */
  public static NodeSql of(FrontEnd node) {
    return (NodeSql) node.sql();
  }

  @Override
  public NodeFeature engine() {
    return stores;
  }

  @Override
  public SqlFeature connections() {
    return connections;
  }

  @Override
  public DefinedWrites writes() {
    return stores.definedTables();
  }

  @Override
  public DefinedStatements statements() {
    return stores.definedTables();
  }

  @Override
  public DefinedUndrops undrops() {
    return stores.undrops();
  }

  @Override
  public Optional<Refusal> checkDomainExit(TableName table) {
    return DomainExits.check(stores.nodeStores(), stores.engine(), table);
  }

  @Override
  public boolean wouldInheritRights(String name) {
    return Roles.wouldInheritRights(stores.engine().schemaOf(stores.nodeStores().tables()), name);
  }

  @Override
  public DefinedReplays replays() {
    return lost;
  }

  @Override
  public LoadSamples.Requests requests() {
    NodeActivity activity = stores.engine().activity();
    return new LoadSamples.Requests(
        activity.calls(),
        activity.nanos(),
        new NodeSample.Statements(activity.localStatements(), activity.remoteStatements()));
  }

  @Override
  public void listen(MeterRegistry registry) throws CannotListenException {
    connections.listen(registry);
    FunctionCounter.builder("isochrone_sql_plans", stores.engine().activity(), NodeActivity::plans)
        .description("Queries and writes that were planned, because no cached plan fitted")
        .register(registry);
    Gauge.builder("isochrone_sql_unfilled_indexes", this, NodeSql::unfilledIndexes)
        .description("Indexes of multi-master tables that a replica has yet to fill")
        .register(registry);
  }

  /**
   * The number of indexes of multi-master tables that a replica of this node has yet to fill; see
   * {@link dev.isochrone.zone.sql.index.CopyIndexes#unfilled}.
   */
  public long unfilledIndexes() {
    return stores.indexes().unfilled();
  }

  @Override
  public void cancelAll() {
    connections.cancelAll();
  }
}
