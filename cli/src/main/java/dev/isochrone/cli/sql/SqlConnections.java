package dev.isochrone.cli.sql;

import com.google.common.base.Strings;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.SignIn;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.tls.TlsConfig;
import dev.isochrone.zone.config.NodeFile;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Collectors;

/** Connects to the port for SQL with the certificates and the token of a command. */
public final class SqlConnections {
  /** The property that names the database. */
  static final String DATABASE = "PGDBNAME";

  static final String DEFAULT_DATABASE = "isochrone";

  private SqlConnections() {}

  /**
   * Connects to the first node that answers.
   *
   * @param nodes their addresses for other clients
   * @param port that for SQL; if empty, the default beside each address
   * @param settings further properties of pgJDBC
   */
  public static Connection open(
      ClientConfig config, List<Address> nodes, Optional<Integer> port, Properties settings)
      throws SQLException {
    Properties properties = new Properties(settings);
    KeepAliveSockets.configure(properties);
    properties.setProperty("gssEncMode", "disable");
    properties.setProperty("sslmode", "disable");
    // As the user, "cert:" stands for the holder of the client certificate, whatever its name.
    properties.setProperty("user", config.tls().isPresent() ? "cert:" : "isochrone");
    properties.setProperty("password", "-"); // The driver must not look for one in ~/.pgpass.
    config
        .tls()
        .map(TlsConfig::ca)
        .or(config::authority)
        .ifPresent(authority -> PemSockets.configure(properties, authority, config.tls()));
    if (config.signIn().orElse(null) instanceof SignIn.Token token) {
      properties.setProperty("user", "isochrone");
      properties.setProperty("password", token.current().get());
    }
    String hosts =
        nodes.stream()
            .map(node ->
                new Address(node.host(), port.orElse(node.port() + NodeFile.Sql.PORT_OFFSET))
                    .toString())
            .collect(Collectors.joining(","));
    String database =
        URLEncoder.encode(settings.getProperty(DATABASE, DEFAULT_DATABASE), StandardCharsets.UTF_8);
    return DriverManager.getConnection("jdbc:postgresql://" + hosts + "/" + database, properties);
  }

  /** A failure's SQLSTATE. The driver gives none to a broken connection that it fails to close. */
  public static String stateOf(SQLException failure) {
    if (!Strings.isNullOrEmpty(failure.getSQLState())) {
      return failure.getSQLState();
    }
    return failure.getCause() instanceof IOException ? "08006" : "XX000";
  }
}
