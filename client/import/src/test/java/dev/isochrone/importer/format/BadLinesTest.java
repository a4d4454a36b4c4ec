package dev.isochrone.importer.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.model.document.Value;
import dev.isochrone.model.document.ValueType;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.key.KeyText;
import dev.isochrone.model.table.Column;
import dev.isochrone.model.table.TableSpec;
import java.io.ByteArrayInputStream;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Each kind of invalid line is reported with its number, column and reason; the valid lines are
 * read.
 */
class BadLinesTest {
  private static final TableSpec PLACES =
      Tables.places(
          1, "places", new Column("name", ValueType.STRING), new Column("people", ValueType.INT64));

  @Test
  void fields_tooFewOrTooMany() throws Exception {
    assertThat(messages(Format.TSV, "FR\t1\tLyon", "FR\t2\tNice\t9\t9", "FR\t3\tPau\t7"))
        .containsExactly(
            "line 2: too few fields: 3, and 4 columns",
            "line 3: too many fields: 5, and 4 columns",
            "FR/3");
    assertThat(messages(Format.CSV, "FR,1,Lyon", "FR,2,Nice,9,9", "FR,3,Pau,7"))
        .containsExactly(
            "line 2: too few fields: 3, and 4 columns",
            "line 3: too many fields: 5, and 4 columns",
            "FR/3");
  }

  @Test
  void unclosedQuote_skipsOneLine() throws Exception {
    assertThat(messages(Format.CSV, "FR,1,\"Lyon,5", "FR,2,Nice,6", "FR,3,Pau,7"))
        .containsExactly("line 2: a double quote is not closed", "FR/2", "FR/3");
    // The opening quote of the next record seems to close it.
    assertThat(messages(Format.CSV, "FR,1,\"Lyon,5", "FR,2,\"Nice, the old\",6", "FR,3,Pau,7"))
        .containsExactly("line 2: unexpected text after a closing quote", "FR/2", "FR/3");
    assertThat(messages(Format.CSV, "FR,1,\"Lyon,5", "FR,2,N\"ice,6", "FR,3,\"P\nau\",7"))
        .containsExactly(
            "line 2: unexpected text after a closing quote",
            "line 3: a field without double quotes contains a quote or a carriage return",
            "FR/3");
  }

  @Test
  void quoteInUnquotedField_isInvalid() throws Exception {
    assertThat(messages(Format.CSV, "FR,1,5\" pipe,5", "FR,2,6\" pipe,6", "FR,3,Pau,7"))
        .containsExactly(
            "line 2: a field without double quotes contains a quote or a carriage return",
            "line 3: a field without double quotes contains a quote or a carriage return",
            "FR/3");
  }

  @Test
  void multilineRecord_countsItsLines() throws Exception {
    assertThat(messages(Format.CSV, "FR,1,\"Ly\r\non\",5", "FR,2,x,y", "FR,3,Pau,7"))
        .containsExactly(
            "FR/1",
            "line 4, column people: 'y' is not int64: write a whole number, such as -12",
            "FR/3");
  }

  @Test
  void unknownEscape_isInvalid_unlessEscapesAreOff() throws Exception {
    assertThat(messages(Format.TSV, "FR\t1\tC:\\data\t5"))
        .containsExactly(
            "line 2: '\\d' is not a valid escape; write a backslash as \\\\, or read backslashes"
                + " literally with --no-escapes");
    assertThat(messages(Format.TSV, "FR\t1\tends\\\t5").get(0)).startsWith("line 2: '\\' is not");

    RowReader asItIs =
        TabularRowReader.tsv(
            RoundTripTest.lines(stream("FR\t1\tC:\\data\\t\t5\n")),
            /* escaped= */ false,
            new TabularRowReader.Header(List.of("country", "id", "name", "people"), false, 1),
            ColumnMapping.of(PLACES, RoundTripTest.NO_OPTIONS),
            new RowValidator(Tables.directory(), PLACES));
    ParsedLine.Row row = (ParsedLine.Row) asItIs.next().orElseThrow();
    assertThat(row.document().fields()).containsEntry("name", new Value.Text("C:\\data\\t"));
  }

  @ParameterizedTest
  @EnumSource(
      value = ValueType.class,
      names = {"NULL", "STRING"},
      mode = EnumSource.Mode.EXCLUDE)
  void valueOfWrongType_isExplained(ValueType type) throws Exception {
    String column = ValueText.name(type);
    TableSpec table = Tables.places(1, "places", new Column(column, type));

    assertThat(read(Format.TSV, table, "country\tid\t" + column + "\nFR\t1\tx%31\n"))
        .singleElement()
        .asString()
        .startsWith("line 2, column " + column + ": ");
    assertThat(
            read(
                Format.JSON_LINES, table, "{\"country\":\"FR\",\"id\":1,\"" + column + "\":\"x\"}"))
        .singleElement()
        .asString()
        .startsWith("line 1, column " + column + ": ");
    assertThat(
            read(Format.JSON_LINES, table, "{\"country\":\"FR\",\"id\":1,\"" + column + "\":null}"))
        .containsExactly("FR/1");
  }

  @Test
  void jsonOfWrongType_isInvalid() throws Exception {
    assertThat(
            messages(
                Format.JSON_LINES,
                "{\"country\":\"FR\",\"id\":1,\"people\":1.5}",
                "{\"country\":\"FR\",\"id\":2,\"name\":3}",
                "{\"country\":\"FR\",\"id\":\"3\",\"people\":\"4\"}",
                "{\"country\":\"FR\",\"id\":18446744073709551616}",
                "{\"country\":5,\"id\":5}"))
        .containsExactly(
            "line 1, column people: '1.5' is not int64: write a whole number, such as -12",
            "line 2, column name: '3' is not string: write a string in double quotes",
            "FR/3",
            "line 4, column id: '18446744073709551616' is not int64: it does not fit into 64 bits",
            "line 5, column country: '5' is not string: write a string in double quotes");
  }

  @Test
  void emptyKeyColumn_isInvalid() throws Exception {
    assertThat(messages(Format.TSV, "\t1\tLyon\t5", "FR\t\\N\tx\t5", "\\E\t1\tx\t5"))
        .containsExactly(
            "line 2, column country: a key column can't be empty",
            "line 3, column id: a key column can't be empty",
            "line 4, column country: a key column can't be empty");
    assertThat(messages(Format.JSON_LINES, "{\"id\":1}", "{\"country\":\"FR\",\"id\":null}"))
        .containsExactly(
            "line 1, column country: a key column can't be empty",
            "line 2, column id: a key column can't be empty");
  }

  @Test
  void tooLongKeyOrRow_isInvalid() throws Exception {
    TableSpec byText = Tables.anyDocument();
    String key =
        "\"k_int64\":1,\"k_bool\":true,\"k_bytes\":\"00\",\"k_timestamp\":\"2026-11-22T00:00:00Z\","
            + "\"k_date\":\"2026-11-22\",\"k_uuid\":\"6b1d0c1e-1f43-4f0f-9f3c-0d5f0e4d2a11\"";
    String longKey = "{\"k_string\":\"" + "x".repeat(4_097) + "\"," + key + "}";
    String large = "{\"k_string\":\"a\"," + key + ",\"v\":\"" + "x".repeat(1 << 20) + "\"}";

    List<String> read = read(Format.JSON_LINES, byText, longKey + "\n" + large + "\n");

    assertThat(read.get(0)).startsWith("line 1: the key has 4").endsWith("the maximum is 4096");
    assertThat(read.get(1))
        .startsWith("line 2: the row has 1048")
        .endsWith("the maximum is 1048576");
  }

  @Test
  void lineThatIsNotUtf8_isInvalid() throws Exception {
    byte[] file =
        "country,id,name,people\nFR,1,?,5\nFR,2,Nice,6\n".getBytes(StandardCharsets.UTF_8);
    file[file.length - "?,5\nFR,2,Nice,6\n".length()] = (byte) 0xE9; // Encoded as Latin-1.

    RowReader source = RoundTripTest.source(Format.CSV, PLACES, file, RoundTripTest.NO_OPTIONS);
    ParsedLine.BadLine bad = (ParsedLine.BadLine) source.next().orElseThrow();

    assertThat(bad.message()).startsWith("line 2: not UTF-8").contains("--encoding");
    assertThat(bad.content().toHex()).isEqualTo("46522c312ce92c35");
    assertThat(source.next().orElseThrow()).isInstanceOf(ParsedLine.Row.class);
  }

  @Test
  void malformedJson_isInvalid() throws Exception {
    List<String> read =
        messages(
            Format.JSON_LINES,
            "{\"country\":\"FR\",\"id\":1",
            "\"FR\"",
            "{\"country\":\"FR\",\"id\":3,\"id\":4}",
            "{\"country\":\"FR\",\"id\":5} x",
            "",
            "{\"country\":\"FR\",\"id\":6,\"name\":\"\\ud800\"}",
            "{\"country\":\"FR\",\"id\":7}");

    assertThat(read.get(0)).startsWith("line 1: not JSON: ");
    assertThat(read.get(1)).startsWith("line 2: not a JSON object");
    assertThat(read.get(2)).startsWith("line 3: not JSON: Duplicate");
    assertThat(read.get(3)).startsWith("line 4: not JSON: ");
    assertThat(read.get(4))
        .startsWith("line 6, column name: text contains half of a surrogate pair");
    assertThat(read.get(5)).isEqualTo("FR/7");
    assertThat(read).hasSize(6);
  }

  @Test
  void deeplyNestedJson_isInvalid() throws Exception {
    String deep = "{\"country\":\"FR\",\"id\":1,\"l\":" + "[".repeat(40) + "]".repeat(40) + "}";

    assertThat(read(Format.JSON_LINES, Tables.places(1, "open"), deep).get(0))
        .startsWith("line 1: ");
  }

  @Test
  void undeclaredColumn_isInvalid() throws Exception {
    String undeclared =
        "not declared by table default.places, which declares [name, people]; use --ignore"
            + " to skip it";
    assertThat(messages(Format.JSON_LINES, "{\"country\":\"FR\",\"id\":1,\"nmae\":\"Lyon\"}"))
        .containsExactly("line 1, column nmae: " + undeclared);
    assertThatThrownBy(() -> read(Format.TSV, PLACES, "country\tid\tnmae\nFR\t1\tx\n"))
        .isInstanceOf(ConversionException.class)
        .hasMessage("column nmae: " + undeclared);

    ColumnMapping.Options ignoring =
        new ColumnMapping.Options(
            List.of(), Map.of(), Set.of("nmae"), ColumnMapping.Empty.ABSENT, FieldDialect.PLAIN);
    byte[] file = "country\tid\tnmae\nFR\t1\tx\n".getBytes(StandardCharsets.UTF_8);
    RowReader source = RoundTripTest.source(Format.TSV, PLACES, file, ignoring);
    assertThat(((ParsedLine.Row) source.next().orElseThrow()).document().fields()).isEmpty();
  }

  @Test
  void rowWithoutHome_isInvalid() throws Exception {
    assertThat(messages(Format.TSV, "XX\t1\tAtlantis\t5").get(0))
        .startsWith("line 2, column country: ")
        .contains("XX");
  }

  @Test
  void veryLongLine_isTruncated() throws Exception {
    String file =
        "{\"x\":\"" + "x".repeat(ByteLines.LINE_BYTES_MAX) + "\"}\n{\"country\":\"FR\",\"id\":2}\n";

    assertThat(read(Format.JSON_LINES, PLACES, file))
        .containsExactly("line 1: longer than 8 MiB", "FR/2");
  }

  @Test
  void invalidHeader_isRejected() {
    assertRefused("", "is empty");
    assertRefused("country\tid\tname\tname\n", "another column also has");
    assertRefused("country\tid\t\tname\n", "has no name");
    assertRefused("country\tname\n", "key columns [country, id]");
    assertRefused("id\tname\n", "use --key to select");
  }

  @Test
  void columnOptions_mapConvertAndSkipColumns() throws Exception {
    TableSpec open = Tables.places(1, "open");
    ColumnMapping.Options options =
        new ColumnMapping.Options(
            List.of("cc", "no"),
            Map.of("n", ValueType.DECIMAL),
            Set.of("x"),
            ColumnMapping.Empty.NULL,
            FieldDialect.PLAIN);
    byte[] file = "\uFEFFno,x,cc,n,s\r\n1,x,FR,1.50,\r\n".getBytes(StandardCharsets.UTF_8);

    ParsedLine.Row row =
        (ParsedLine.Row) RoundTripTest.source(Format.CSV, open, file, options).next().orElseThrow();

    assertThat(row.key()).isEqualTo(Key.of(new KeyPart.Text("FR"), new KeyPart.Int64(1)));
    assertThat(row.document())
        .isEqualTo(
            RoundTripTest.doc(
                "n", new Value.Decimal(new BigDecimal("1.50")), "s", Value.Null.NULL));
  }

  @Test
  void columnOptions_notMatchingTheTable_areRejected() {
    assertInvalid(
        new ColumnMapping.Options(
            List.of("country"), Map.of(), Set.of(), ColumnMapping.Empty.ABSENT, FieldDialect.PLAIN),
        "--key");
    assertInvalid(
        new ColumnMapping.Options(
            List.of("id", "id"),
            Map.of(),
            Set.of(),
            ColumnMapping.Empty.ABSENT,
            FieldDialect.PLAIN),
        "--key");
    assertInvalid(
        new ColumnMapping.Options(
            List.of(),
            Map.of("people", ValueType.STRING),
            Set.of(),
            ColumnMapping.Empty.ABSENT,
            FieldDialect.PLAIN),
        "declares people as int64");
    assertInvalid(
        new ColumnMapping.Options(
            List.of(), Map.of(), Set.of("id"), ColumnMapping.Empty.ABSENT, FieldDialect.PLAIN),
        "can't be skipped");
  }

  @Test
  void skipTo_countsLinesOfTheFile() throws Exception {
    ByteLines lines = RoundTripTest.lines(stream("country,id\nFR,1\nFR,2\nFR,3"));
    RowReader source =
        TabularRowReader.csv(
            lines,
            Optional.empty(),
            RoundTripTest.FIRST_LINE,
            ColumnMapping.of(PLACES, RoundTripTest.NO_OPTIONS),
            new RowValidator(Tables.directory(), PLACES));

    source.skipTo(3);

    assertThat(source.next().orElseThrow().line()).isEqualTo(3);
    assertThat(source.next().orElseThrow().line()).isEqualTo(4);
    assertThat(source.next()).isEmpty();
  }

  private static void assertRefused(String file, String message) {
    assertThatThrownBy(() -> read(Format.TSV, PLACES, file))
        .isInstanceOf(ConversionException.class)
        .hasMessageContaining(message);
  }

  private static void assertInvalid(ColumnMapping.Options options, String message) {
    assertThatThrownBy(() -> ColumnMapping.of(PLACES, options))
        .isInstanceOf(ConversionException.class)
        .hasMessageContaining(message);
  }

  /** Reads lines below a header with all columns. */
  private static List<String> messages(Format format, String... lines) throws Exception {
    String header =
        switch (format) {
          case TSV -> "country\tid\tname\tpeople\n";
          case CSV -> "country,id,name,people\n";
          case JSON_LINES -> "";
        };
    return read(format, PLACES, header + String.join("\n", lines) + "\n");
  }

  /** Returns the errors of invalid lines, and the keys of the others. */
  private static List<String> read(Format format, TableSpec table, String file) throws Exception {
    RowReader source = RoundTripTest.source(format, table, file);
    List<String> read = new ArrayList<>();
    for (Optional<ParsedLine> parsedLine = source.next();
        parsedLine.isPresent();
        parsedLine = source.next()) {
      read.add(
          parsedLine.get() instanceof ParsedLine.BadLine bad
              ? bad.message()
              : KeyText.format(((ParsedLine.Row) parsedLine.get()).key()));
    }
    return read;
  }

  private static ByteArrayInputStream stream(String text) {
    return new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
  }
}
