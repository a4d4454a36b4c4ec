package dev.isochrone.sql.schema;

import com.google.common.base.CharMatcher;
import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import com.google.common.collect.Lists;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.List;
import java.util.Optional;

/** A function or procedure of a schema. */
public record UserFunction(SqlObject object, FunctionDefinition definition) {
  /** Empty for other kinds of object. */
  public static Optional<UserFunction> of(SqlObject object) {
    return object.definition().body() instanceof FunctionDefinition definition
        ? Optional.of(new UserFunction(object, definition))
        : Optional.empty();
  }

  public int oid() {
    return object.oid();
  }

  public String name() {
    return object.name();
  }

  public Type result() {
    return definition.result();
  }

  public boolean isTrigger() {
    return result().is(Types.TRIGGER);
  }

  public List<Type> inputTypes() {
    return Lists.transform(definition.inputs(), FunctionDefinition.Parameter::type);
  }

  /** Its search path while it computes an index, which must not depend on the session. */
  public List<String> fixedPath() {
    String own = definition.settings().get("search_path");
    return own == null
        ? List.of(object.schema(), Schema.PUBLIC)
        : Splitter.on(',').trimResults(CharMatcher.anyOf(" \"")).splitToList(own);
  }

  /** Its name in messages, such as {@code add(integer,integer)}. */
  public String signature() {
    return SqlObject.textOf(object.schema(), name())
        + "("
        + Joiner.on(',').join(inputTypes())
        + ")";
  }

  @Override
  public String toString() {
    return "function " + signature();
  }
}
