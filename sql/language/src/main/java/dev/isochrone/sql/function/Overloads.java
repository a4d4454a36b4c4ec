package dev.isochrone.sql.function;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.type.Environment;
import dev.isochrone.sql.type.Type;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Collects definitions of functions and operators. Each has a {@link Signature} and a body:
 *
 * <pre>{@code
 * add("repeat(text, int4) text", (String text, Long times) -> ...);
 * add("-(int8) int8", (Long value) -> ...);
 * scalar("concat(any...) text nonstrict", call -> ...);
 * scalar("random() float8 volatile", call -> ...);
 * generator("json_each(json) (key text, value json)", call -> ...);
 * aggregate("max(anyelement) anyelement", (types, environment) -> ...);
 * }</pre>
 */
public final class Overloads {
  /** A body with one argument. */
  public interface Unary<A> {
    @Nullable Object apply(A first);
  }

  /** A body with two arguments. */
  public interface Binary<A, B> {
    @Nullable Object apply(A first, B second);
  }

  /** A body with three arguments. */
  public interface Ternary<A, B, C> {
    @Nullable Object apply(A first, B second, C third);
  }

  private final List<Overload> all = new ArrayList<>();

  Overloads() {}

  /**
   * Defines a function of its arguments alone. It is strict: a NULL argument gives NULL without a
   * call of the body.
   */
  public <A> void add(String signature, Unary<A> body) {
    scalar(signature, call -> body.apply(call.get(0)));
  }

  public <A, B> void add(String signature, Binary<A, B> body) {
    scalar(signature, call -> body.apply(call.get(0), call.get(1)));
  }

  public <A, B, C> void add(String signature, Ternary<A, B, C> body) {
    scalar(signature, call -> body.apply(call.get(0), call.get(1), call.get(2)));
  }

  /** Defines a function that needs more: types, NULLs, the environment or further arguments. */
  public void scalar(String signature, Unary<FunctionCall> body) {
    define(
        signature,
        Overload.Kind.SCALAR,
        types ->
            (Routine.Scalar)
                (arguments, environment) ->
                    body.apply(new FunctionCall(types, arguments, environment)));
  }

  /** Defines a function that returns a set of rows. */
  public void generator(
      String signature, Function<FunctionCall, Iterator<? extends @Nullable Object>> body) {
    define(
        signature,
        Overload.Kind.GENERATOR,
        types ->
            (Routine.Generator)
                (arguments, environment) ->
                    widen(body.apply(new FunctionCall(types, arguments, environment))));
  }

  /** Defines an aggregate. The body gets the resolved types of the arguments. */
  public void aggregate(String signature, BiFunction<List<Type>, Environment, Accumulator> body) {
    define(
        signature,
        Overload.Kind.AGGREGATE,
        types -> (Routine.Aggregate) environment -> body.apply(types, environment));
  }

  /**
   * Declares an overload that PostgreSQL has and Isochrone lacks, so that a call of it fails as not
   * supported. Without the declaration, the call would fail as undefined, or choose another
   * overload of the name.
   */
  public void lacking(String signature) {
    define(
        signature + " void",
        Overload.Kind.SCALAR,
        types -> {
          throw SqlException.notSupported("the function " + signature);
        });
  }

  List<Overload> all() {
    return all;
  }

  private void define(
      String signature, Overload.Kind kind, Function<List<Type>, Routine.Body> body) {
    all.add(new Overload(Signature.parse(signature), kind, body));
  }

  @SuppressWarnings("unchecked") // An iterator only produces values.
  private static Iterator<@Nullable Object> widen(Iterator<? extends @Nullable Object> rows) {
    return (Iterator<@Nullable Object>) rows;
  }
}
