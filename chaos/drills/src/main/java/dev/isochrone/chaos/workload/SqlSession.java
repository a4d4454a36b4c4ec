package dev.isochrone.chaos.workload;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.local.LocalCertificates;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.zone.config.NodeFile;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.PGNotification;

/**
 * A connection of pgJDBC in the schema of a workload's table. After a failure of its node it
 * connects again. Not thread-safe.
 *
 * <p>An error ends the transaction and becomes a refusal. Unless that is {@code OUTCOME_UNKNOWN},
 * the transaction had no effect.
 */
final class SqlSession implements AutoCloseable {
  /**
   * The SQLSTATEs that races and faults may cause; any other fails the drill. {@code 42P01}
   * (undefined table) is among them, because a node with an older disk lacks the tables.
   */
  private static final Pattern EXPECTED = Pattern.compile("(08|23|40|5[3578])...|42P01");

  /** If a commit ends with one of these, it may have taken effect. */
  private static final Pattern UNKNOWN = Pattern.compile("40003|08...");

  /** The driver tries the next host after this time. */
  private static final Duration LOGIN_MAX = Duration.ofSeconds(3);

  private final WorkloadContext context;
  private final Hosts hosts;
  private final Duration timeout;
  private int failures;
  private boolean hasOneHost;
  private boolean isAutocommit;
  private @Nullable Connection connection;

  enum Mode {
    /** Each statement commits by itself. */
    AUTOCOMMIT,
    READ_COMMITTED,
    SERIALIZABLE
  }

  /** Chooses the nodes that the JDBC URL names, given how often the session has failed so far. */
  interface Hosts {
    List<Endpoint> after(int failures) throws RefusedException;
  }

  /**
   * @param timeout of a statement
   */
  SqlSession(WorkloadContext context, Hosts hosts, Duration timeout) {
    this.context = context;
    this.hosts = hosts;
    this.timeout = timeout;
  }

  /** Returns the first column of a key such as {@code eu-west/account-1}. */
  static String region(String key) {
    return key.substring(0, key.indexOf('/'));
  }

  /** Returns the second column. */
  static String id(String key) {
    return key.substring(key.indexOf('/') + 1);
  }

  /** Sets the mode of the next statements. The previous transaction must have ended. */
  void begin(Mode mode) throws RefusedException {
    try {
      connect().setAutoCommit(mode == Mode.AUTOCOMMIT);
    } catch (SQLException e) {
      throw onError(e, /* mayCommit= */ false);
    }
    isAutocommit = mode == Mode.AUTOCOMMIT;
    if (mode == Mode.SERIALIZABLE) {
      execute("SET TRANSACTION ISOLATION LEVEL SERIALIZABLE");
    }
  }

  /** Returns the rows of a statement as text; a write has them with {@code RETURNING}. */
  @CanIgnoreReturnValue
  List<List<String>> execute(String sql, Object... parameters) throws RefusedException {
    try (PreparedStatement statement = Objects.requireNonNull(connection).prepareStatement(sql)) {
      for (int i = 0; i < parameters.length; i++) {
        statement.setObject(i + 1, parameters[i]);
      }
      return statement.execute() ? rows(statement.getResultSet()) : List.of();
    } catch (SQLException e) {
      throw onError(e, /* mayCommit= */ isAutocommit);
    }
  }

  /** Returns the first column of a statement. Another count of rows fails the drill. */
  @CanIgnoreReturnValue
  List<Long> numbers(int count, String sql, Object... parameters) throws RefusedException {
    List<List<String>> rows = execute(sql, parameters);
    if (rows.size() != count) {
      String message = "%s returned %s rows instead of %s".formatted(sql, rows.size(), count);
      throw onError(new SQLException(message, "21000"), /* mayCommit= */ false);
    }
    return rows.stream().map(row -> Long.valueOf(row.get(0))).toList();
  }

  /** Returns the first column of a statement that must return exactly one row. */
  @CanIgnoreReturnValue
  long number(String sql, Object... parameters) throws RefusedException {
    return numbers(1, sql, parameters).get(0);
  }

  /** Returns the payloads that have arrived, or else the next ones within this time. */
  List<String> awaitNotifications(Duration max) throws RefusedException {
    try {
      PGConnection driver = Objects.requireNonNull(connection).unwrap(PGConnection.class);
      return Arrays.stream(driver.getNotifications((int) max.toMillis()))
          .map(PGNotification::getParameter)
          .toList();
    } catch (SQLException e) {
      throw onError(e, /* mayCommit= */ false);
    }
  }

  void commit() throws RefusedException {
    try {
      if (!isAutocommit) {
        Objects.requireNonNull(connection).commit();
      }
    } catch (SQLException e) {
      throw onError(e, /* mayCommit= */ true);
    }
  }

  void rollBack() {
    try {
      if (connection != null && connection.isClosed()) {
        close();
      } else if (connection != null && !isAutocommit) {
        connection.rollback();
      }
    } catch (SQLException e) {
      close();
    }
  }

  private static List<List<String>> rows(ResultSet result) throws SQLException {
    List<List<String>> rows = new ArrayList<>();
    while (result.next()) {
      List<String> row = new ArrayList<>();
      for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
        row.add(result.getString(i));
      }
      rows.add(row);
    }
    return rows;
  }

  private Connection connect() throws SQLException, RefusedException {
    Connection open = connection;
    if (open == null) {
      List<Endpoint> nodes = hosts.after(failures);
      hasOneHost = nodes.size() == 1;
      String addresses =
          nodes.stream()
              .map(client -> NodeFile.Sql.beside(Address.of(client)).listen().toString())
              .collect(Collectors.joining(","));
      open = DriverManager.getConnection("jdbc:postgresql://" + addresses + "/isochrone", login());
      connection = open;
      open.setNetworkTimeout(Runnable::run, (int) answerMax().toMillis());
    }
    return open;
  }

  private Duration answerMax() {
    return timeout.multipliedBy(2).plusSeconds(1);
  }

  private Properties login() {
    Properties properties = new Properties();
    properties.setProperty("user", LocalCertificates.CLIENT);
    properties.setProperty("password", "-"); // The driver must not look for one in ~/.pgpass.
    properties.setProperty("currentSchema", context.table().namespace());
    properties.setProperty("options", "-c statement_timeout=" + timeout.toMillis());
    Duration loginMax = hasOneHost ? answerMax() : LOGIN_MAX;
    properties.setProperty("socketTimeout", Long.toString(loginMax.toSeconds()));
    properties.setProperty("gssEncMode", "disable");
    properties.setProperty("sslmode", "disable");
    context
        .clientConfig()
        .tls()
        .ifPresent(files -> {
          properties.setProperty("sslmode", "verify-full");
          properties.setProperty("sslrootcert", files.ca().toString());
          properties.setProperty("sslcert", files.cert().toString());
          properties.setProperty("sslkey", files.key().toString());
          properties.setProperty("pemKeyAlgorithm", "EC");
        });
    return properties;
  }

  /**
   * Ends the transaction after an error, and converts the error to a refusal. If the URL names a
   * single node and that node may be at fault, the next transaction connects to another one.
   *
   * @param mayCommit whether the failed call could have committed
   */
  private RefusedException onError(SQLException error, boolean mayCommit) {
    String state = String.valueOf(error.getSQLState());
    String message = "SQLSTATE " + state + ", " + error.getMessage();
    if (!EXPECTED.matcher(state).matches()) {
      context.executor().addFinding(context.name(), "a statement failed with " + message);
    }
    RefusalCode code =
        switch (state.substring(0, 2)) {
          case "23" -> RefusalCode.CONSTRAINT_VIOLATED;
          case "40" -> RefusalCode.TRANSACTION_CONFLICT;
          default -> RefusalCode.NOT_READY;
        };
    if (code == RefusalCode.NOT_READY && hasOneHost) {
      failures++;
      close();
    } else {
      rollBack();
    }
    boolean isUnknown = mayCommit && UNKNOWN.matcher(state).matches();
    return Refusal.of(isUnknown ? RefusalCode.OUTCOME_UNKNOWN : code, message).asException();
  }

  /**
   * Closes the connection, so the node rolls an open transaction back. The next transaction
   * connects again.
   */
  @Override
  public void close() {
    Connection open = connection;
    connection = null;
    try {
      if (open != null) {
        open.close();
      }
    } catch (SQLException e) {
      // It is gone either way.
    }
  }
}
