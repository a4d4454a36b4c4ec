package dev.isochrone.zone.sql.grpc;

import dev.isochrone.server.CannotListenException;
import dev.isochrone.server.Connections;
import dev.isochrone.server.ListenConfig;
import dev.isochrone.server.access.AccessControl;
import dev.isochrone.server.access.Caller;
import dev.isochrone.sql.pgwire.SqlServer;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.session.Client;
import dev.isochrone.sql.session.Engine;
import dev.isochrone.sql.session.Session;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.zone.feature.NodeFeature;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.sql.SqlLogins;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Map;
import java.util.Optional;

/** The port for PostgreSQL's clients, if the configuration has one. */
public final class SqlFeature implements NodeFeature {
  private final NodeParts node;
  private final Engine engine;
  private final SqlLogins logins;
  private Optional<SqlServer> server = Optional.empty();

  public SqlFeature(NodeParts node, AccessControl access, StoreFeature stores) {
    this.node = node;
    this.engine = stores.engine();
    this.logins = new SqlLogins(access, stores::storeOf);
  }

  /** Opens a session without a connection to the port. */
  public Session openSession(
      Caller caller, String user, Map<String, String> settings, Client client) {
    int pid = (int) (node.random().getAsLong() >>> 33);
    return new Session(logins.admit(caller, user).store(), engine, pid, user, settings, client);
  }

  /** All objects of SQL, also those that a caller may not see. */
  public Schema schema(Caller caller) {
    return engine.schemaOf(logins.stores().apply(caller).tables());
  }

  /** Opens the port, with the certificates of the port for clients. */
  public void listen(MeterRegistry registry) throws CannotListenException {
    Optional<Address> address = node.config().sql();
    if (address.isPresent()) {
      ListenConfig config =
          ListenConfig.at(address.get()).withTls(node.tls(), ListenConfig.Callers.CLIENTS);
      int sessionsMax = Math.min(SqlServer.SESSIONS_MAX, Connections.sqlMax());
      server = Optional.of(SqlServer.listen(config, sessionsMax, engine, logins));
      server.get().bind(registry);
    }
  }

  /** The transactions of the connections roll back while the other features still run. */
  @Override
  public void closeReaders() {
    server.ifPresent(SqlServer::close);
  }

  /** Ends the connections as a crash would. */
  public void cancelAll() {
    server.ifPresent(SqlServer::kill);
  }
}
