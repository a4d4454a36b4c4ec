package dev.isochrone.console;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.ResultColumn;
import dev.isochrone.sql.session.Client;
import dev.isochrone.sql.session.Formats;
import dev.isochrone.sql.session.Portal;
import dev.isochrone.sql.session.Session;
import dev.isochrone.sql.type.Environment;
import dev.isochrone.zone.sql.grpc.NodeSql;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the text of the console's SQL editor like one simple query of PostgreSQL's protocol, in a
 * session of its own. As the session's {@code Client}, it collects the rows and notices for the
 * browser.
 *
 * <p>Until the user has confirmed, the session can't write. A text that tries to write then fails
 * with {@code needsConfirmation}, so that the user can confirm it and run it again.
 */
final class SqlRun implements Client {
  private static final int ROWS_MAX = 1_000;

  /**
   * The limit for the characters of all results and notices together. Each string counts a few
   * characters more, for the memory of its object.
   */
  private static final int CHARACTERS_MAX = 2 << 20;

  private static final int CHARACTERS_PER_TEXT = 8;

  /** The timeout is below that of the connection, so that the user learns the outcome. */
  private static final Map<String, String> SETTINGS =
      Map.of("application_name", "console", "statement_timeout", "25s");

  /**
   * The results up to the first failure.
   *
   * @param needsConfirmation the text would write, and has changed nothing
   */
  record Answer(
      List<Result> results,
      List<String> notices,
      Optional<Failure> failure,
      boolean needsConfirmation) {}

  /**
   * The result of one statement, with at most {@code ROWS_MAX} rows.
   *
   * @param tag such as {@code INSERT 0 1}; empty if the statement has more rows than these
   */
  record Result(List<Heading> columns, List<List<@Nullable String>> rows, Optional<String> tag) {}

  record Heading(String name, boolean isNumber) {}

  record Failure(
      String state,
      String message,
      Map<SqlException.Field, String> fields,
      Optional<Integer> position) {
    static Failure of(SqlException error) {
      return new Failure(
          error.code(),
          String.valueOf(error.getMessage()),
          error.fields(),
          error.position().stream().boxed().findAny());
    }
  }

  private final List<Result> results = new ArrayList<>();
  private final List<String> notices = new ArrayList<>();
  private List<List<@Nullable String>> rows = new ArrayList<>();
  private long characters;

  private SqlRun() {}

  static Answer run(Visit visit, boolean isConfirmed) {
    SqlRun run = new SqlRun();
    try (Session session =
        NodeSql.of(visit.node())
            .connections()
            .openSession(
                visit.caller(), SessionCalls.user(visit).orElse("console"), SETTINGS, run)) {
      var _ =
          visit
              .closed()
              .thenRun(
                  () -> session.interrupt(SqlState.ADMIN_SHUTDOWN.error("the browser has left")));
      if (!isConfirmed) {
        session.forbidWrites();
      }
      run.runRepeating(session, visit.text("text"));
      return new Answer(run.results, run.notices, Optional.empty(), /* needsConfirmation= */ false);
    } catch (SqlException e) {
      return new Answer(
          run.results,
          run.notices,
          Optional.of(Failure.of(e)),
          !isConfirmed && e.state() == SqlState.READ_ONLY_SQL_TRANSACTION);
    }
  }

  /**
   * Runs the text, and runs it again from the start while it fails by a conflict and can be
   * repeated.
   */
  private void runRepeating(Session session, String text) {
    session.beginRequest();
    while (true) {
      try {
        runOnce(session, text);
        return;
      } catch (StackOverflowError e) {
        throw SqlState.STATEMENT_TOO_COMPLEX.error("stack depth limit exceeded");
      } catch (SqlException e) {
        if (!session.prepareRepeat(e)) {
          throw e;
        }
        results.clear();
        notices.clear();
        characters = 0;
      }
    }
  }

  private void runOnce(Session session, String text) {
    List<Supplier<Portal>> statements = session.split(text);
    for (int i = 0; i < statements.size(); i++) {
      Portal portal = statements.get(i).get();
      portal.columns().ifPresent(columns -> columns.forEach(column -> count(column.name())));
      rows = new ArrayList<>();
      // One row more than the limit tells a result that has ended from one that was cut.
      Optional<String> tag =
          session.execute(portal, ROWS_MAX + 1, /* isLast= */ i == statements.size() - 1);
      results.add(
          new Result(
              portal.columns().orElse(List.of()).stream()
                  .map(column -> new Heading(column.name(), column.type().category() == 'N'))
                  .toList(),
              rows.subList(0, Math.min(ROWS_MAX, rows.size())),
              tag));
    }
    session.sync();
    // The status 'I' (idle) means that no transaction is open.
    if (session.endRequest() != 'I') {
      notices.add("The transaction was rolled back, because the text has no COMMIT.");
    }
  }

  @Override
  public void row(
      @Nullable Object[] row,
      List<ResultColumn> columns,
      Formats formats,
      Environment environment) {
    List<@Nullable String> values = new ArrayList<>();
    for (int i = 0; i < columns.size(); i++) {
      Object value = row[i];
      String text = value == null ? null : columns.get(i).type().format(value, environment);
      count(text);
      values.add(text);
    }
    rows.add(values);
  }

  private void count(@Nullable String text) {
    characters += CHARACTERS_PER_TEXT + (text == null ? 0 : text.length());
    if (characters > CHARACTERS_MAX) {
      throw SqlState.PROGRAM_LIMIT_EXCEEDED
          .error("the results have more than %s characters", CHARACTERS_MAX)
          .withHint("Select less, or use 'isochrone sql'.");
    }
  }

  @Override
  public void notice(SqlException notice, boolean isWarning) {
    String text = String.valueOf(notice.getMessage());
    characters += CHARACTERS_PER_TEXT + text.length();
    if (characters <= CHARACTERS_MAX) {
      notices.add(text);
    }
  }

  @Override
  public void beginCopyIn(boolean isBinary, int columns) {
    throw noCopy();
  }

  @Override
  public Optional<byte[]> readCopyData() {
    throw noCopy();
  }

  @Override
  public void beginCopyOut(boolean isBinary, int columns) {
    throw noCopy();
  }

  @Override
  public void writeCopyData(byte[] data) {
    throw noCopy();
  }

  @Override
  public void endCopyOut() {
    throw noCopy();
  }

  private static SqlException noCopy() {
    return SqlException.notSupported("COPY in the console")
        .withHint("Use 'isochrone sql' or psql.");
  }
}
