package dev.isochrone.sql.syntax;

import com.google.common.collect.Lists;
import dev.isochrone.sql.error.SqlException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * A name that the text of an expression or query refers to. Definitions store such texts, so their
 * mentions tell what they depend on, and what a rename must change. For example, {@code
 * nextval('ids')::code} mentions the function {@code nextval}, the relation {@code ids} and the
 * type {@code code}.
 *
 * <p>The search does not parse the text or look up any object. It tells the kind of a name from the
 * tokens next to it.
 *
 * @param end the index after its last character
 */
public record Mention(Kind kind, QualifiedName name, int end) {
  /** The functions whose first parameter is a {@code regclass}. */
  private static final Pattern OF_RELATION =
      Pattern.compile(
          "(next|curr|set)val|view_(age|moment)|pg_(indexes|(total_)?relation|table)_size");

  /**
   * Words that can be names, but that belong to the grammar before a string, as in {@code AT TIME
   * ZONE 'UTC'}. Any other name before a string is a type.
   */
  private static final Set<String> NO_TYPES = Set.of("zone", "escape", "between", "by");

  /** Stands for the word before a column definition list. */
  private static final String DEFINITIONS = "(definitions)";

  public enum Kind {
    /** The name after {@code COLLATE}. */
    COLLATION,
    /** The type of a cast, a literal or a column definition. */
    TYPE,
    /** A string that is read as a {@code regclass}. */
    RELATION,
    /** A string that is read as a {@code regtype}. */
    REGTYPE,
    /** A name before a parenthesis. */
    FUNCTION,
    /** In an expression as {@code pg_get_expr} prints it, a column. Elsewhere, any name. */
    COLUMN
  }

  /** The mentions of a valid text, in their order. */
  public static List<Mention> in(String text) {
    return new Search(text, Lexer.split(text)).all();
  }

  /**
   * Returns the text with mentions replaced. {@code spelling} gives a mention's new text, or
   * nothing to keep it.
   */
  public static String replace(String text, Function<Mention, Optional<String>> spelling) {
    StringBuilder out = new StringBuilder(text);
    for (Mention mention : Lists.reverse(in(text))) {
      spelling.apply(mention).ifPresent(next -> out.replace(mention.name.at(), mention.end, next));
    }
    return out.toString();
  }

  private record Search(String text, List<Token> tokens) {
    List<Mention> all() {
      List<Mention> found = new ArrayList<>();
      Deque<String> calls = new ArrayDeque<>(); // the word before each open parenthesis
      for (int i = 0; i < tokens.size(); i++) {
        if (get(i).is("(")) {
          calls.push(opensDefinitions(i) ? DEFINITIONS : get(i - 1).key());
        } else if (get(i).is(")")) {
          calls.poll();
        } else if (get(i).kind() == Token.Kind.STRING) {
          string(i).ifPresent(found::add);
        } else if (get(i).isLabel()
            && !get(i - 1).is(".")
            && !(get(i + 1).is(".") && get(i + 2).kind() == Token.Kind.OPERATOR)) {
          // A name begins here. The condition leaves out the later parts of a dotted name, and a
          // qualifier before a star or an operator.
          name(i, Objects.requireNonNullElse(calls.peek(), "")).ifPresent(found::add);
        }
      }
      return found;
    }

    /** Whether a parenthesis begins column definitions, as in {@code f() AS x (a int)}. */
    private boolean opensDefinitions(int open) {
      int before = get(open - 1).isName() && !get(open - 1).is("over") ? open - 2 : open - 1;
      return get(get(before).is("as") ? before - 1 : before).is(")")
          && get(open + 1).isName()
          && get(open + 2).isLabel();
    }

    /**
     * Whether the string at this index is cast to the type, as in {@code 't'::regclass}, {@code
     * CAST('t' AS regclass)} or {@code regclass 't'}.
     */
    private boolean isCastTo(int string, String type) {
      boolean isCast = get(string + 1).is("::") || get(string + 1).is("as");
      return get(string - 1).is(type)
          || (isCast && get(string + (get(string + 2).is("pg_catalog") ? 4 : 2)).is(type));
    }

    private Optional<Mention> string(int i) {
      Token string = get(i);
      boolean isArgument =
          OF_RELATION.matcher(get(i - 2).key()).matches()
              && (get(i + 1).is(")") || get(i + 1).is(","));
      boolean isRelation = isArgument || isCastTo(i, "regclass");
      if (!isRelation && !isCastTo(i, "regtype")) {
        return Optional.empty();
      }
      try {
        QualifiedName name = Parser.name(string.text());
        return Optional.of(
            new Mention(
                isRelation ? Kind.RELATION : Kind.REGTYPE,
                new QualifiedName(string.at(), name.schema(), name.name()),
                string.end()));
      } catch (SqlException noName) {
        return Optional.empty(); // It is an OID.
      }
    }

    /**
     * Classifies the dotted name that begins at a token. It is a type after {@code ::} or a cast's
     * {@code AS}, after the name in a column definition, or before a string.
     *
     * @param call the word before the innermost open parenthesis
     */
    private Optional<Mention> name(int first, String call) {
      int last = first;
      while (get(last + 1).is(".")) {
        last += 2;
      }
      Token before = get(first - 1);
      Token after = get(last + 1);
      Optional<String> schema =
          last == first ? Optional.empty() : Optional.of(get(last - 2).text());
      QualifiedName name = new QualifiedName(get(first).at(), schema, get(last).text());
      if (before.is("collate")) {
        return Optional.of(new Mention(Kind.COLLATION, name, get(last).end()));
      } else if (before.is("::")
          || (call.equals("cast") && before.is("as"))
          || (call.equals(DEFINITIONS)
              && before.isName()
              && (get(first - 2).is("(") || get(first - 2).is(",")))
          || (get(first).isName()
              && !NO_TYPES.contains(get(first).key())
              && after.kind() == Token.Kind.STRING)) {
        return Optional.of(new Mention(Kind.TYPE, name, get(last).end()));
      } else if (after.is("(") && (last > first || get(first).isTypeOrFunctionName())) {
        return Optional.of(new Mention(Kind.FUNCTION, name, get(last).end()));
      }
      // In a printed expression, keywords are in upper case, so a word that is printed like a name
      // is a column. The exceptions are words that continue a type, as in "time zone", and the
      // field of extract.
      boolean isColumn =
          isPrintedName(get(first))
              && !after.is("(")
              && !before.is(")")
              && !isLowerCaseWord(before)
              && !(before.is("(") && get(first - 2).is("extract"));
      return isColumn
          ? Optional.of(new Mention(Kind.COLUMN, name, get(last).end()))
          : Optional.empty();
    }

    private boolean isPrintedName(Token token) {
      return text.startsWith(Names.quote(token.text()), token.at());
    }

    private boolean isLowerCaseWord(Token token) {
      return token.kind() == Token.Kind.WORD && text.startsWith(token.text(), token.at());
    }

    private Token get(int i) {
      return i < 0 || i >= tokens.size() ? new Token(Token.Kind.END, "", 0, 0) : tokens.get(i);
    }
  }
}
