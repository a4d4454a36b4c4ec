package dev.isochrone.sql.plan;

import dev.isochrone.sql.syntax.Program;
import java.util.List;
import java.util.Optional;

/** The names that a function gives to one of its statements. */
public interface Variables {
  /** Those of a client's statement. */
  Variables NONE = parts -> Optional.empty();

  /**
   * A variable by its name, which may follow a label. The first parameter is also called {@code
   * $1}.
   */
  Optional<Scalar> find(List<String> parts);

  default Program.NameConflict onConflict() {
    return Program.NameConflict.ERROR;
  }

  /** A call that generates the rows of a trigger's transition table. */
  default Optional<Scalar> table(String name) {
    return Optional.empty();
  }
}
