package dev.isochrone.sql.schema;

import dev.isochrone.model.table.TableSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Tells whether DDL on a table concerns the running transactions that use the table. {@code
 * keepsWrites} answers for those that have written it. {@code keepsReads} answers for those that
 * have only read or locked its rows, such as the writers of its children. DDL waits for these
 * transactions exactly if the change would fail their commits, so the lock and the commit ask the
 * same question. Pure.
 *
 * <p>A <b>part</b> of a table's definition is an index, a constraint, a trigger or the like.
 */
public final class Compatibility {
  private Compatibility() {}

  /**
   * Whether transactions that have written the table can ignore a change. At most comments and
   * privileges may differ, and each statement checks the privileges anew.
   */
  public static boolean keepsWrites(TableSpec before, TableSpec after) {
    return before.isDefinedLike(after)
        || (before.isDefinedLike(
                after.with(after.attributes().withDefinition(before.attributes().definition())))
            && withoutPrivileges(before)
                .filter(old -> withoutPrivileges(after).equals(Optional.of(old)))
                .isPresent());
  }

  private static Optional<ObjectDefinition> withoutPrivileges(TableSpec table) {
    return DefinitionCodec.peek(table)
        .map(own ->
            own.with(
                new Protection(
                    own.protection().owner(),
                    own.protection().flags(),
                    Optional.empty(),
                    List.of(),
                    Map.of())));
  }

  /**
   * Whether transactions that have only read or locked rows can ignore a change. All rows must stay
   * where and what they are, and all indexes and foreign keys must stay.
   */
  public static boolean keepsReads(TableSpec before, TableSpec after) {
    if (keepsWrites(before, after)) {
      return true;
    }
    TableDefinition old = definitionOf(before).orElse(null);
    TableDefinition next = definitionOf(after).orElse(null);
    return old != null
        && next != null
        && before.name().equals(after.name())
        && before.placement().equals(after.placement())
        && old.columns().equals(next.columns())
        && old.locality().equals(next.locality())
        && old.parts().stream().allMatch(part -> isKept(part, old, next.parts()))
        && next.parts().stream()
            .allMatch(part -> old.parts().contains(part) || canArrive(part, old));
  }

  /**
   * Whether readers can ignore what becomes of an old part: it is a trigger, is unchanged, or has
   * only been validated.
   */
  private static boolean isKept(Part part, TableDefinition table, List<Part> next) {
    return part instanceof Part.Trigger
        || next.contains(part)
        || (canArrive(part, table) && next.contains(part.with(part.name(), /* isValid= */ true)));
  }

  /**
   * Whether a part can be added or validated without concerning readers. In a table with a
   * locality, a foreign key can't, because foreign keys decide in which homes a read looks.
   */
  private static boolean canArrive(Part part, TableDefinition table) {
    return part instanceof Part.Indexed
        || part instanceof Part.Check
        || part instanceof Part.Trigger
        || (part instanceof Part.ForeignKey && table.locality().isEmpty());
  }

  private static Optional<TableDefinition> definitionOf(TableSpec table) {
    return DefinitionCodec.peek(table)
        .map(ObjectDefinition::body)
        .filter(TableDefinition.class::isInstance)
        .map(TableDefinition.class::cast);
  }
}
