package dev.isochrone.model.request;

import dev.isochrone.model.document.Document;
import java.util.Optional;

/**
 * A write of one row.
 *
 * @param document the new content; empty to delete or patch the row
 * @param condition must hold, or the whole write request has no effect
 * @param context multi-master tables: the causal context of the read that this write is based on.
 *     The write replaces the versions that the read returned. Without a context it replaces the
 *     versions it finds in its region.
 * @param patch changes of single fields, in a table with the policy {@code merge}. A client sends a
 *     patch alone, and without a context
 */
public record RowWrite(
    KeyForm key,
    Optional<Document> document,
    Condition condition,
    Optional<ContextToken> context,
    Optional<Patch> patch) {
  public RowWrite {
    if (patch.isPresent() && document.isPresent()) {
      throw new IllegalArgumentException("a patch has no document");
    }
  }

  /** A put or a delete. */
  public RowWrite(
      KeyForm key,
      Optional<Document> document,
      Condition condition,
      Optional<ContextToken> context) {
    this(key, document, condition, context, Optional.empty());
  }

  /** A write without a causal context. */
  public RowWrite(KeyForm key, Optional<Document> document, Condition condition) {
    this(key, document, condition, Optional.empty());
  }

  /** An unconditional put. */
  public static RowWrite put(KeyForm key, Document document) {
    return new RowWrite(key, Optional.of(document), Condition.None.NONE);
  }

  /** An unconditional delete. */
  public static RowWrite delete(KeyForm key) {
    return new RowWrite(key, Optional.empty(), Condition.None.NONE);
  }

  /** An unconditional patch. */
  public static RowWrite patch(KeyForm key, Patch patch) {
    return new RowWrite(
        key, Optional.empty(), Condition.None.NONE, Optional.empty(), Optional.of(patch));
  }

  /** A copy with this condition. */
  public RowWrite onlyIf(Condition other) {
    return new RowWrite(key, document, other, context, patch);
  }

  /** A copy with the row's key in another form. */
  public RowWrite withKey(KeyForm other) {
    return new RowWrite(other, document, condition, context, patch);
  }

  /** A copy with the causal context of an earlier read. */
  public RowWrite withContext(ContextToken read) {
    return new RowWrite(key, document, condition, Optional.of(read), patch);
  }

  /**
   * Returns a copy with another form of the same key.
   *
   * @deprecated use {@link #withKey}
   */
  @Deprecated
  public RowWrite of(KeyForm other) {
    return withKey(other);
  }

  /**
   * Returns a copy that replaces what a read returned.
   *
   * @deprecated use {@link #withContext}
   */
  @Deprecated
  public RowWrite having(ContextToken read) {
    return withContext(read);
  }
}
