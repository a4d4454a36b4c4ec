package dev.isochrone.sql.schema;

import com.google.common.collect.ImmutableList;
import com.google.common.graph.Traverser;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.sql.syntax.Constraint.Action;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A foreign key with both of its tables.
 *
 * <p>A key can also decide where rows live. It <b>gives a home</b> if it leads from the child's
 * {@code home_of} column to a table with homes by row: a new child is then stored in its parent's
 * home. It <b>ties</b> the homes if all committed children are certainly there, so that reads may
 * rely on it.
 */
public record Reference(Table child, Part.ForeignKey key, Table parent) {
  /** The foreign key whose parents give new rows their homes. It need not be valid. */
  public static Optional<Reference> homeKey(Schema schema, Table child) {
    return schema.referencesFrom(child).stream().filter(Reference::givesHome).findFirst();
  }

  /**
   * The home key, which is the result of {@code homeKey}, if it ties the homes: each committed row
   * is then in the home of its parent.
   *
   * <p>That needs a valid key, because the rows from before a {@code NOT VALID} key were never
   * checked. And all keys that give a home must lead to the same columns of the same table. With
   * keys to two tables, a row would have two parents, and these can have different homes.
   */
  public static Optional<Reference> ofHomes(Schema schema, Table child) {
    List<Reference> keys =
        schema.referencesFrom(child).stream().filter(Reference::givesHome).toList();
    return keys.stream()
        .filter(each -> each.key().isValid() && keys.stream().allMatch(each::hasTargetOf))
        .findFirst();
  }

  /** A table, followed by the tables from which it inherits its homes, directly or not. */
  public static List<Table> homeLineage(Schema schema, Table table) {
    return ImmutableList.copyOf(
        Traverser.<Table>forGraph(
                child -> homeKey(schema, child).map(Reference::parent).stream().toList())
            .breadthFirst(table));
  }

  /** Whether it is the {@link #homeKey}, or a duplicate of that key. */
  public boolean isHomeKey(Schema schema) {
    return givesHome() && homeKey(schema, child).filter(this::hasTargetOf).isPresent();
  }

  /** Whether its committed children are in the homes of their parents; see {@link #ofHomes}. */
  public boolean tiesHomes(Schema schema) {
    return givesHome() && ofHomes(schema, child).isPresent();
  }

  private boolean hasTargetOf(Reference other) {
    return key.parent() == other.key.parent()
        && key.parentColumns().equals(other.key.parentColumns());
  }

  /**
   * What an erasure of the parent does to a child. {@code NO_ACTION} stops the erasure.
   *
   * <p>The key's comment decides first, because ORMs declare no actions. Next comes its {@code ON
   * DELETE}. Otherwise a child that must have a parent is erased with it, and an optional key stops
   * the erasure. But a child in the root table is another person, such as a user whom the erased
   * user has invited. It is never erased by default, and only loses its reference if it can.
   *
   * @param root the table that the erasure names
   */
  public Action onErase(Table root) {
    String comment = child.comment(key).orElse("");
    if (comment.contains("@erase cascade")) {
      return Action.CASCADE;
    } else if (comment.contains("@erase set null")) {
      return Action.SET_NULL;
    } else if (key.onDelete() != Action.NO_ACTION && key.onDelete() != Action.RESTRICT) {
      return key.onDelete();
    } else if (child.oid() == root.oid()) {
      return isMandatory() ? Action.NO_ACTION : Action.SET_NULL;
    } else if (isMandatory()) {
      return Action.CASCADE;
    }
    // A key in another role's table is set to null. The root's owner can't comment on that key, so
    // it must not stop the erasure.
    return hasOtherOwnerThan(root) ? Action.SET_NULL : Action.NO_ACTION;
  }

  public boolean hasOtherOwnerThan(Table table) {
    Protection own = child.object().protection();
    return own.has(Protection.Flag.OWNED)
        && !own.owner().equals(table.object().protection().owner());
  }

  /** The child columns that can be null. Of a key (tenant, author), that is usually the author. */
  public List<Integer> nullableColumns() {
    return childColumns().stream().filter(at -> !child.columns().get(at).isNotNull()).toList();
  }

  /** Whether each child belongs to a parent. */
  public boolean isMandatory() {
    return givesHome() || nullableColumns().isEmpty();
  }

  /**
   * Whether it leads from the {@code home_of} column, and no further column, to another table with
   * homes by row. A key that {@code mixesPadding} gives no home.
   */
  public boolean givesHome() {
    return parent.isByRow()
        && parent.oid() != child.oid()
        && child
            .locality()
            .filter(own -> key.columns().equals(List.of(own.parentColumn())))
            .isPresent()
        && !mixesPadding();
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
   * Whether the residency of both tables allows this key. Checking it sends the values of one table
   * to the homes of the other, so both need the same domains. A global parent without residency is
   * fine too, because its rows are everywhere.
   */
  public boolean keepsResidency() {
    Set<DomainName> ofParent = parent.spec().placement().domains();
    return child.spec().placement().domains().equals(ofParent)
        || (parent.isGlobal() && ofParent.isEmpty());
  }

  /**
   * Whether the types at position {@code i} of the key fit. For an enum (category {@code E}), the
   * parent's type must have all labels of the child's.
   */
  private boolean hasMatchingTypes(int i) {
    Type from = childType(i);
    Type to = parentType(i);
    return from.category() == 'E' ? to.labels().containsAll(from.labels()) : canRefer(from, to);
  }

  /** Whether a foreign key can lead from one type to another. */
  public static boolean canRefer(Type child, Type parent) {
    return canCompare(child, parent) || mixesPadding(child, parent);
  }

  /**
   * Whether the key pairs a column of type {@code char}, whose values are padded with spaces, with
   * a column of another text type.
   */
  public boolean mixesPadding() {
    return IntStream.range(0, key.columns().size()).anyMatch(this::mixesPadding);
  }

  private boolean mixesPadding(int i) {
    return mixesPadding(childType(i), parentType(i));
  }

  private static boolean mixesPadding(Type left, Type right) {
    return left.is(Types.BPCHAR) != right.is(Types.BPCHAR)
        && Stream.of(left, right)
            .allMatch(type -> type.is(Types.BPCHAR) || canCompare(type, Types.TEXT))
        && Stream.of(left, right).allMatch(type -> type.rules().isDeterministic());
  }

  /** The value that a child's value names in the parent. A {@code char} loses its padding. */
  public Object toParent(int i, Object value) {
    return childType(i).is(Types.BPCHAR) && mixesPadding(i) ? Types.BPCHAR.hashKey(value) : value;
  }

  /**
   * The child columns in which an index finds all values that name a parent. A text can name a
   * {@code char} with any number of spaces at its end, so only a scan finds those.
   */
  public List<Integer> searchableColumns() {
    return IntStream.range(0, key.columns().size())
        .filter(i -> !(parentType(i).is(Types.BPCHAR) && mixesPadding(i)))
        .mapToObj(childColumns()::get)
        .toList();
  }

  private Type childType(int i) {
    return child.definition().column(key.columns().get(i)).orElseThrow().type();
  }

  private Type parentType(int i) {
    return parent.definition().column(key.parentColumns().get(i)).orElseThrow().type();
  }

  /** Whether the values of two types are compared and stored alike. */
  public static boolean canCompare(Type left, Type right) {
    if (!left.equatesLike(right)) {
      return false;
    }
    return left.is(right)
        || Stream.of(
                List.of(Types.INT2, Types.INT4, Types.INT8), List.of(Types.TEXT, Types.VARCHAR))
            .anyMatch(family ->
                family.stream().anyMatch(left::is) && family.stream().anyMatch(right::is));
  }

  /** The unique index of the parent that has these columns, in any order. */
  public Index parentIndex() {
    return parent.uniqueIndex(key.parentColumns()).orElseThrow();
  }
}
