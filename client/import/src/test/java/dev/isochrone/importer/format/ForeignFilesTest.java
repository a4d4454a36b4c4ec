package dev.isochrone.importer.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.model.document.Value;
import dev.isochrone.model.document.ValueType;
import dev.isochrone.model.key.KeyText;
import dev.isochrone.model.table.Column;
import dev.isochrone.model.table.TableSpec;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files as spreadsheets, other databases and Windows write them. */
class ForeignFilesTest {
  private static final TableSpec PLACES =
      Tables.places(1, "places", new Column("name", ValueType.STRING));

  @Test
  void rowsWithOnlySeparators_areSkipped() throws Exception {
    RowReader csv =
        RoundTripTest.source(Format.CSV, PLACES, "country,id,name\n,,\nFR,1,Lyon\n,,\r\n");
    RowReader tsv = RoundTripTest.source(Format.TSV, PLACES, "country\tid\tname\n\t\t\n");

    assertThat(csv.next().orElseThrow().line()).isEqualTo(3);
    assertThat(csv.next()).isEmpty();
    assertThat(tsv.next()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(chars = {';', '|', '\t'})
  void delimiter_canBeChanged(char delimiter) throws Exception {
    String file = "country,id,name\nFR,1,\"Lyon; |\t2\"\n".replace(',', delimiter);

    ParsedLine.Row row = (ParsedLine.Row) csv(file, delimiter).next().orElseThrow();

    assertThat(row.document()).isEqualTo(RoundTripTest.doc("name", ValueText.text("Lyon; |\t2")));
    assertThatThrownBy(() -> csv(file, ','))
        .isInstanceOf(ConversionException.class)
        .hasMessageStartingWith("found no header with the key columns")
        .hasMessageContaining("--delimiter");
  }

  @Test
  void copyText_endMarker_isSkipped() throws Exception {
    assertThat(rows(Format.TSV, PLACES, "country\tid\tname\nFR\t1\tLyon\n\\.\r\n\n"))
        .containsExactly("FR/1 Lyon");
    assertThat(rows(Format.CSV, PLACES, "country,id,name\nFR,1,Lyon\n\\.\n"))
        .containsExactly("FR/1 Lyon");
  }

  @Test
  void excelSeparatorLine_isFollowed() throws Exception {
    assertThat(rows(Format.CSV, PLACES, "\uFEFFsep=;\r\ncountry; id ;name\r\nFR;1;a,b\r\n"))
        .containsExactly("FR/1 a,b");
  }

  @Test
  void dialect_settlesAmbiguousFields() throws Exception {
    TableSpec table =
        Tables.places(
            1,
            "places",
            new Column("price", ValueType.DECIMAL),
            new Column("at", ValueType.TIMESTAMP));
    ColumnMapping.Options paris =
        new ColumnMapping.Options(
            List.of(),
            Map.of(),
            Set.of(),
            ColumnMapping.Empty.ABSENT,
            new FieldDialect(
                Optional.of("NULL"),
                /* hasDecimalComma= */ true,
                Optional.of(ZoneId.of("Europe/Paris")),
                Optional.empty()));
    String file =
        """
        country\tid\tprice\tat
        FR\t1\t1.234,50\t2026-07-01 12:00:00
        FR\t2\tNULL\t2026-03-29 02:30:00
        FR\t3\tNULL\t2026-07-01T12:00:00Z
        FR\t4\t1.5\tNULL
        """;
    RowReader rows =
        RoundTripTest.source(Format.TSV, table, file.getBytes(StandardCharsets.UTF_8), paris);

    assertThat(((ParsedLine.Row) rows.next().orElseThrow()).document())
        .isEqualTo(
            RoundTripTest.doc(
                "price", ValueText.value(ValueType.DECIMAL, "1234.50"),
                "at", ValueText.value(ValueType.TIMESTAMP, "2026-07-01T10:00:00Z")));
    assertThat(((ParsedLine.BadLine) rows.next().orElseThrow()).reason())
        .endsWith("because of daylight saving time, Europe/Paris has this time never");
    assertThat(((ParsedLine.Row) rows.next().orElseThrow()).document())
        .isEqualTo(
            RoundTripTest.doc(
                "price",
                Value.Null.NULL,
                "at",
                ValueText.value(ValueType.TIMESTAMP, "2026-07-01T12:00:00Z")));
    assertThat(rows.next().orElseThrow()).isInstanceOf(ParsedLine.BadLine.class);
  }

  @Test
  void json_overSeveralLines_isRead() throws Exception {
    String pretty =
        """
        [
          {
            "country": "FR",
            "id": 1,
            "name": "L}y{on\\""
          },
          {
            "country": "FR", "id": 2
          }
        ]
        """;
    assertThat(rows(Format.JSON_LINES, PLACES, pretty)).containsExactly("FR/1 L}y{on\"", "FR/2");
    assertThat(
            rows(
                Format.JSON_LINES,
                PLACES,
                "[{\"country\":\"FR\",\"id\":1},\n{\"country\":\"FR\",\"id\":2}]\n"))
        .containsExactly("FR/1", "FR/2");
  }

  @Test
  void json_unfinishedObject_skipsOneLine() throws Exception {
    assertThat(
            rows(
                Format.JSON_LINES,
                PLACES,
                "{\"country\":\"FR\",\"id\":1\n{\"country\":\"FR\",\"id\":2}\n"))
        .satisfiesExactly(
            first -> assertThat(first).startsWith("line 1: not JSON"),
            second -> assertThat(second).isEqualTo("FR/2"));
  }

  @Test
  void mongoExport_keepsTypes() throws Exception {
    TableSpec table = Tables.places(1, "places");
    String line =
        """
        {"country":"FR","id":{"$numberLong":"7"},"_id":{"$oid":"5d505646cf6d4fe581014ab2"},\
        "at":{"$date":"2026-11-22T08:00:00.5Z"},"old":{"$date":{"$numberLong":"-1"}},\
        "price":{"$numberDecimal":"1.50"},"raw":{"$binary":{"base64":"AP8=","subType":"00"}},\
        "n":{"$numberInt":"5"},"x":{"$numberDouble":"NaN"}}
        """;

    ParsedLine.Row row =
        (ParsedLine.Row) RoundTripTest.source(Format.JSON_LINES, table, line).next().orElseThrow();

    assertThat(KeyText.format(row.key())).isEqualTo("FR/7");
    assertThat(row.document().fields())
        .isEqualTo(
            Map.of(
                "_id", new Value.Text("5d505646cf6d4fe581014ab2"),
                "at", ValueText.value(ValueType.TIMESTAMP, "2026-11-22T08:00:00.5Z"),
                "old", ValueText.value(ValueType.TIMESTAMP, "1969-12-31T23:59:59.999Z"),
                "price", ValueText.value(ValueType.DECIMAL, "1.50"),
                "raw", ValueText.value(ValueType.BYTES, "00ff"),
                "n", new Value.Int64(5),
                "x", new Value.Float64(Double.NaN)));
  }

  @Test
  void dynamoExport_keepsTypes() throws Exception {
    TableSpec table = Tables.places(1, "places");
    String line =
        """
        {"Item":{"country":{"S":"FR"},"id":{"N":"7"},"price":{"N":"1.5"},"b":{"BOOL":true},\
        "no":{"NULL":true},"raw":{"B":"AP8="},"tags":{"SS":["x","y"]},\
        "m":{"M":{"l":{"L":[{"N":"1"}]}}}}}
        """;

    ParsedLine.Row row =
        (ParsedLine.Row) RoundTripTest.source(Format.JSON_LINES, table, line).next().orElseThrow();

    assertThat(KeyText.format(row.key())).isEqualTo("FR/7");
    assertThat(row.document().fields())
        .isEqualTo(
            Map.of(
                "price",
                new Value.Float64(1.5),
                "b",
                new Value.Bool(true),
                "no",
                Value.Null.NULL,
                "raw",
                ValueText.value(ValueType.BYTES, "00ff"),
                "tags",
                new Value.Listing(List.of(new Value.Text("x"), new Value.Text("y"))),
                "m",
                TypedJson.value("{\"l\":[1]}")));
  }

  @Test
  void jsonThatIsNotLines_isExplained() throws Exception {
    assertThat(reason("[{\"country\": \"FR\", \"id\": 1}, {\"country\": \"FR\", \"id\": 2}]"))
        .contains("jq -c '.[]'");
    assertThat(reason("{\"country\": \"FR\"} {\"id\": 1}")).isEqualTo("more than one JSON value");
    assertThat(reason("{\"id\": NaN}")).isEqualTo("not JSON: Non-standard token 'NaN'");
  }

  /** Returns key and name of each row, or the message of an invalid line. */
  private static List<String> rows(Format format, TableSpec table, String file) throws Exception {
    RowReader source = RoundTripTest.source(format, table, file);
    List<String> rows = new ArrayList<>();
    for (Optional<ParsedLine> line = source.next(); line.isPresent(); line = source.next()) {
      if (line.get() instanceof ParsedLine.Row row) {
        Value name = row.document().fields().get("name");
        rows.add(
            KeyText.format(row.key()) + (name == null ? "" : " " + ((Value.Text) name).value()));
      } else {
        rows.add(((ParsedLine.BadLine) line.get()).message());
      }
    }
    return rows;
  }

  private static String reason(String line) throws Exception {
    Optional<ParsedLine> parsed = RoundTripTest.source(Format.JSON_LINES, PLACES, line).next();
    return ((ParsedLine.BadLine) parsed.orElseThrow()).reason();
  }

  private static RowReader csv(String file, char delimiter) throws Exception {
    return TabularRowReader.csv(
        RoundTripTest.lines(new ByteArrayInputStream(file.getBytes(StandardCharsets.UTF_8))),
        Optional.of(delimiter),
        RoundTripTest.FIRST_LINE,
        ColumnMapping.of(PLACES, RoundTripTest.NO_OPTIONS),
        new RowValidator(Tables.directory(), PLACES));
  }
}
