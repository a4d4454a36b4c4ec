package dev.isochrone.cli.bench;

import com.google.common.base.Preconditions;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.sql.SqlConnections;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.importer.PutWindow;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.server.Threads;
import dev.isochrone.wire.grpc.Address;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import org.jspecify.annotations.Nullable;

/**
 * Runs prepared statements on the rows of {@code bench_sql}. Each one in flight needs a thread and
 * a connection; the connections go to the endpoints in turn.
 */
final class SqlWorkload implements AutoCloseable {
  private static final int ROWS = 10_000;
  private static final String SELECT = "SELECT n FROM " + BenchTable.SQL + " WHERE id = ?";
  private static final String UPDATE = "UPDATE " + BenchTable.SQL + " SET n = n + 1 WHERE id = ?";

  private final Queue<Connection> idle = new ConcurrentLinkedQueue<>();
  private final ExecutorService threads;
  private volatile @Nullable SQLException failure;

  private SqlWorkload(int outstandingMax) {
    this.threads = Threads.workers("sql", outstandingMax, outstandingMax);
  }

  /** Creates the table if it is missing, writes its rows, and connects. */
  static SqlWorkload start(IsochroneClient client, ClientConfig config, int outstandingMax)
      throws RefusedException, InterruptedException, InputException {
    Table table = BenchTable.createIfMissing(client, BenchTable.sql(client.region()));
    Document row = Document.of(Map.of(BenchTable.COUNTER, 0L));
    PutWindow.putAll(
        ROWS,
        BenchRunner.PRELOAD_OUTSTANDING,
        id -> table.putAsync(KeyForm.of(id), row, Condition.None.NONE));

    Properties settings = new Properties();
    settings.setProperty("ApplicationName", "isochrone bench");
    settings.setProperty("options", "-c statement_timeout=" + config.timeout().toMillis());
    settings.setProperty("socketTimeout", Long.toString(config.timeout().toSeconds() + 2));
    SqlWorkload workload = new SqlWorkload(outstandingMax);
    try {
      for (int i = 0; i < outstandingMax; i++) {
        Address node = config.endpoints().get(i % config.endpoints().size());
        workload.idle.add(SqlConnections.open(config, List.of(node), Optional.empty(), settings));
      }
      return workload;
    } catch (SQLException e) {
      workload.close();
      throw new InputException(
          "the workloads of SQL need %s connections to the nodes' default ports for SQL: %s"
              .formatted(outstandingMax, e.getMessage()));
    }
  }

  CompletableFuture<?> select(int row) {
    return send(SELECT, row);
  }

  CompletableFuture<?> update(int row) {
    return send(UPDATE, row);
  }

  /**
   * Runs a statement on a thread of the pool. After any statement has failed, it throws and so ends
   * the benchmark, because that connection may be broken.
   */
  private CompletableFuture<?> send(String text, int row) {
    SQLException failed = failure;
    if (failed != null) {
      throw new UncheckedIOException(
          new IOException(
              "a statement failed with SQLSTATE %s: %s"
                  .formatted(failed.getSQLState(), failed.getMessage()),
              failed));
    }
    return CompletableFuture.runAsync(() -> run(text, row % ROWS), threads);
  }

  /**
   * Runs a statement on an idle connection. Preparing it each time is cheap, because pgJDBC keeps
   * the prepared statements of a connection.
   */
  private void run(String text, long id) {
    Connection connection = idle.remove();
    try (PreparedStatement statement = connection.prepareStatement(text)) {
      statement.setLong(1, id);
      boolean hasRow =
          statement.execute() ? statement.getResultSet().next() : statement.getUpdateCount() == 1;
      Preconditions.checkState(hasRow, "the row %s of %s is missing", id, BenchTable.SQL);
    } catch (SQLException e) {
      failure = e;
      throw new CompletionException(
          Refusal.of(RefusalCode.OUTCOME_UNKNOWN, "the statement failed").asException());
    } finally {
      idle.add(connection);
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
    for (Connection connection : idle) {
      try {
        connection.close();
      } catch (SQLException e) {
        // The process ends next.
      }
    }
  }
}
