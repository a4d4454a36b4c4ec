package dev.isochrone.sql.plan;

import dev.isochrone.sql.syntax.Program;
import java.util.List;
import java.util.Optional;

/**
 * The variables and parameters of a user's function, as one of the function's statements sees them.
 * The binder, which resolves the names in a statement, looks them up here.
 */
public interface Variables {
  /** For a client's statement, which is in no function, and so has no variables. */
  Variables NONE = parts -> Optional.empty();

  /**
   * Finds a variable, and returns the expression that reads it. The first parameter is also called
   * {@code $1}.
   *
   * @param parts the variable's name, which may follow the label of its block, as in {@code
   *     outer.total}
   */
  Optional<Scalar> find(List<String> parts);

  /** What a name means if both a column and a variable have it. */
  default Program.NameConflict onConflict() {
    return Program.NameConflict.ERROR;
  }

  /**
   * Finds a transition table of a trigger ({@code REFERENCING NEW TABLE AS name}), and returns a
   * call that generates its rows.
   */
  default Optional<Scalar> table(String name) {
    return Optional.empty();
  }
}
