package dev.isochrone.model.table;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.document.ValueType;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.testing.ForSeeds;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DeclaredColumnsTest {
  private static final Column NAME = new Column("name", ValueType.STRING);
  private static final Column PEOPLE = new Column("people", ValueType.INT64);

  /** A value of each column type; the last one has a type that this release does not know. */
  private static final List<Value> VALUES =
      List.of(
          Value.Null.NULL,
          new Value.Bool(true),
          new Value.Int64(7),
          new Value.Float64(7),
          new Value.Text("7"),
          new Value.Binary(Bytes.EMPTY),
          new Value.Uuid(new UUID(7, 7)),
          new Value.Timestamp(7),
          new Value.Date(7),
          new Value.Listing(List.of()),
          new Value.Unknown(99, Bytes.EMPTY));

  @Test
  void validate_noDeclaredColumns_acceptsAnyDocument() {
    assertThat(validate(table(), Map.of("x", new Value.Int64(1), "id", new Value.Bool(true))))
        .isEmpty();
  }

  @Test
  void validate_nullOrAbsentColumn_isAccepted() {
    TableSpec table = table(NAME, PEOPLE);

    assertThat(validate(table, Map.of())).isEmpty();
    assertThat(validate(table, Map.of("people", Value.Null.NULL))).isEmpty();
    assertThat(
            validate(table, Map.of("name", new Value.Text("Lyon"), "people", new Value.Int64(1))))
        .isEmpty();
  }

  @Test
  void validate_wrongType_isRefusedWithBothTypes() {
    Refusal refusal =
        validate(table(NAME, PEOPLE), Map.of("people", new Value.Text("many"))).orElseThrow();

    assertThat(refusal.code()).isEqualTo(RefusalCode.INVALID_DOCUMENT);
    assertThat(refusal.message())
        .isEqualTo("people: the document has type string, but default.things declares int64");
  }

  @Test
  void validate_undeclaredField_isRefusedWithDeclaredColumns() {
    Refusal refusal = validate(table(NAME, PEOPLE), Map.of("mayor", Value.Null.NULL)).orElseThrow();

    assertThat(refusal.code()).isEqualTo(RefusalCode.INVALID_DOCUMENT);
    assertThat(refusal.message())
        .isEqualTo(
            "mayor (null): not declared by default.things, which declares name (string),"
                + " people (int64); remove the field, or add the column first");
  }

  @Test
  void validate_keyColumnInDocument_isRefused() {
    Refusal refusal = validate(table(NAME), Map.of("c0", new Value.Text("FR"))).orElseThrow();

    assertThat(refusal.message())
        .isEqualTo(
            "c0 (string): a key column of default.things, which can't be part of the document");
  }

  @Test
  void validate_manyDeclaredColumns_messageListsTheFirst() {
    Column[] many =
        IntStream.range(0, 100)
            .mapToObj(i -> new Column("column" + i, ValueType.BOOL))
            .toArray(Column[]::new);

    assertThat(validate(table(many), Map.of("x", Value.Null.NULL)).orElseThrow().message())
        .contains("column7", "and 92 more")
        .doesNotContain("column8 ");
  }

  @ForSeeds
  void validate_randomDocuments_matchesModel(long seed) {
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    for (int round = 0; round < 50; round++) {
      Map<String, ValueType> declared = new HashMap<>();
      declared.put("always", ValueType.STRING);
      IntStream.range(0, random.nextInt(4))
          .forEach(i -> declared.put("f" + i, ValueType.tagged(2 + random.nextInt(10)).get()));
      Map<String, Value> fields = new HashMap<>();
      for (int i = 0; i < 4; i++) {
        Optional<ValueType> type = Optional.ofNullable(declared.get("f" + i));
        Value any = VALUES.get(random.nextInt(VALUES.size()));
        // Mostly of the declared type, since hardly any document would be valid otherwise.
        if (random.nextInt(4) > 0) {
          int number = i;
          type.flatMap(DeclaredColumnsTest::ofType)
              .ifPresent(value -> fields.put("f" + number, value));
        } else if (random.nextBoolean()) {
          fields.put("f" + i, any);
        }
      }
      TableSpec table =
          table(
              declared.entrySet().stream()
                  .map(column -> new Column(column.getKey(), column.getValue()))
                  .toArray(Column[]::new));

      boolean fits =
          fields.entrySet().stream()
              .allMatch(field -> {
                ValueType type = declared.get(field.getKey());
                return type != null
                    && (field.getValue() == Value.Null.NULL
                        || field.getValue().tag() == type.tag());
              });
      assertThat(validate(table, fields).isEmpty()).isEqualTo(fits);
    }
  }

  private static Optional<Value> ofType(ValueType type) {
    return VALUES.stream().filter(value -> value.tag() == type.tag()).findAny();
  }

  private static Optional<Refusal> validate(TableSpec table, Map<String, Value> fields) {
    return DeclaredColumns.validate(table, Document.of(fields));
  }

  private static TableSpec table(Column... columns) {
    TableSpec bare = Tables.keyedBy(List.of(KeyType.STRING, KeyType.INT64));
    return new TableSpec(
        bare.id(),
        bare.name(),
        bare.key(),
        bare.partitionKeyColumns(),
        List.of(columns),
        bare.placement(),
        bare.versions());
  }
}
