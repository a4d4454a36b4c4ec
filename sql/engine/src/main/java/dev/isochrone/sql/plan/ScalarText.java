package dev.isochrone.sql.plan;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import dev.isochrone.sql.function.Routines;
import dev.isochrone.sql.plan.Scalar.Conversion;
import dev.isochrone.sql.schema.Extension;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.syntax.Mention;
import dev.isochrone.sql.syntax.Names;
import dev.isochrone.sql.type.Collation;
import dev.isochrone.sql.type.Environment;
import dev.isochrone.sql.type.Styles;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Prints scalars, that is, bound expressions, as SQL text, as {@code pg_get_expr} does. Without
 * subqueries and {@link Scalar.Let}, the text parses to an equal scalar. In the private methods,
 * {@code around} says how tightly the place of an expression needs it to bind.
 *
 * @param isPretty whether to leave out the parentheses that precedence implies
 * @param isQualified whether columns have the names of their tables
 */
public record ScalarText(Environment environment, boolean isPretty, boolean isQualified) {
  /** How tightly an expression binds. */
  private enum Level {
    OR,
    AND,
    NOT,
    OPERATOR,
    SUM,
    PRODUCT,
    ATOM
  }

  private static final Set<String> KEYWORDS =
      Set.of(
          "current_date",
          "current_timestamp",
          "localtime",
          "localtimestamp",
          "current_user",
          "session_user",
          "current_role",
          "current_catalog");

  /** Like PostgreSQL, it hides the conversions that make the value fit its use. */
  public String of(Scalar scalar) {
    return scalar instanceof Conversion conversion && !conversion.isExplicit()
        ? of(conversion.operand())
        : print(scalar, Level.OR);
  }

  public String of(List<? extends Scalar> scalars, String separator) {
    return join(scalars, separator, Level.OR);
  }

  /** Conditions that must all hold. */
  public String ofAll(List<Scalar> conditions) {
    return conditions.stream()
        .map(
            each -> print(each, conditions.size() > 1 && Form.OR.isOf(each) ? Level.AND : Level.OR))
        .collect(joining(" AND "));
  }

  private String join(List<? extends Scalar> scalars, String separator, Level around) {
    return scalars.stream().map(each -> print(each, around)).collect(joining(separator));
  }

  private String print(Scalar scalar, Level around) {
    return switch (scalar) {
      case ValueSlot slot ->
          (isQualified && !slot.relation().isEmpty() ? Names.quote(slot.relation()) + "." : "")
              + (slot.name().equals(ValueSlot.WHOLE_ROW) ? "*" : Names.quote(slot.name()));
      case Scalar.Constant constant -> constant(constant.type(), constant.value());
      case Scalar.Parameter parameter -> "$" + (parameter.index() + 1);
      case Conversion conversion -> conversion(conversion, around);
      case Scalar.Call call -> call(call.routine().name(), call.operands(), around);
      case UserCall call -> call.print(this);
      case Scalar.Special special -> special(special, around);
      case Scalar.Let let ->
          "(%s for %s = %s)".formatted(of(let.body()), of(let.slot()), of(let.value()));
      case Quantified each -> {
        String text =
            "%s %s %s (%s)"
                .formatted(
                    print(each.left(), Level.SUM),
                    each.operator().name(),
                    each.isAll() ? "ALL" : "ANY",
                    print(each.array(), Level.OR));
        yield enclose(text, Level.OR, around);
      }
      default -> "(subquery)";
    };
  }

  /**
   * Puts parentheses around a text, unless pretty printing can leave them out because it binds at
   * least as tightly as its place needs.
   */
  private String enclose(String text, Level own, Level around) {
    return isPretty && own.compareTo(around) >= 0 ? text : "(" + text + ")";
  }

  /**
   * Prints a literal with a cast to its type. The cast is left out if the bare text parses to the
   * same type: for a boolean, an {@code integer}, and a {@code numeric} with a decimal point. A
   * negative number is quoted and cast, because its minus would parse as an operator.
   */
  private String constant(Type type, @Nullable Object value) {
    if (value instanceof Boolean) {
      return value.toString();
    }
    String text = value == null ? "" : type.format(value, Styles.withIsoDates(environment));
    boolean isBare = type.equals(Types.INT4) || (type.equals(Types.NUMERIC) && text.contains("."));
    if (isBare && value != null && !text.startsWith("-")) {
      return text;
    }
    return (value == null ? "NULL" : Names.literal(text))
        + (type.equals(Types.UNKNOWN) ? "" : "::" + typeName(type));
  }

  /**
   * Prints a cast or a {@code COLLATE}. It hides implicit casts between integers, because
   * PostgreSQL has operators for mixed integers, and so shows none.
   */
  private String conversion(Conversion conversion, Level around) {
    Scalar operand = conversion.operand();
    // A conversion that changes only the collation is a COLLATE, and shows only if it was written.
    if (!conversion.type().equals(operand.type())
        && conversion.type().withoutCollation().equals(operand.type().withoutCollation())) {
      Collation collation = conversion.type().rules();
      return conversion.isExplicit()
          ? enclose(
              print(operand, Level.ATOM)
                  + " COLLATE "
                  + SqlObject.textOf(Mention.Kind.COLLATION, collation.schema(), collation.name()),
              Level.OPERATOR,
              around)
          : print(operand, around);
    }
    if (!conversion.isExplicit()
        && conversion.type().category() == 'N'
        && conversion.cast().isRelabel()) {
      return print(operand, around);
    }
    String text = print(operand, Level.ATOM);
    return (isPretty ? text : "(" + text + ")") + "::" + typeName(conversion.type());
  }

  /**
   * Prints a call as a keyword, a function, a prefix operator or an infix operator. Arithmetic
   * associates to the left. So the left operand may bind as loosely as the operator itself, and the
   * right one must bind more tightly: {@code a - b - c}, but {@code a - (b - c)}. The operands of
   * any other operator must be atoms.
   */
  private String call(String name, List<Scalar> operands, Level around) {
    if (operands.isEmpty() && KEYWORDS.contains(name)) {
      return name.toUpperCase(Locale.ROOT);
    } else if (Character.isLetter(name.charAt(0)) || name.charAt(0) == '_') {
      return functionName(name) + "(" + of(operands, ", ") + ")";
    } else if (operands.size() == 1) {
      return enclose(name + " " + print(operands.get(0), Level.ATOM), Level.OPERATOR, around);
    }
    Level own =
        switch (name) {
          case "+", "-" -> Level.SUM;
          case "*", "/", "%" -> Level.PRODUCT;
          default -> Level.OPERATOR;
        };
    String left = print(operands.get(0), own == Level.OPERATOR ? Level.ATOM : own);
    String right = print(operands.get(1), own == Level.SUM ? Level.PRODUCT : Level.ATOM);
    return enclose(left + " " + name + " " + right, own, around);
  }

  /**
   * The SQL name of a routine. The internal name of an extension's routine begins with the
   * extension's name and a dot, which are replaced by the extension's schema. A built-in function
   * that a user's function of the same name would hide ({@code isYielding}) gets {@code
   * pg_catalog}.
   */
  private String functionName(String routine) {
    int dot = routine.indexOf('.');
    return Extension.named(routine.substring(0, Math.max(0, dot)))
        .flatMap(this::schemaOf)
        .map(schema -> SqlObject.textOf(schema, routine.substring(dot + 1)))
        .orElse((Routines.isYielding(routine) ? "pg_catalog." : "") + Names.quote(routine));
  }

  private Optional<String> schemaOf(Extension extension) {
    return environment instanceof Context context
        ? context.schema().extension(extension).map(SqlObject::schema)
        : Optional.empty();
  }

  private String special(Scalar.Special special, Level around) {
    List<Scalar> operands = special.operands();
    Form form = special.form();
    return switch (form) {
      case AND -> enclose(join(operands, " AND ", Level.AND), Level.AND, around);
      case OR -> enclose(join(operands, " OR ", Level.OR), Level.OR, around);
      case NOT -> enclose("NOT " + print(operands.get(0), Level.NOT), Level.NOT, around);
      case IS_NULL, IS_NOT_NULL ->
          enclose(
              print(operands.get(0), Level.ATOM) + " " + form.name().replace('_', ' '),
              Level.NOT,
              around);
      case IS_DISTINCT ->
          enclose(join(operands, " IS DISTINCT FROM ", Level.ATOM), Level.NOT, around);
      case CASE -> cases(operands);
      case ROW ->
          "ROW("
              + of(operands, ", ")
              + ")"
              + (special.type().isComposite() ? "::" + typeName(special.type()) : "");
      case COALESCE, GREATEST, LEAST -> form + "(" + of(operands, ", ") + ")";
      case ARRAY ->
          "ARRAY["
              + of(operands, ", ")
              + "]"
              + (operands.isEmpty() ? "::" + typeName(special.type()) : "");
      case FIELD ->
          "("
              + print(operands.get(0), Level.OR)
              + ")."
              + Names.quote(fieldName(operands.get(0).type(), (Scalar.Constant) operands.get(1)));
      case SUBSCRIPT, SLICE -> {
        String array = print(operands.get(0), Level.OR);
        yield (operands.get(0) instanceof ValueSlot ? array : "(" + array + ")")
            + "["
            + of(operands.subList(1, operands.size()), ":")
            + "]";
      }
    };
  }

  private static String fieldName(Type row, Scalar.Constant position) {
    return row.fields().get(((Long) requireNonNull(position.value())).intValue()).name();
  }

  /**
   * Prints a {@code CASE}. The operands are pairs of a condition and its result, followed by the
   * result of {@code ELSE}.
   */
  private String cases(List<Scalar> operands) {
    StringBuilder text = new StringBuilder("CASE");
    for (int i = 0; i + 1 < operands.size(); i += 2) {
      text.append(" WHEN ").append(of(operands.subList(i, i + 2), " THEN "));
    }
    return text.append(" ELSE ")
        .append(print(operands.get(operands.size() - 1), Level.OR))
        .append(" END")
        .toString();
  }

  /** A user's type may need its schema. */
  private String typeName(Type type) {
    return (type.isUserDefined() || type.isOfExtension())
        ? environment.nameOf(Types.REGTYPE.oid(), type.catalogOid())
        : type.displayName();
  }
}
