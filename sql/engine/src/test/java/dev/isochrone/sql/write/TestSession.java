package dev.isochrone.sql.write;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.ResultColumn;
import dev.isochrone.sql.session.Client;
import dev.isochrone.sql.session.Engine;
import dev.isochrone.sql.session.Formats;
import dev.isochrone.sql.session.Portal;
import dev.isochrone.sql.session.Session;
import dev.isochrone.sql.spill.SpillSpace;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.type.Environment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.StringJoiner;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A session without a connection. It returns each row as its values, joined by bars. */
public final class TestSession implements Client {
  private final Session session;
  private final List<String> rows = new ArrayList<>();
  private final List<String> notices = new ArrayList<>();

  public TestSession(Store store, Engine engine) {
    this(store, engine, Map.of());
  }

  public TestSession(Store store, Engine engine, Map<String, String> parameters) {
    session = new Session(store, engine, 1, "test", parameters, this);
    session.greet();
  }

  /** What the sessions of one node share. */
  public static Engine node(long seed) {
    return node(seed, () -> 0);
  }

  static Engine node(long seed, PhysicalClock clock) {
    return new Engine(
        clock,
        Ticker.system(),
        new Random(seed)::nextLong,
        new SpillSpace(Path.of(System.getProperty("java.io.tmpdir"))));
  }

  /** Runs each statement by itself, and returns the rows of the last one. */
  @CanIgnoreReturnValue
  public List<String> run(String text) {
    for (Supplier<Portal> statement : session.split(text)) {
      rows.clear();
      session.beginRequest();
      try {
        session.execute(statement.get(), Long.MAX_VALUE, /* isLast= */ true);
      } catch (SqlException e) {
        session.fail();
        session.sync();
        throw e;
      }
    }
    return List.copyOf(rows);
  }

  /** The SQLSTATE of the first statement that fails, or 00000. */
  public String stateOf(String text) {
    try {
      run(text);
      return SqlState.SUCCESSFUL_COMPLETION.code();
    } catch (SqlException e) {
      return e.state().code();
    }
  }

  public List<String> notices() {
    return notices;
  }

  void close() {
    session.close();
  }

  public void cancel() {
    session.interrupt(SqlState.QUERY_CANCELED.error("cancelled"));
  }

  @Override
  public void row(
      @Nullable Object[] row,
      List<ResultColumn> columns,
      Formats formats,
      Environment environment) {
    StringJoiner text = new StringJoiner("|");
    for (int i = 0; i < columns.size(); i++) {
      text.add(row[i] == null ? "NULL" : columns.get(i).type().format(row[i], environment));
    }
    rows.add(text.toString());
  }

  @Override
  public void notice(SqlException notice, boolean isWarning) {
    notices.add(notice.getMessage());
  }
}
