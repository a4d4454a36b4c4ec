package dev.isochrone.sql.ddl;

import dev.isochrone.sql.catalog.Catalog;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.Counterparts;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.syntax.Alteration;
import dev.isochrone.sql.syntax.Constraint;
import dev.isochrone.sql.syntax.Definition;
import dev.isochrone.sql.syntax.Parser;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Gives one partition of a table with {@code PARTITION BY} the <b>parts</b> of its parent: the
 * indexes, constraints and row triggers. The partition's version of such a part is its
 * <b>counterpart</b>. No link is stored: {@link Counterparts} matches the parts that have the same
 * content. Parts and columns have numbers, which can differ between the parent and the partition.
 */
record PartitionParts(Editor editor, Table parent, Table partition) {
  /** Repeats in all partitions what a statement has done to the parts of their parent. */
  static void follow(Editor editor, Table before) {
    Edit view = editor.view();
    Table parent = view.current(before);
    // If the parent's parts are unchanged, no partition has anything to follow. The test in the
    // loop skips a partition that the statement has dropped or detached.
    for (Table old :
        parent.definition().parts().equals(before.definition().parts())
            ? List.<Table>of()
            : before.partitions()) {
      if (view.schema().relation(old.oid()).orElse(null) instanceof Table partition
          && partition.partitionParent().equals(Optional.of(parent))) {
        new PartitionParts(editor, parent, partition).follow(before, Counterparts.of(before, old));
      }
    }
  }

  /**
   * Makes the partition follow a change of its parent. It removes the counterparts of parts that
   * are gone, adds those of new parts, and updates the rest.
   *
   * @param before the parent before the statement
   * @param had the counterparts before the statement, by the numbers of the parent's parts
   */
  private void follow(Table before, Map<Integer, Part> had) {
    Map<Integer, Part> has = Counterparts.of(parent, partition);
    // A former counterpart is removed if the partition still has it under the same number and name,
    // and it no longer matches any part of the parent.
    for (Part old : had.values()) {
      partition
          .definition()
          .part(old.number())
          .filter(own -> own.name().equals(old.name()) && !has.containsValue(own))
          .ifPresent(this::remove);
    }
    for (Part part : Counterparts.sharedBy(parent)) {
      Part was = before.definition().part(part.number()).orElse(null);
      Part own = has.get(part.number());
      if (own == null) {
        // The part has no counterpart now. It gets one if it had one before, or if the part is new
        // or changed. The remaining case, an unchanged part that had no counterpart, is an index
        // that was created with ONLY. The user adds the counterpart of that index.
        if (had.containsKey(part.number()) || !part.equals(was)) {
          add(part);
        }
      } else if (part instanceof Part.Trigger trigger && !part.equals(was)) {
        // A trigger's mode, such as disabled, is not among the content by which counterparts match.
        // So a changed trigger can keep its counterpart, which must get the new mode.
        editor.run(edit ->
            edit.change(partition, each -> each.with(((Part.Trigger) own).with(trigger.mode()))));
      } else {
        validate(part, own);
      }
    }
  }

  /**
   * For a table that has just become a partition, adds the counterparts that it lacks. It must have
   * the parent's checks already.
   */
  void addMissing() {
    Map<Integer, Part> has = Counterparts.of(parent, partition);
    for (Part part : Counterparts.sharedBy(parent)) {
      Part own = has.get(part.number());
      if (own != null) {
        validate(part, own);
      } else if (part instanceof Part.Check) {
        throw SqlState.DATATYPE_MISMATCH.error(
            "child table is missing constraint \"%s\"", part.name());
      } else {
        add(part);
      }
    }
  }

  /**
   * Checks the partition's rows against its counterpart {@code own}, if the parent's constraint is
   * valid and the counterpart is not yet.
   */
  private void validate(Part part, Part own) {
    if (part.isValid() && !own.isValid() && !(own instanceof Part.Indexed)) {
      Validation.repeat(editor, partition, own.name());
    }
  }

  private void remove(Part own) {
    if (own instanceof Part.Trigger) {
      editor.run(edit -> Removal.remove(edit, edit.current(partition), own));
    } else if (own instanceof Part.Indexed index && !index.kind().isConstraint()) {
      editor.run(
          edit -> new Removal(edit, /* isCascade= */ false).dropRelation(partition.oid(own)));
    } else {
      PartitionedTables.alter(
          editor,
          partition,
          List.of(
              new Alteration.DropConstraint(
                  own.name(), /* ifExists= */ false, /* isCascade= */ false)));
    }
  }

  private void add(Part part) {
    if (part instanceof Part.Indexed index) {
      addIndex(index);
    } else if (part instanceof Part.ForeignKey key) {
      editor.run(edit -> addForeignKey(edit, edit.current(partition), key));
    } else if (part instanceof Part.Trigger trigger) {
      editor.run(edit -> addTrigger(edit, edit.current(partition), trigger));
    } else if (part instanceof Part.Check check) {
      editor.run(edit -> {
        Table table = edit.current(partition);
        Constraints.checkFree(table, check.name());
        edit.add(
            table,
            new Part.Check(
                table.definition().freePartNumber(),
                check.name(),
                numbers(check.columns()),
                check.isValid(),
                check.text()));
      });
    }
  }

  private void addIndex(Part.Indexed index) {
    if (index.kind().isConstraint()) {
      var key =
          new Constraint.Key(
              0,
              Optional.empty(),
              index.kind() == Index.Kind.PRIMARY,
              names(parent, index.columns()),
              index.deferral(),
              index.shape().areNullsEqual());
      PartitionedTables.alter(
          editor, partition, List.of(new Alteration.AddConstraint(key, /* isValid= */ true)));
      return;
    }
    editor.run(edit -> {
      Index original = (Index) edit.schema().relation(parent.oid(index)).orElseThrow();
      var create =
          (Definition.CreateIndex)
              Parser.parse(Catalog.definitionOf(edit.context(), original)).get(0);
      Indexes.create(edit, edit.current(partition), Optional.empty(), create, index.kind());
    });
  }

  private void addForeignKey(Edit edit, Table table, Part.ForeignKey key) {
    Table target = edit.schema().table(key.parent()).orElseThrow();
    Reference _ =
        Constraints.addForeignKey(
            edit,
            table,
            new Constraint.ForeignKey(
                0,
                Optional.of(key.name()).filter(name -> table.constraint(name).isEmpty()),
                names(parent, key.columns()),
                PartitionedTables.nameOf(target),
                names(target, key.parentColumns()),
                key.isMatchFull(),
                key.onDelete(),
                key.onUpdate(),
                key.deferral()),
            key.isValid());
  }

  private void addTrigger(Edit edit, Table table, Part.Trigger trigger) {
    TriggerDefinitions.checkFree(table, trigger.name());
    edit.change(
        table,
        each ->
            each.with(
                new Part.Trigger(
                    each.freePartNumber(),
                    trigger.name(),
                    numbers(trigger.columns()),
                    trigger.shape(),
                    numbers(trigger.updated()),
                    trigger.condition(),
                    trigger.function(),
                    trigger.builtIn(),
                    trigger.mode())));
  }

  private List<Integer> numbers(List<Integer> ofParent) {
    return Columns.numbers(partition, names(parent, ofParent));
  }

  private static List<String> names(Table table, List<Integer> numbers) {
    return numbers.stream()
        .map(number -> table.definition().column(number).orElseThrow().name())
        .toList();
  }
}
