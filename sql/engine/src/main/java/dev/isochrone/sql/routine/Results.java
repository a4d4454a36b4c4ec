package dev.isochrone.sql.routine;

import dev.isochrone.sql.type.Type;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What a call expects of a function's body.
 *
 * @param type {@code trigger} if it needs a value, but ignores it
 * @param outputs the variables of its output parameters
 * @param set takes the values of a set
 */
record Results(Type type, List<Frame.Variable> outputs, Optional<Consumer<@Nullable Object>> set) {}
