package dev.isochrone.sql.store;

import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.activity.Notification;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;

/**
 * An ordinary transaction of the store: reads and writes that take effect together, within the
 * {@code TransactionLimits}. It keeps its writes until the commit, and its reads see them. Not
 * thread-safe.
 *
 * <p>Statements don't call it directly. The package {@code transaction} adds what SQL needs beyond
 * it, and has the overview.
 */
public interface StoreTransaction {
  /**
   * How a transaction runs.
   *
   * @param isReadCommitted whether each statement has a snapshot of its own. Otherwise the commit
   *     validates all reads: it fails if their rows have changed
   * @param level the read level; unless it is strong, the transaction can't write
   * @param isSingleStatement whether it ends after one statement, so it may use tables that are not
   *     transactional
   * @param isOneRead whether it only gets rows once, so it needs no snapshot
   * @param isDump whether it is a read-only transaction of {@code pg_dump}, and so may read tables
   *     that are not transactional outside its snapshot
   */
  record Options(
      boolean isReadCommitted,
      ReadLevel level,
      WriteConcern concern,
      boolean isSingleStatement,
      boolean isOneRead,
      boolean isDump) {
    /** For work of the engine itself, with READ COMMITTED. */
    public static Options ofOwn(ReadLevel level, WriteConcern concern) {
      return new Options(
          /* isReadCommitted= */ true,
          level,
          concern,
          /* isSingleStatement= */ true,
          /* isOneRead= */ false,
          /* isDump= */ false);
    }

    /** Whether reads see the present. */
    public boolean isStrong() {
      return StoreTransaction.isStrong(level);
    }

    /** Whether the commit validates all reads. */
    public boolean isValidated() {
      return isStrong() && !isReadCommitted;
    }
  }

  /** What protects a read against other writers. */
  enum Guard {
    /** Nothing beyond the isolation level. */
    NONE,
    /** Reads the present, and keeps the rows that it finds from being removed. Only for gets. */
    PRESENCE,
    /** The commit fails if the rows have changed, at any isolation level. */
    VALIDATE,
    /**
     * Finds all children, by a foreign key, of rows that the transaction has removed. Reads the
     * snapshot of the last {@link StoreTable#searchChildren}.
     */
    CHILDREN,
    /** Reads the present of a table that the transaction has closed. Nothing needs validating. */
    CLOSED,
    /** Locks rows in the mode WRITE, and reads their newest versions. Only for gets. */
    LOCK
  }

  record Row(Key key, Document document) {}

  /**
   * Sets a listener that gets the table's id and the size of each page that a scan fetches. The
   * listener may throw.
   */
  default void countPagesBy(ObjLongConsumer<Integer> counter) {}

  /** The next version of a row. Without a document, it deletes the row. */
  record Write(Key key, Optional<Document> document) {
    private static final int KEY_BYTES_ESTIMATE = 64;

    public static Write put(Row row) {
      return new Write(row.key(), Optional.of(row.document()));
    }

    public static Write delete(Key key) {
      return new Write(key, Optional.empty());
    }

    /**
     * Estimates the size of the write. That encodes the document, which caches its bytes for the
     * store.
     */
    public int estimateBytes() {
      try {
        return KEY_BYTES_ESTIMATE
            + (document.isEmpty() ? 0 : DocumentCodec.encode(document.get()).length());
      } catch (FormatException e) {
        return DocumentCodec.BYTES_MAX; // The store refuses this write, and says why.
      }
    }
  }

  /** What counts against the limits of an ordinary commit. */
  record Size(long rows, long bytes) {}

  /** A point to which the transaction can return. Both methods end the savepoints after it. */
  interface Savepoint {
    /** Undoes the writes after this point, and frees the locks. The savepoint stays. */
    void rollBack();

    void release();
  }

  /** A leased read differs from a strong one only in how its leader confirms that it leads. */
  static boolean isStrong(ReadLevel level) {
    return level.consistency() == Consistency.STRONG || level.consistency() == Consistency.LEASED;
  }

  Options options();

  /** The rows of a table. Each call of the result belongs to the statement that is running then. */
  StoreTable table(TableSpec table);

  /** The innermost running statement. */
  StoreStatement statement();

  /**
   * Runs work as a statement within the running one. It sees all writes, and with READ COMMITTED
   * has a new snapshot. Afterwards the outer statement reads as before.
   */
  <T> T nest(Supplier<T> work);

  /**
   * Locks new keys and the keys of their parents in one request, if that needs no wait and shows no
   * error. This is only an optimization: the statement still asks for each lock later, which is
   * checked and audited, but then needs no request.
   *
   * @param fresh the keys of the rows and entries that are about to be inserted
   */
  void lockAhead(Map<TableSpec, List<Key>> fresh, Map<TableSpec, List<Key>> parents);

  /** Limits each later wait for a lock. Zero means no limit. */
  void setLockTimeout(Duration timeout);

  /**
   * The access to multi-master tables, through which all their writes must go. Empty until an
   * upgrade is final.
   */
  Optional<MultiMasterStore> multiMaster();

  /**
   * Sends notifications if the transaction commits.
   *
   * @param domains those that the notifications must not leave
   * @return the table to which it has written them
   */
  Optional<TableSpec> notify(Collection<Notification> notifications, Set<DomainName> domains);

  Savepoint savepoint();

  /**
   * Moves its row locks into a staged commit, now and whenever they become many, so that they have
   * no limit. It needs READ COMMITTED. Rollbacks to savepoints don't free stored locks.
   */
  void storeLocksIn(StagedCommit commit);

  Size size();

  /** The round trips between regions so far. */
  int roundTrips();

  /** Counts all further requests in this {@code Traffic}. An empty one ends the counting. */
  void measure(Optional<Traffic> traffic);

  /** False after a failure that no savepoint undoes, such as a serializable conflict. */
  boolean isOpen();

  /**
   * Fails with 40001 where a commit would, because a row, range or definition has changed. It keeps
   * the locks, and moves a validated snapshot to the present.
   */
  void validate();

  /**
   * Fails with 40001 if the transaction has lost the lock of a row that it has deleted or given
   * other unique values, and another transaction has changed that row. It checks the rows since the
   * innermost savepoint.
   */
  void validateRemovals();

  /**
   * Commits. As in PostgreSQL, the work of a commit has no timeout.
   *
   * @param checkTimeout throws to end a wait between two attempts
   */
  void commit(Runnable checkTimeout);

  /** Does nothing if the transaction has ended. */
  void rollBack();
}
