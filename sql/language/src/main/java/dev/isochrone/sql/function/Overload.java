package dev.isochrone.sql.function;

import dev.isochrone.sql.type.Type;
import java.util.List;
import java.util.function.Function;

/** One definition of a name. It makes its body from the resolved types of the parameters. */
record Overload(Signature signature, Kind kind, Function<List<Type>, Routine.Body> body) {
  enum Kind {
    SCALAR,
    GENERATOR,
    AGGREGATE
  }
}
