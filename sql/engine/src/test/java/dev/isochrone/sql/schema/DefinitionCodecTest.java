package dev.isochrone.sql.schema;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.store.StoredTables;
import dev.isochrone.sql.syntax.Constraint;
import dev.isochrone.sql.syntax.Constraint.Action;
import dev.isochrone.sql.syntax.Deferral;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DefinitionCodecTest {
  private static final Type MOOD = Types.enumeration(20_000, 20_001, "mood", List.of("ok"));
  private static final SqlColumn ID =
      new SqlColumn(
          "id",
          Types.INT4,
          1,
          true,
          Optional.of("1"),
          SqlColumn.Identity.ALWAYS,
          "id",
          Value.Null.NULL);
  private static final List<ObjectDefinition> ALL =
      Stream.of(
              new TableDefinition(
                  List.of(
                      ID,
                      SqlColumn.of("M", MOOD.array(), 3, "m")
                          .withMissing(new Value.Listing(List.of()))),
                  3,
                  2,
                  List.of(
                      new Part.Indexed(1, "i", List.of(1), true, Index.Kind.UNIQUE, List.of(3), 9),
                      new Part.Check(2, "c", List.of(1), false, "true"),
                      new Part.ForeignKey(
                          3,
                          "f",
                          List.of(1),
                          true,
                          8,
                          List.of(2),
                          true,
                          Action.CASCADE,
                          Action.SET_DEFAULT,
                          Deferral.NOT_DEFERRABLE)),
                  4),
              new ObjectDefinition.Entries(8, true, Optional.empty()),
              new SequenceDefinition(
                  Types.INT2,
                  1,
                  -2,
                  -3,
                  4,
                  true,
                  new SequenceDefinition.Restart(5, 6, false),
                  Optional.of(new SequenceDefinition.Owner(8, 1)),
                  0,
                  Optional.empty(),
                  1),
              new ObjectDefinition.Query(
                  "TABLE t",
                  List.of("public"),
                  List.of(SqlColumn.of("id", Types.INT4, 1, "")),
                  new TreeMap<>(
                      Map.of(TableName.parse("a.t"), new ObjectDefinition.Use(2, List.of(1))))),
              new ObjectDefinition.Labels(List.of("ok")),
              new ObjectDefinition.Namespace())
          .map(body ->
              new ObjectDefinition(
                  7, TableName.parse("a.b"), "B", new TreeMap<>(Map.of(-1, "x")), body))
          .toList();

  @Test
  void codec_eachKind_matchesTheGoldenFile() throws FormatException, IOException {
    ByteReader golden = new ByteReader(golden("sql-definitions.hex"));
    for (ObjectDefinition definition : ALL) {
      Bytes bytes = golden.bytes();
      assertThat(DefinitionCodec.encode(definition, type -> 6).toHex()).isEqualTo(bytes.toHex());
      assertThat(DefinitionCodec.decode(bytes, id -> MOOD)).isEqualTo(definition);
      assertThat(definition.formatLevel()).isEqualTo(3);
    }
    golden.checkEnd("golden file");
  }

  @Test
  void formatLevel_withIdsOrADeferrablePart_is4() {
    Part part =
        new Part.Indexed(
            1,
            "i",
            List.of(1),
            true,
            Index.Kind.UNIQUE,
            List.of(3),
            9,
            Deferral.INITIALLY_DEFERRED,
            Optional.empty());
    ObjectDefinition plain = ALL.get(0);
    assertThat(plain.withNamedIds(new TreeMap<>(Map.of("TYPE t", 1L))).formatLevel()).isEqualTo(4);
    assertThat(plain.with(new TableDefinition(List.of(ID), 1, 1, List.of(part), 1)).formatLevel())
        .isEqualTo(4);
  }

  @Test
  void codec_withIds_matchesTheGoldenFile() throws FormatException, IOException {
    Bytes golden = golden("sql-definition-with-ids.hex");
    var key =
        new Part.ForeignKey(
            2,
            "k",
            List.of(1),
            true,
            8,
            List.of(1),
            false,
            Constraint.Action.CASCADE,
            Constraint.Action.NO_ACTION,
            Deferral.NOT_DEFERRABLE);
    var definition =
        new ObjectDefinition(
            7,
            TableName.parse("a.b"),
            "B",
            new TreeMap<>(),
            TableDefinition.EMPTY,
            new TreeMap<>(Map.of("TYPE m", 6L)),
            List.of(key),
            List.of(),
            Optional.empty(),
            Protection.NONE);
    assertThat(DefinitionCodec.encode(definition, type -> 6).toHex()).isEqualTo(golden.toHex());
    assertThat(DefinitionCodec.decode(golden, id -> MOOD)).isEqualTo(definition);
  }

  @Test
  void codec_withDroppedColumn_matchesTheGoldenFile() throws FormatException, IOException {
    Bytes golden = golden("sql-definition-with-dropped-column.hex");
    var dropped =
        new DroppedColumn(SqlColumn.of("c", MOOD, 2, "f"), 9, new HlcTimestamp(5), List.of("k"), 3);
    var definition =
        new ObjectDefinition(7, TableName.parse("a.b"), "B", new TreeMap<>(), TableDefinition.EMPTY)
            .withDroppedColumns(List.of(dropped));

    assertThat(DefinitionCodec.encode(definition, type -> 6).toHex()).isEqualTo(golden.toHex());
    assertThat(DefinitionCodec.decode(golden, id -> MOOD)).isEqualTo(definition);
  }

  @Test
  void codec_withDeferrablePart_matchesTheGoldenFile() throws FormatException, IOException {
    Bytes golden = golden("sql-definition-deferrable.hex");
    var unique =
        new Part.Indexed(
            1,
            "u",
            List.of(),
            true,
            Index.Kind.UNIQUE_CONSTRAINT,
            List.of(),
            9,
            Deferral.INITIALLY_DEFERRED,
            Optional.empty());
    var definition =
        new ObjectDefinition(
            7,
            TableName.parse("a.b"),
            "B",
            new TreeMap<>(),
            new TableDefinition(List.of(), 0, 0, List.of(unique), 0));

    assertThat(DefinitionCodec.encode(definition, type -> 6).toHex()).isEqualTo(golden.toHex());
    assertThat(DefinitionCodec.decode(golden, id -> MOOD)).isEqualTo(definition);
  }

  @Test
  void codec_withIndexShape_matchesTheGoldenFile() throws FormatException, IOException {
    Bytes golden = golden("sql-definition-with-index-shape.hex");
    var shape =
        new IndexShape(
            List.of(
                new IndexShape.Term(1, Optional.empty(), Optional.of("o")),
                new IndexShape.Term(0, Optional.of("-a"), Optional.empty())),
            List.of(1),
            Optional.of("a>0"),
            IndexMethod.BTREE,
            /* areNullsEqual= */ false);
    Part index =
        new Part.Indexed(1, "i", List.of(1), true, Index.Kind.UNIQUE, List.of(3, 0), 0)
            .withEntries(9, Optional.of(shape));
    var table = TableDefinition.EMPTY.with(SqlColumn.of("a", Types.INT4, 1, "a")).with(index);
    var definition = new ObjectDefinition(7, TableName.parse("a.b"), "B", new TreeMap<>(), table);

    assertThat(DefinitionCodec.encode(definition, type -> 6).toHex()).isEqualTo(golden.toHex());
    assertThat(DefinitionCodec.decode(golden, id -> MOOD)).isEqualTo(definition);
  }

  @Test
  void codec_regionalSequence_matchesTheGoldenFile() throws FormatException, IOException {
    Bytes golden = golden("sql-regional-sequence.hex");
    var sequence =
        new SequenceDefinition(
            Types.INT8,
            1,
            2,
            3,
            4,
            /* isCycle= */ false,
            new SequenceDefinition.Restart(5, 6, /* isCalled= */ true),
            Optional.empty(),
            9,
            Optional.of(new SequenceDefinition.Homes(List.of("eu", "us"), "us")),
            20);
    var definition =
        new ObjectDefinition(7, TableName.parse("a.b"), "B", new TreeMap<>(), sequence);

    assertThat(DefinitionCodec.encode(definition, type -> 6).toHex()).isEqualTo(golden.toHex());
    assertThat(DefinitionCodec.decode(golden, id -> MOOD)).isEqualTo(definition);
    assertThat(definition.formatLevel()).isEqualTo(4);
  }

  private static Bytes golden(String file) throws IOException {
    String text = Files.readString(Path.of("src/test/resources/golden", file));
    return Bytes.wrap(HexFormat.of().parseHex(text.replaceAll("#.*|\\s", "")));
  }

  @Test
  void schema_anyByteDamaged_neverFails() {
    TableSpec.Placement placement =
        new TableSpec.Placement(
            TableLocality.REGIONAL_BY_TABLE,
            new HomeRule.Pinned(new Region("eu-west")),
            Partitioning.HASH);
    TableSpec spec =
        EntryCodec.newSpec(1, TableName.parse("a.b"), placement, TableAttributes.DEFAULT);
    for (ObjectDefinition definition : ALL) {
      Bytes intact = DefinitionCodec.encode(definition, type -> 6);
      for (int at = 0; at < intact.length(); at++) {
        for (int flipped : List.of(1, 2, 0xFF)) {
          byte[] damaged = intact.toArray();
          damaged[at] ^= (byte) flipped;
          TableSpec stored = spec.with(spec.attributes().withDefinition(Bytes.wrap(damaged)));
          assertThat(Schema.of(new StoredTables(1, List.of(stored))).hasSchema("public")).isTrue();
        }
      }
    }
  }
}
