package dev.isochrone.sql.schema;

import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import com.google.common.graph.Traverser;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.syntax.Program;
import dev.isochrone.sql.syntax.QualifiedName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Parses the body of each user-defined function once, into a {@code Program}, and finds the
 * functions that it may call, directly or through others. Thread-safe.
 */
public final class Programs {
  /** Weak keys are compared by identity, and schemas share their unchanged definitions. */
  private static final Map<FunctionDefinition, Program> PARSED =
      CacheBuilder.newBuilder()
          .weakKeys()
          .softValues()
          .<FunctionDefinition, Program>build()
          .asMap();

  private Programs() {}

  public static Program of(UserFunction function) {
    Program program = PARSED.get(function.definition());
    if (program == null) {
      program = Program.parse(function.definition().source(), function.definition().isSql());
      PARSED.put(function.definition(), program);
    }
    return program;
  }

  /** False if a call certainly uses no table, under any search path. */
  public static boolean usesTables(Schema schema, UserFunction function) {
    return reachableFrom(schema, function)
        .anyMatch(each -> ifValid(each).map(Program::usesTables).orElse(true));
  }

  /**
   * All that decides what a function computes for an index: the sources and settings of the
   * function, and of all that it may call. The set has one list for each of these functions, which
   * begins with its source. Empty for an object that is no function.
   */
  public static Set<List<Object>> behavior(Schema schema, SqlObject object) {
    return UserFunction.of(object).stream()
        .flatMap(function ->
            reachableFrom(schema.around(object.spec().name()), function, UserFunction::fixedPath))
        .map(UserFunction::definition)
        .map(each ->
            List.<Object>of(
                each.source(),
                each.parameters().toString(),
                each.result().toString(),
                each.isStrict(),
                each.isImmutable(),
                each.settings()))
        .collect(Collectors.toSet());
  }

  /**
   * A hash of the sources that a function may run. A table stores it for each function of an index,
   * because the function can change while the table is dropped.
   */
  static int hashOfSources(Schema schema, SqlObject function) {
    return behavior(schema, function).stream().mapToInt(each -> each.get(0).hashCode()).sum();
  }

  /** A function, and all that it may call under any search path, except by {@code EXECUTE}. */
  public static Stream<UserFunction> reachableFrom(Schema schema, UserFunction function) {
    List<String> all = Lists.transform(schema.namespaces(), Schema.Namespace::name);
    return reachableFrom(schema, function, any -> all);
  }

  /** A function, and all that it may call with these search paths, except by {@code EXECUTE}. */
  private static Stream<UserFunction> reachableFrom(
      Schema schema, UserFunction function, Function<UserFunction, List<String>> paths) {
    return Streams.stream(
        Traverser.<UserFunction>forGraph(caller -> callees(schema, caller, paths.apply(caller)))
            .breadthFirst(function));
  }

  private static List<UserFunction> callees(Schema schema, UserFunction caller, List<String> path) {
    List<UserFunction> callees = new ArrayList<>();
    for (QualifiedName name : ifValid(caller).map(Program::calls).orElse(Set.of())) {
      name.schema()
          .map(List::of)
          .orElse(path)
          .forEach(each -> callees.addAll(schema.functions(each, name.name())));
    }
    // Adds the functions that the defaults of its parameters call.
    caller
        .object()
        .definition()
        .namedIds()
        .values()
        .forEach(id -> schema.object(id).flatMap(UserFunction::of).ifPresent(callees::add));
    return callees;
  }

  /**
   * The parsed body; empty if it has a syntax error. Without {@code check_function_bodies}, such a
   * function can be stored, and only a call reports the error.
   */
  private static Optional<Program> ifValid(UserFunction function) {
    try {
      return Optional.of(of(function));
    } catch (SqlException invalid) {
      return Optional.empty();
    }
  }
}
