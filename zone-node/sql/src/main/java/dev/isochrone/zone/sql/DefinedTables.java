package dev.isochrone.zone.sql;

import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Chunks;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.AnswerHeader;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.Patch;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.request.RowWrite;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.model.request.WriteRequest;
import dev.isochrone.model.table.ColumnView;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Home;
import dev.isochrone.placement.Placement;
import dev.isochrone.placement.RowPlace;
import dev.isochrone.server.Threads;
import dev.isochrone.server.access.Caller;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.session.Engine;
import dev.isochrone.zone.data.grpc.DefinedWrites;
import dev.isochrone.zone.routing.TableLookup;
import dev.isochrone.zone.transaction.coordinator.Transaction;
import dev.isochrone.zone.transaction.grpc.DefinedStatements;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Serves requests of gRPC for tables that SQL defines, so that their constraints and indexes hold
 * whichever interface writes. Thread-safe; never blocks.
 *
 * <p>Each request runs through the engine as a {@link DocumentStatement}. A <b>plain write</b>,
 * which belongs to no transaction of its caller, gets one of its own, and is repeated after a
 * conflict. The engine blocks, so all this runs on bounded pools.
 */
public final class DefinedTables implements DefinedWrites, DefinedStatements, AutoCloseable {
  static final int THREADS_MAX = 64;
  private static final int WAITING_MAX = 4_096;

  private static final Refusal BUSY =
      Refusal.later(
          RefusalCode.OVERLOADED,
          "too many requests for tables of SQL wait on this node",
          Duration.ofMillis(50));

  private static final String IN_SESSION =
      "SQL defines %s, so a plain write is a transaction, which a session can't repeat safely; send it without a session, or use the client of this release";

  private final NodeStores stores;
  private final StoreContext context;
  private final Engine engine;

  /** The node itself as a caller, under whose rights expired rows are deleted. */
  private final Caller node;

  /**
   * The pool for plain writes. They have their own, because while they wait for a lock, its holder
   * needs a thread of {@code statements}.
   */
  private final ExecutorService plainWrites;

  /**
   * The pool for plain writes to tables with {@code survive = 'region'}. These wait for a standby,
   * and must leave threads to the writes of other tables.
   */
  private final ExecutorService survivingWrites;

  /** The pool for requests within the callers' own transactions. */
  private final ExecutorService statements;

  public DefinedTables(NodeStores stores, Engine engine, Caller node) {
    this.node = node;
    this.stores = stores;
    this.context = stores.context();
    this.engine = engine;
    this.plainWrites =
        Threads.workers("sql-writes-" + context.node().self().id(), THREADS_MAX, WAITING_MAX);
    this.survivingWrites =
        Threads.workers("sql-surviving-" + context.node().self().id(), THREADS_MAX, WAITING_MAX);
    this.statements =
        Threads.workers("sql-statements-" + context.node().self().id(), THREADS_MAX, WAITING_MAX);
  }

  @Override
  public CompletableFuture<Outcome<WriteAnswer>> write(
      Caller caller,
      TableSpec table,
      WriteRequest request,
      boolean isMerge,
      boolean isByColumn,
      TimeLimit deadline) {
    var grants = new TableGrants(context, caller.copy(), Optional.of(table.name()), "constraint");
    return on(
        writersOf(table),
        () -> {
          checkWritable(table);
          if (!table.isMultiMaster()) {
            checkPlain(table, request);
          }
          while (true) {
            Transaction transaction =
                DocumentStatement.begin(context, request.header().callerRegion()).orThrow();
            try {
              var statement =
                  new DocumentStatement(
                      engine, stores.storeOf(grants), table.name(), transaction, deadline);
              var naming = new Naming(grants, isByColumn);
              return table.isMultiMaster()
                  ? new MultiMasterRequest(context, table, statement, naming, deadline)
                      .write(request, isMerge)
                  : write(statement, request, isMerge, naming);
            } catch (SqlException e) {
              // READ_AGAIN is a conflict with another transaction. The loop then repeats the write
              // in a new transaction, until the deadline.
              if (SqlErrors.toRefusal(e).kind() != RefusalKind.READ_AGAIN) {
                throw e;
              } else if (deadline.isExpired()) {
                throw Refusal.of(
                        RefusalCode.LOCKED, "other transactions kept the write from committing")
                    .asException();
              }
            } finally {
              transaction.rollBack();
            }
          }
        });
  }

  @Override
  public CompletableFuture<Outcome<Expired>> expire(
      TableSpec table, Map<Key, Version> rows, TimeLimit deadline) {
    var grants = new TableGrants(context, node.copy(), Optional.of(table.name()), "expiry");
    return on(
        writersOf(table),
        () -> {
          Transaction transaction = DocumentStatement.begin(context, Optional.empty()).orThrow();
          try {
            return new DocumentStatement(
                    engine, stores.storeOf(grants), table.name(), transaction, deadline)
                .expire(table, rows);
          } finally {
            transaction.rollBack();
          }
        });
  }

  private ExecutorService writersOf(TableSpec table) {
    return table.attributes().survivesRegion() ? survivingWrites : plainWrites;
  }

  /**
   * Refuses what a plain write to a table with homes can't have: a write session, a causal context,
   * a patch that does more than set columns, or the condition {@code PRESENT}. A client that routes
   * by a directory gets {@code RULE_CHANGED} for a session, so it refreshes its directory, and then
   * leaves the session out.
   */
  private static void checkPlain(TableSpec table, WriteRequest request) throws RefusedException {
    RequestHeader header = request.header();
    if (header.session().isPresent()) {
      throw Refusal.of(
              header.routedBy().isPresent() ? RefusalCode.RULE_CHANGED : RefusalCode.NOT_SUPPORTED,
              IN_SESSION.formatted(table.label()))
          .asException();
    } else if (request.rows().stream()
        .anyMatch(row ->
            row.patch()
                    .filter(patch -> !patch.equals(Patch.assigning(patch.assigned())))
                    .isPresent()
                || row.context().isPresent())) {
      throw Refusal.of(
              RefusalCode.INVALID_REQUEST,
              "the rows of "
                  + table.label()
                  + " have a home, so they take no causal context, and a patch can only set columns")
          .asException();
    } else if (request.rows().stream()
        .anyMatch(row -> row.condition() == Condition.Present.PRESENT)) {
      throw Refusal.of(
              RefusalCode.NOT_SUPPORTED, "the condition present needs a multi-master table")
          .asException();
    }
  }

  /**
   * Runs and commits one attempt of a plain write to a table with homes. It looks the table up
   * again, because its definition may have changed since the request arrived.
   *
   * <p>A <b>block</b> is a write whose rows need only share their home and partition. If it has
   * only unconditional puts by column, no row depends on what is stored, and all are put together.
   * Any other write first locks and reads its rows.
   */
  private WriteAnswer write(
      DocumentStatement statement, WriteRequest request, boolean isMerge, Naming naming)
      throws RefusedException {
    RequestHeader header = request.header();
    TableSpec table =
        TableLookup.find(
                context.directory(),
                context.gateway().localRegion(),
                request.table(),
                header.routedBy())
            .orThrow();
    if (table.isMultiMaster()) {
      throw Refusal.of(RefusalCode.RULE_CHANGED, "the table has just got a policy; try again")
          .asException();
    }
    List<Key> keys = new ArrayList<>();
    for (RowWrite row : request.rows()) {
      keys.add(completeKey(table, row.key(), header.callerRegion()));
    }
    if (Set.copyOf(keys).size() < keys.size()) {
      throw Refusal.of(RefusalCode.INVALID_REQUEST, "two rows of the write have the same key")
          .asException();
    } else if (request.isBlock()
        && naming.isByColumn()
        && request.rows().stream().allMatch(DefinedTables::isPlainPut)) {
      statement.putBlock(table, resolve(statement.columns(table), keys, request.rows()));
    } else {
      statement.write(table, lockAndResolve(statement, table, keys, request, isMerge, naming));
    }
    RowPlace place = context.place(table, keys.get(0)).orThrow().place();
    Origin origin = context.directory().region(place.home().region()).orElseThrow().origin();
    Version version =
        new Version(
            place.home().epoch(), new Stamp(statement.commit(request.concern()).time(), origin));
    WriteAnswer answer = new WriteAnswer(header(request, place.home(), version));
    // The answer names the key only if the node has completed it with a region.
    return request.rows().get(0).key().in(table).orThrow().equals(keys.get(0))
        ? answer
        : answer.withKey(keys.get(0));
  }

  private static boolean isPlainPut(RowWrite row) {
    return row.document().isPresent()
        && row.patch().isEmpty()
        && row.condition() == Condition.None.NONE;
  }

  private static Map<Key, Document> resolve(ColumnView view, List<Key> keys, List<RowWrite> puts)
      throws RefusedException {
    Map<Key, Document> rows = new LinkedHashMap<>();
    for (RowWrite put : puts) {
      rows.put(keys.get(rows.size()), view.resolve(put.document().orElseThrow()));
    }
    return rows;
  }

  /** Locks the rows of a write, checks their conditions, and returns their next documents. */
  private static Map<Key, Optional<Document>> lockAndResolve(
      DocumentStatement statement,
      TableSpec table,
      List<Key> keys,
      WriteRequest request,
      boolean isMerge,
      Naming naming)
      throws RefusedException {
    ColumnView view = statement.columns(table);
    Map<Key, Optional<Document>> rows = new LinkedHashMap<>();
    for (Transaction.Row present : statement.lock(table, keys)) {
      RowWrite row = request.rows().get(rows.size());
      checkCondition(row.condition(), present, stored -> naming.show(view, stored));
      Optional<Document> given = row.patch().map(Patch::assigned).or(row::document);
      Document kept =
          present
              .document()
              .map(stored -> naming.kept(view, stored, row, isMerge))
              .orElse(Document.EMPTY);
      Optional<Document> next =
          naming.resolve(view, present.key(), given, present::document).map(kept::with);
      rows.put(present.key(), next);
    }
    return rows;
  }

  /**
   * How a caller names the values in its documents: by their columns, or by their stored fields.
   * The two can differ. After {@code RENAME COLUMN price TO cost}, the stored documents still have
   * the field {@code price}. A {@code ColumnView} translates between them.
   */
  record Naming(TableGrants grants, boolean isByColumn) {
    Document show(ColumnView view, Document stored) {
      return isByColumn ? view.show(stored) : stored;
    }

    /**
     * The values of a stored row that stay unless the write names them: all for a merge or patch,
     * and none for a put. There is one exception. A client of 0.3.0 merges by a conditional put of
     * the version that it has read. That version lacks the values that the stored document only
     * implies, such as the default of a column that was added later. So these stay.
     */
    Document kept(ColumnView view, Document stored, RowWrite row, boolean isMerge) {
      if (isMerge || row.patch().isPresent()) {
        return view.show(stored);
      }
      return !isByColumn && row.condition() instanceof Condition.IsVersion
          ? view.impliedBy(stored)
          : Document.EMPTY;
    }

    /**
     * Translates the caller's document to the table's present columns; empty for a deletion.
     *
     * @param present reads the stored row. That is needed only for a caller who names stored
     *     fields: it may write back the unchanged value of a dropped or ambiguous field, but may
     *     not change that value
     */
    Optional<Document> resolve(
        ColumnView view, Key key, Optional<Document> given, Supplier<Optional<Document>> present)
        throws RefusedException {
      if (given.isEmpty()) {
        return given;
      }
      // A caller that may only write must not learn from a refusal what the row has.
      Supplier<Document> readable =
          () ->
              present.get().filter(any -> grants.canGet(view.table(), key)).orElse(Document.EMPTY);
      return Optional.of(
          isByColumn ? view.resolve(given.get()) : view.resolveStored(given.get(), readable));
    }
  }

  private AnswerHeader header(WriteRequest request, Home home, Version version) {
    return new AnswerHeader(
        context.node().clock().now(),
        new AnswerHeader.Served(context.gateway().localRegion(), context.node().self().id()),
        new AnswerHeader.HomeOf(home.region(), home.epoch()),
        Optional.of(version),
        Optional.of(Duration.ZERO),
        /* leader= */ Optional.empty(),
        request.header().id());
  }

  private static void checkCondition(
      Condition condition, Transaction.Row present, UnaryOperator<Document> show)
      throws RefusedException {
    boolean holds =
        condition == Condition.None.NONE
            || (condition == Condition.Absent.ABSENT
                ? present.document().isEmpty()
                : condition.equals(Condition.on(present.version())));
    if (!holds) {
      throw Refusal.of(
              RefusalCode.CONDITION_FAILED,
              present.document().isEmpty()
                  ? "the row does not exist"
                  : "the row exists with another version")
          .withCurrentRow(new Refusal.CurrentRow(present.version(), present.document().map(show)))
          .asException();
    }
  }

  @Override
  public CompletableFuture<Outcome<Key>> write(
      Caller caller,
      Transaction transaction,
      TableSpec table,
      KeyForm form,
      Optional<Document> document,
      boolean isByColumn,
      TimeLimit deadline) {
    var grants =
        new TableGrants(
            context, caller.copy(), Optional.of(table.name()), "transaction " + transaction.id());
    return on(
        statements,
        () -> {
          checkWritable(table);
          if (transaction.waivesStandbys()
              && context.directory().sqlTables().mustAgreeWithOthers(table)) {
            throw Refusal.of(
                    RefusalCode.NOT_SUPPORTED,
                    table.label()
                        + " has indexes or foreign keys, which a failover could tear; don't waive the standbys")
                .asException();
          }
          Key key = completeKey(table, form, Optional.of(transaction.callerRegion()));
          var _ = context.place(table, key).orThrow();
          var statement =
              new DocumentStatement(
                  engine, stores.storeOf(grants), table.name(), transaction, deadline);
          Optional<Document> row =
              new Naming(grants, isByColumn)
                  .resolve(
                      statement.columns(table),
                      key,
                      document,
                      () -> statement.lock(table, List.of(key)).get(0).document());
          statement.write(table, Map.of(key, row));
          return key;
        });
  }

  @Override
  public CompletableFuture<Outcome<List<Transaction.Row>>> lookUp(
      Caller caller, Transaction transaction, Lookup lookup, TimeLimit deadline) {
    var grants =
        new TableGrants(
            context, caller.copy(), Optional.empty(), "transaction " + transaction.id());
    return on(
        statements,
        () -> {
          grants.readUnfiltered(lookup.table());
          return new DocumentStatement(
                  engine, stores.storeOf(grants), lookup.table().name(), transaction, deadline)
              .lookUp(lookup.table(), lookup.index(), lookup.values(), lookup.limit());
        });
  }

  private static void checkWritable(TableSpec table) throws RefusedException {
    if (table.attributes().links().isInternal()
        || table.isHidden()
        || table.dropped().isPresent()) {
      throw Refusal.of(RefusalCode.NOT_SUPPORTED, "only SQL writes " + table.label()).asException();
    }
  }

  private Key completeKey(TableSpec table, KeyForm form, Optional<Region> callerRegion)
      throws RefusedException {
    Key key = form.in(table).orThrow();
    Chunks.requireRow(table, key);
    return Placement.fillRegion(table, key, callerRegion.orElse(context.gateway().localRegion()))
        .orElse(key);
  }

  @FunctionalInterface
  public interface Work<T> {
    T run() throws RefusedException;
  }

  /** Runs blocking work on a pool, and turns its errors, or a full pool, into refusals. */
  public static <T> CompletableFuture<Outcome<T>> on(Executor pool, Work<T> work) {
    try {
      return CompletableFuture.supplyAsync(() -> outcomeOf(work), pool);
    } catch (RejectedExecutionException e) {
      return CompletableFuture.completedFuture(Outcome.refused(BUSY));
    }
  }

  private static <T> Outcome<T> outcomeOf(Work<T> work) {
    try {
      return Outcome.done(work.run());
    } catch (RefusedException e) {
      return Outcome.refused(e.refusal());
    } catch (SqlException e) {
      return Outcome.refused(SqlErrors.toRefusal(e));
    }
  }

  /**
   * Takes no more requests. Those under way end by their deadlines; an interrupt could damage the
   * store.
   */
  @Override
  public void close() {
    plainWrites.shutdown();
    survivingWrites.shutdown();
    statements.shutdown();
  }
}
