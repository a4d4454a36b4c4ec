package dev.isochrone.sql.function;

import com.google.common.base.Preconditions;
import com.google.common.base.Splitter;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The declaration of an overload, written as {@code name(parameters) result flags}. A last
 * parameter with {@code ...} takes one or more arguments. The result may be a list of columns, as
 * in {@code (key text, value json)}. The flags are {@code nonstrict} and {@code volatile}.
 */
record Signature(
    String name,
    List<Parameter> parameters,
    boolean isVariadic,
    Parameter result,
    boolean isStrict,
    boolean isVolatile) {
  private static final Pattern FORM =
      Pattern.compile(
          "([^(]+)\\((.*?)(\\.\\.\\.)?\\) (?:\\((.*)\\)|(\\S+))((?: nonstrict| volatile)*)");
  private static final Splitter LIST = Splitter.on(',').trimResults().omitEmptyStrings();

  static Signature parse(String text) {
    Matcher form = FORM.matcher(text);
    Preconditions.checkArgument(form.matches(), "not a signature: %s", text);
    return new Signature(
        form.group(1),
        LIST.splitToStream(form.group(2)).map(Parameter::named).toList(),
        form.group(3) != null,
        form.group(4) != null ? columns(form.group(4)) : Parameter.named(form.group(5)),
        !form.group(6).contains("nonstrict"),
        form.group(6).contains("volatile"));
  }

  private static Parameter columns(String list) {
    List<Type.Field> fields = new ArrayList<>();
    LIST.withKeyValueSeparator(' ')
        .split(list)
        .forEach((name, type) -> fields.add(new Type.Field(name, Parameter.type(type))));
    return new Parameter.Concrete(Types.record(fields));
  }

  boolean takes(int count) {
    return isVariadic ? count >= parameters.size() : count == parameters.size();
  }

  /** The parameter for the argument at an index. */
  Parameter parameter(int index) {
    return parameters.get(Math.min(index, parameters.size() - 1));
  }
}
