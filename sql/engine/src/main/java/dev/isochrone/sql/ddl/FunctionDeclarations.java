package dev.isochrone.sql.ddl;

import com.google.common.collect.Streams;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.FunctionDefinition;
import dev.isochrone.sql.schema.UserFunction;
import dev.isochrone.sql.store.FormatChecks;
import dev.isochrone.sql.syntax.Control;
import dev.isochrone.sql.syntax.Definition;
import dev.isochrone.sql.syntax.FunctionSignature;
import dev.isochrone.sql.syntax.FunctionTrait;
import dev.isochrone.sql.syntax.ParameterMode;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Resolves and checks the parameters, result and options of a function. */
final class FunctionDeclarations {
  private static final int INPUTS_MAX = 100;
  private static final int PARAMETERS_MAX = 1_600;

  private FunctionDeclarations() {}

  static FunctionDefinition of(Edit edit, Definition.CreateFunction create) {
    List<FunctionDefinition.Parameter> parameters = new ArrayList<>();
    for (FunctionSignature.Parameter written : create.function().parameters().orElseThrow()) {
      Type type = edit.resolver().parameterType(written.type());
      var parameter =
          new FunctionDefinition.Parameter(
              written.mode(),
              written.name(),
              type,
              written
                  .defaultValue()
                  .map(value ->
                      StoredTexts.bind(
                              edit,
                              "",
                              List.of(),
                              value,
                              Types.POLYMORPHIC.contains(type) ? Types.UNKNOWN : type,
                              "DEFAULT")
                          .text(/* isPretty= */ false)));
      check(parameter, parameters);
      parameters.add(parameter);
    }
    boolean isProcedure = create.function().kind().equals("PROCEDURE");
    List<Type> outputs =
        parameters.stream()
            .filter(each -> each.mode().isOutput())
            .map(FunctionDefinition.Parameter::type)
            .toList();
    Type implied =
        outputs.isEmpty()
            ? Types.VOID
            : (outputs.size() > 1 || isProcedure) ? Types.RECORD : outputs.get(0);
    Type result = create.result().map(edit.resolver()::parameterType).orElse(implied);
    require(
        isProcedure || create.result().isPresent() || !outputs.isEmpty(),
        "function result type must be specified");
    require(
        outputs.isEmpty() || result.equals(implied),
        "function result type must be " + implied + " because of OUT parameters");
    var definition =
        new FunctionDefinition(
            isProcedure,
            parameters,
            result,
            create.returnsSet(),
            create.isSql(),
            create.source(),
            Map.of(),
            Map.of());
    require(
        !result.is(Types.TRIGGER)
            || (!create.isSql() && parameters.isEmpty() && !create.returnsSet()),
        "a trigger function needs PL/pgSQL, and has no arguments");
    require(
        Collections.disjoint(definition.types(), Types.POLYMORPHIC)
            || definition.inputs().stream()
                .anyMatch(each -> Types.POLYMORPHIC.contains(each.type())),
        "cannot determine result data type");
    if (definition.takesRecord()) {
      require(!create.isSql(), "SQL functions cannot have arguments of type record");
      FormatChecks.require(
          edit.store(), FormatFeature.MORE_EXTENSIONS, "a parameter of the type record");
    }
    return withOptions(edit, definition, create.options());
  }

  private static void check(
      FunctionDefinition.Parameter next, List<FunctionDefinition.Parameter> earlier) {
    ParameterMode mode = next.mode();
    // Category P has the pseudo-types. Only polymorphic ones are allowed, and record as an input.
    if (next.type().category() == 'P'
        && !Types.POLYMORPHIC.contains(next.type())
        && !(next.type().is(Types.RECORD) && !mode.isOutput())) {
      throw SqlException.notSupported("a parameter of the type " + next.type())
          .withHint("Use anyelement.");
    } else if (earlier.size() >= (mode.isInput() ? INPUTS_MAX : PARAMETERS_MAX)) {
      throw SqlState.TOO_MANY_ARGUMENTS.error(
          "functions cannot have more than %s arguments", earlier.size());
    }
    require(
        mode.isInput() || next.defaultText().isEmpty(),
        "only input parameters can have default values");
    require(
        mode != ParameterMode.VARIADIC || next.element().isPresent(),
        "VARIADIC parameter must be an array");
    for (FunctionDefinition.Parameter other : earlier) {
      boolean areInputs = mode.isInput() && other.mode().isInput();
      require(
          !areInputs || other.mode() != ParameterMode.VARIADIC,
          "VARIADIC parameter must be the last input parameter");
      require(
          !areInputs || other.defaultText().isEmpty() || next.defaultText().isPresent(),
          "input parameters after one with a default value must also have defaults");
      if (!next.name().isEmpty() && next.name().equals(other.name())) {
        require(
            !areInputs && !(mode.isOutput() && other.mode().isOutput()),
            "parameter name \"" + next.name() + "\" used more than once");
      }
    }
  }

  static FunctionDefinition withOptions(
      Edit edit, FunctionDefinition definition, Definition.FunctionOptions options) {
    require(
        !definition.isProcedure()
            || Set.of(FunctionTrait.SECURITY).containsAll(options.traits().keySet()),
        "invalid attribute in procedure definition");
    Map<FunctionTrait, String> traits = new TreeMap<>(definition.traits());
    traits.putAll(options.traits());
    Map<String, String> settings = new LinkedHashMap<>(definition.settings());
    for (Control clause : options.settings()) {
      if (clause instanceof Control.Set set) {
        settings.compute(set.name(), (name, old) -> set.values().isEmpty() ? null : set.text());
      } else if (clause instanceof Control.Reset reset) {
        reset.name().ifPresentOrElse(settings::remove, settings::clear);
      } else if (clause instanceof Control.Show current) {
        // The parser represents SET ... FROM CURRENT as a SHOW.
        current
            .name()
            .ifPresent(name -> settings.put(name, edit.context().setting(name).orElse("")));
      }
    }
    return definition.with(traits, settings);
  }

  /**
   * Refuses a {@code CREATE OR REPLACE} after which calls of the old function would no longer be
   * valid.
   */
  static void checkReplacement(UserFunction function, FunctionDefinition next) {
    FunctionDefinition old = function.definition();
    if (old.isProcedure() != next.isProcedure()) {
      throw SqlState.WRONG_OBJECT_TYPE.error("cannot change routine kind");
    }
    require(
        old.returnsSet() == next.returnsSet()
            && old.result(type -> type).equals(next.result(type -> type)),
        "cannot change return type of existing function");
    Streams.forEachPair(
        old.inputs().stream(),
        next.inputs().stream(),
        (before, after) -> {
          require(
              before.name().isEmpty() || before.name().equals(after.name()),
              "cannot change name of input parameter \"" + before.name() + "\"");
          require(
              before.defaultText().isEmpty() || after.defaultText().isPresent(),
              "cannot remove parameter defaults from existing function");
        });
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw SqlState.INVALID_FUNCTION_DEFINITION.error("%s", message);
    }
  }
}
