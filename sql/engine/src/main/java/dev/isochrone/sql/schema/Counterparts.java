package dev.isochrone.sql.schema;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Pairs the indexes, constraints and row triggers of a table with {@code PARTITION BY} with those
 * of one of its partitions (in SQL's sense, not a shard). All three are called <b>parts</b> of
 * their table, and each has a number within that table. No link is stored: two parts belong
 * together if they define the same thing.
 */
public final class Counterparts {
  private Counterparts() {}

  /** The parts of a table that each of its partitions needs, too. */
  public static List<Part> sharedBy(Table table) {
    return table.definition().parts().stream()
        .filter(part -> !meaningOf(table, part).isEmpty())
        .toList();
  }

  /** The parts of a partition, by the numbers of the parent's parts. */
  public static Map<Integer, Part> of(Table parent, Table partition) {
    List<Part> free = new ArrayList<>(sharedBy(partition));
    Map<Integer, Part> pairs = new HashMap<>();
    for (Part part : sharedBy(parent)) {
      List<Object> meaning = meaningOf(parent, part);
      free.stream()
          .filter(own -> meaningOf(partition, own).equals(meaning))
          .findFirst()
          .ifPresent(own -> pairs.put(part.number(), own));
      free.remove(pairs.get(part.number()));
    }
    return pairs;
  }

  /** The index of a partition that stands for one of its parent. */
  public static Optional<Index> of(Index index, Table partition) {
    Part own = of(index.table(), partition).get(index.definition().number());
    return partition.indexes().stream().filter(each -> each.definition().equals(own)).findAny();
  }

  /** The OID of the parent's part for which a part of a table stands; 0 if there is none. */
  public static int parentOid(Table table, Part part) {
    return table
        .partitionParent()
        .flatMap(parent ->
            of(parent, table).entrySet().stream()
                .filter(pair -> pair.getValue().number() == part.number())
                .map(pair -> parent.oid() + pair.getKey())
                .findAny())
        .orElse(0);
  }

  /**
   * What a part says, in a form that is equal for counterparts. It has the positions of columns in
   * place of their numbers. Empty for a part that partitions don't share.
   */
  private static List<Object> meaningOf(Table table, Part part) {
    return switch (part) {
      case Part.Indexed index -> {
        IndexShape shape = index.shape();
        yield List.of(
            index.kind(),
            shape.keys().stream()
                .map(key -> List.of(key.expression(), key.operatorClass()))
                .toList(),
            table.positions(shape.plainKeys()),
            table.positions(shape.included()),
            shape.predicate(),
            shape.method(),
            shape.areNullsEqual(),
            index.orders(),
            index.deferral());
      }
      case Part.Check check -> List.of(check.name(), check.text());
      case Part.ForeignKey key ->
          List.of(
              table.positions(key.columns()),
              key.parent(),
              key.parentColumns(),
              key.isMatchFull(),
              key.onDelete(),
              key.onUpdate(),
              key.deferral());
      default ->
          part instanceof Part.Trigger trigger && trigger.shape().isForRow()
              ? List.of(
                  trigger.name(),
                  trigger.shape(),
                  table.positions(trigger.updated()),
                  trigger.condition(),
                  trigger.function(),
                  trigger.builtIn())
              : List.of();
    };
  }
}
