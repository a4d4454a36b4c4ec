package dev.isochrone.sql.function;

import com.google.common.base.Joiner;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Chooses the function for one call among users' functions and the built-in ones. The binder adds
 * each candidate with a rank, which follows from the position of its schema in the search path, and
 * then calls {@code choose}. Of candidates with the same parameters, the one with the lowest rank
 * hides the others.
 *
 * @param <T> the caller's class for a user's function
 */
public final class Candidates<T> {
  /**
   * The chosen function.
   *
   * @param types maps a declared type to its meaning in this call, such as {@code anyelement} to
   *     {@code int4}
   */
  public record Choice<T>(T function, UnaryOperator<Type> types) {}

  private final String name;
  private final IdentityHashMap<Overload, Integer> ranks = new IdentityHashMap<>();
  private final IdentityHashMap<Overload, T> functions = new IdentityHashMap<>();

  public Candidates(String name) {
    this.name = name;
  }

  /** Adds a function, with the type that it declares for each argument of the call. */
  public void add(T function, List<Type> parameters, int rank) {
    // This overload only takes part in the choice. Its result, flags and body are never used.
    Signature signature =
        new Signature(
            name,
            parameters.stream().map(Candidates::parameter).toList(),
            /* isVariadic= */ false,
            Parameter.Pseudo.ANY,
            /* isStrict= */ false,
            /* isVolatile= */ true);
    Overload overload =
        new Overload(
            signature,
            Overload.Kind.SCALAR,
            types -> {
              throw new IllegalStateException("the engine runs the functions of users");
            });
    ranks.put(overload, rank);
    functions.put(overload, function);
  }

  /** Adds the built-in overloads of the name, unless users' functions always win over them. */
  public void addBuiltIns(Routines routines, int rank) {
    if (!Routines.isYielding(name)) {
      routines.overloads(name).forEach(overload -> ranks.put(overload, rank));
    }
  }

  /**
   * Returns the user's function that fits best. Empty if no candidate fits, or if a built-in one
   * fits best. Throws if the call is ambiguous.
   */
  public Optional<Choice<T>> choose(List<Type> arguments) {
    List<Match> best =
        Resolution.best(
            List.copyOf(ranks.keySet()),
            arguments.stream().map(Type::withoutModifier).toList(),
            /* isOperator= */ false);
    List<Match> visible =
        best.stream()
            .filter(match ->
                best.stream().noneMatch(other -> hides(other.overload(), match.overload())))
            .toList();
    if (visible.size() > 1) {
      throw SqlState.AMBIGUOUS_FUNCTION
          .error("function %s(%s) is not unique", name, Joiner.on(", ").join(arguments))
          .withHint("You might need to add explicit type casts.");
    }
    return visible.stream()
        .findFirst()
        .flatMap(match ->
            Optional.ofNullable(functions.get(match.overload()))
                .map(function ->
                    new Choice<>(function, type -> match.resolve(parameter(type), Types.UNKNOWN))));
  }

  private boolean hides(Overload first, Overload second) {
    return ranks.getOrDefault(first, 0) < ranks.getOrDefault(second, 0)
        && first.signature().parameters().equals(second.signature().parameters());
  }

  private static Parameter parameter(Type type) {
    return Types.POLYMORPHIC.contains(type)
        ? Parameter.named(type.name())
        : new Parameter.Concrete(type);
  }
}
