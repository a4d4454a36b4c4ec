package dev.isochrone.importer.format;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.isochrone.importer.format.FieldFormat.Cell;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.ScalarText;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.document.ValueType;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.key.KeyText;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.table.Column;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.TableSpec;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A text has one meaning for each type, in every format and in keys. */
class ValueRulesTest {
  private static final List<String> TEXTS =
      List.of(
          "x",
          "true",
          "TRUE",
          "f",
          "yes",
          "0",
          "1",
          "-12",
          "+7",
          " 7 ",
          "5.0",
          "5.5",
          "0.10",
          "1e3",
          "1e400",
          "-1e400",
          "1e-400",
          "1e99999999",
          "9007199254740992",
          "9007199254740993",
          "9007199254740993.0",
          "9223372036854775807",
          "9223372036854775808",
          "1,234",
          "1.23,5",
          "1_000",
          "NaN",
          "-Infinity",
          "inf",
          "NULL",
          "n/a",
          "00ff",
          "0x00ff",
          "\\x00ff",
          "0xf",
          "6b1d0c1e-1f43-4f0f-9f3c-0d5f0e4d2a11",
          "1-2-3-4-5",
          "2026-11-22",
          "2026-02-30",
          "10.11.2026",
          "2026-11-22 00:00:00",
          "2026-11-22T08:00:00Z",
          "2026-11-22 08:00:00 UTC",
          "2026-11-22 09:00:00.5+01",
          "2026-11-22 08:00:00 +0000 UTC",
          "2026-11-22 08:00Z",
          "2026-11-22 08:00:00",
          "2026-02-30T08:00:00Z",
          "2026-11-22T25:00:00Z",
          "2026-11-22T08:00:00.123456789Z",
          "2026-11-22T08:00:00.123456000Z",
          "[1]",
          "{\"a\":1}",
          "[",
          "a/b%",
          "né🎉");

  @ParameterizedTest
  @EnumSource(value = ValueType.class, names = "NULL", mode = EnumSource.Mode.EXCLUDE)
  void text_hasOneMeaning_inEveryReader(ValueType type) throws Exception {
    for (String text : TEXTS) {
      Map<String, String> outcomes = new TreeMap<>();
      outcomes.put("tsv", column(type, text, new TsvFormat(/* escaped= */ true)));
      outcomes.put("csv", column(type, text, CsvFormat.COMMAS));
      JsonNode json = TypedJson.NODES.textNode(text);
      outcomes.put("json text", jsonLine(type, TypedJson.text(json)));
      outcomes.put("put", put(type, TypedJson.text(json)));
      if (isNumber(type) && text.matches("-?(0|[1-9][0-9]*)(\\.[0-9]+)?(e-?[0-9]{1,3})?")) {
        outcomes.put("json number", jsonLine(type, text));
      }
      keyType(type).ifPresent(keyType -> outcomes.put("key", key(keyType, text)));

      assertThat(outcomes.values())
          .as("%s as %s: %s", text, type, outcomes)
          .containsOnly(outcomes.get("csv"));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "DOUBLE | 1e400 | it is too large",
        "DOUBLE | 1e-400 | it is too close to zero",
        "DOUBLE | 9007199254740993 | it would become 9007199254740992; use int64 or decimal",
        "INT64 | 9223372036854775808 | it does not fit into 64 bits",
        "TIMESTAMP | 2026-02-30T08:00:00Z | there is no such date or time",
        "TIMESTAMP | 2026-11-22T08:00:00.123456789Z | it is finer than microseconds",
        "TIMESTAMP | 2026-11-22 08:00:00 | it lacks its offset from UTC; set one with --time-zone",
        "DATE | 2026-02-30 | there is no such date",
        "DATE | 46348 | write year, month and day, such as 2026-11-22",
        "DOUBLE | 1,234 | it could be a fraction or thousands; use --decimal-comma if commas mark fractions, or else remove them",
        "INT64 | NULL | if it means null, use --null NULL",
      })
  void invalidValue_isExplainedWithColumnAndCause(ValueType type, String text, String cause)
      throws Exception {
    assertThat(read(type, text, CsvFormat.COMMAS))
        .isInstanceOfSatisfying(
            ParsedLine.BadLine.class,
            line -> {
              assertThat(line.column()).contains("v");
              assertThat(line.reason())
                  .isEqualTo(
                      ScalarText.quote(text)
                          + " is not "
                          + type.name().toLowerCase(Locale.ROOT)
                          + ": "
                          + cause);
            });
  }

  private static String column(ValueType type, String text, FieldFormat format) throws Exception {
    return outcome(read(type, text, format));
  }

  private static ParsedLine read(ValueType type, String text, FieldFormat format) throws Exception {
    String line =
        format.line(List.of(new Cell.Text("FR"), new Cell.Text("1"), new Cell.Text(text)));
    String header =
        format.line(List.of(new Cell.Text("country"), new Cell.Text("id"), new Cell.Text("v")));
    Format name = format instanceof TsvFormat ? Format.TSV : Format.CSV;
    return RoundTripTest.source(name, table(type), header + line).next().orElseThrow();
  }

  private static String jsonLine(ValueType type, String json) throws Exception {
    String line = "{\"country\":\"FR\",\"id\":1,\"v\":" + json + "}";
    return outcome(RoundTripTest.source(Format.JSON_LINES, table(type), line).next().orElseThrow());
  }

  private static String outcome(ParsedLine line) {
    return line instanceof ParsedLine.Row row ? value(row.document()) : "refused";
  }

  private static String put(ValueType type, String json) {
    try {
      return value(JsonRowReader.document(List.of(new Column("v", type)), "{\"v\":" + json + "}"));
    } catch (ConversionException e) {
      return "refused";
    }
  }

  private static String value(Document document) {
    return format(Objects.requireNonNull(document.fields().get("v")));
  }

  private static String key(KeyType type, String text) {
    String escaped = KeyText.format(Key.of(new KeyPart.Text(text)));
    return KeyText.parseComponent(new KeyColumn("v", type), escaped)
            instanceof Outcome.Done<KeyPart> done
        ? format(done.value().toValue())
        : "refused";
  }

  private static String format(Value value) {
    return ValueText.format(value).orElseThrow();
  }

  private static boolean isNumber(ValueType type) {
    return type == ValueType.INT64 || type == ValueType.DOUBLE || type == ValueType.DECIMAL;
  }

  private static Optional<KeyType> keyType(ValueType type) {
    return Arrays.stream(KeyType.values()).filter(key -> ValueText.of(key) == type).findAny();
  }

  private static TableSpec table(ValueType type) {
    return Tables.places(1, "places", new Column("v", type));
  }
}
