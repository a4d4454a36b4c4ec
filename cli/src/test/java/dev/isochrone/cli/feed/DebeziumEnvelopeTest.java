package dev.isochrone.cli.feed;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.isochrone.cli.feed.DebeziumEnvelope.Omitted;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.document.ValueType;
import dev.isochrone.model.feed.RowChange;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.table.Column;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The text of records. */
class DebeziumEnvelopeTest {
  private static final Region EU = new Region("eu-west");
  private static final HlcTimestamp TIME = HlcTimestamp.of(1798560000000L, 1);
  private static final TableSpec TABLE =
      new TableSpec(
          1,
          TableName.parse("parcels"),
          List.of(new KeyColumn("id", KeyType.INT64)),
          1,
          List.of(new Column("note", ValueType.STRING)),
          new TableSpec.Placement(
              TableLocality.REGIONAL_BY_TABLE, new HomeRule.Pinned(EU), Partitioning.HASH),
          TableSpec.Versions.FIRST);
  private static final DebeziumEnvelope PLAIN =
      new DebeziumEnvelope("local", "all.parcels", TABLE, /* hasSchemas= */ false);
  private static final DebeziumEnvelope DESCRIBED =
      new DebeziumEnvelope("local", "all.parcels", TABLE, /* hasSchemas= */ true);
  private static final RowChange UPDATE = update(Map.of("note", "a"), Map.of("note", "b"));

  @Test
  void value_withoutSchemas_hasTheReleasedFormAndTheExactTime() {
    assertThat(text(PLAIN.key(UPDATE))).isEqualTo("{id:7}");
    assertThat(PLAIN.value(UPDATE, Omitted.NOTHING, Instant.EPOCH))
        .hasToString(
            """
            {"before":{"id":7,"note":"a"},"after":{"id":7,"note":"b"},"source":{"connector":"isochrone","name":"local",\
            "ts_ms":1798560000000,"snapshot":"false","db":"default","table":"parcels","region":"eu-west","home_epoch":1,\
            "hlc":117870428160000001,"hlc_text":"117870428160000001"},"op":"u","ts_ms":0}\
            """);
  }

  @Test
  void value_withOmittedRows_keepsTheKeyAndSaysSo() {
    assertThat(text(PLAIN.value(UPDATE, Omitted.BEFORE, Instant.EPOCH)))
        .contains("before:{id:7},after:{id:7,note:b}", "omitted:before}", "op:u");
    assertThat(text(DESCRIBED.value(UPDATE, Omitted.BOTH, Instant.EPOCH)))
        .contains("after:{id:7,note:null}", "omitted:both}", "field:omitted");
  }

  @Test
  void value_withSchemas_describesEveryFieldUnderDebeziumsNames() {
    RowChange change =
        update(
            Map.of("gone", true, "mixed", 1L),
            Map.of(
                "mixed",
                "x",
                "bytes",
                new Value.Binary(Bytes.wrap(new byte[] {-1})),
                "day",
                new Value.Date(3),
                "list",
                List.of(1L),
                "nan",
                Double.NaN));

    JsonNode value = DESCRIBED.value(change, Omitted.NOTHING, Instant.EPOCH);

    assertThat(DESCRIBED.key(change).at("/schema/name").asText()).endsWith(".parcels.Key");
    assertThat(value.at("/schema/name").asText()).endsWith(".parcels.Envelope");
    assertThat(value.at("/schema/fields"))
        .map(field -> field.get("field").asText())
        .containsExactly("before", "after", "source", "op", "ts_ms");
    assertThat(value.at("/schema/fields/1/fields").findValuesAsText("type"))
        .containsExactly(
            "bytes", "int32", "boolean", "int64", "string", "string", "string", "string");
    assertThat(value.at("/payload/after"))
        .hasToString(
            """
            {"bytes":"/w==","day":3,"gone":null,"id":7,"list":"[1]","mixed":"x","nan":"NaN","note":null}\
            """);
    assertThat(value.at("/payload/before/mixed").textValue()).isEqualTo("1");
  }

  private static String text(JsonNode json) {
    return json.toString().replace("\"", "");
  }

  private static RowChange update(Map<String, ?> before, Map<String, ?> after) {
    return new RowChange(
        Key.of(7),
        Optional.of(Document.of(before)),
        Optional.of(Document.of(after)),
        new Version(1, new Stamp(TIME, new Origin(1))),
        TIME,
        EU);
  }
}
