package dev.isochrone.sql.schema;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import com.google.common.hash.Hashing;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.store.Border;
import dev.isochrone.sql.store.StoreTransaction;
import dev.isochrone.sql.type.Interval;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import dev.isochrone.testing.ForSeeds;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class KeyValuesTest {
  private static final List<Type> TYPES =
      List.of(
          Types.INT8,
          Types.FLOAT4,
          Types.FLOAT8,
          Types.NUMERIC,
          Types.TEXT,
          Types.BPCHAR,
          Types.UUID,
          Types.DATE,
          Types.TIME,
          Types.TIMESTAMP,
          Types.TIMESTAMPTZ,
          Types.INTERVAL);

  @ForSeeds(20)
  void encode_randomValues_sortLikeTheirType(long seed) {
    Random random = new Random(seed);
    for (Type type : TYPES) {
      List<Object> values = Stream.generate(() -> value(type, random)).limit(25).toList();
      for (List<Object> pair : Lists.cartesianProduct(values, values)) {
        assertThat(Integer.signum(bytes(type, pair.get(0)).compareTo(bytes(type, pair.get(1)))))
            .as("%s %s", type, pair)
            .isEqualTo(Integer.signum(type.compare(pair.get(0), pair.get(1))));
      }
      values.forEach(value ->
          assertThat(StoredValues.decode(type, StoredValues.encode(value))).isEqualTo(value));
    }
  }

  @Test
  void entry_knownValues_hasTheDocumentedKey() {
    TableSpec.Placement placement =
        new TableSpec.Placement(
            TableLocality.REGIONAL_BY_ROW, new HomeRule.ByRegionColumn("r"), Partitioning.HASH);
    TableSpec spec =
        EntryCodec.newSpec(1, TableName.parse("i"), placement, TableAttributes.DEFAULT);
    List<SqlColumn> columns =
        List.of(
            SqlColumn.of("r", Types.TEXT, 1, "r"),
            SqlColumn.of("n", Types.NUMERIC, 2, "n"),
            SqlColumn.of("f", Types.FLOAT8, 3, "f"),
            SqlColumn.of("x", Types.INT4, 4, "x"));
    String number = "01" + "01" + "7ffffffe" + "ceca" + "fe" + "0001";
    String values = "01" + "0265750001" + "01" + number + "01" + "1c3ff0000000000000" + "02";
    int bucket = Hashing.murmur3_128().hashBytes(hex(number).shared()).asBytes()[15] & 15;

    var entry =
        new EntryCodec(
                spec,
                Border.NONE,
                EntryCodec.Space.PLAIN,
                Lists.transform(columns, SqlColumn::field),
                () ->
                    Lists.transform(
                        columns,
                        column ->
                            new Index.KeyPart(
                                column.number() - 1,
                                column.type(),
                                /* isDescending= */ false,
                                /* areNullsFirst= */ false)),
                /* isUnique= */ true,
                /* areNullsEqual= */ false,
                /* hasLeadingNulls= */ false)
            .entry(Arrays.asList("eu", new BigDecimal("-1.50"), 1.0, null), Key.of(7), List.of());

    assertThat(entry)
        .contains(
            new StoreTransaction.Row(
                Key.of(
                    KeyPart.of("eu"),
                    KeyPart.of(bucket),
                    new KeyPart.Binary(hex(values)),
                    new KeyPart.Binary(hex("1507"))),
                Document.EMPTY));
  }

  @Test
  void entry_secondFormat_hasTheDocumentedKeyAndFields() {
    var placement =
        new TableSpec.Placement(
            TableLocality.REGIONAL_BY_TABLE,
            new HomeRule.Pinned(new Region("eu-west")),
            Partitioning.HASH);
    TableSpec spec =
        EntryCodec.newSpec(1, TableName.parse("i"), placement, TableAttributes.DEFAULT);
    var key =
        new Index.KeyPart(-1, Types.TEXT, /* isDescending= */ true, /* areNullsFirst= */ true);
    int bucket = Hashing.murmur3_128().hashBytes(hex("1507").shared()).asBytes()[15] & 15;

    var entry =
        new EntryCodec(
                spec,
                Border.NONE,
                EntryCodec.Space.PLAIN,
                List.of("", ""),
                () -> List.of(key, key),
                /* isUnique= */ true,
                /* areNullsEqual= */ false,
                /* hasLeadingNulls= */ true)
            .entry(Arrays.asList(null, "eu"), Key.of(7), List.of(5L));

    assertThat(entry)
        .contains(
            new StoreTransaction.Row(
                Key.of(
                    KeyPart.of(bucket),
                    new KeyPart.Binary(hex("00" + "01" + "fd9a8afffe")),
                    new KeyPart.Binary(hex("1507"))),
                Document.of(Map.of("sql_covered", List.of(5L)))));
  }

  private static Bytes hex(String digits) {
    return Bytes.wrap(HexFormat.of().parseHex(digits));
  }

  private static Bytes bytes(Type type, Object value) {
    return KeyTuple.encode(Key.of(KeyValues.encode(type, value)));
  }

  private static Object value(Type type, Random random) {
    long number =
        random.nextBoolean() ? random.nextInt(5) - 2 : random.nextLong() >> random.nextInt(64);
    Instant at = Instant.EPOCH.plus(number >> 8, ChronoUnit.MICROS);
    return switch (type.name()) {
      case "int8" -> number;
      case "float4" -> (float) floating(random, number);
      case "float8" -> floating(random, number);
      case "numeric" ->
          BigDecimal.valueOf(number, random.nextInt(4)).setScale(4 + random.nextInt(3));
      case "uuid" -> new UUID(number, random.nextLong());
      case "date" ->
          oneOf(random, LocalDate.MIN, LocalDate.MAX, LocalDate.ofEpochDay(number % 2_000_000));
      case "time" ->
          oneOf(random, LocalTime.MIN, LocalTime.MAX, LocalTime.ofInstant(at, ZoneOffset.UTC));
      case "timestamp" ->
          oneOf(
              random,
              LocalDateTime.MIN,
              LocalDateTime.MAX,
              LocalDateTime.ofInstant(at, ZoneOffset.UTC));
      case "timestamptz" -> oneOf(random, Instant.MIN, Instant.MAX, at);
      case "interval" -> new Interval(random.nextInt(3) - 1, 30 * (random.nextInt(3) - 1), number);
      default ->
          Stream.generate(() -> oneOf(random, " ", "\t", "a", "\uFFFD", "\uD83D\uDE00"))
              .limit(random.nextInt(4))
              .collect(Collectors.joining());
    };
  }

  private static double floating(Random random, long number) {
    return oneOf(
        random, Double.NaN, -0.0, 0.0, number / 0.0, number / 7.0, number * Double.MIN_VALUE);
  }

  @SafeVarargs
  private static <T> T oneOf(Random random, T... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
