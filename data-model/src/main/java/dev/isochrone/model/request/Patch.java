package dev.isochrone.model.request;

import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.JavaValues;
import dev.isochrone.model.document.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Changes some fields of a row without reading it, in a table with the policy {@code merge}:
 *
 * <pre>{@code
 * Patch.EMPTY.add("views", 1).add("tags", "tea").remove("tags", "milk").set("title", "Tea")
 * }</pre>
 *
 * <p>Assignments come first, then removals, then additions. In {@code removed} and {@code added}, a
 * list stands for each of its values. The methods take the types of {@link JavaValues}.
 *
 * @param assigned new values of any fields but counters
 * @param removed members to take from sets
 * @param added amounts for counters, members for sets, and candidates for maxima and minima
 */
public record Patch(Document assigned, Document removed, Document added) {
  /** Changes no field, but creates the row. */
  public static final Patch EMPTY = assigning(Document.EMPTY);

  /** A patch that sets these fields. */
  public static Patch assigning(Document fields) {
    return new Patch(fields, Document.EMPTY, Document.EMPTY);
  }

  /** A copy that also sets a field. */
  public Patch set(String field, Object value) {
    return new Patch(assigned.with(Document.of(Map.of(field, value))), removed, added);
  }

  /** A copy that also removes a member from a set. */
  public Patch remove(String field, Object member) {
    return new Patch(assigned, append(removed, field, member), added);
  }

  /** A copy that also adds a value to a mergeable column. */
  public Patch add(String field, Object value) {
    return new Patch(assigned, removed, append(added, field, value));
  }

  /** The values that a field of {@link #removed} or {@link #added} stands for. */
  public static List<Value> each(Value value) {
    return value instanceof Value.Listing list ? list.values() : List.of(value);
  }

  private static Document append(Document fields, String field, Object value) {
    List<Value> values =
        new ArrayList<>(each(fields.fields().getOrDefault(field, new Value.Listing(List.of()))));
    values.addAll(each(JavaValues.toValue(value)));
    return fields.with(Document.of(Map.of(field, new Value.Listing(values))));
  }
}
