package dev.isochrone.importer.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.document.ValueType;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.table.Column;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.testing.ForSeeds;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Rows that are written and read again are unchanged, whatever their values are. */
@Tag("ci")
class RoundTripTest {
  static final ColumnMapping.Options NO_OPTIONS =
      new ColumnMapping.Options(
          List.of(), Map.of(), Set.of(), ColumnMapping.Empty.ABSENT, FieldDialect.PLAIN);
  static final TabularRowReader.Header FIRST_LINE = new TabularRowReader.Header(List.of(), true, 1);
  private static final int ROWS = 20;

  private final TableSpec declared = Tables.everyType();
  private final TableSpec open = Tables.anyDocument();

  @ForSeeds
  void tsv_roundTrip_preservesRows(long seed) throws Exception {
    RandomRows random = new RandomRows(seed);

    assertRoundTrip(
        Format.TSV,
        declared,
        TabularRowWriter.tsv(declared, List.of(), false),
        random::key,
        random::declared);
  }

  @ForSeeds
  void csv_roundTrip_preservesRows(long seed) throws Exception {
    RandomRows random = new RandomRows(seed);

    assertRoundTrip(
        Format.CSV,
        declared,
        TabularRowWriter.csv(declared, List.of(), false),
        random::key,
        random::declared);
  }

  @ForSeeds
  void spreadsheet_roundTrip_preservesRows(long seed) throws Exception {
    RandomRows random = new RandomRows(seed);
    RowWriter csv = TabularRowWriter.csv(declared, List.of(), false).forSpreadsheet();
    RowWriter tsv = TabularRowWriter.tsv(declared, List.of(), false).forSpreadsheet();

    assertRoundTrip(Format.CSV, declared, csv, random::key, random::declared);
    assertRoundTrip(Format.TSV, declared, tsv, random::key, random::declared);
  }

  @Test
  void formulas_areGuardedOrCounted_butNumbersAreNot() throws Exception {
    TableSpec table = Tables.places(1, "t");
    List<String> columns = List.of("=a", "b", "c", "d", "e", "f");
    Key key = Key.of(new KeyPart.Text("FR"), new KeyPart.Int64(-1));
    Document row =
        doc(
            "=a", new Value.Text("-1"),
            "b", new Value.Text(" @x"),
            "c", new Value.Text("'+x"),
            "d", new Value.Text("'t Zand"),
            "e", new Value.Float64(-0.5),
            "f", new Value.Float64(Double.NEGATIVE_INFINITY));
    RowWriter plain = TabularRowWriter.csv(table, columns, false);
    RowWriter guarded = TabularRowWriter.csv(table, columns, false).forSpreadsheet();

    assertThat(plain.line(key, row)).isEqualTo("FR,-1,-1, @x,'+x,'t Zand,-0.5,-Infinity\n");
    assertThat(plain.formulaCells()).isEqualTo(3);
    assertThat(guarded.header()).hasValue("\uFEFF'country,id,'=a,b,c,d,e,f\n");
    assertThat(guarded.line(key, row)).isEqualTo("FR,-1,'-1,' @x,''+x,'t Zand,-0.5,'-Infinity\n");
    assertThat(guarded.formulaCells()).isZero();
    assertRoundTrip(Format.CSV, table, guarded, () -> key, () -> doc("=a", new Value.Text("=1")));
  }

  @Test
  void apostrophe_isRemovedOnlyIfAKeyColumnIsMarked() throws Exception {
    TableSpec table = Tables.places(1, "t");

    assertThat(source(Format.CSV, table, "a,id,'country\n'=1,1,FR\n").next())
        .map(row -> ((ParsedLine.Row) row).document())
        .hasValue(doc("a", new Value.Text("=1")));
    assertThat(source(Format.CSV, table, "country,id,'a\nFR,1,'=1\n").next())
        .map(row -> ((ParsedLine.Row) row).document())
        .hasValue(doc("'a", new Value.Text("'=1")));
  }

  @ForSeeds
  void jsonLines_declaredColumns_preservesRows(long seed) throws Exception {
    RandomRows random = new RandomRows(seed);

    assertRoundTrip(
        Format.JSON_LINES, declared, new JsonRowWriter(declared), random::key, random::declared);
  }

  @ForSeeds
  void jsonLines_anyDocument_preservesRows(long seed) throws Exception {
    RandomRows random = new RandomRows(seed);

    assertRoundTrip(Format.JSON_LINES, open, new JsonRowWriter(open), random::key, random::any);
  }

  @Test
  void undeclaredTypes_areReported() throws Exception {

    RowWriter text = TabularRowWriter.csv(open, List.of("n", "s", "both"), false);
    Key key = new RandomRows(1).key();

    String unused =
        text.line(
            key,
            doc("n", new Value.Int64(1), "s", new Value.Text("x"), "both", new Value.Text("")));
    unused = text.line(key, doc("n", Value.Null.NULL, "both", new Value.Bool(true)));

    assertThat(text.undeclaredTypes())
        .containsOnly(
            Map.entry("n", Set.of(ValueType.INT64)),
            Map.entry("both", Set.of(ValueType.STRING, ValueType.BOOL)));
  }

  @Test
  void fieldWithoutColumn_isRejectedOrSkipped() throws Exception {
    Key key = new RandomRows(1).key();
    Document row = doc("a", new Value.Int64(1), "b", new Value.Int64(2));

    RowWriter strict = TabularRowWriter.tsv(open, List.of("a"), false);
    RowWriter lax = TabularRowWriter.tsv(open, List.of("a"), true);

    assertThatThrownBy(() -> strict.line(key, row))
        .isInstanceOf(ConversionException.class)
        .hasMessageContaining("these fields have no column: [b]");
    assertThat(lax.line(key, row)).endsWith("\t1\n");
  }

  @Test
  void unsupportedRows_areRejected() {
    Key key = new RandomRows(1).key();
    Value later = new Value.Unknown(17, Bytes.EMPTY);

    assertThatThrownBy(
            () -> new JsonRowWriter(open).line(key, doc("a", new Value.Listing(List.of(later)))))
        .isInstanceOf(ConversionException.class)
        .hasMessageContaining("newer release");
    assertThatThrownBy(() -> new JsonRowWriter(open).line(key, doc("k_bool", Value.Null.NULL)))
        .isInstanceOf(ConversionException.class)
        .hasMessageContaining("same name as the key column k_bool");
    assertThatThrownBy(() -> TabularRowWriter.csv(open, List.of(), false))
        .isInstanceOf(ConversionException.class)
        .hasMessageContaining("--columns");
    assertThatThrownBy(() -> TabularRowWriter.csv(open, List.of("k_bool"), false))
        .isInstanceOf(ConversionException.class);
  }

  @Test
  void nullEmptyAndAbsent_areDistinct() throws Exception {
    TableSpec table = Tables.places(1, "t", new Column("a", ValueType.STRING));
    Key key = Key.of(new KeyPart.Text("FR"), new KeyPart.Int64(1));

    List<Document> rows =
        List.of(
            Document.EMPTY,
            doc("a", Value.Null.NULL),
            doc("a", new Value.Text("")),
            doc("a", new Value.Text("\\N")),
            doc("a", new Value.Text("a\tb\nc\\d")));

    List<String> tsv = new ArrayList<>();
    List<String> csv = new ArrayList<>();
    for (Document row : rows) {
      tsv.add(TabularRowWriter.tsv(table, List.of(), false).line(key, row));
      csv.add(TabularRowWriter.csv(table, List.of(), false).line(key, row));
    }

    assertThat(tsv)
        .containsExactly(
            "FR\t1\t\n",
            "FR\t1\t\\N\n",
            "FR\t1\t\\E\n",
            "FR\t1\t\\\\N\n",
            "FR\t1\ta\\tb\\nc\\\\d\n");
    assertThat(csv)
        .containsExactly(
            "FR,1,\n", "FR,1,\\N\n", "FR,1,\"\"\n", "FR,1,\\\\N\n", "FR,1,\"a\tb\nc\\d\"\n");
  }

  private static void assertRoundTrip(
      Format format,
      TableSpec table,
      RowWriter text,
      Supplier<Key> keys,
      Supplier<Document> documents)
      throws Exception {
    StringBuilder file = new StringBuilder(text.header().orElse(""));
    List<Map.Entry<Key, Document>> rows = new ArrayList<>();
    for (int i = 0; i < ROWS; i++) {
      Map.Entry<Key, Document> row = Map.entry(keys.get(), documents.get());
      rows.add(row);
      file.append(text.line(row.getKey(), row.getValue()));
    }

    RowReader source = source(format, table, file.toString());
    List<Map.Entry<Key, Document>> read = new ArrayList<>();
    long nextLine = format == Format.JSON_LINES ? 1 : 2;
    for (Optional<ParsedLine> parsedLine = source.next();
        parsedLine.isPresent();
        parsedLine = source.next()) {
      assertThat(parsedLine.get()).isInstanceOf(ParsedLine.Row.class);
      ParsedLine.Row row = (ParsedLine.Row) parsedLine.get();
      assertThat(row.line()).isEqualTo(nextLine);
      nextLine = row.nextLine();
      read.add(Map.entry(row.key(), row.document()));
    }
    assertThat(read).isEqualTo(rows);
    assertThat(nextLine).isEqualTo(1 + file.chars().filter(c -> c == '\n').count());
  }

  static ByteLines lines(InputStream pipe) throws IOException {
    return new ByteLines(new ForkableInput(pipe, Optional.empty()), Optional.empty());
  }

  static RowReader source(Format format, TableSpec table, String file) throws Exception {
    return source(format, table, file.getBytes(StandardCharsets.UTF_8), NO_OPTIONS);
  }

  static RowReader source(
      Format format, TableSpec table, byte[] file, ColumnMapping.Options options) throws Exception {
    ByteLines lines = lines(new ByteArrayInputStream(file));
    ColumnMapping mapping = ColumnMapping.of(table, options);
    RowValidator validator = new RowValidator(Tables.directory(), table);
    TabularRowReader.Header header = FIRST_LINE;
    return switch (format) {
      case TSV -> TabularRowReader.tsv(lines, /* escaped= */ true, header, mapping, validator);
      case CSV -> TabularRowReader.csv(lines, Optional.empty(), header, mapping, validator);
      case JSON_LINES -> new JsonRowReader(lines, mapping, validator);
    };
  }

  static Document doc(Object... namesAndValues) {
    Map<String, Value> fields = new HashMap<>();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      fields.put((String) namesAndValues[i], (Value) namesAndValues[i + 1]);
    }
    return Document.of(fields);
  }
}
