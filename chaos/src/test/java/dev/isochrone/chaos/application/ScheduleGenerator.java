package dev.isochrone.chaos.application;

import dev.isochrone.chaos.application.Schedule.Line;
import dev.isochrone.sql.conformance.Choices;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Makes the schedule of a seed. It stays away from races, and from the documented differences:
 *
 * <pre>
 *   avoided                                   by
 *   two waiters wake at once                  at most one waits, except in a deadlock
 *   the order of a statement's row locks      statements name one row; only an only child changes
 *   an insert waits for an unchanged row      CONDITIONAL_WRITES never meet INSERTS
 *   the others                                EXCLUSIONS
 * </pre>
 */
final class ScheduleGenerator {
  private static final int TRANSACTIONS_PER_CONNECTION = 3;
  private static final String ROW = " WHERE {id|id|code} = {1|1|2|3}";
  private static final String MODE = " FOR {KEY SHARE|SHARE|NO KEY UPDATE|UPDATE}";
  private static final String INSERT = "INSERT INTO shelf VALUES ({1|2|3}, 30, {1|2|3|NULL})";
  private static final List<String> STATEMENTS =
      List.of(
          "TABLE {shelf|CHILD}",
          "SELECT * FROM shelf" + ROW + MODE,
          "SELECT * FROM shelf" + ROW + MODE + " {NOWAIT|SKIP LOCKED}",
          "SELECT * FROM shelf WHERE n % 2 = 0 ORDER BY id {|LIMIT 1}" + MODE + " SKIP LOCKED",
          "UPDATE shelf SET n = n + 1" + ROW + " RETURNING *",
          "UPDATE shelf SET code = {1|2|3|NULL}" + ROW,
          "UPDATE shelf SET id = {1|2|3}" + ROW,
          "DELETE FROM shelf" + ROW + " RETURNING *",
          "WITH w AS (UPDATE shelf SET n = n + 1" + ROW + " RETURNING n) SELECT sum(n) FROM w",
          "SET CONSTRAINTS ALL IMMEDIATE; TABLE CHILD",
          "LOCK shelf IN {SHARE|EXCLUSIVE|ACCESS EXCLUSIVE} MODE {|NOWAIT}",
          "SELECT pg_{|try_}advisory_xact_lock{|_shared}({1|2})");
  private static final List<String> INSERTS =
      List.of(
          INSERT,
          INSERT + " ON CONFLICT {|(id)|(code)} DO NOTHING",
          INSERT + " ON CONFLICT ({id|code}) DO UPDATE SET n = shelf.n + 1 RETURNING *");
  private static final List<String> CONDITIONAL_WRITES =
      List.of(
          "{UPDATE shelf SET n = n + 1|DELETE FROM shelf}" + ROW + " AND n % 2 = {0|1}",
          "INSERT INTO shelf VALUES ({1|2|3}, 30) ON CONFLICT (id) DO UPDATE SET n = 15 WHERE shelf.n < 15");
  private static final List<String> MANY_CHILDREN =
      List.of("INSERT INTO CHILD VALUES ({1|2|3|4|5}, {1|1|2|3})");
  private static final List<String> ONE_CHILD =
      List.of(
          "INSERT INTO CHILD VALUES (1, {1|2}) ON CONFLICT (id) DO UPDATE SET shelf = excluded.shelf",
          "UPDATE CHILD SET shelf = {1|2|3|NULL}",
          "DELETE FROM CHILD");

  /** Matches the statements of a transaction if they could show a difference. */
  private static final Pattern EXCLUSIONS =
      Pattern.compile(
          String.join(
              "|",
              // A row comes back under its key, or a repeated statement finds another row.
              "(DELETE|SET id|SET code).*(INSERT|SET id|SET code)",
              // An insert does not wait for a duplicate whose key it has locked.
              "(KEY SHARE|INTO (?!shelf)|SET shelf).*(INTO shelf|SET id|SET code)",
              // A child waits for a new parent.
              "(INTO shelf|SET id).*(FOR UPDATE|DELETE FROM shelf|SET id|SET code)"));

  private final Choices choose;
  private final List<String> repertoire;

  private ScheduleGenerator(long seed) {
    choose = new Choices(seed);
    String child = choose.of("book", "lamp", "sign", "loan");
    repertoire =
        Stream.of(
                choose.some(10, () -> choose.of(STATEMENTS)),
                choose.oneIn(2) ? INSERTS : CONDITIONAL_WRITES,
                choose.oneIn(2) ? MANY_CHILDREN : ONE_CHILD)
            .flatMap(List::stream)
            .map(statement -> statement.replace("CHILD", child))
            .toList();
  }

  /** Records the first schedule of a seed in which PostgreSQL has a wait, but no race. */
  static Transcript record(long seed, ScheduleServer postgres) throws Exception {
    Choices attempts = new Choices(seed);
    int connections = 2 + attempts.below(2);
    while (true) {
      List<Line> lines =
          new ScheduleGenerator(attempts.below(Integer.MAX_VALUE)).interleave(connections);
      Transcript transcript = ScheduleRecorder.record(new Schedule("generated", lines), postgres);
      if (isComparable(transcript)) {
        return transcript;
      }
    }
  }

  /**
   * Table and advisory locks add two cases to avoid. PostgreSQL fails an upgrade that closes a
   * cycle whatever its age, and an upgrade that must not wait does not pass waiters.
   */
  private static boolean isComparable(Transcript transcript) {
    boolean hasOnlyRowLocks =
        transcript.schedule().lines().stream()
            .noneMatch(line -> line.sql().matches(".*(LOCK |advisory).*"));
    int waiters = 0;
    int waitersMax = 0;
    for (Transcript.Entry entry : transcript.entries()) {
      if ((!hasOnlyRowLocks && entry.answers().toString().contains("40P01"))
          || (waiters > 0 && entry.line().sql().matches(".*(MODE NOWAIT|pg_try).*"))) {
        return false;
      }
      waiters = entry.waits().keySet().size();
      waitersMax = Math.max(waitersMax, waiters);
    }
    return waitersMax == 1;
  }

  private List<Line> interleave(int connections) {
    List<List<Line>> programs = new ArrayList<>();
    for (char name = 'a'; programs.size() < connections; name++) {
      programs.add(program(name));
    }
    List<Line> lines = new ArrayList<>();
    while (!programs.isEmpty()) {
      lines.add(choose.of(programs).remove(0));
      programs.removeIf(List::isEmpty);
    }
    return lines;
  }

  private List<Line> program(char name) {
    List<String> program = new ArrayList<>(transaction());
    for (int i = 1; i < TRANSACTIONS_PER_CONNECTION; i++) {
      if (choose.oneIn(3)) {
        program.add(statement());
      }
      List<String> next = transaction();
      next.set(0, "BEGIN; " + next.get(0));
      program.addAll(next);
    }
    return new ArrayList<>(program.stream().map(sql -> new Line(name, sql)).toList());
  }

  private List<String> transaction() {
    List<String> statements = new ArrayList<>();
    for (String statement : choose.some(4, this::statement)) {
      if (!EXCLUSIONS.matcher(statements + statement).find()) {
        statements.add(statement);
      }
    }
    if (choose.oneIn(3)) {
      int first = choose.below(statements.size());
      statements.set(first, "SAVEPOINT s; " + statements.get(first));
      statements.add(first + 1 + choose.below(statements.size() - first), "ROLLBACK TO s");
    }
    statements.add(choose.oneIn(5) ? "ROLLBACK" : "COMMIT");
    return statements;
  }

  private String statement() {
    return choose.of(Schedule.expand(choose.of(repertoire)).toList());
  }
}
