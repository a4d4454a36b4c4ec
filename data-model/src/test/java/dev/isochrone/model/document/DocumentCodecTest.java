package dev.isochrone.model.document;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.model.RandomValues;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.bytes.FormatException.Problem;
import dev.isochrone.testing.ForSeeds;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DocumentCodecTest {
  @Test
  void encode_emptyDocument_isTwoBytes() throws FormatException {
    assertThat(DocumentCodec.encode(Document.EMPTY).toHex()).isEqualTo("0100");
    assertThat(DocumentCodec.decode(hex("0100"))).isEqualTo(Document.EMPTY);
  }

  @ForSeeds
  void decode_encodedDocument_returnsSameDocument(long seed) throws FormatException {
    RandomValues values = new RandomValues(seed);
    for (int i = 0; i < 10; i++) {
      Document document = values.document();

      assertThat(DocumentCodec.decode(DocumentCodec.encode(document))).isEqualTo(document);
    }
  }

  @ForSeeds
  void fieldLayout_absentAndUnknownFields_agreesWithPlainDocuments(long seed)
      throws FormatException {
    RandomValues random = new RandomValues(seed);
    Document stored = random.document().with(random.document());
    List<String> names = new ArrayList<>(stored.with(random.document()).fields().keySet());
    names.removeIf(any -> random.number(4) == 0);
    Collections.reverse(names);
    SortedMap<String, Value> known = new TreeMap<>(stored.fields());
    known.keySet().retainAll(names);
    FieldLayout layout = new FieldLayout(names);
    Bytes bytes = DocumentCodec.encode(new Document(stored.fields()));

    for (Document source : List.of(stored, DocumentCodec.fromVerifiedRecord(bytes))) {
      Document copy = layout.toDocument(layout.toValues(source));

      assertThat(known).isEqualTo(copy.fields());
      assertThat(copy.fields().tailMap("a")).isEqualTo(known.tailMap("a"));
      assertThat(DocumentCodec.encode(copy)).isEqualTo(DocumentCodec.encode(new Document(known)));
    }
  }

  @ForSeeds
  void encode_anyFieldOrder_givesSameBytes(long seed) throws FormatException {
    Document document = new RandomValues(seed).document();
    List<String> names = new ArrayList<>(document.fields().keySet());
    Collections.shuffle(names, new Random(seed));
    Map<String, Value> shuffled = new LinkedHashMap<>();
    names.forEach(name -> shuffled.put(name, document.fields().get(name)));
    TreeMap<String, Value> descending = new TreeMap<>(Comparator.<String>reverseOrder());
    descending.putAll(shuffled);

    Bytes bytes = DocumentCodec.encode(document);

    assertThat(DocumentCodec.encode(Document.of(shuffled))).isEqualTo(bytes);
    assertThat(DocumentCodec.encode(new Document(descending))).isEqualTo(bytes);
  }

  @ForSeeds
  void equals_agreesWithEncodedBytes(long seed) throws FormatException {
    RandomValues values = new RandomValues(seed);
    for (int i = 0; i < 20; i++) {
      Document a = values.document();
      Document b = values.document();

      assertThat(DocumentCodec.encode(a).equals(DocumentCodec.encode(b))).isEqualTo(a.equals(b));
    }
  }

  @Test
  void encode_nansAreEqualAndZerosKeepTheirSign() throws FormatException {
    double strange = Double.longBitsToDouble(0x7FF8000000000001L);

    assertThat(DocumentCodec.encode(of(new Value.Float64(strange))))
        .isEqualTo(DocumentCodec.encode(of(new Value.Float64(Double.NaN))));
    assertThat(DocumentCodec.encode(of(new Value.Float64(0.0))))
        .isNotEqualTo(DocumentCodec.encode(of(new Value.Float64(-0.0))));
    assertProblem("01" + "01" + "0161" + "04" + "08" + "7ff8000000000001", Problem.MALFORMED);
  }

  @Test
  void decimals_keepScaleAndAreBounded() throws FormatException {
    Value value = new Value.Decimal(new BigDecimal("1.0"));
    BigInteger widest = BigInteger.ONE.shiftLeft(511).subtract(BigInteger.ONE);
    Value wide = new Value.Decimal(new BigDecimal(widest, -6_144));

    assertThat(value).isNotEqualTo(new Value.Decimal(new BigDecimal("1.00")));
    assertThat(DocumentCodec.decode(DocumentCodec.encode(of(wide)))).isEqualTo(of(wide));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new Value.Decimal(new BigDecimal(widest.add(BigInteger.ONE))));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new Value.Decimal(new BigDecimal(BigInteger.ONE, 6_145)));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new Value.Decimal(new BigDecimal(BigInteger.ONE, Integer.MIN_VALUE)));
  }

  @Test
  void decode_unknownTags_arePreserved() throws FormatException {
    Value later = new Value.Unknown(17, hex("0102ff"));
    Document document =
        of(
            new Value.Listing(
                List.of(later, new Value.Mapping(new TreeMap<>(Map.of("later", later))))));
    Bytes bytes = DocumentCodec.encode(document);

    assertThat(DocumentCodec.decode(bytes)).isEqualTo(document);
    assertThat(DocumentCodec.encode(DocumentCodec.decode(bytes))).isEqualTo(bytes);
    assertThat(DocumentCodec.decode(hex("01" + "01" + "0161" + "00" + "00")))
        .isEqualTo(of(new Value.Unknown(0, Bytes.EMPTY)));
  }

  @Test
  void unknownValue_knownTag_isRejected() {
    assertThatIllegalArgumentException().isThrownBy(() -> new Value.Unknown(3, Bytes.EMPTY));
    assertThatIllegalArgumentException().isThrownBy(() -> new Value.Unknown(256, Bytes.EMPTY));
  }

  @ParameterizedTest
  @CsvSource({
    "'', TRUNCATED",
    "02, NEWER_FORMAT",
    "01, TRUNCATED",
    "0101, TRUNCATED",
    "010000, MALFORMED", // extra bytes after the document
    "0101000100, TRUNCATED", // a field without a name, too short for the count
    "010100010100, MALFORMED", // a field without a name
    "0101016102020101, MALFORMED", // a bool of two bytes
    "01010161020102, MALFORMED", // a bool of 2
    "010101610200, TRUNCATED", // an empty bool
    "0101016101" + "0100, MALFORMED", // a null with content
    "0102016101000161" + "0100, MALFORMED", // the same name twice
    "0102016201000161" + "0100, MALFORMED", // names in descending order
    "01010161" + "050400000000, MALFORMED", // a decimal without a value
    "01010161" + "0506000000000001, MALFORMED", // a decimal whose value is one byte too long
    "01010161" + "05050000180101, MALFORMED", // a decimal with scale 6,145
    "01010161" + "0601ff, MALFORMED", // a string that is not UTF-8
    "010101ff" + "0100, MALFORMED", // a name that is not UTF-8
    "01010161" + "0a020200, TRUNCATED", // a list whose count exceeds the input
    "01010161" + "0a020001, MALFORMED" // a list with extra bytes
  })
  void decode_invalidBytes_fails(String hex, Problem problem) {
    assertProblem(hex, problem);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 255})
  void fieldNames_1To255Bytes_areAccepted(int length) throws FormatException {
    Document document = Document.of(Map.of("n".repeat(length), Value.Null.NULL));

    assertThat(DocumentCodec.decode(DocumentCodec.encode(document))).isEqualTo(document);
  }

  @Test
  void fieldNames_emptyOrTooLong_areRejected() {
    for (String name : List.of("", "é".repeat(128))) {
      assertThatThrownBy(() -> DocumentCodec.encode(Document.of(Map.of(name, Value.Null.NULL))))
          .isInstanceOf(FormatException.class);
    }
  }

  @Test
  void textsAndNames_unpairedSurrogate_areRejected() {
    assertThatIllegalArgumentException().isThrownBy(() -> new Value.Text("\ud800"));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Document.of(Map.of("\udc00", Value.Null.NULL)));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new Value.Mapping(new TreeMap<>(Map.of("\udc00", Value.Null.NULL))));
  }

  @Test
  void nesting_upTo32Levels_isAccepted() throws FormatException {
    Document deep = of(nested(DocumentCodec.DEPTH_MAX));

    assertThat(DocumentCodec.decode(DocumentCodec.encode(deep))).isEqualTo(deep);
    assertThatThrownBy(() -> DocumentCodec.encode(of(nested(DocumentCodec.DEPTH_MAX + 1))))
        .isInstanceOf(FormatException.class);
    assertProblem("01010161" + nestedHex(DocumentCodec.DEPTH_MAX + 1), Problem.MALFORMED);
  }

  @Test
  void decode_moreThanOneMebibyte_fails() throws FormatException {
    Bytes tooLong = DocumentCodec.encode(of(new Value.Text("x".repeat(DocumentCodec.BYTES_MAX))));

    assertThatThrownBy(() -> DocumentCodec.decode(tooLong)).isInstanceOf(FormatException.class);
  }

  /** Lists nested {@code depth} levels deep; the innermost list is empty. */
  private static Value nested(int depth) {
    return new Value.Listing(depth == 1 ? List.of() : List.of(nested(depth - 1)));
  }

  private static String nestedHex(int depth) {
    String inner = depth == 1 ? "00" : "01" + nestedHex(depth - 1);
    HexFormat digits = HexFormat.of();
    return "0a" + digits.toHexDigits((byte) (inner.length() / 2)) + inner;
  }

  private static Document of(Value value) {
    return Document.of(Map.of("a", value));
  }

  private static void assertProblem(String hex, Problem problem) {
    assertThatThrownBy(() -> DocumentCodec.decode(hex(hex)))
        .isInstanceOfSatisfying(
            FormatException.class, exception -> assertThat(exception.problem()).isEqualTo(problem));
  }

  private static Bytes hex(String hex) {
    return Bytes.wrap(HexFormat.of().parseHex(hex));
  }
}
