package dev.isochrone.conflict.merge;

import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.refusal.Checks;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Patch;
import dev.isochrone.model.table.DeclaredColumns;
import dev.isochrone.model.table.MergeType;
import dev.isochrone.model.table.TableSpec;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Checks puts and patches of a multi-master table with the policy {@code merge} against its
 * columns, and turns them into {@link Edit edits}, their form in the log. Refuses with {@code
 * INVALID_DOCUMENT}.
 *
 * <p>Such a table combines concurrent writes field by field. A field is a counter, a set, a maximum
 * or a minimum. Any other field is <b>plain</b>: its last write wins. Counters, maxima and minima
 * are called <b>running</b>, because each region keeps one running value of them.
 *
 * <p>A patch here is a request that assigns some fields, removes members from sets, and adds
 * amounts or members. It is unrelated to the patch of a staged commit.
 */
public record Edits(TableSpec table) {
  public Outcome<Edit> ofPut(Document document) {
    return of(Patch.assigning(document), /* replacesRow= */ true);
  }

  /** The edit that creates a row with this document, including its counters. */
  public Outcome<Edit> ofNewRow(Document document) {
    Document counters = document.filter(table::isCounter);
    return ofPatch(
        new Patch(
            document.filter(name -> !counters.fields().containsKey(name)),
            Document.EMPTY,
            counters.filter(name -> counters.fields().get(name) != Value.Null.NULL)));
  }

  /**
   * The edit for a patch. In a table of SQL, a patch may also add a value to a plain field. That
   * sets the field's <b>fallback</b>, which shows only if the field has no other value. Without
   * fallbacks, an update that is concurrent with a deletion would leave a row with only the updated
   * columns.
   */
  public Outcome<Edit> ofPatch(Patch patch) {
    return of(patch, /* replacesRow= */ false);
  }

  private Outcome<Edit> of(Patch patch, boolean replacesRow) {
    List<Edit.Change> changes = new ArrayList<>();
    try {
      for (Document part : List.of(patch.assigned(), patch.removed(), patch.added())) {
        var _ = DocumentCodec.encode(part); // What fits no document could never be read.
      }
      check(patch.assigned());
      for (Map.Entry<String, Value> each : patch.assigned().fields().entrySet()) {
        changes.add(assignment(field(each.getKey()), each.getValue()));
      }
      for (Map.Entry<String, Value> each : patch.removed().fields().entrySet()) {
        changes.add(removal(field(each.getKey()), Patch.each(each.getValue())));
      }
      for (Map.Entry<String, Value> each : patch.added().fields().entrySet()) {
        changes.add(addition(field(each.getKey()), Patch.each(each.getValue())));
      }
    } catch (RefusedException e) {
      return Outcome.refused(e.refusal());
    } catch (FormatException e) {
      return Outcome.refused(
          Refusal.of(RefusalCode.INVALID_DOCUMENT, String.valueOf(e.getMessage())));
    }
    return Outcome.done(new Edit(replacesRow, table.attributes().hasDefinition(), changes));
  }

  private Edit.Change assignment(Field field, Value value) throws RefusedException {
    require(
        !field.is(MergeType.COUNTER),
        field,
        "a counter can't be assigned, because all regions add to it; leave it out, and add the difference with a patch");
    List<Value> values;
    if (field.type().isEmpty()) {
      values = List.of(value);
    } else {
      values = value == Value.Null.NULL ? List.of() : operands(field, Patch.each(value));
    }
    return new Edit.Change(field, /* clears= */ true, List.of(), values);
  }

  private Edit.Change removal(Field field, List<Value> members) throws RefusedException {
    require(
        field.is(MergeType.SET),
        field,
        "not a set of " + table.label() + ", so nothing can be removed from it");
    return new Edit.Change(field, /* clears= */ false, operands(field, members), List.of());
  }

  private Edit.Change addition(Field field, List<Value> values) throws RefusedException {
    if (field.isPlain() && table.attributes().hasDefinition()) {
      return new Edit.Change(field.fallback(), /* clears= */ false, List.of(), values);
    }
    require(
        field.type().isPresent(),
        field,
        "not a counter, set, max or min of "
            + table.label()
            + ", so nothing can be added to it; set it instead");
    return new Edit.Change(field, /* clears= */ false, List.of(), operands(field, values));
  }

  private List<Value> operands(Field field, List<Value> values) throws RefusedException {
    List<Value> operands = new ArrayList<>(values.size());
    for (Value value : values) {
      require(
          value != Value.Null.NULL
              && !(value instanceof Value.Listing)
              && !(value instanceof Value.Mapping),
          field,
          "takes single values, not null, lists or maps");
      if (field.isRunning()) {
        check(Document.of(Map.of(field.name(), value)));
      }
      operands.add(
          field.is(MergeType.COUNTER)
              ? new Value.Decimal(BigDecimal.valueOf(((Value.Int64) value).value()))
              : value);
    }
    return operands;
  }

  private Field field(String name) {
    return new Field(name, table.mergeTypeOf(name));
  }

  private void check(Document fields) throws RefusedException {
    Checks.require(DeclaredColumns.validate(table, fields));
  }

  private static void require(boolean condition, Field field, String problem)
      throws RefusedException {
    if (!condition) {
      throw Refusal.of(RefusalCode.INVALID_DOCUMENT, field.name() + ": " + problem).asException();
    }
  }
}
