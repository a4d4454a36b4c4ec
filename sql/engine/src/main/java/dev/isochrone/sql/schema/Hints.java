package dev.isochrone.sql.schema;

import com.google.common.base.Ascii;
import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableMap;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.syntax.Option;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * PostgreSQL's advice for its files and its planner, about one table, column or index. Hints have
 * no effect here. They are stored like comments, so that the catalog and dumps show them.
 *
 * @param values by name, in the order in which they were set. Names in capitals are clauses such as
 *     {@code SET STORAGE}, and the others are options such as {@code fillfactor}
 */
public record Hints(ImmutableMap<String, String> values) {
  /** The hint that marks the index by which {@code CLUSTER} would order its table. */
  public static final String CLUSTERED = "CLUSTER";

  /**
   * Reads the hints of a table or of one of its parts. They are stored as one comment, {@code
   * name=value,name=value}.
   *
   * @param subject 0 for the object itself, a column's number, or the negated number of an index
   */
  public static Hints of(ObjectDefinition definition, int subject) {
    String text = definition.comments().getOrDefault(ObjectDefinition.HINT_SUBJECTS + subject, "");
    return new Hints(
        ImmutableMap.copyOf(
            Splitter.on(',').omitEmptyStrings().withKeyValueSeparator('=').split(text)));
  }

  /** Sets options, or removes those with an empty value. */
  public static ObjectDefinition set(
      ObjectDefinition definition, int subject, List<Option> options) {
    Map<String, String> changed = new LinkedHashMap<>(of(definition, subject).values);
    for (Option option : options) {
      if (!option.value().matches("[\\w.+-]{0,40}")) {
        throw SqlState.INVALID_PARAMETER_VALUE.error(
            "invalid value for option \"%s\"", option.name());
      }
      changed.remove(option.name());
      if (!option.value().isEmpty()) {
        changed.put(option.name(), option.value());
      }
    }
    return definition.withComment(
        ObjectDefinition.HINT_SUBJECTS + subject,
        Optional.of(Joiner.on(',').withKeyValueSeparator('=').join(changed))
            .filter(text -> !text.isEmpty()));
  }

  public Optional<String> get(String name) {
    return Optional.ofNullable(values.get(name));
  }

  /** The options as {@code reloptions} and {@code attoptions} list them. */
  public List<String> options() {
    return values.entrySet().stream()
        .filter(each -> Ascii.isLowerCase(each.getKey().charAt(0)))
        .map(each -> each.getKey() + "=" + each.getValue())
        .toList();
  }
}
