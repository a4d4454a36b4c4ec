package dev.isochrone.cli.demo;

import dev.isochrone.client.IsochroneClient;
import dev.isochrone.local.InProcessCluster;
import dev.isochrone.local.InProcessClusterConfig;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableSpec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The servers of the demo.
 *
 * @param controlled empty if the demo continues with data of the first release, whose demo had no
 *     controllers
 */
record DemoCluster(
    List<TableSpec> tables, BooleanSupplier hasLeaders, Optional<InProcessCluster> controlled) {
  private static final Logger LOG = LoggerFactory.getLogger(DemoCluster.class);

  /** Starts the servers, which the cleanup stops. */
  static DemoCluster start(
      InProcessClusterConfig config, InProcessCluster.NodeOverrides overrides, Cleanup cleanup)
      throws IOException, InterruptedException {
    BiConsumer<NodeId, Throwable> onFailure =
        (server, fault) -> LOG.error("{} stopped after an unrecoverable error", server, fault);
    if (InProcessCluster.isIn(config.dir())) {
      InProcessCluster fixed = InProcessCluster.start(config, overrides, onFailure);
      cleanup.add(fixed::close);
      DemoConsoles.serve(fixed, /* hasControllers= */ false);
      return new DemoCluster(config.tables(), fixed::hasLeaders, Optional.empty());
    }
    InProcessCluster cluster = InProcessCluster.withControllers(config, overrides, onFailure);
    cleanup.add(cluster::close);
    DemoConsoles.serve(cluster, /* hasControllers= */ true);
    cluster.start(config.regions().keySet());
    List<TableSpec> tables = new ArrayList<>(config.tables());
    tables.add(DemoTable.trips());
    return new DemoCluster(tables, cluster::hasLeaders, Optional.of(cluster));
  }

  /** Creates the tables that are missing, and waits until all nodes know them. */
  void createTables(IsochroneClient client) throws RefusedException, InterruptedException {
    createMissing(client, tables);
  }

  static void createMissing(IsochroneClient client, List<TableSpec> tables)
      throws RefusedException, InterruptedException {
    for (TableSpec table : tables) {
      if (!client.directory().tables().containsKey(table.name())) {
        TableSpec unused = client.schema().createTable(table);
      }
    }
    SortedSet<NodeId> unused =
        client
            .schema()
            .awaitPropagation(
                directory ->
                    tables.stream()
                        .map(TableSpec::name)
                        .allMatch(directory.tables().keySet()::contains));
  }
}
