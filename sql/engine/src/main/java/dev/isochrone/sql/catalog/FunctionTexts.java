package dev.isochrone.sql.catalog;

import com.google.common.base.Ascii;
import com.google.common.collect.Lists;
import dev.isochrone.sql.bind.FunctionLookup;
import dev.isochrone.sql.bind.Resolver;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.function.FunctionCall;
import dev.isochrone.sql.function.Overloads;
import dev.isochrone.sql.function.Routines;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.schema.FunctionDefinition;
import dev.isochrone.sql.schema.UserFunction;
import dev.isochrone.sql.syntax.FunctionSignature;
import dev.isochrone.sql.syntax.FunctionTrait;
import dev.isochrone.sql.syntax.Names;
import dev.isochrone.sql.syntax.ParameterMode;
import dev.isochrone.sql.syntax.QualifiedName;
import dev.isochrone.sql.type.Type;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds and prints a function as {@code regprocedure} and {@code pg_get_functiondef} do. */
record FunctionTexts(ObjectNames names, UserFunction function) {
  private static final Library NO_TABLES = new Library(Routines.BUILT_IN, List.of());

  static void define(Overloads functions) {
    Map<String, Function<FunctionTexts, @Nullable Object>> all =
        Map.of(
            "pg_get_functiondef(oid) text", FunctionTexts::definition,
            "pg_get_function_arguments(oid) text",
                texts -> texts.parameters(/* isTable= */ false, /* withDefaults= */ true),
            "pg_get_function_identity_arguments(oid) text",
                texts -> texts.parameters(/* isTable= */ false, /* withDefaults= */ false),
            "pg_get_function_result(oid) text",
                texts -> texts.function().definition().isProcedure() ? null : texts.result(),
            "pg_function_is_visible(oid) bool", FunctionTexts::isOnPath);
    all.forEach((signature, body) ->
        functions.scalar(
            signature,
            call -> of(new ObjectNames(Visible.of(call)), call.integer(0)).map(body).orElse(null)));
    for (String type : List.of("regproc", "regprocedure")) {
      functions.scalar("to_%s(text) %s".formatted(type, type), FunctionTexts::find);
    }
  }

  static Optional<FunctionTexts> of(ObjectNames names, long oid) {
    return names
        .visible()
        .schema()
        .objectWithOid((int) oid)
        .filter(object -> object.oid() == oid)
        .flatMap(UserFunction::of)
        .map(function -> new FunctionTexts(names, function));
  }

  /**
   * Returns the OID of the function with this name or signature, such as {@code f} or {@code
   * f(int)}.
   */
  static long oidOf(Context context, String text) {
    try {
      FunctionSignature signature = FunctionSignature.parse(text);
      Resolver resolver = new Resolver(NO_TABLES, context);
      if (Routines.isBuiltIn(signature.name().name())
          && resolver.functions(signature.name()).isEmpty()) {
        throw SqlException.notSupported("the OID of a built-in function");
      }
      return FunctionLookup.get(resolver, signature).oid();
    } catch (SqlException e) {
      throw e.withoutPosition();
    }
  }

  private static @Nullable Long find(FunctionCall call) {
    try {
      return oidOf(Visible.of(call).context(), call.text(0));
    } catch (SqlException e) {
      if (e.state() != SqlState.UNDEFINED_FUNCTION && e.state() != SqlState.AMBIGUOUS_FUNCTION) {
        throw e;
      }
      return null;
    }
  }

  /**
   * Whether the search path finds this function first among those with its name and input types.
   */
  private boolean isOnPath() {
    return new Resolver(NO_TABLES, names.visible().context())
        .functions(new QualifiedName(0, Optional.empty(), function.name())).stream()
            .filter(other -> other.inputTypes().equals(function.inputTypes()))
            .limit(1)
            .anyMatch(first -> first.oid() == function.oid());
  }

  String name() {
    return isOnPath() ? Names.quote(function.name()) : qualifiedName();
  }

  private String qualifiedName() {
    return ObjectNames.qualified(function.object().schema(), function.name());
  }

  String signature() {
    return name()
        + "("
        + String.join(",", Lists.transform(function.inputTypes(), this::type))
        + ")";
  }

  private String type(Type type) {
    return names.typeName(type, type.toString());
  }

  /**
   * Prints the list of parameters. With {@code isTable}, it prints only the columns of {@code
   * RETURNS TABLE}, and otherwise all the rest.
   */
  private String parameters(boolean isTable, boolean withDefaults) {
    StringJoiner text = new StringJoiner(", ");
    for (FunctionDefinition.Parameter each : function.definition().parameters()) {
      if (isTable == (each.mode() == ParameterMode.TABLE)) {
        boolean hasMode =
            !isTable && (each.mode() != ParameterMode.IN || function.definition().isProcedure());
        text.add(
            (hasMode ? each.mode() + " " : "")
                + (each.name().isEmpty() ? "" : Names.quote(each.name()) + " ")
                + type(each.type())
                + each.defaultText()
                    .filter(any -> withDefaults)
                    .map(value -> " DEFAULT " + names.respell(value))
                    .orElse(""));
      }
    }
    return text.toString();
  }

  private String result() {
    String columns = parameters(/* isTable= */ true, /* withDefaults= */ false);
    return columns.isEmpty()
        ? (function.definition().returnsSet() ? "SETOF " : "") + type(function.result())
        : "TABLE(" + columns + ")";
  }

  private String definition() {
    FunctionDefinition own = function.definition();
    String kind = own.isProcedure() ? "procedure" : "function";
    StringJoiner text = new StringJoiner("\n ");
    text.add(
        "CREATE OR REPLACE %s %s(%s)"
            .formatted(
                Ascii.toUpperCase(kind),
                qualifiedName(),
                parameters(/* isTable= */ false, /* withDefaults= */ true)));
    if (!own.isProcedure()) {
      text.add("RETURNS " + result());
    }
    text.add(own.isSql() ? "LANGUAGE sql" : "LANGUAGE plpgsql");
    Stream.of(FunctionTrait.values())
        .filter(own::has)
        .map(own::trait)
        .reduce((a, b) -> a + " " + b)
        .ifPresent(text::add);
    own.settings()
        .forEach((name, value) ->
            text.add(
                "SET "
                    + Names.quote(name)
                    + " TO "
                    + String.join(
                        ", ",
                        Lists.transform(
                            name.equals("search_path") ? function.fixedPath() : List.of(value),
                            Names::literal))));
    // The dollar quote must not occur in the source.
    StringBuilder quote = new StringBuilder("$" + kind);
    while (own.source().contains(quote)) {
      quote.append('x');
    }
    return text + "\nAS " + quote + "$" + own.source() + quote + "$\n";
  }
}
