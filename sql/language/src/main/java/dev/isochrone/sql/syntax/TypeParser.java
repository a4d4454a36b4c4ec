package dev.isochrone.sql.syntax;

import com.google.common.primitives.Ints;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.syntax.Token.Kind;
import java.util.List;

/** Parses the names of types, and constants that begin with one. */
final class TypeParser {
  /** The fields of an interval. {@code FIELD_BITS} has their bits in the type's first modifier. */
  private static final List<String> FIELDS =
      List.of("year", "month", "day", "hour", "minute", "second");

  private static final List<Integer> FIELD_BITS = List.of(2, 1, 3, 10, 11, 12);
  private static final int ALL_FIELDS = 0x7FFF;

  private TypeParser() {}

  static TypeName type(Tokens in) {
    in.refuse("SETOF", "setof");
    boolean isInterval = in.is("interval");
    TypeName type = element(in, /* isConstant= */ false);
    if (isInterval) {
      type = withFields(in, type);
    }
    boolean isArray = in.accept("array");
    while (in.accept("[")) {
      if (in.is(Kind.INTEGER)) {
        in.next();
      }
      in.expect("]");
      isArray = true;
    }
    return new TypeName(type.name(), type.modifiers(), isArray);
  }

  /** Whether a constant comes next whose type is a keyword, as in {@code time '12:00'}. */
  static boolean isConstant(Tokens in) {
    Token second = in.peek(1);
    return switch (in.peek().key()) {
      case "double" -> second.is("precision");
      case "national" -> second.is("char") || second.is("character");
      case "int",
          "integer",
          "smallint",
          "bigint",
          "real",
          "float",
          "decimal",
          "dec",
          "numeric",
          "boolean",
          "bit",
          "char",
          "character",
          "nchar",
          "varchar",
          "time",
          "timestamp",
          "interval" ->
          second.kind() == Kind.STRING
              || second.is("(")
              || second.is("varying")
              || ((second.is("with") || second.is("without")) && in.peek(2).is("time"));
      default -> false;
    };
  }

  static Expr constant(Tokens in) {
    int at = in.at();
    boolean isInterval = in.is("interval");
    TypeName type = element(in, /* isConstant= */ true);
    Expr text = new Expr.Literal(in.at(), Expr.Literal.Kind.STRING, in.string());
    return new Expr.Cast(at, text, isInterval ? withFields(in, type) : type);
  }

  /** Adds the modifiers for a suffix such as {@code DAY TO SECOND(3)}. */
  private static TypeName withFields(Tokens in, TypeName interval) {
    int first = FIELDS.indexOf(in.peek().key());
    if (first < 0 || !interval.modifiers().isEmpty()) {
      return interval;
    }
    in.next();
    int last = first;
    if (in.accept("to")) {
      last = FIELDS.indexOf(in.peek().key());
      in.require(last > first && (first >= FIELDS.indexOf("day") || in.is("month")));
      in.next();
    }
    int mask = FIELD_BITS.subList(first, last + 1).stream().mapToInt(bit -> 1 << bit).sum();
    boolean hasPrecision = FIELDS.get(last).equals("second") && in.is("(");
    return new TypeName(
        interval.name(), hasPrecision ? List.of(mask, precision(in)) : List.of(mask), false);
  }

  private static int precision(Tokens in) {
    return Ints.saturatedCast(in.inParentheses(Tokens::integer));
  }

  static TypeName named(int at, String name, List<Integer> modifiers) {
    return new TypeName(QualifiedName.of(at, name), modifiers, false);
  }

  /**
   * Reads a type without its array brackets.
   *
   * @param isConstant whether a string follows, as in {@code char 'abc'}. A bare {@code char} or
   *     {@code bit} then has no length, instead of the length 1
   */
  private static TypeName element(Tokens in, boolean isConstant) {
    int at = in.at();
    if (in.accept("double", "precision")) {
      return named(at, "float8", List.of());
    }
    if (in.peek().isTypeOrFunctionName()) {
      return new TypeName(in.qualifiedName(at, in.dotted(in.label())), modifiers(in), false);
    }
    in.accept("national");
    Token word = in.next();
    return switch (word.key()) {
      case "smallint" -> named(at, "int2", List.of());
      case "int", "integer" -> named(at, "int4", List.of());
      case "bigint" -> named(at, "int8", List.of());
      case "real" -> named(at, "float4", List.of());
      case "boolean" -> named(at, "bool", List.of());
      case "float" -> named(at, in.is("(") ? floatWithBits(in) : "float8", List.of());
      case "decimal", "dec", "numeric" -> named(at, "numeric", modifiers(in));
      case "varchar" -> named(at, "varchar", modifiers(in));
      case "interval" ->
          named(at, "interval", in.is("(") ? List.of(ALL_FIELDS, precision(in)) : List.of());
      case "bit" ->
          in.accept("varying")
              ? named(at, "varbit", modifiers(in))
              : named(at, "bit", isConstant || in.is("(") ? modifiers(in) : List.of(1));
      case "char", "character", "nchar" ->
          in.accept("varying")
              ? named(at, "varchar", modifiers(in))
              : named(at, "bpchar", isConstant || in.is("(") ? modifiers(in) : List.of(1));
      case "time", "timestamp" -> {
        List<Integer> precision = modifiers(in);
        boolean hasZone =
            !in.accept("without", "time", "zone") && in.accept("with", "time", "zone");
        yield named(at, word.text() + (hasZone ? "tz" : ""), precision);
      }
      default -> throw in.unexpected(word);
    };
  }

  private static String floatWithBits(Tokens in) {
    int at = in.peek(1).at();
    int bits = precision(in);
    if (bits < 1 || bits > 53) {
      throw SqlState.INVALID_PARAMETER_VALUE
          .error(
              "precision for type float must be %s",
              bits < 1 ? "at least 1 bit" : "less than 54 bits")
          .at(at);
    }
    return bits <= 24 ? "float4" : "float8";
  }

  static List<Integer> modifiers(Tokens in) {
    if (in.is("(") && in.peek(1).isName()) {
      throw in.notSupported("types with words as modifiers, such as geometry");
    }
    return in.optionalList(list -> Ints.saturatedCast(list.integer()));
  }
}
