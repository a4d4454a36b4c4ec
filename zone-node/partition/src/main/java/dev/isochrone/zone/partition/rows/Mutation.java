package dev.isochrone.zone.partition.rows;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.Cause;
import dev.isochrone.model.row.RowVersion;
import java.util.List;
import java.util.Optional;

/**
 * The change that a write makes to one row, or a check of a row that a transaction has read.
 *
 * @param document the row's new content, encoded; empty deletes the row, unless the mutation is a
 *     check
 * @param condition checked when the entry is applied, not when it is proposed
 * @param routedBy the rule and home epoch that routed the write; apply refuses outdated ones
 * @param writtenBy the versions of the table's schema and conflict policy under which the row is
 *     written; zeros for a check
 * @param context the causal context that the client had read, which names the versions of a
 *     multi-master row that the write replaces; empty for a blind write
 */
public record Mutation(
    StoredKey key,
    Optional<Bytes> document,
    Condition condition,
    RoutedBy routedBy,
    RowVersion.WrittenBy writtenBy,
    Optional<CausalContext> context,
    Effect effect) {
  /** What happens to a row that meets the condition. */
  public enum Effect {
    /** The row is put or deleted. */
    WRITE,
    /**
     * The row is put or deleted, because an update changes its key, or a column that children refer
     * to.
     */
    KEY_CHANGE,
    /** The row stays as it is. */
    CHECK,
    /** The row stays as it is, and must also exist. */
    PRESENCE_CHECK,
    /**
     * Like {@code PRESENCE_CHECK}, but with a weaker lock: in prepared transactions, it conflicts
     * only with a deletion or a {@code KEY_CHANGE} of the row.
     */
    KEY_CHECK,
    /** The row is deleted with the cause {@link Cause#ERASURE}. */
    ERASURE
  }

  private static final RowVersion.WrittenBy NOT_WRITTEN = new RowVersion.WrittenBy(0, 0);

  /** A put or a deletion. */
  public Mutation(
      StoredKey key,
      Optional<Bytes> document,
      Condition condition,
      RoutedBy routedBy,
      RowVersion.WrittenBy writtenBy,
      Optional<CausalContext> context) {
    this(key, document, condition, routedBy, writtenBy, context, Effect.WRITE);
  }

  /** A check that the row meets the condition. */
  public static Mutation check(StoredKey key, Condition condition, RoutedBy routedBy) {
    return new Mutation(
        key, Optional.empty(), condition, routedBy, NOT_WRITTEN, Optional.empty(), Effect.CHECK);
  }

  /**
   * A check that the row exists, in any version.
   *
   * @param check {@code PRESENCE_CHECK} or {@code KEY_CHECK}
   */
  public static Mutation presenceCheck(StoredKey key, RoutedBy routedBy, Effect check) {
    return new Mutation(
        key, Optional.empty(), Condition.None.NONE, routedBy, NOT_WRITTEN, Optional.empty(), check);
  }

  public boolean isCheck() {
    return effect == Effect.CHECK || needsPresence();
  }

  boolean needsPresence() {
    return effect == Effect.PRESENCE_CHECK || effect == Effect.KEY_CHECK;
  }

  /** Whether it may leave children of the row without a parent. */
  public boolean removesKey() {
    return effect == Effect.KEY_CHANGE || (!isCheck() && document.isEmpty());
  }

  RowVersion.CauseOf cause() {
    return effect == Effect.ERASURE ? RowVersion.CauseOf.ERASURE : RowVersion.CauseOf.WRITE;
  }

  /** The greatest size of the encoded mutation, if it has no context. */
  public int bytesMax() {
    return 64 + key.bytes().length() + document.map(Bytes::length).orElse(0);
  }

  /**
   * The rule version and home epoch that the row's home was derived from.
   *
   * @param homeVersion the home version of the directory in which the node found them
   */
  public record RoutedBy(int ruleVersion, int homeEpoch, int homeVersion) {

    public RoutedBy {
      if (ruleVersion < 0 || homeEpoch < 0 || homeVersion < 0) {
        throw new IllegalArgumentException(
            "negative rule version, home epoch or home version: "
                + List.of(ruleVersion, homeEpoch, homeVersion));
      }
    }
  }
}
