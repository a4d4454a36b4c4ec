package dev.isochrone.sql.type;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import com.google.common.base.Enums;
import com.ibm.icu.lang.UCharacter;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.bytes.Utf8;
import dev.isochrone.sql.error.SqlState;
import java.util.List;
import java.util.Optional;
import java.util.function.IntUnaryOperator;

/**
 * The rules by which text sorts and changes its letter case. Stored definitions, and the fragments
 * of plans that run at partitions, contain the whole value, so no reader needs a catalog.
 *
 * @param isIcu whether its provider is ICU. The locales of libc also sort by ICU, but change cases
 *     letter by letter
 * @param isDeterministic whether only identical texts are equal
 */
public record Collation(
    String schema,
    String name,
    String locale,
    boolean isIcu,
    boolean isDeterministic,
    Derivation derivation) {
  public static final String CATALOG = "pg_catalog";
  public static final String DEFAULT_NAME = "default";

  /**
   * Sorts by code points, and knows letter cases only in ASCII. A type without a collation computes
   * like this one.
   */
  public static final Collation C = builtIn("C", "C", /* isIcu= */ false);

  /** Sorts by code points, and knows Unicode's letter cases. */
  public static final Collation UNICODE = builtIn("C.utf8", "C.UTF-8", /* isIcu= */ false);

  /**
   * How an expression got its collation. If operands differ, the one whose derivation comes later
   * in this list wins.
   */
  public enum Derivation {
    DEFAULT,
    IMPLICIT,
    /** From columns with different collations. The value can't be compared. */
    CONFLICT,
    EXPLICIT
  }

  static Collation builtIn(String name, String locale, boolean isIcu) {
    return new Collation(CATALOG, name, locale, isIcu, true, Derivation.IMPLICIT);
  }

  public Collation with(Derivation other) {
    return new Collation(schema, name, locale, isIcu, isDeterministic, other);
  }

  public Collation named(String otherSchema, String otherName) {
    return new Collation(
        otherSchema, otherName, locale, isIcu, isDeterministic, Derivation.IMPLICIT);
  }

  /** The same rules as the default of a database. */
  public Collation asDefault() {
    return named(CATALOG, DEFAULT_NAME).with(Derivation.DEFAULT);
  }

  public boolean isDefault() {
    return name.equals(DEFAULT_NAME) && schema.equals(CATALOG);
  }

  /**
   * The collation of an expression with operands of these types: section 24.2.1 of PostgreSQL's
   * manual.
   */
  public static Optional<Collation> common(List<Type> types) {
    Optional<Collation> common = Optional.empty();
    for (Type type : types) {
      if (type.collation().isPresent()) {
        common = common.isEmpty() ? type.collation() : type.collation().map(common.get()::merge);
      }
    }
    return common;
  }

  private Collation merge(Collation other) {
    if (derivation != other.derivation || equals(other)) {
      return derivation.compareTo(other.derivation) > 0 ? this : other;
    } else if (derivation == Derivation.EXPLICIT) {
      throw SqlState.COLLATION_MISMATCH.error(
          "collation mismatch between explicit collations \"%s\" and \"%s\"", name, other.name);
    }
    // The operands conflict, which is an error only if the result is compared. The result is marked
    // as nondeterministic, so that each comparison and hash asks this collation, and fails.
    return new Collation(schema, name, "", true, false, Derivation.CONFLICT);
  }

  public void checkDetermined() {
    if (derivation == Derivation.CONFLICT) {
      throw SqlState.INDETERMINATE_COLLATION
          .error("could not determine which collation to use")
          .withHint("Use the COLLATE clause to set the collation explicitly.");
    }
  }

  /** Whether only the letters of ASCII count as letters and have cases. */
  public boolean isAscii() {
    return !isIcu && (locale.equals("C") || locale.equals("POSIX"));
  }

  /** Whether it sorts by code points. */
  public boolean isBytewise() {
    return isAscii() || (!isIcu && locale.startsWith("C."));
  }

  boolean sortsLike(Collation other) {
    return isBytewise()
        ? other.isBytewise()
        : (locale.equals(other.locale)
            && isIcu == other.isIcu
            && isDeterministic == other.isDeterministic);
  }

  /** What a database with this default shows as {@code lc_collate} and {@code lc_ctype}. */
  public String libcLocale() {
    return isIcu ? UNICODE.locale : locale;
  }

  /** The version of its rules. Code points have none. */
  public Optional<String> version() {
    return isBytewise() ? Optional.empty() : Optional.of(Icu.VERSION);
  }

  int compare(String left, String right) {
    checkDetermined();
    int order = isBytewise() ? 0 : Icu.collator(locale).compare(left, right);
    return (order == 0 && isDeterministic) ? Utf8.compare(left, right) : order;
  }

  /**
   * Returns the key for an index: ICU's sort key, unless the collation is bytewise, and then the
   * text to break ties, if the collation is deterministic. ICU's key ends with its only zero byte,
   * so the text after it can't disturb the order.
   */
  Bytes sortKey(String text) {
    checkDetermined();
    ByteWriter out = new ByteWriter();
    if (!isBytewise()) {
      out.raw(Bytes.wrap(Icu.collator(locale).getCollationKey(text).toByteArray()));
    }
    return out.raw(isDeterministic ? Bytes.wrap(text.getBytes(UTF_8)) : Bytes.EMPTY).toBytes();
  }

  public String lower(String text) {
    if (hasAsciiCases(text)) {
      return Ascii.toLowerCase(text);
    }
    return isIcu ? UCharacter.toLowerCase(Icu.locale(locale), text) : map(text, this::lower);
  }

  public String upper(String text) {
    if (hasAsciiCases(text)) {
      return Ascii.toUpperCase(text);
    }
    return isIcu ? UCharacter.toUpperCase(Icu.locale(locale), text) : map(text, this::upper);
  }

  public String initcap(String text) {
    checkDetermined();
    if (isIcu) {
      return UCharacter.toTitleCase(Icu.locale(locale), text, null);
    }
    int[] letters = text.codePoints().toArray();
    boolean isInWord = false;
    for (int i = 0; i < letters.length; i++) {
      int c = letters[i];
      boolean isKnown = c <= Ascii.MAX || !isAscii();
      if (isKnown) {
        letters[i] = isInWord ? lower(c) : upper(c);
      }
      isInWord = isKnown && (UCharacter.isUAlphabetic(c) || UCharacter.isDigit(c));
    }
    return new String(letters, 0, letters.length);
  }

  private boolean hasAsciiCases(String text) {
    checkDetermined();
    return isAscii() || (isBytewise() && CharMatcher.ascii().matchesAllOf(text));
  }

  // These methods use ICU, because the JDK's cases change with its version, and nodes must agree on
  // the entries of indexes.
  private int lower(int c) {
    return (c == 'I' && isTurkic()) ? 'ı' : UCharacter.toLowerCase(c);
  }

  private int upper(int c) {
    return (c == 'i' && isTurkic()) ? 'İ' : UCharacter.toUpperCase(c);
  }

  private boolean isTurkic() {
    return locale.startsWith("tr_") || locale.startsWith("az_");
  }

  private static String map(String text, IntUnaryOperator change) {
    StringBuilder out = new StringBuilder(text.length());
    text.codePoints().map(change).forEach(out::appendCodePoint);
    return out.toString();
  }

  /** Begins with its length, so that readers outside SQL can skip it. */
  public void write(ByteWriter out) {
    out.bytes(
        new ByteWriter()
            .string(schema)
            .string(name)
            .string(locale)
            .u8(isIcu ? 1 : 0)
            .u8(isDeterministic ? 1 : 0)
            .string(derivation.name())
            .toBytes());
  }

  public static Collation read(ByteReader outer) throws FormatException {
    ByteReader in = new ByteReader(outer.bytes());
    return new Collation(
        in.string(),
        in.string(),
        in.string(),
        in.u8() == 1,
        in.u8() == 1,
        Enums.getIfPresent(Derivation.class, in.string())
            .toJavaUtil()
            .orElseThrow(() -> FormatException.malformed("collation")));
  }
}
