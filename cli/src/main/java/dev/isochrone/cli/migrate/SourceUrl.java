package dev.isochrone.cli.migrate;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import com.google.common.collect.Maps;
import com.google.common.net.HostAndPort;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.sql.KeepAliveSockets;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;

/**
 * The address of the PostgreSQL database from which {@code isochrone migrate} copies, the
 * <b>source</b>, in libpq's form. It also opens connections to the source. No message repeats the
 * address, since it may have a password.
 */
final class SourceUrl {
  private static final Set<String> PARAMETERS = Set.of("user", "sslmode", "sslrootcert");

  /**
   * Makes the text of values exact and equal on all connections, and turns the role's timeouts off.
   * The last two timeouts are set by a query, because older versions of PostgreSQL lack them.
   */
  private static final String SETTINGS =
      """
      SET TIME ZONE 'UTC'; SET intervalstyle = postgres; SET extra_float_digits = 3; SET bytea_output = hex;
      SET row_security = off; SET statement_timeout = 0; SET lock_timeout = 0; SET idle_in_transaction_session_timeout = 0;
      SET default_transaction_isolation = 'read committed'; SET synchronous_commit = on; SET wal_sender_timeout = 0;
      SET tcp_keepalives_idle = 10; SET tcp_keepalives_interval = 5; SET tcp_keepalives_count = 4;
      SELECT set_config(name, '0', false) FROM pg_settings WHERE name IN ('idle_session_timeout', 'transaction_timeout')\
      """;

  /**
   * The parts of the address as libpq's environment variables, such as {@code PGHOST}. In lower
   * case and without {@code PG}, their names also serve as JDBC properties.
   */
  private final Map<String, String> libpq = new HashMap<>();

  private final List<String> leftOut;

  SourceUrl(String url, Map<String, String> environment) throws InputException {
    this(url, environment, List.of());
  }

  /**
   * Parses an address.
   *
   * @param leftOut the schemas that the user excludes from the migration. Each connection has them
   *     in a setting, where queries of the source's catalog can read them
   */
  SourceUrl(String url, Map<String, String> environment, List<String> leftOut)
      throws InputException {
    this.leftOut = List.copyOf(leftOut);
    libpq.putAll(Maps.filterKeys(environment, Set.of("PGPASSWORD", "PGPASSFILE")::contains));
    try {
      parse(new URI(url));
    } catch (URISyntaxException | IllegalArgumentException e) {
      throw malformed();
    }
  }

  private void parse(URI uri) throws InputException {
    String authority = uri.getRawAuthority();
    if (!String.valueOf(uri.getScheme()).matches("postgres(ql)?")
        || authority == null
        || uri.getPath().length() < 2
        || uri.getFragment() != null) {
      throw malformed();
    }
    int at = authority.lastIndexOf('@');
    if (at > 0) {
      String user = authority.substring(0, at);
      put(user.contains(":") ? "password" : "user", user);
    }
    for (String pair :
        Splitter.on('&')
            .omitEmptyStrings()
            .split(Objects.requireNonNullElse(uri.getRawQuery(), ""))) {
      int equals = pair.indexOf('=');
      put(pair.substring(0, Math.max(0, equals)), pair.substring(equals + 1));
    }
    HostAndPort server = HostAndPort.fromString(authority.substring(at + 1));
    if (!libpq.containsKey("PGUSER") || !server.getHost().matches("[\\w.:-]+")) {
      throw malformed();
    }
    libpq.put("PGHOST", server.getHost());
    libpq.put("PGPORT", String.valueOf(server.getPortOrDefault(5432)));
    libpq.put("PGDATABASE", uri.getPath().substring(1));
  }

  private void put(String name, String encoded) throws InputException {
    if (name.equals("password")) {
      throw new InputException(
          "--from has a password, which other users of this machine can see; put it in PGPASSWORD or ~/.pgpass");
    } else if (!PARAMETERS.contains(name)) {
      throw malformed();
    }
    libpq.put(
        "PG" + name.toUpperCase(Locale.ROOT),
        URLDecoder.decode(encoded.replace("+", "%2B"), UTF_8));
  }

  private static InputException malformed() {
    return new InputException(
        "--from must be postgresql://USER@HOST[:PORT]/DATABASE, with no parameters but user, sslmode and sslrootcert");
  }

  /** The environment in which PostgreSQL's programs reach the source. */
  Map<String, String> libpq() {
    return Map.copyOf(libpq);
  }

  List<String> leftOut() {
    return leftOut;
  }

  Connection connect() throws SQLException {
    return connect(new Properties());
  }

  private Connection connect(Properties properties) throws SQLException {
    libpq.forEach(
        (name, value) -> properties.setProperty(name.substring(2).toLowerCase(Locale.ROOT), value));
    properties.setProperty("ApplicationName", "isochrone migrate");
    properties.setProperty("preferQueryMode", "simple");
    KeepAliveSockets.configure(properties);
    HostAndPort server =
        HostAndPort.fromParts(
            properties.getProperty("host"), Integer.parseInt(properties.getProperty("port")));
    Connection connection =
        DriverManager.getConnection(
            "jdbc:postgresql://"
                + server
                + "/"
                + URLEncoder.encode(properties.getProperty("database"), UTF_8),
            properties);
    try {
      Jdbc.execute(connection, SETTINGS);
      Jdbc.execute(
          connection,
          "SELECT set_config('%s', ARRAY[%s]::text[]::text, false)"
              .formatted(
                  Catalog.LEFT_OUT, String.join(",", Collections.nCopies(leftOut.size(), "?"))),
          leftOut.toArray());
      return connection;
    } catch (SQLException e) {
      connection.close();
      throw e;
    }
  }

  Connection connectForReplication() throws SQLException {
    Properties properties = new Properties();
    properties.setProperty("replication", "database");
    properties.setProperty("assumeMinServerVersion", "12");
    return connect(properties);
  }
}
