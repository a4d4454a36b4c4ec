package dev.isochrone.sql.session;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.request.TransactionLimits;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.sql.catalog.Catalog;
import dev.isochrone.sql.ddl.TemporaryObjects;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.store.StoreTransaction;
import dev.isochrone.sql.store.StoreTransaction.Savepoint;
import dev.isochrone.sql.syntax.Control;
import dev.isochrone.sql.transaction.SqlTransaction;
import dev.isochrone.sql.type.Interval;
import dev.isochrone.sql.type.Types;
import java.math.BigInteger;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The transactions of a session, one after the other: it runs {@code BEGIN}, {@code COMMIT}, {@code
 * ROLLBACK} and savepoints. A <b>block</b> is a transaction that {@code BEGIN} has opened. Outside
 * a block, the statements of one request form an <b>implicit</b> transaction.
 *
 * <p>The {@code SqlTransaction} that reads and writes rows begins only with its first use, so
 * statements without tables cost nothing. Before a statement runs, the session <b>announces</b> it
 * with {@code onStatement} and {@code onQuery}. From that, {@code store} chooses the read level,
 * and knows when a new snapshot is due.
 *
 * <p>The table gives the next state for each event:
 *
 * <pre>
 * state     statement  BEGIN    COMMIT, ROLLBACK  ROLLBACK TO  error   end of the request
 * IDLE      IMPLICIT
 * IMPLICIT  IMPLICIT   BLOCK    IDLE, warning     error        IDLE    IDLE, committed
 * BLOCK     BLOCK      warning  IDLE              BLOCK        FAILED  BLOCK
 * FAILED    25P02      25P02    IDLE, undone      BLOCK        FAILED  FAILED
 * </pre>
 */
final class TransactionBlocks {
  /** A time of the hybrid clock as text: milliseconds, a dot, and the logical counter. */
  private static final Pattern MOMENT = Pattern.compile("(\\d{13})\\.(\\d{1,7})");

  private static final int SAVEPOINT_BYTES = 512;
  private static final Set<String> STORE_SETTINGS =
      Set.of(Setting.CONSISTENCY, Setting.MAX_STALENESS, Setting.WRITE_CONCERN);

  enum State {
    IDLE,
    IMPLICIT,
    BLOCK,
    FAILED
  }

  /**
   * A savepoint of SQL, with the state of the session that a rollback restores.
   *
   * @param mark the value of the field {@code mark} with which it begins
   * @param locks the savepoint in the session's table and advisory locks
   * @param bytes an estimate of the memory for this savepoint and all earlier ones
   */
  private record Named(String name, long mark, int locks, Settings.Snapshot settings, long bytes) {}

  private final SessionContext context;
  private final Settings settings;
  private final Portals portals;
  private final Attempts attempts;
  private final List<Named> savepoints = new ArrayList<>();

  /**
   * The savepoint in {@link #store} for each of {@code savepoints}, at the same index. The list is
   * valid only while {@code store} is not null.
   */
  private final List<Savepoint> inStore = new ArrayList<>();

  /**
   * The command tags of the DDL that has taken effect at once, and that a rollback therefore warns
   * of. Each tag has the {@code mark} of its last statement.
   */
  private final Map<String, Long> definitions = new TreeMap<>();

  private State state = State.IDLE;

  /** Null until a statement of the transaction uses it. */
  private @Nullable SqlTransaction store;

  /** Present if the transaction reads the past, with {@code AS OF SYSTEM TIME}. */
  private Optional<ReadLevel> asOf = Optional.empty();

  /** The round trips between regions so far, without those of the open {@code store}. */
  private long roundTrips;

  /**
   * A counter that rises with each transaction and savepoint. Portals (statements from which the
   * client takes rows, such as cursors) and DDL note its value, which tells whether a rollback
   * concerns them.
   */
  private long mark;

  /** The {@code mark} with which the transaction began. */
  private long beginMark;

  private boolean hasStatements;

  // The remaining fields describe the running statement.
  private boolean isAlone;
  private boolean isWrite;

  /** Whether it only gets rows by their keys, once. */
  private boolean isOneRead;

  /** The read level that {@code allowLevel} has taken from its tables. */
  private Optional<ReadLevel> tableLevel = Optional.empty();

  /** Set by {@code onQuery}, and cleared when the statement first calls {@code store}. */
  private boolean needsSnapshot;

  TransactionBlocks(SessionContext context, Settings settings, Portals portals) {
    this.context = context;
    this.settings = settings;
    this.portals = portals;
    this.attempts = new Attempts(context);
    context.budget().count(this::savepointBytes);
  }

  private long savepointBytes() {
    return savepoints.isEmpty() ? 0 : lastSavepoint().bytes();
  }

  State state() {
    return state;
  }

  long mark() {
    return mark;
  }

  /** The round trips between regions of all transactions so far. */
  long roundTrips() {
    return roundTrips + (store == null ? 0 : store.stored().roundTrips());
  }

  void onRoundTrip() {
    roundTrips++;
  }

  /** Undoes what the running statement has done here, because another node has run all of it. */
  void discardWork() {
    if (store != null) {
      store.rollBack();
      roundTrips = roundTrips();
      store = null;
    }
  }

  /** Begins an implicit transaction, unless one is open. */
  void ensureBegun() {
    if (state == State.IDLE) {
      state = State.IMPLICIT;
      beginMark = ++mark;
      context.onTransactionBegun();
    }
  }

  /**
   * Announces a statement.
   *
   * @param isLast whether the request ends after it
   */
  void onStatement(boolean isLast) {
    isAlone = state == State.IMPLICIT && !hasStatements && isLast;
    context.setAlone(isAlone);
    hasStatements = true;
    tableLevel = Optional.empty();
  }

  /** Whether the running statement is its transaction's only one. */
  boolean isAlone() {
    return isAlone;
  }

  /** Announces that the statement may use tables. */
  void onQuery(boolean isWrite, boolean isOneRead) {
    // Open cursors read their remaining rows first, if this statement writes or takes a new
    // snapshot. Each statement takes one with READ COMMITTED, and with eventual reads.
    if (isWrite || isReadCommitted() || level(isWrite).equals(ReadLevel.EVENTUAL)) {
      portals.drain(
          context.memory()); // They must see neither this statement's writes nor its snapshot.
    }
    this.isWrite = isWrite;
    this.isOneRead = isOneRead;
    needsSnapshot = true;
    settings.freeze(Setting.MODES);
  }

  /**
   * Lets the announced query read at the default level of its tables. That applies only to a lone
   * statement of READ COMMITTED, in a session that has not chosen a level.
   */
  void allowLevel(ReadLevel level) {
    if (isAlone && isReadCommitted() && !settings.isSet(Setting.CONSISTENCY)) {
      tableLevel = Optional.of(level);
    }
  }

  /** Runs the announced statement. With READ COMMITTED, it runs again after a conflict. */
  <T> T attempt(Supplier<T> statement, Runnable beforeRepeat) {
    Settings.Snapshot before = settings.snapshot();
    Runnable reset =
        () -> {
          settings.restore(before);
          beforeRepeat.run();
        };
    return isReadCommitted() ? attempts.run(statement, reset) : statement.get();
  }

  /**
   * Keeps the running query's snapshot from moving later. A snapshot moves when a read meets a
   * newer version, and that fails if an earlier read has changed meanwhile. The query must then run
   * again, which it can't once its client has rows. Returns whether the rest of the query can read
   * in these homes without having to run again.
   */
  boolean pinSnapshot(Supplier<Set<Region>> homes) {
    return attempts.pinSnapshot(homes);
  }

  /** Whether the store's transaction is open. */
  boolean hasBegun() {
    return store != null;
  }

  /** Whether other transactions may be waiting for rows that it has written or locked. */
  boolean holdsRows() {
    return store != null && store.stored().size().rows() > 0;
  }

  /** Whether the announced statement has used the store's transaction. */
  boolean hasUsedStore() {
    return !needsSnapshot;
  }

  /** Notes DDL that has taken effect at once, so that a rollback can warn of it. */
  void onDefinition(String tag) {
    definitions.put(tag, mark);
  }

  void checkWritable(String what) {
    if (isReadOnly()) {
      throw SqlState.READ_ONLY_SQL_TRANSACTION.error(
          "cannot execute %s in a read-only transaction", what);
    }
  }

  /**
   * Returns the transaction for rows, and begins it at the first call. The first call after {@code
   * onQuery} also starts the announced statement in it, with a new snapshot under READ COMMITTED.
   */
  SqlTransaction store() {
    SqlTransaction open = store;
    if (open == null) {
      Runnable check = context::checkCancelled;
      open =
          new SqlTransaction(
              context.store(), begin(check), context.workspace(), settings::reach, check);
      settings.freeze(STORE_SETTINGS);
      repeatSavepoints(open);
      store = open;
      // A read-only transaction of several statements, unless it is READ COMMITTED, has one
      // snapshot for all of them. The tables of its later statements are not known yet, so the
      // snapshot is pinned at a moment that suits every table.
      if (!isAlone && !isReadCommitted() && isReadOnly()) {
        open.snapshot().pinAll(settings.reach().isLocal());
      }
    }
    if (needsSnapshot) {
      needsSnapshot = false;
      open.statement().renew();
      open.stored().setLockTimeout(settings.lockTimeout());
    }
    attempts.onUse(open);
    return open;
  }

  private StoreTransaction begin(Runnable check) {
    StoreTransaction begun = context.store().begin(options(), check);
    begun.countPagesBy(context.budget()::onPage);
    return begun;
  }

  /** Gives a transaction that begins late the savepoints that the session has already. */
  private void repeatSavepoints(SqlTransaction open) {
    inStore.clear();
    try {
      savepoints.forEach(any -> inStore.add(open.savepoint()));
    } catch (SqlException e) {
      open.rollBack();
      throw e;
    }
  }

  /**
   * The options of the store's transaction. The read level is that of {@code AS OF SYSTEM TIME},
   * else the tables' default, else the session's. The last three flags say that the transaction has
   * a single statement, that it only gets rows once and so needs no snapshot, and that it is a
   * read-only transaction of {@code pg_dump}.
   */
  private StoreTransaction.Options options() {
    return new StoreTransaction.Options(
        isReadCommitted(),
        asOf.or(() -> tableLevel).orElseGet(() -> level(isWrite)),
        WriteConcern.parse(settings.get(Setting.WRITE_CONCERN)),
        isAlone,
        isAlone && isOneRead,
        isReadOnly() && Catalog.isDump(settings::get));
  }

  /** Whether the next statement reads strongly. Other reads wait for no lock. */
  boolean readsPresent(boolean isWrite) {
    return asOf.isEmpty() && StoreTransaction.isStrong(level(isWrite));
  }

  /**
   * Whether the next statement reads strongly, even if it turns out to be alone in its request, and
   * so may use a weaker level. A lone statement counts as a writer only if it writes. Inside a
   * block no statement is alone, so each counts as a writer, unless the transaction is read-only.
   */
  boolean surelyReadsPresent(boolean isWrite) {
    boolean mayWrite = !isReadOnly() && (isWrite || state() == State.BLOCK);
    return asOf.isEmpty() && StoreTransaction.isStrong(levelIf(mayWrite));
  }

  /**
   * The read level of the running statement. A statement that is not alone counts as a writer
   * unless its transaction is read-only, because another statement may write.
   */
  private ReadLevel level(boolean isWrite) {
    return levelIf(isAlone ? isWrite : !isReadOnly());
  }

  /**
   * Returns the level of {@code isochrone.consistency}, except that a transaction that may write
   * reads strongly.
   */
  private ReadLevel levelIf(boolean mayWrite) {
    return switch (mayWrite ? "strong" : settings.get(Setting.CONSISTENCY)) {
      case "bounded-staleness" ->
          ReadLevel.within(SettingValues.duration(settings.get(Setting.MAX_STALENESS)));
      case "leased" -> ReadLevel.of(Consistency.LEASED);
      case "snapshot" -> ReadLevel.SNAPSHOT;
      case "eventual" -> ReadLevel.EVENTUAL;
      default -> ReadLevel.of(Consistency.STRONG);
    };
  }

  boolean isReadCommitted() {
    return settings.get(Setting.ISOLATION).startsWith("read");
  }

  private boolean isReadOnly() {
    return asOf.isPresent() || settings.get(Setting.READ_ONLY).equals("on");
  }

  void begin(Control.Modes modes) {
    if (state == State.BLOCK) {
      context.warn(
          SqlState.ACTIVE_SQL_TRANSACTION.error("there is already a transaction in progress"));
    }
    setModes(modes, "");
    state = State.BLOCK;
  }

  /**
   * Sets the modes of this transaction, or their defaults.
   *
   * @param prefix empty or {@code default_}
   */
  void setModes(Control.Modes modes, String prefix) {
    BiConsumer<String, Object> set =
        (name, value) ->
            settings.set(prefix + name, value.toString().replace('_', ' '), /* isLocal= */ false);
    modes.isolation().ifPresent(isolation -> set.accept(Setting.ISOLATION, isolation));
    modes.isReadOnly().ifPresent(isOn -> set.accept(Setting.READ_ONLY, isOn));
    modes.isDeferrable().ifPresent(isOn -> set.accept(Setting.DEFERRABLE, isOn));
    if (modes.asOf().isPresent()) {
      if (store != null || !prefix.isEmpty()) {
        throw SqlState.ACTIVE_SQL_TRANSACTION.error(
            "AS OF SYSTEM TIME must be set for one transaction, before any query");
      }
      asOf = Optional.of(moment(modes.asOf().get()));
      context.authority().onReadOfPast();
      set.accept(Setting.READ_ONLY, true);
    }
  }

  /**
   * Lets the running query read the past. The query must be alone in its transaction, because the
   * moment would apply to all other statements, too.
   */
  void readAloneAsOf(String time) {
    if (!isAlone) {
      throw SqlState.ACTIVE_SQL_TRANSACTION
          .error("a query with AS OF SYSTEM TIME must be its transaction's only statement")
          .withHint("Use BEGIN AS OF SYSTEM TIME.");
    }
    asOf = Optional.of(moment(time));
    context.authority().onReadOfPast();
  }

  /** Reads a timestamp, a negative interval from now, or a moment of the hybrid clock. */
  private ReadLevel moment(String text) {
    Matcher exact = MOMENT.matcher(text);
    if (exact.matches() && Long.parseLong(exact.group(2)) <= HlcTimestamp.endOf(0).logical()) {
      return ReadLevel.asOf(
          HlcTimestamp.of(Long.parseLong(exact.group(1)), Long.parseLong(exact.group(2))));
    }
    Instant now = context.transactionStart();
    Instant moment;
    if (text.startsWith("-")) {
      BigInteger micros = ((Interval) Types.INTERVAL.parse(text, context)).span();
      moment = now.plusMillis((long) (micros.doubleValue() / 1_000));
    } else {
      moment = (Instant) Types.TIMESTAMPTZ.parse(text, context);
    }
    if (!moment.isAfter(Instant.EPOCH) || moment.isAfter(now)) {
      throw SqlState.INVALID_PARAMETER_VALUE.error("AS OF SYSTEM TIME needs a time in the past");
    }
    return ReadLevel.asOf(moment);
  }

  /** Runs {@code COMMIT} or {@code ROLLBACK}, and returns the tag. */
  String end(boolean isCommit, boolean isChained) {
    if (isChained) {
      checkInBlock((isCommit ? "COMMIT" : "ROLLBACK") + " AND CHAIN");
    } else if (state == State.IMPLICIT) {
      context.warn(SqlState.NO_ACTIVE_SQL_TRANSACTION.error("there is no transaction in progress"));
    }
    String isolation = settings.get(Setting.ISOLATION);
    String readOnly = settings.get(Setting.READ_ONLY);
    boolean commits = isCommit && state != State.FAILED;
    if (commits) {
      commit();
    } else {
      rollBack();
    }
    if (isChained) {
      ensureBegun();
      state = State.BLOCK;
      settings.set(Setting.ISOLATION, isolation, /* isLocal= */ true);
      settings.set(Setting.READ_ONLY, readOnly, /* isLocal= */ true);
    }
    return commits ? "COMMIT" : "ROLLBACK";
  }

  /**
   * Commits. The state becomes {@code IMPLICIT} first, so if this throws, {@link #fail} rolls the
   * whole transaction back, even if it was a block.
   */
  void commit() {
    state = State.IMPLICIT;
    portals.keepHeld();
    // Fail if a table or advisory lock may have been lost, so that another owner may have got it.
    // This is skipped if another node has run the statement, because it has committed there
    // already.
    if (!context.hasRunElsewhere()) {
      context.store().locks().checkHeld();
    }
    context.commit(this::commitStore);
    reset(/* isCommitted= */ true);
  }

  private void commitStore(Runnable checkTimeout) {
    if (store != null) {
      // Deferred checks run before the ON COMMIT actions of temporary tables.
      if (context.workspace().temporary().hasActions()) {
        store.runDeferredChecks();
        TemporaryObjects.beforeCommit(context.library(), context);
      }
      store.commit(checkTimeout);
    }
  }

  /**
   * Commits the writes of the running statement now, if no other statement shares its transaction.
   */
  void commitRowsIfAlone() {
    if (isAlone && store != null) {
      context.commit(store::commit);
      roundTrips = roundTrips();
      store = null;
    }
  }

  void rollBack() {
    SqlTransaction open = store;
    portals.closeSince(beginMark);
    try {
      if (open != null) {
        open.rollBack();
      }
      warnOfDefinitions(beginMark);
    } finally {
      reset(/* isCommitted= */ false);
    }
  }

  private Named lastSavepoint() {
    return savepoints.get(savepoints.size() - 1);
  }

  private void reset(boolean isCommitted) {
    if (state != State.IDLE) {
      context.onTransactionEnd(isCommitted);
    }
    settings.endTransaction(isCommitted);
    context.locks().rollBackTo(0);
    savepoints.clear();
    definitions.clear();
    state = State.IDLE;
    roundTrips = roundTrips();
    store = null;
    asOf = Optional.empty();
    hasStatements = false;
    context.authority().endTransaction(isCommitted);
  }

  /** Handles an error. The writes of the failed statement can never commit. */
  void fail() {
    if (state == State.IMPLICIT) {
      rollBack();
    } else if (state == State.BLOCK) {
      state = State.FAILED;
      portals.abandonSince(savepoints.isEmpty() ? beginMark : lastSavepoint().mark());
      if (store != null && savepoints.isEmpty()) {
        store.rollBack(); // Other transactions need not wait for this client's ROLLBACK.
      } else if (store != null) {
        abortToLastSavepoint(store);
      }
      context
          .locks()
          .rollBackTo(savepoints.isEmpty() ? 0 : savepoints.get(savepoints.size() - 1).locks());
    }
  }

  /**
   * Frees the locks and tables of a statement that has failed, by rolling the store back to the
   * last savepoint. If the store's transaction has ended already, or that fails, all of it is
   * rolled back. A later {@code ROLLBACK TO} then reports that the savepoints are gone.
   */
  private void abortToLastSavepoint(SqlTransaction open) {
    try {
      if (open.isOpen()) {
        inStore.get(inStore.size() - 1).rollBack();
      } else {
        open.rollBack();
      }
    } catch (SqlException e) {
      open.rollBack();
    }
  }

  void savepoint(String name) {
    checkInBlock("SAVEPOINT");
    if (savepoints.size() >= TransactionLimits.SAVEPOINTS_MAX) {
      throw SqlState.PROGRAM_LIMIT_EXCEEDED
          .error("a transaction has at most %s savepoints", TransactionLimits.SAVEPOINTS_MAX)
          .withHint("RELEASE those that are no longer needed.");
    }
    if (!isReadOnly()) {
      // A rollback must not free the locks of rows that a cursor has yet to return.
      portals.drainLocking();
    }
    // A savepoint with the same settings as the one before is not charged for them again.
    boolean sharesSettings =
        !savepoints.isEmpty() && lastSavepoint().settings().equals(settings.snapshot());
    long bytes = SAVEPOINT_BYTES + (sharesSettings ? 0 : settings.bytes());
    context.budget().keep(bytes);
    Named savepoint =
        new Named(
            name,
            ++mark,
            context.locks().savepoint(),
            settings.snapshot(),
            savepointBytes() + bytes);
    if (store != null) {
      inStore.add(store.savepoint());
    }
    savepoints.add(savepoint);
    settings.freeze(Setting.MODES);
  }

  void release(String name) {
    checkInBlock("RELEASE SAVEPOINT");
    int index = indexOf(name);
    if (store != null) {
      inStore.get(index).release();
      inStore.subList(index, inStore.size()).clear();
    }
    settings.restoreReadOnly(savepoints.get(index).settings());
    savepoints.subList(index, savepoints.size()).clear();
  }

  void rollBackTo(String name) {
    checkInBlock("ROLLBACK TO SAVEPOINT");
    int index = indexOf(name);
    Named savepoint = savepoints.get(index);
    if (store != null) {
      if (!store.isOpen()) {
        throw SqlState.SERIALIZATION_FAILURE
            .error("the whole transaction was rolled back, so its savepoints are gone")
            .withHint("Run ROLLBACK, and repeat the transaction.");
      }
      inStore.get(index).rollBack();
      inStore.subList(index + 1, inStore.size()).clear();
    }
    savepoints.subList(index + 1, savepoints.size()).clear();
    settings.restore(savepoint.settings());
    context.locks().rollBackTo(savepoint.locks());
    portals.closeSince(savepoint.mark());
    state = State.BLOCK;
    warnOfDefinitions(savepoint.mark());
  }

  private int indexOf(String savepoint) {
    for (int i = savepoints.size() - 1; i >= 0; i--) {
      if (savepoints.get(i).name().equals(savepoint)) {
        return i;
      }
    }
    throw SqlState.INVALID_SAVEPOINT_SPECIFICATION.error(
        "savepoint \"%s\" does not exist", savepoint);
  }

  private void warnOfDefinitions(long since) {
    List<String> tags =
        definitions.entrySet().stream()
            .filter(tag -> tag.getValue() >= since)
            .map(Map.Entry::getKey)
            .toList();
    if (!tags.isEmpty()) {
      tags.forEach(definitions::remove);
      context.warn(
          SqlState.WARNING
              .error("the rollback does not undo %s", String.join(", ", tags))
              .withHint(
                  "Changes of the schema take effect at once until 'isochrone upgrade finalize'."));
    }
  }

  /**
   * Refuses a statement outside a block. A statement always runs in some transaction, so {@code
   * IMPLICIT} is the only state outside a block that it can meet.
   */
  private void checkInBlock(String what) {
    if (state == State.IMPLICIT) {
      throw outsideBlock(what);
    }
  }

  static SqlException outsideBlock(String what) {
    return SqlState.NO_ACTIVE_SQL_TRANSACTION.error(
        "%s can only be used in transaction blocks", what);
  }
}
