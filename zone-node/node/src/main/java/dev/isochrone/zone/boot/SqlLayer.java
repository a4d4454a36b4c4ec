package dev.isochrone.zone.boot;

import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.table.TableName;
import dev.isochrone.server.CannotListenException;
import dev.isochrone.server.access.AccessControl;
import dev.isochrone.zone.admin.LoadSamples;
import dev.isochrone.zone.admin.grpc.DefinedUndrops;
import dev.isochrone.zone.conflicts.grpc.DefinedReplays;
import dev.isochrone.zone.data.grpc.DefinedWrites;
import dev.isochrone.zone.feature.NodeFeature;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.feed.Feeds;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.scan.ScanManager;
import dev.isochrone.zone.security.grpc.SecurityFeature;
import dev.isochrone.zone.security.grpc.SubjectsService;
import dev.isochrone.zone.transaction.Transactions;
import dev.isochrone.zone.transaction.grpc.DefinedStatements;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What a node needs of SQL. The module {@code zone-node/sql} implements it, and the program that
 * starts the node passes it in.
 *
 * <p>The {@code Defined...} interfaces serve requests that arrive over gRPC for tables that SQL has
 * defined. Only the SQL layer knows the constraints and indexes of such a table.
 */
public interface SqlLayer {
  /** What SQL needs of its node. */
  record Parts(
      NodeParts node,
      Gateway gateway,
      Supplier<Collection<PartitionReplica>> replicas,
      Transactions transactions,
      ScanManager scans,
      Feeds feeds,
      SecurityFeature security) {
    public AccessControl access() {
      return security.access();
    }

    public SubjectsService subjects() {
      return security.subjectCalls();
    }
  }

  /** Creates the layer while its node starts, before the ports open. */
  @FunctionalInterface
  interface Factory {
    SqlLayer create(Parts parts);
  }

  /** The engine and its threads. They close before the node's transactions. */
  NodeFeature engine();

  /** The connections of PostgreSQL's clients. They close before all other features. */
  NodeFeature connections();

  /** Runs the writes that belong to no transaction. */
  DefinedWrites writes();

  /** Runs the writes and index lookups within a client's transaction. */
  DefinedStatements statements();

  /** Brings dropped objects of SQL back. */
  DefinedUndrops undrops();

  /** Refuses a table whose definition keeps its rows from moving to another domain. */
  Optional<Refusal> checkDomainExit(TableName table);

  /**
   * Whether a new user or role of this name would get rights or members in SQL, because SQL's
   * objects already name it.
   */
  boolean wouldInheritRights(String name);

  /** Replays the lost writes of the conflict log. */
  DefinedReplays replays();

  /** The statements that the node has run since its start. */
  LoadSamples.Requests requests();

  /** Opens the port for PostgreSQL's clients, if the configuration has one. */
  void listen(MeterRegistry registry) throws CannotListenException;

  /** Ends the connections as a crash would. */
  void cancelAll();
}
