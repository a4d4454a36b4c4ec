package dev.isochrone.cli.sql;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.importer.format.DocumentJson;
import dev.isochrone.model.document.ControlCharacters;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.postgresql.core.Oid;
import org.postgresql.jdbc.PgResultSet;

/** Turns the result of a statement into a table, and into JSON. */
final class ResultOutput {
  private ResultOutput() {}

  /** In JSON, rows are arrays, because columns may have equal names. */
  static CommandOutput of(ResultSet result) throws SQLException {
    ResultSetMetaData columns = result.getMetaData();
    ObjectNode json = DocumentJson.object();
    ArrayNode jsonNames = json.putArray("columns");
    List<String> names = new ArrayList<>();
    for (int i = 1; i <= columns.getColumnCount(); i++) {
      names.add(ControlCharacters.escape(columns.getColumnLabel(i)));
      jsonNames.add(columns.getColumnLabel(i));
    }
    ArrayNode jsonRows = json.putArray("rows");
    List<List<String>> rows = new ArrayList<>();
    while (result.next()) {
      List<String> row = new ArrayList<>();
      ArrayNode jsonRow = jsonRows.addArray();
      for (int i = 1; i <= names.size(); i++) {
        String text = result.getString(i);
        row.add(text == null ? "" : text);
        if (text == null) {
          jsonRow.addNull();
        } else {
          add(jsonRow, text, ((PgResultSet) result).getColumnOID(i));
        }
      }
      rows.add(row);
    }
    return new CommandOutput().table(names, rows).json(json).line("(" + count(rows.size()) + ")");
  }

  /** The output of a statement that returns no rows. */
  static CommandOutput of(long changed) {
    return new CommandOutput()
        .line(changed == 0 ? "done" : "done: " + count(changed))
        .json("count", changed);
  }

  private static void add(ArrayNode row, String text, int type) {
    switch (type) {
      case Oid.BOOL -> row.add(text.equals("t"));
      case Oid.JSONB -> row.addRawValue(new RawValue(text));
      case Oid.INT2, Oid.INT4, Oid.INT8, Oid.NUMERIC, Oid.FLOAT4, Oid.FLOAT8 -> {
        if (text.equals("NaN") || text.endsWith("Infinity")) {
          row.add(text);
        } else {
          row.addRawValue(new RawValue(text));
        }
      }
      default -> row.add(text);
    }
  }

  private static String count(long rows) {
    return rows + (rows == 1 ? " row" : " rows");
  }
}
