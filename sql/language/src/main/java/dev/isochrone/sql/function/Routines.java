package dev.isochrone.sql.function;

import com.google.common.base.CharMatcher;
import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.ImmutableListMultimap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Iterables;
import com.google.common.collect.Multimaps;
import com.google.common.io.Resources;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.type.Casts;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** A set of functions, operators and aggregates. It resolves calls, and is safe for all threads. */
public final class Routines {
  public static final Routines BUILT_IN =
      new Routines(ImmutableListMultimap.of()).with(BuiltIns::define);

  private static final int ARGUMENTS_MAX = 100;
  private static final int CACHED_MAX = 4096;

  /**
   * The names of PostgreSQL's functions and operators. A call of one that Isochrone lacks is
   * reported as not supported, and not as the user's mistake.
   */
  private static final ImmutableSet<String> POSTGRES_NAMES = readNames();

  /**
   * The built-in functions that yield to a user's function of the same name. PostgreSQL 15 and
   * Isochrone 0.4.0 lack them, so applications have defined their own.
   */
  private static final Set<String> YIELDING =
      Set.of(
          "uuidv4", "uuidv7", "uuid_extract_timestamp", "uuid_extract_version", "verify_functions");

  private record Key(String name, List<Type> arguments, boolean isOperator) {}

  private final ImmutableListMultimap<String, Overload> overloads;
  private final Cache<Key, Routine> resolved =
      CacheBuilder.newBuilder().maximumSize(CACHED_MAX).build();

  private Routines(ImmutableListMultimap<String, Overload> overloads) {
    this.overloads = overloads;
  }

  /** These routines and some more. */
  public Routines with(Consumer<Overloads> definitions) {
    Overloads more = new Overloads();
    definitions.accept(more);
    return new Routines(
        Multimaps.index(
            Iterables.concat(overloads.values(), more.all()),
            overload -> overload.signature().name()));
  }

  /** Resolves a call. The name of a type with one argument, as in {@code date(x)}, is a cast. */
  public Routine function(String name, List<Type> arguments) {
    if (arguments.size() > ARGUMENTS_MAX) {
      throw SqlState.TOO_MANY_ARGUMENTS.error(
          "cannot pass more than %s arguments to a function", ARGUMENTS_MAX);
    }
    return find(name, arguments, /* isOperator= */ false);
  }

  /** Resolves an operator with one or two operands. */
  public Routine operator(String symbol, List<Type> operands) {
    return find(symbol, operands, /* isOperator= */ true);
  }

  /**
   * Whether a function of this name may hide users' functions: PostgreSQL has the name, or a
   * built-in function has it and does not yield.
   */
  public static boolean isBuiltIn(String name) {
    return POSTGRES_NAMES.contains(name)
        || (BUILT_IN.overloads.containsKey(name) && !isYielding(name));
  }

  /**
   * Whether the built-in function of this name yields: a user's function of the same name hides it.
   * Stored texts therefore call the built-in one with its schema, {@code pg_catalog}.
   */
  public static boolean isYielding(String name) {
    return YIELDING.contains(name);
  }

  public boolean isAggregate(String name) {
    return has(name, Overload.Kind.AGGREGATE);
  }

  public boolean isGenerator(String name) {
    return has(name, Overload.Kind.GENERATOR);
  }

  List<Overload> overloads(String name) {
    return overloads.get(name);
  }

  Collection<Overload> overloads() {
    return overloads.values();
  }

  private boolean has(String name, Overload.Kind kind) {
    return overloads.get(name).stream().anyMatch(overload -> overload.kind() == kind);
  }

  private Routine find(String name, List<Type> arguments, boolean isOperator) {
    Key key = new Key(name, arguments.stream().map(Type::withoutModifier).toList(), isOperator);
    Routine routine = resolved.getIfPresent(key);
    if (routine == null) {
      routine = resolve(key);
      resolved.put(key, routine);
    }
    return routine;
  }

  private Routine resolve(Key call) {
    List<Match> best = Resolution.best(candidates(call), call.arguments(), call.isOperator());
    if (best.size() == 1) {
      return best.get(0).toRoutine(call.arguments());
    } else if (best.isEmpty()) {
      return asCast(call).orElseThrow(() -> missing(call));
    }
    throw SqlState.AMBIGUOUS_FUNCTION
        .error("%s", describe(call, "is not unique"))
        .withHint("Could not choose a best candidate. You might need to add explicit type casts.");
  }

  /**
   * Returns the overloads to choose from. An extension's operator is among them only if an operand
   * has a type of an extension. Otherwise it would make operators of untyped literals ambiguous,
   * even in a database without the extension.
   */
  private List<Overload> candidates(Key call) {
    List<Overload> all = overloads.get(call.name());
    return !call.isOperator() || call.arguments().stream().anyMatch(Type::isOfExtension)
        ? all
        : all.stream()
            .filter(
                each -> each.signature().parameters().stream().noneMatch(Parameter::isOfExtension))
            .toList();
  }

  private static Optional<Routine> asCast(Key call) {
    Optional<Type> type =
        call.arguments().size() == 1 ? Types.named(call.name()) : Optional.empty();
    return type.flatMap(to -> Casts.find(call.arguments().get(0), to, Casts.Use.EXPLICIT))
        .map(cast -> {
          Routine.Scalar body =
              (arguments, environment) ->
                  cast.apply(Objects.requireNonNull(arguments[0]), environment);
          return new Routine(
              call.name(),
              call.arguments(),
              type.orElseThrow(),
              /* isStrict= */ true,
              /* isVolatile= */ false,
              body);
        });
  }

  private SqlException missing(Key call) {
    if (!overloads.containsKey(call.name()) && POSTGRES_NAMES.contains(call.name())) {
      return SqlException.notSupported(
          (call.isOperator() ? "the operator " : "the function ") + call.name());
    }
    return SqlState.UNDEFINED_FUNCTION
        .error("%s", describe(call, "does not exist"))
        .withHint(
            "No "
                + (call.isOperator() ? "operator" : "function")
                + " matches the given name and argument types. You might need to add explicit type casts.");
  }

  private static String describe(Key call, String problem) {
    List<Type> types = call.arguments();
    if (!call.isOperator()) {
      return "function " + call.name() + "(" + Joiner.on(", ").join(types) + ") " + problem;
    }
    String left = types.size() == 2 ? types.get(0) + " " : "";
    return "operator " + problem + ": " + left + call.name() + " " + Iterables.getLast(types);
  }

  private static ImmutableSet<String> readNames() {
    try {
      String text =
          Resources.toString(
              Resources.getResource(Routines.class, "postgres-names.txt"), StandardCharsets.UTF_8);
      return ImmutableSet.copyOf(
          Splitter.on(CharMatcher.whitespace()).omitEmptyStrings().split(text));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
