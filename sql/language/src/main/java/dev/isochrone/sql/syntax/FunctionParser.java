package dev.isochrone.sql.syntax;

import com.google.common.base.Ascii;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.syntax.Token.Kind;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Parses the statements about functions and procedures. {@link Program} parses their bodies. */
final class FunctionParser {
  private static final Set<String> KINDS = Set.of("function", "procedure", "routine");

  /**
   * Words that can follow a type's first word, as in {@code double precision}. They show that the
   * first word is not the parameter's name.
   */
  private static final Set<String> AFTER_TYPE = Set.of("precision", "default", "array");

  private FunctionParser() {}

  /**
   * Whether the next statement is about a function or procedure. It looks at the word after the
   * verb, which can be {@code CREATE OR REPLACE} or {@code COMMENT ON}.
   */
  static boolean isNext(Tokens in) {
    return !in.is("truncate")
        && !in.is("refresh")
        && KINDS.contains(in.peek(in.is("create", "or") ? 3 : in.is("comment") ? 2 : 1).key());
  }

  static Definition definition(Tokens in) {
    if (in.accept("create")) {
      boolean orReplace = in.accept("or", "replace");
      in.require(!in.is("routine"));
      return create(in, signature(in, kind(in)), orReplace);
    } else if (in.accept("alter")) {
      return alter(in, signature(in, kind(in)));
    } else if (in.accept("drop")) {
      String kind = kind(in);
      boolean ifExists = in.accept("if", "exists");
      return new Definition.DropFunctions(
          in.list(list -> signature(list, kind)), ifExists, DefinitionParser.isCascade(in));
    }
    in.expect("comment", "on");
    FunctionSignature function = signature(in, kind(in));
    in.expect("is");
    return new Definition.CommentOnFunction(
        function,
        Optional.of(in.accept("null") ? "" : in.string()).filter(text -> !text.isEmpty()));
  }

  private static String kind(Tokens in) {
    in.require(KINDS.contains(in.peek().key()));
    return Ascii.toUpperCase(in.label());
  }

  static FunctionSignature signature(Tokens in, String kind) {
    QualifiedName name = name(in);
    return new FunctionSignature(
        kind,
        name,
        !in.is("(")
            ? Optional.empty()
            : Optional.of(
                in.accept("(", ")") ? List.of() : in.listInParentheses(FunctionParser::parameter)));
  }

  private static QualifiedName name(Tokens in) {
    in.require(in.peek().isTypeOrFunctionName() || in.peek(1).is("."));
    return in.qualifiedName(in.at(), in.dotted(in.label()));
  }

  private static FunctionSignature.Parameter parameter(Tokens in) {
    Optional<ParameterMode> first = mode(in);
    boolean hasName =
        in.peek().isTypeOrFunctionName()
            && in.peek(1).isLabel()
            && !AFTER_TYPE.contains(in.peek(1).key());
    String name = hasName ? in.label() : "";
    return new FunctionSignature.Parameter(
        first.or(() -> mode(in)).orElse(ParameterMode.IN),
        name,
        type(in),
        in.acceptAny("default", "=") ? Optional.of(ExprParser.expression(in)) : Optional.empty());
  }

  private static Optional<ParameterMode> mode(Tokens in) {
    if (in.accept("in", "out")) {
      return Optional.of(ParameterMode.INOUT);
    }
    return switch (in.peek().key()) {
      case "in", "out", "inout", "variadic" ->
          Optional.of(ParameterMode.valueOf(Ascii.toUpperCase(in.label())));
      default -> Optional.empty();
    };
  }

  static DeclaredType type(Tokens in) {
    int end = 1;
    while (in.peek(end).is(".")) {
      end += 2;
    }
    if (!in.peek(end).is("%")) {
      return new DeclaredType.Named(TypeParser.type(in));
    }
    int at = in.at();
    List<String> parts = in.dotted(in.label());
    if (in.accept("%", "type")) {
      return new DeclaredType.Copied(parts);
    }
    in.expect("%", "rowtype");
    return new DeclaredType.Named(
        new TypeName(in.qualifiedName(at, parts), List.of(), /* isArray= */ false));
  }

  private static Definition create(Tokens in, FunctionSignature written, boolean orReplace) {
    List<FunctionSignature.Parameter> parameters =
        new ArrayList<>(written.parameters().orElseThrow(in::unexpected));
    Optional<DeclaredType> result = Optional.empty();
    boolean returnsSet = false;
    if (written.kind().equals("FUNCTION") && !in.is("returns", "null") && in.accept("returns")) {
      returnsSet = in.is("table") || in.accept("setof");
      if (in.accept("table")) {
        parameters.addAll(
            in.listInParentheses(list ->
                new FunctionSignature.Parameter(
                    ParameterMode.TABLE, in.label(), type(in), Optional.empty())));
      } else {
        result = Optional.of(type(in));
      }
    }
    var options =
        new Definition.FunctionOptions(new EnumMap<>(FunctionTrait.class), new ArrayList<>());
    String language = null;
    String source = null;
    while (!in.isAtEndOfStatement()) {
      if (language == null && in.accept("language")) {
        language = language(in);
      } else if (source == null && in.accept("as")) {
        source = in.string();
        in.refuse("functions in C", ",");
      } else if (in.is("return") || in.is("begin")) {
        throw in.notSupported("a function body that is no string")
            .withHint("Write AS $$ SELECT ... $$.");
      } else {
        option(in, options);
      }
    }
    if (language == null || source == null) {
      throw SqlState.INVALID_FUNCTION_DEFINITION
          .error("no %s specified", language == null ? "language" : "function body")
          .at(in.at());
    }
    return new Definition.CreateFunction(
        new FunctionSignature(written.kind(), written.name(), Optional.of(parameters)),
        orReplace,
        result,
        returnsSet,
        language.equals("sql"),
        source,
        options);
  }

  private static String language(Tokens in) {
    int at = in.at();
    String name = in.value();
    if (!name.equals("sql") && !name.equals("plpgsql")) {
      throw SqlException.notSupported("the language " + name)
          .withHint("Use sql or plpgsql.")
          .at(at);
    }
    return name;
  }

  private static void option(Tokens in, Definition.FunctionOptions options) {
    int at = in.at();
    if (in.is("set") && in.peek(2).is("from")) {
      in.next();
      // SET name FROM CURRENT is represented as a SHOW of that name.
      options.settings().add(new Control.Show(Optional.of(in.name())));
      in.expect("from", "current");
    } else if (in.is("set") || in.is("reset")) {
      Control setting = ControlParser.control(in);
      in.require(setting instanceof Control.Set || setting instanceof Control.Reset);
      options.settings().add(setting);
    } else {
      Map.Entry<FunctionTrait, String> trait = trait(in);
      if (options.traits().put(trait.getKey(), Ascii.toUpperCase(trait.getValue())) != null) {
        throw SqlState.SYNTAX_ERROR.error("conflicting or redundant options").at(at);
      }
    }
  }

  private static Map.Entry<FunctionTrait, String> trait(Tokens in) {
    if (in.accept("strict") || in.accept("returns", "null", "on", "null", "input")) {
      return Map.entry(FunctionTrait.NULLS, "strict");
    } else if (in.accept("called", "on", "null", "input")) {
      return Map.entry(FunctionTrait.NULLS, FunctionTrait.NULLS.initial());
    }
    in.accept("external");
    Token word = in.next();
    return switch (word.key()) {
      case "immutable", "stable", "volatile" -> Map.entry(FunctionTrait.VOLATILITY, word.text());
      case "leakproof" -> Map.entry(FunctionTrait.LEAKPROOF, word.text());
      case "not" -> Map.entry(FunctionTrait.LEAKPROOF, "not " + oneOf(in, "leakproof"));
      case "security" ->
          Map.entry(FunctionTrait.SECURITY, "security " + oneOf(in, "definer", "invoker"));
      case "parallel" ->
          Map.entry(
              FunctionTrait.PARALLEL, "parallel " + oneOf(in, "safe", "restricted", "unsafe"));
      case "cost", "rows" ->
          Map.entry(
              word.is("cost") ? FunctionTrait.COST : FunctionTrait.ROWS,
              word.text() + " " + in.expect(in.is(Kind.DECIMAL) ? Kind.DECIMAL : Kind.INTEGER));
      case "window", "transform", "support", "depends" ->
          throw SqlException.notSupported(Ascii.toUpperCase(word.text()) + " for a function")
              .at(word.at());
      default -> throw in.unexpected(word);
    };
  }

  private static String oneOf(Tokens in, String... words) {
    in.require(List.of(words).contains(in.peek().key()));
    return in.label();
  }

  private static Definition alter(Tokens in, FunctionSignature function) {
    in.refuse("moving a function to another schema", "set", "schema");
    var options =
        new Definition.FunctionOptions(new EnumMap<>(FunctionTrait.class), new ArrayList<>());
    if (in.accept("rename", "to")) {
      return new Definition.RenameFunction(function, in.name());
    } else if (in.accept("owner", "to")) {
      return new AccessStatement(
          "ALTER " + function.kind(),
          new AccessStatement.SetFunctionOwner(function, AccessParser.role(in)));
    }
    do {
      option(in, options);
    } while (!in.accept("restrict") && !in.isAtEndOfStatement());
    return new Definition.AlterFunction(function, options);
  }

  static Control call(Tokens in) {
    in.expect("call");
    return new Control.Call(CallParser.call(in, name(in)));
  }

  static Control block(Tokens in) {
    in.expect("do");
    Optional<String> language = in.after("language", FunctionParser::language);
    if (language.isPresent() && in.isAtEndOfStatement()) {
      throw SqlState.SYNTAX_ERROR.error("no inline code specified").at(in.at());
    }
    String source = in.string();
    if (language
        .or(() -> in.after("language", FunctionParser::language))
        .equals(Optional.of("sql"))) {
      throw SqlState.FEATURE_NOT_SUPPORTED
          .error("language \"sql\" does not support inline code execution")
          .at(in.at());
    }
    return new Control.Do(source);
  }
}
