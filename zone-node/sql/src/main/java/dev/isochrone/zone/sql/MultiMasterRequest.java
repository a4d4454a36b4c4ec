package dev.isochrone.zone.sql;

import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.key.Chunks;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.Patch;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.request.ReadRequest;
import dev.isochrone.model.request.RowWrite;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.model.request.WriteRequest;
import dev.isochrone.model.table.ColumnView;
import dev.isochrone.model.table.MergeType;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.zone.write.FieldUpdater;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A write of gRPC to a multi-master table that SQL defines. It gets the table's defaults and
 * checks, and then goes on as a plain write, with its session, conditions and contexts. Blocks.
 *
 * <p>"Merge" has two senses here. A <b>merge request</b> ({@code isMerge}) sets some columns of a
 * row and keeps the others. The table's <b>policy</b> {@code merge} ({@code isMerging}) combines
 * concurrent writes field by field. Such a table takes <b>patches</b>, which assign fields, add to
 * counters and sets, and remove from sets. A <b>plain</b> field is none of counter, set, max or
 * min.
 *
 * <p>With the policy {@code merge}, a concurrent deletion would leave only the fields that a patch
 * has set. So a patch also repeats the row's other plain fields as <b>fallbacks</b>: values that
 * show only if their field has no other value. They travel among the patch's additions.
 *
 * <p>Callers use the names of columns, and stored documents those of fields, which stay when a
 * column is renamed. {@code view()} translates between the two.
 *
 * @param statement applies the defaults and checks of SQL
 * @param naming whether this caller names values by their columns, or by their stored fields
 */
record MultiMasterRequest(
    StoreContext context,
    TableSpec table,
    DocumentStatement statement,
    DefinedTables.Naming naming,
    TimeLimit deadline) {
  WriteAnswer write(WriteRequest request, boolean isMerge) throws RefusedException {
    if (isMerge) {
      SqlErrors.throwIfRefused(FieldUpdater.check(request));
    }
    List<RowWrite> rows = new ArrayList<>();
    for (RowWrite row : request.rows()) {
      rows.add(translate(row, isMerge));
    }
    Outcome<WriteAnswer> outcome = context.gateway().write(request.withRows(rows), deadline).join();
    if (outcome instanceof Outcome.Refused<WriteAnswer> refused) {
      Refusal refusal = refused.refusal();

      if (isMerge && refusal.code() == RefusalCode.CONDITION_FAILED) {
        // A merge request is a put on the condition that the row is unchanged, or a patch on the
        // condition that it exists. Another writer has come between, so the caller reads again.
        throw SqlErrors.of(refusal); // DefinedTables begins again.
      } else if (refusal.code() == RefusalCode.SEQUENCE_REUSED) {
        // The session's sequence was used for other content. But the client may just have repeated
        // its request: this class computes defaults and fallbacks anew, so the two attempts can
        // differ. The first attempt may have taken effect.
        throw Refusal.of(
                RefusalCode.OUTCOME_UNKNOWN,
                "an earlier attempt has used this sequence; read the row")
            .asException();
      }
      throw refusal
          .current()
          .map(row ->
              refusal.withCurrentRow(
                  new Refusal.CurrentRow(
                      row.version(), row.document().map(stored -> naming.show(view(), stored)))))
          .orElse(refusal)
          .asException();
    }
    return outcome.orThrow();
  }

  /**
   * Turns a requested row into the write that is sent: a deletion stays as it is, a patch gets
   * fallbacks, and a put gets defaults. A merge request becomes a patch under the policy {@code
   * merge}, and otherwise a put of the whole row on the condition that it is unchanged.
   */
  private RowWrite translate(RowWrite row, boolean isMerge) throws RefusedException {
    Key key = row.key().in(table).orThrow();
    Chunks.requireRow(table, key);
    var _ = context.place(table, key).orThrow();
    Optional<Document> named =
        naming.resolve(
            view(),
            key,
            row.patch().map(Patch::assigned).or(row::document),
            () -> read(key).document());
    if (named.isEmpty()) {
      return row;
    } else if (row.patch().isPresent() || (isMerge && table.placement().isMerging())) {
      // A write on the condition that the row is absent creates it, and so repeats no stored field.
      Optional<ReadAnswer> found =
          Optional.of(read(key))
              .filter(it -> it.isFound() && row.condition() != Condition.Absent.ABSENT);
      Document present = found.map(this::shown).orElse(Document.EMPTY);
      Patch patch = toPatch(key, present, named.get(), row.patch().orElse(Patch.EMPTY));
      // The fallbacks must not bring back a row that is deleted or erased meanwhile. So a patch
      // that repeats fields of a found row requires that the row still exists, unless the caller
      // has a condition of its own.
      Condition condition =
          (found.isPresent() && row.condition() == Condition.None.NONE)
              ? Condition.Present.PRESENT
              : row.condition();
      return new RowWrite(
          row.key(), Optional.empty(), condition, row.context(), Optional.of(patch));
    } else if (!isMerge) {
      return new RowWrite(
          row.key(), Optional.of(toPut(key, named.get())), row.condition(), row.context());
    }
    ReadAnswer present = read(key);
    if (!present.siblings().isEmpty()) {
      throw FieldUpdater.HAS_SIBLINGS.asException();
    }
    return RowWrite.put(row.key(), toPut(key, shown(present).with(named.get())))
        .onlyIf(Condition.on(present.header().version()));
  }

  /** A put leaves counters alone, so they get no default. */
  private Document toPut(Key key, Document named) {
    Set<String> given = view().toStored(named).fields().keySet();
    return complete(key, named).filter(field -> given.contains(field) || !table.isCounter(field));
  }

  /**
   * Builds a checked patch in stored fields. The plain columns that it does not set become
   * fallbacks, so a new row shows them.
   *
   * @param present the row as it is now, by its columns; empty for a new row
   * @param named the values that the request assigns, by their columns
   * @param given the request's patch, for its additions and removals
   */
  private Patch toPatch(Key key, Document present, Document named, Patch given)
      throws RefusedException {
    Document row = present.with(named);
    SortedMap<String, Value> added = new TreeMap<>();
    for (var each : view().resolve(given.added()).fields().entrySet()) {
      String field =
          view()
              .fieldOf(each.getKey())
              .filter(own -> table.mergeTypeOf(own).isPresent())
              .orElseThrow(() ->
                  Refusal.of(
                          RefusalCode.INVALID_DOCUMENT,
                          each.getKey() + ": not a counter, set, max or min; set it instead")
                      .asException());
      Value values = new Value.Listing(Patch.each(each.getValue()));
      // The members of a set must fit the column's type. So they pass through `complete` as if they
      // were the column's value, which checks and converts them.
      added.put(
          field,
          table.mergeTypeOf(field).equals(Optional.of(MergeType.SET))
              ? complete(key, row.with(Document.of(Map.of(each.getKey(), values))))
                  .fields()
                  .getOrDefault(field, values)
              : values);
    }
    Document whole = complete(key, row);
    Set<String> assigned = view().toStored(named).fields().keySet();
    whole
        .filter(field -> !assigned.contains(field) && table.mergeTypeOf(field).isEmpty())
        .fields()
        .forEach((field, value) -> added.put(field, new Value.Listing(List.of(value))));
    return new Patch(
        whole.filter(assigned::contains),
        view().toStored(view().resolve(given.removed())),
        new Document(added));
  }

  /**
   * The checked row with its defaults. Under the policy {@code merge}, it has an explicit null for
   * each empty column, because a fallback would show otherwise.
   */
  private Document complete(Key key, Document named) {
    SortedMap<String, Value> nulls = new TreeMap<>();
    if (table.placement().isMerging()) {
      table.columns().forEach(column -> nulls.put(column.name(), Value.Null.NULL));
    }
    return new Document(nulls).with(statement.complete(table, key, named));
  }

  /** A row by its columns, without the counters, whose sums may not fit their columns. */
  private Document shown(ReadAnswer row) {
    return row.document()
        .map(stored -> view().show(stored.filter(field -> !table.isCounter(field))))
        .orElse(Document.EMPTY);
  }

  private ReadAnswer read(Key key) {
    var request =
        new ReadRequest(
            context.newHeader(),
            table.name(),
            new KeyForm.Typed(key),
            Optional.of(ReadLevel.of(Consistency.REGION_STRONG)));
    return SqlErrors.valueOf(context.gateway().read(request, deadline).join());
  }

  private ColumnView view() {
    return statement.columns(table);
  }
}
