package dev.isochrone.sql.function;

import dev.isochrone.sql.type.Type;
import java.util.List;
import java.util.function.Function;

/**
 * One definition of a function, operator or aggregate, such as {@code repeat(text, int4)}.
 *
 * @param body makes the code for a call from the resolved types of its parameters
 */
record Overload(Signature signature, Kind kind, Function<List<Type>, Routine.Body> body) {
  enum Kind {
    /** A function that returns a set of rows, such as {@code json_each}. */
    SCALAR,
    GENERATOR,
    AGGREGATE
  }
}
