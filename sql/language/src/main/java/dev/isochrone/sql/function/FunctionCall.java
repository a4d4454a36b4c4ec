package dev.isochrone.sql.function;

import static java.util.Objects.requireNonNull;

import dev.isochrone.sql.type.Environment;
import dev.isochrone.sql.type.Type;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One call of a function, as its body sees it. */
public final class FunctionCall {
  private final List<Type> types;
  private final @Nullable Object[] arguments;
  private final Environment environment;

  FunctionCall(List<Type> types, @Nullable Object[] arguments, Environment environment) {
    this.types = types;
    this.arguments = arguments;
    this.environment = environment;
  }

  public Environment environment() {
    return environment;
  }

  public int size() {
    return types.size();
  }

  /** The resolved type of an argument. */
  public Type type(int index) {
    return types.get(index);
  }

  public @Nullable Object orNull(int index) {
    return arguments[index];
  }

  /** An argument that is not NULL, as the class that the caller expects. */
  // The signature of the function fixes the class.
  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
  public <T> T get(int index) {
    return (T) requireNonNull(arguments[index]);
  }

  public String text(int index) {
    return get(index);
  }

  public long integer(int index) {
    return this.<Long>get(index);
  }
}
