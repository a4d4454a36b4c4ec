package dev.isochrone.cli.sql;

import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.output.TableColumns;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Sums up the view {@code isochrone_locality_forecast}, which predicts how many calls of each
 * statement would stay within one region if the advice on localities were followed.
 */
final class Forecast {
  private static final String QUERY =
      "SELECT * FROM isochrone_locality_forecast ORDER BY calls - local_calls DESC, query";

  private record Remote(long calls, String reason, String query) {}

  private final List<Remote> remote = new ArrayList<>();

  /** How many local calls would rely on each change of the schema. */
  private final Map<String, Long> changes = new TreeMap<>();

  private long calls;
  private long local;
  private long localAfterChanges;

  Forecast(Statement statement) throws SQLException {
    try (ResultSet rows = statement.executeQuery(QUERY)) {
      while (rows.next()) {
        add(rows);
      }
    }
    // Changes of the schema are proposed only if they make more calls local.
    if (localAfterChanges <= local || changes.isEmpty()) {
      localAfterChanges = local;
      changes.clear();
    }
  }

  private void add(ResultSet row) throws SQLException {
    long far = row.getLong("calls") - row.getLong("local_calls");
    calls += row.getLong("calls");
    local += row.getLong("local_calls");
    localAfterChanges += row.getLong("local_calls_after_changes");
    if (far > 0) {
      remote.add(new Remote(far, row.getString("reason"), row.getString("query")));
    }
    for (String change : (String[]) row.getArray("schema_changes").getArray()) {
      changes.merge(change, row.getLong("local_calls_after_changes"), Long::sum);
    }
  }

  void addSummary(CommandOutput result) {
    if (calls == 0) {
      result.text(
          "counted",
          "too few statements, so this is a guess from the schema; run the application, and ask again");
      return;
    }
    result
        .text(
            "counted",
            calls + " recent calls at all nodes: of all users if you may monitor, else your own")
        .text(
            "predicted",
            percent(local)
                + " are local after the proposed changes, once tenants live in their users' regions");
  }

  void addDetails(CommandOutput result) {
    result
        .json("is_guess", calls == 0)
        .json("calls", calls)
        .json("local_calls", local)
        .json("local_calls_after_changes", localAfterChanges);
    addTable(
        result,
        "Statements that would still cross regions:",
        "remaining_statements",
        new TableColumns<Remote>()
            .add("calls", "calls", Remote::calls)
            .add("reason", "reason", Remote::reason)
            .add("query", "query", Remote::query),
        remote);
    addTable(
        result,
        "With these changes of the schema, %s would be local. Make them first, and ask again:"
            .formatted(percent(localAfterChanges)),
        "schema_changes",
        new TableColumns<Map.Entry<String, Long>>()
            .add("calls", "calls", Map.Entry::getValue)
            .add("change", "change", Map.Entry::getKey),
        changes.entrySet().stream()
            .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
            .toList());
  }

  private static <T> void addTable(
      CommandOutput result, String title, String member, TableColumns<T> columns, List<T> rows) {
    if (rows.isEmpty()) {
      result.json(member, rows);
    } else {
      result.line("").line(title).table(member, columns, rows);
    }
  }

  private String percent(long part) {
    return 100 * part / Math.max(1, calls) + " %";
  }
}
