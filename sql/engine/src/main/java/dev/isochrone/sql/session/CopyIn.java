package dev.isochrone.sql.session;

import dev.isochrone.model.request.TransactionLimits;
import dev.isochrone.sql.bind.Resolver;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.session.LinesAhead.Line;
import dev.isochrone.sql.spill.RowSpool;
import dev.isochrone.sql.syntax.Control;
import dev.isochrone.sql.syntax.TriggerShape.Event;
import dev.isochrone.sql.syntax.Write;
import dev.isochrone.sql.type.Cast;
import dev.isochrone.sql.type.Casts;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.write.Batches;
import dev.isochrone.sql.write.Defaults;
import dev.isochrone.sql.write.RowWriter;
import dev.isochrone.sql.write.Triggers;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** {@code COPY ... FROM STDIN}, which inserts its rows in batches. */
final class CopyIn {
  private static final int BATCH_ROWS_MAX = 4_000;
  private static final int BATCH_BYTES_MAX = 2 << 20;

  /**
   * A column that the data has.
   *
   * @param fit applies the type's modifier
   */
  private record Target(int position, SqlColumn column, Cast fit) {}

  private final SessionContext context;
  private final Table table;
  private final List<Target> targets = new ArrayList<>();
  private final List<Integer> omitted = new ArrayList<>();
  private final CopyFormat format;
  private final RowWriter writer;
  private final Defaults defaults;
  private final Triggers.Firing firing;
  private List<@Nullable Object[]> batch = new ArrayList<>();
  private long batchBytes;
  private long rows;

  /**
   * The rows that a {@code BEFORE} trigger has rejected. They count only for the line numbers in
   * errors.
   */
  private long skipped;

  /**
   * The first batches, which are held back until it is known whether the {@code COPY} makes the
   * transaction large. A large transaction can close the table to other writers, and the rows then
   * need no locks. Null if nothing is held back.
   */
  private @Nullable RowSpool ahead;

  private long aheadBytes;

  /**
   * Parses lines ahead of their insertion. It is null for the first rows, so that a short or slow
   * stream gets its errors at once.
   */
  private @Nullable LinesAhead linesAhead;

  CopyIn(Control.CopyIn copy, SessionContext context) {
    if (!(new Resolver(context.library(), context).relation(copy.table()) instanceof Table found)) {
      throw SqlState.WRONG_OBJECT_TYPE.error(
          "cannot copy to \"%s\", which is not a table", copy.table());
    }
    List<String> all = found.columns().stream().map(SqlColumn::name).toList();
    List<String> names =
        copy.columns().isEmpty()
            ? columnsOf(found)
            : copy.columns().stream().map(Write.Target::name).toList();
    for (String name : names) {
      if (!all.contains(name)) {
        throw SqlState.UNDEFINED_COLUMN.error(
            "column \"%s\" of relation \"%s\" does not exist", name, found.name());
      } else if (names.indexOf(name) != names.lastIndexOf(name)) {
        throw SqlState.DUPLICATE_COLUMN.error("column \"%s\" specified more than once", name);
      }
      SqlColumn column = found.columns().get(all.indexOf(name));
      if (column.isGenerated()) {
        throw SqlState.INVALID_COLUMN_REFERENCE.error("column \"%s\" is a generated column", name);
      }

      Cast fit =
          Casts.find(column.type().withoutModifier(), column.type(), Casts.Use.ASSIGNMENT)
              .orElseThrow();
      targets.add(new Target(all.indexOf(name), column, fit));
    }
    IntStream.range(0, all.size()).filter(i -> !names.contains(all.get(i))).forEach(omitted::add);
    this.context = context;
    this.table = found;
    this.format = CopyFormat.of(copy.options(), names, /* isIn= */ true, context.encoding());
    this.writer = new RowWriter(context.library(), context);
    this.defaults = new Defaults(context.library(), context);
    this.firing = writer.triggers().begin(found, Event.INSERT, List.of());
  }

  /** Returns the number of rows. */
  long run(Client client) {
    boolean isBinary = format.kind() == CopyFormat.Kind.BINARY;
    client.beginCopyIn(isBinary, targets.size());
    CopyData data =
        new CopyData(
            isBinary || format.encoding().isUtf8()
                ? client::readCopyData
                : new CopyTranscoder(client, format.encoding())::read);
    CopyLines lines = new CopyLines(data, format);
    if (isBinary) {
      targets.forEach(target -> format.encoding().checkBinary(target.column().type()));
      readBinaryHeader(data);
    } else if (format.header() != CopyFormat.Header.NONE) {
      readHeader(lines);
    }
    while (readRow(() -> isBinary ? readBinary(data) : readText(lines, data))) {
      context.checkCancelled();
      if (firing.isStepwise() || batch.size() >= BATCH_ROWS_MAX || batchBytes >= BATCH_BYTES_MAX) {
        onBatchFull();
      }
    }
    data.skipRest();
    insertAhead();
    insertBatch();
    writer.finish();
    return rows;
  }

  private boolean readRow(BooleanSupplier read) {
    try {
      return read.getAsBoolean();
    } catch (SqlException e) {
      throw e.fields().containsKey(SqlException.Field.WHERE)
          ? e
          : e.with(SqlException.Field.WHERE, where());
    }
  }

  private String where() {
    return "COPY %s, line %s"
        .formatted(
            table.name(), rows + skipped + (format.header() == CopyFormat.Header.NONE ? 1 : 2));
  }

  /**
   * Inserts the batch, or holds it back in {@code ahead}. {@code room} is how many more rows the
   * table can take within the limits of an ordinary transaction; it is empty if lifting these
   * limits would change nothing, and then nothing is held back.
   *
   * <p>Holding back can begin only with the first batch ({@code rows == batch.size()}), and not if
   * the rows must be written one by one ("stepwise") so that triggers or functions see the earlier
   * ones. It ends when the rows exceed the limits of an ordinary transaction, which are then
   * lifted, or when they have too many bytes.
   */
  private void onBatchFull() {
    OptionalLong room = context.transaction().table(table.spec()).rowsLeft();
    if (room.isPresent() && ahead == null && rows == batch.size() && !firing.isStepwise()) {
      ahead = new RowSpool(context.memory());
    }
    if (ahead == null) {
      insertBatch();
    } else {
      batch.forEach(ahead::add);
      aheadBytes += batchBytes;
      if (rows * table.keysPerRow() > room.orElse(0)) {
        context.transaction().table(table.spec()).liftLimits();
        insertAhead();
      } else if (aheadBytes > TransactionLimits.BYTES_BEFORE_CLOSING_MAX) {
        insertAhead();
      }
    }
    batch = new ArrayList<>();
    batchBytes = 0;
  }

  private void insertAhead() {
    if (ahead != null) {
      for (Iterator<@Nullable Object[]> rest = ahead.iterator(); rest.hasNext(); ) {
        writer.insert(table, Batches.take(rest)).forEach(row -> firing.after(null, row));
      }
      ahead = null;
    }
  }

  private void insertBatch() {
    if (!batch.isEmpty()) {
      writer.insert(table, batch).forEach(row -> firing.after(null, row));
    }
  }

  private void readHeader(CopyLines lines) {
    List<String> names = targets.stream().map(target -> target.column().name()).toList();
    if (lines.next()
        && format.header() == CopyFormat.Header.MATCH
        && !names.equals(lines.fields(names.size()))) {
      throw SqlState.BAD_COPY_FILE_FORMAT.error(
          "the header line does not name the columns %s", String.join(", ", names));
    }
  }

  private Optional<Line> readLine(CopyLines lines, CopyData data) {
    if (!lines.next()) {
      return Optional.empty();
    }
    List<@Nullable String> fields = lines.fields(targets.size());
    boolean isRowWithoutColumns = targets.isEmpty() && lines.isEmpty();
    if (fields.size() > targets.size() && !isRowWithoutColumns) {
      throw SqlState.BAD_COPY_FILE_FORMAT.error("extra data after last expected column");
    }
    return Optional.of(new Line(fields, data.endRow()));
  }

  private boolean readText(CopyLines lines, CopyData data) {
    if (linesAhead == null && rows >= BATCH_ROWS_MAX) {
      List<Type> types = targets.stream().map(target -> target.column().type()).toList();
      linesAhead = new LinesAhead(() -> readLine(lines, data), types, context);
    }
    Line line = (linesAhead == null ? readLine(lines, data) : linesAhead.next()).orElse(null);
    if (line == null) {
      return false;
    }
    batchBytes += line.bytes();
    try {
      addTextRow(line);
    } catch (SqlException e) {
      throw (line.fields().size() == 1 && targets.size() > 1)
          ? e.withHint(
              "The line has only one field. Name the file's DELIMITER, and remove empty lines and titles.")
          : e;
    }
    return true;
  }

  private void addTextRow(Line line) {
    List<@Nullable String> fields = line.fields();
    addRow((index, column) -> {
      if (index == fields.size()) {
        throw SqlState.BAD_COPY_FILE_FORMAT.error("missing data for column \"%s\"", column.name());
      }
      String text = fields.get(index);
      Object parsed = line.values().get(index);
      // A value that `linesAhead` has not parsed is null, and is parsed here. A null text is SQL's
      // NULL.
      return (text == null || parsed != null) ? parsed : column.type().parse(text, context);
    });
  }

  private static void readBinaryHeader(CopyData data) {
    // The upper half of the flags changes the format.
    if (!data.readBytes(CopyFormat.SIGNATURE.length()).equals(CopyFormat.SIGNATURE)
        || data.readInt(4) >>> 16 != 0) {
      throw SqlState.BAD_COPY_FILE_FORMAT.error("COPY file signature not recognized");
    }
    // Skips the header's extension, which begins with its length.
    data.readBytes(data.readInt(4));
  }

  private boolean readBinary(CopyData data) {
    // A row begins with its number of fields. -1 marks the end, and so does the end of the data.
    int count = data.peek() == CopyData.END ? -1 : data.readInt(2);
    if (count == -1) {
      if (data.peek() != CopyData.END) {
        throw SqlState.BAD_COPY_FILE_FORMAT.error("received copy data after EOF marker");
      }
      return false;
    } else if (count != targets.size()) {
      throw SqlState.BAD_COPY_FILE_FORMAT.error(
          "row field count is %s, expected %s", count, targets.size());
    }
    addRow((index, column) -> {
      int length = data.readInt(4);
      return length == -1 ? null : column.type().decode(data.readBytes(length), context);
    });
    batchBytes += data.endRow();
    return true;
  }

  private void addRow(FieldReader fields) {
    @Nullable Object[] row = new Object[table.columns().size()];
    for (int i = 0; i < targets.size(); i++) {
      Target target = targets.get(i);
      try {
        Object value = fields.read(i, target.column());
        row[target.position()] = value == null ? null : target.fit().apply(value, context);
      } catch (SqlException e) {
        throw e.with(SqlException.Field.WHERE, where() + ", column " + target.column().name());
      }
    }
    for (int position : omitted) {
      row[position] = defaults.of(table, position);
    }
    if (firing.before(null, row)) {
      batch.add(row);
      rows++;
    } else {
      skipped++;
    }
  }

  private interface FieldReader {
    @Nullable Object read(int index, SqlColumn column);
  }

  /** The columns of a {@code COPY} that names none. */
  static List<String> columnsOf(Table table) {
    return table.visibleColumns().stream()
        .filter(column -> !column.isGenerated())
        .map(SqlColumn::name)
        .toList();
  }
}
