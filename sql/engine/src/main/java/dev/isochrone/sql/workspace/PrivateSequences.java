package dev.isochrone.sql.workspace;

import dev.isochrone.sql.schema.Draft;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.Sequence;
import dev.isochrone.sql.schema.SequenceDefinition;
import dev.isochrone.sql.schema.SequenceDefinition.Restart;
import dev.isochrone.sql.schema.SqlObject;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The positions of the sequences that only one session can use: those that its transaction has
 * created or restarted, or temporary ones. They advance in memory, without a stored counter. A
 * rollback to a savepoint repeats no value.
 *
 * <p>Positions are kept for each <b>generation</b> of a sequence, because a rollback can undo a
 * restart. The sequence then continues where its earlier generation stood. Not thread-safe.
 */
public final class PrivateSequences {
  /** A sequence between two restarts. Each restart raises the number. */
  private record Generation(int oid, long number) {
    static Generation of(Sequence sequence) {
      return new Generation(sequence.oid(), sequence.definition().restart().generation());
    }
  }

  private final Map<Generation, Restart> positions = new HashMap<>();

  /**
   * Returns the sequence's last value, or its starting point if it has given no value in this
   * generation.
   */
  public Restart position(Sequence sequence) {
    return positions.getOrDefault(Generation.of(sequence), sequence.definition().restart());
  }

  public void advance(Sequence sequence, long value) {
    Generation generation = Generation.of(sequence);
    positions.put(generation, new Restart(generation.number(), value, /* isCalled= */ true));
  }

  /** Whether a schema has a sequence in its present generation. */
  static boolean isIn(Schema schema, Sequence sequence) {
    return find(schema, sequence.oid())
        .map(Generation::of)
        .equals(Optional.of(Generation.of(sequence)));
  }

  /**
   * Forgets the generations that a rollback has undone, because a later restart will use their
   * numbers again.
   */
  void retain(Schema schema) {
    positions
        .keySet()
        .removeIf(generation ->
            find(schema, generation.oid())
                .filter(sequence -> Generation.of(sequence).number() >= generation.number())
                .isEmpty());
  }

  /** Forgets all but the present generations of the sequences among these objects. */
  void retainPresent(List<SqlObject> objects) {
    Set<Generation> present = new HashSet<>();
    for (SqlObject object : objects) {
      if (object.definition().body() instanceof SequenceDefinition sequence) {
        present.add(Generation.of(new Sequence(object, sequence)));
      }
    }
    positions.keySet().retainAll(present);
  }

  boolean isEmpty() {
    return positions.isEmpty();
  }

  /**
   * Writes the positions into the sequences' definitions in the draft, which holds the
   * transaction's uncommitted DDL.
   */
  void saveTo(Draft draft) {
    for (Generation generation : positions.keySet()) {
      find(draft.basis(), generation.oid())
          .ifPresent(sequence ->
              draft.put(sequence.object(), sequence.definition().with(position(sequence))));
    }
  }

  void clear() {
    positions.clear();
  }

  private static Optional<Sequence> find(Schema schema, int oid) {
    return schema.relation(oid).filter(Sequence.class::isInstance).map(Sequence.class::cast);
  }
}
