package dev.isochrone.sql.bind;

import com.google.common.base.Ascii;
import com.google.common.base.Joiner;
import com.google.common.collect.Lists;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.FunctionDefinition;
import dev.isochrone.sql.schema.UserFunction;
import dev.isochrone.sql.syntax.FunctionSignature;
import dev.isochrone.sql.type.Type;
import java.util.List;
import java.util.Optional;

/** Finds the function that DDL or a {@code regprocedure} names. */
public final class FunctionLookup {
  private FunctionLookup() {}

  /**
   * Returns the function, and throws if there is none or the name is ambiguous. It also refuses a
   * procedure that is named as a {@code FUNCTION}, and the reverse; {@code ROUTINE} fits both.
   */
  public static UserFunction get(Resolver resolver, FunctionSignature signature) {
    String kind = Ascii.toLowerCase(signature.kind());
    Optional<List<Type>> types =
        signature
            .parameters()
            .map(all ->
                all.stream()
                    .filter(each -> each.mode().isInput())
                    .map(each -> resolver.parameterType(each.type()))
                    .toList());
    List<UserFunction> found =
        resolver.functions(signature.name()).stream()
            .filter(each -> types.map(wanted -> takes(each, wanted)).orElse(true))
            .toList();
    if (found.isEmpty()) {
      throw SqlState.UNDEFINED_FUNCTION.error(
          "%s %s(%s) does not exist",
          kind, signature.name(), Joiner.on(", ").join(types.orElse(List.of())));
    } else if (found.stream().map(UserFunction::inputTypes).distinct().count() > 1) {
      throw SqlState.AMBIGUOUS_FUNCTION
          .error("%s name \"%s\" is not unique", kind, signature.name())
          .withHint("Add the types of its arguments.");
    } else if (kind.equals(found.get(0).definition().isProcedure() ? "function" : "procedure")) {
      throw SqlState.WRONG_OBJECT_TYPE.error("%s is not a %s", found.get(0).signature(), kind);
    }
    return found.get(0);
  }

  /**
   * Whether the types are those of the function's input parameters, or of the arguments of a call.
   * The two differ for a procedure, whose calls also pass its {@code OUT} parameters.
   */
  private static boolean takes(UserFunction function, List<Type> types) {
    return types.equals(function.inputTypes())
        || types.equals(
            Lists.transform(function.definition().arguments(), FunctionDefinition.Parameter::type));
  }
}
