package dev.isochrone.sql.catalog;

import com.google.common.base.Ascii;
import com.google.common.collect.Lists;
import dev.isochrone.sql.schema.FunctionDefinition;
import dev.isochrone.sql.schema.UserFunction;
import dev.isochrone.sql.syntax.FunctionTrait;
import dev.isochrone.sql.syntax.Names;
import dev.isochrone.sql.syntax.ParameterMode;
import dev.isochrone.sql.type.Type;
import java.util.List;
import java.util.Optional;

/**
 * The rows of {@code pg_proc}, and of the standard's views of routines. Built-in functions have
 * none.
 */
final class FunctionRows {
  private static final int SQL_OID = 14;
  private static final int PLPGSQL_OID = 13_565;

  private FunctionRows() {}

  static void procedures(Visible visible, Rows rows) {
    for (UserFunction function : visible.schema().functions()) {
      FunctionDefinition own = function.definition();
      Rows.Row row =
          rows.add()
              .set("oid", function.oid())
              .set("proname", function.name())
              .set("pronamespace", visible.namespace(function.object().schema()))
              .set("prolang", own.isSql() ? SQL_OID : PLPGSQL_OID)
              .set("procost", Float.valueOf(lastWord(own, FunctionTrait.COST)))
              .set(
                  "prorows",
                  own.returnsSet() ? Float.parseFloat(lastWord(own, FunctionTrait.ROWS)) : 0f)
              .set("prokind", own.isProcedure() ? 'p' : 'f')
              .set("prosecdef", own.isSecurityDefiner())
              .set("proleakproof", own.has(FunctionTrait.LEAKPROOF))
              .set("proisstrict", own.isStrict())
              .set("proretset", own.returnsSet())
              .set("provolatile", lastWord(own, FunctionTrait.VOLATILITY).charAt(0))
              .set("proparallel", lastWord(own, FunctionTrait.PARALLEL).charAt(0))
              .set("prorettype", own.result().catalogOid())
              .set("prosrc", own.source());
      setParameters(own, row);
      if (!own.settings().isEmpty()) {
        row.set(
            "proconfig",
            own.settings().entrySet().stream()
                .map(each -> each.getKey() + "=" + each.getValue())
                .toList());
      }
    }
  }

  /** Returns the value of a trait in lower case, such as {@code safe} for {@code PARALLEL SAFE}. */
  private static String lastWord(FunctionDefinition function, FunctionTrait trait) {
    String clause = function.trait(trait);
    return Ascii.toLowerCase(clause.substring(clause.indexOf(' ') + 1));
  }

  private static void setParameters(FunctionDefinition function, Rows.Row row) {
    List<FunctionDefinition.Parameter> all = function.parameters();
    List<String> defaults = all.stream().flatMap(each -> each.defaultText().stream()).toList();
    row.set("pronargs", function.inputs().size())
        .set("pronargdefaults", defaults.size())
        .set("proargdefaults", defaults.stream().reduce((a, b) -> a + ", " + b))
        .set("proargtypes", Lists.transform(function.inputs(), each -> each.type().catalogOid()))
        .set(
            "provariadic",
            all.stream()
                .filter(each -> each.mode() == ParameterMode.VARIADIC)
                .findAny()
                .flatMap(FunctionDefinition.Parameter::element)
                .map(Type::catalogOid)
                .orElse(0));
    if (all.stream().anyMatch(each -> each.mode() != ParameterMode.IN)) {
      row.set("proallargtypes", Lists.transform(all, each -> each.type().catalogOid()))
          .set("proargmodes", Lists.transform(all, each -> each.mode().letter()));
    }
    if (all.stream().anyMatch(each -> !each.name().isEmpty())) {
      row.set("proargnames", Lists.transform(all, FunctionDefinition.Parameter::name));
    }
  }

  static void routines(Visible visible, Rows rows) {
    for (UserFunction function : visible.functions()) {
      FunctionDefinition own = function.definition();
      Rows.Row row =
          addSpecific(rows, function)
              .set("routine_schema", function.object().schema())
              .set("routine_name", function.name())
              .set("routine_type", own.isProcedure() ? "PROCEDURE" : "FUNCTION")
              .set("routine_body", own.isSql() ? "SQL" : "EXTERNAL")
              .set("routine_definition", own.source())
              .set("external_language", own.isSql() ? "SQL" : "PLPGSQL")
              .set("is_deterministic", own.isImmutable())
              .set("security_type", own.isSecurityDefiner() ? "DEFINER" : "INVOKER");
      if (!own.isProcedure()) {
        StandardRows.setTypeName(
            visible, row.set("is_null_call", own.isStrict()), "type_udt", own.result());
      }
    }
  }

  static void parameters(Visible visible, Rows rows) {
    for (UserFunction function : visible.functions()) {
      int position = 0;
      for (FunctionDefinition.Parameter each : function.definition().parameters()) {
        Rows.Row row =
            addSpecific(rows, function)
                .set("ordinal_position", ++position)
                .set(
                    "parameter_mode",
                    (each.mode().isInput() ? "IN" : "") + (each.mode().isOutput() ? "OUT" : ""))
                .set("parameter_name", Optional.of(each.name()).filter(name -> !name.isEmpty()))
                .set("parameter_default", each.defaultText());
        StandardRows.setTypeName(visible, row, "udt", each.type());
      }
    }
  }

  private static Rows.Row addSpecific(Rows rows, UserFunction function) {
    String suffix = "_" + function.oid();
    return rows.add()
        .set("specific_schema", function.object().schema())
        .set(
            "specific_name",
            Names.truncate(function.name(), Names.BYTES_MAX - suffix.length()) + suffix);
  }
}
