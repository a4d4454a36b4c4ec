package dev.isochrone.sql.schema;

import dev.isochrone.model.table.DomainName;
import dev.isochrone.sql.syntax.Constraint.Action;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A foreign key with both of its tables. */
public record Reference(Table child, Part.ForeignKey key, Table parent) {
  /** The foreign key that keeps all rows of a table in the homes of their parents. */
  public static Optional<Reference> ofHomes(Schema schema, Table child) {
    return schema.referencesFrom(child).stream()
        .filter(each -> each.givesHome() && each.key().isValid())
        .findFirst();
  }

  /**
   * What an erasure of the parent does to a child, if the key's comment or its action says so. ORMs
   * declare no actions, and so must use the comment.
   */
  public Optional<Action> declaredOnErase() {
    String comment = child.comment(key).orElse("");
    if (comment.contains("@erase cascade")) {
      return Optional.of(Action.CASCADE);
    }
    return Optional.of(comment.contains("@erase set null") ? Action.SET_NULL : key.onDelete())
        .filter(action -> action != Action.NO_ACTION && action != Action.RESTRICT);
  }

  /**
   * The same for any key. NO_ACTION if a child can do without a parent, and so may be another's.
   */
  public Action onErase() {
    return declaredOnErase().orElse(isMandatory() ? Action.CASCADE : Action.NO_ACTION);
  }

  /** Whether each child belongs to a parent. */
  public boolean isMandatory() {
    return givesHome()
        || childColumns().stream().allMatch(at -> child.columns().get(at).isNotNull());
  }

  /** Whether a child must have the home of its parent. */
  public boolean givesHome() {
    return parent.isByRow()
        && child
            .locality()
            .filter(own -> key.columns().equals(List.of(own.parentColumn())))
            .isPresent();
  }

  /** Positions in the child's columns. */
  public List<Integer> childColumns() {
    return child.positions(key.columns());
  }

  /** Positions in the parent's columns, in the same order. */
  public List<Integer> parentColumns() {
    return parent.positions(key.parentColumns());
  }

  /**
   * Whether the tables, which may have changed apart, still have what the key needs: its columns
   * with matching types, a unique index, and a fitting residency. The tables may be of two schemas.
   */
  public boolean isEnforceable() {
    return key.columns().stream().allMatch(number -> child.definition().column(number).isPresent())
        && parent.uniqueIndex(key.parentColumns()).isPresent()
        && keepsResidency()
        && IntStream.range(0, key.columns().size()).allMatch(this::hasMatchingTypes);
  }

  /**
   * A check sends the values of one table to the homes of the other. Global rows are everywhere.
   */
  public boolean keepsResidency() {
    Set<DomainName> ofParent = parent.spec().placement().domains();
    return child.spec().placement().domains().equals(ofParent)
        || (parent.isGlobal() && ofParent.isEmpty());
  }

  private boolean hasMatchingTypes(int i) {
    Type from = child.columns().get(childColumns().get(i)).type();
    Type to = parent.columns().get(parentColumns().get(i)).type();
    return from.category() == 'E' ? to.labels().containsAll(from.labels()) : canCompare(from, to);
  }

  /** Whether the values of two types are compared and stored alike. */
  public static boolean canCompare(Type left, Type right) {
    return left.is(right)
        || Stream.of(
                List.of(Types.INT2, Types.INT4, Types.INT8), List.of(Types.TEXT, Types.VARCHAR))
            .anyMatch(
                family ->
                    family.stream().anyMatch(left::is) && family.stream().anyMatch(right::is));
  }

  /** The unique index of the parent that has these columns, in any order. */
  public Index parentIndex() {
    return parent.uniqueIndex(key.parentColumns()).orElseThrow();
  }
}
