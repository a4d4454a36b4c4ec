package dev.isochrone.sql.routine;

import dev.isochrone.sql.type.Type;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tells the body of a user's function, trigger or {@code DO} block what it must return, and how.
 *
 * @param type the type to which the result is converted; for a set, that of each element. The type
 *     {@code trigger} means that the body must return a value, which the call then ignores
 * @param outputs the variables of the function's output parameters, whose values form the result
 * @param set receives each value if the function returns a set; otherwise empty
 */
record Results(Type type, List<Frame.Variable> outputs, Optional<Consumer<@Nullable Object>> set) {}
