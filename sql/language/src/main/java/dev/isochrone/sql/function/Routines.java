package dev.isochrone.sql.function;

import dev.isochrone.sql.type.Type;
import java.util.List;
import java.util.function.Consumer;

public final class Routines {
  public static final Routines BUILT_IN = new Routines();

  public Routines with(Consumer<Overloads> definitions) {
    return this;
  }

  public Routine function(String name, List<Type> arguments) {
    throw new UnsupportedOperationException();
  }

  public Routine operator(String symbol, List<Type> operands) {
    throw new UnsupportedOperationException();
  }

  public boolean isAggregate(String name) {
    return false;
  }

  public boolean isGenerator(String name) {
    return false;
  }
}
