package dev.isochrone.client;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.api.v1.Statement;
import dev.isochrone.api.v1.StatementResult;
import dev.isochrone.api.v1.TransactionAnswer;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.RowWrite;
import dev.isochrone.model.request.SessionToken;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.scan.ScanPage;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.scan.ScannedRow;
import dev.isochrone.wire.DocumentWire;
import dev.isochrone.wire.KeyWire;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.wire.RefusalWire;
import dev.isochrone.wire.ScanWire;
import dev.isochrone.wire.TransactionWire;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A serializable transaction over any rows of transactional tables. Its reads see its own writes;
 * others see them after the commit.
 *
 * <pre>{@code
 * client.transact(tx -> {
 *   List<Optional<Account>> both = tx.getAllForUpdate(accounts, List.of(from, to));
 *   tx.put(accounts, both.get(0).orElseThrow().plus(-10));
 *   tx.put(accounts, both.get(1).orElseThrow().plus(10));
 * });
 * }</pre>
 *
 * <p>Puts, deletes and savepoints wait in the client, and travel with the next read or the commit.
 * If the node refuses one of them, that later call throws the refusal, and the transaction is
 * rolled back. After any other refusal, {@link #isOpen} says whether the transaction goes on. Once
 * it has failed, every call throws the same exception.
 *
 * <p>The commit meets the highest write concern of the written tables ({@link Table#with}). Tables
 * of a {@link Session} add what the transaction reads and writes to that session.
 *
 * <p>Not thread-safe. A call blocks for at most the client's timeout.
 */
public final class Transaction implements AutoCloseable {
  /** The version that a scan shows for rows that its transaction has written. */
  public static final Version UNCOMMITTED =
      new Version(0, new Stamp(HlcTimestamp.MIN, new Origin(1)));

  private static final int UNSENT_STATEMENTS_MAX = 1_024;
  private static final int UNSENT_BYTES_MAX = 1 << 20;
  private static final Refusal ENDED =
      Refusal.of(RefusalCode.TRANSACTION_ENDED, "the transaction was committed or rolled back");

  private final IsochroneClient client;
  private final GatewayConnection gateway;
  private final int attempt;
  private final List<Statement> unsent = new ArrayList<>();

  /** The sessions of the written tables. They get the token of the commit. */
  private final Set<Session> sessions = new HashSet<>();

  private int unsentBytes;
  private WriteConcern concern = WriteConcern.HOME;
  private String id = "";
  private int roundTrips;
  private State state = State.OPEN;

  /** What the last refused statement threw. */
  private @Nullable RefusedException refused;

  private enum State {
    OPEN,
    /** Ended by the last refusal, which every call throws again. */
    FAILED,
    /** Committed or rolled back by the caller. */
    ENDED
  }

  /** The statements of a transaction. They may run several times, and must not commit. */
  @FunctionalInterface
  public interface Body {
    void run(Transaction transaction) throws RefusedException;
  }

  /** A {@link Body} with a result. */
  @FunctionalInterface
  public interface Query<T> {
    T run(Transaction transaction) throws RefusedException;
  }

  /**
   * The result of a commit.
   *
   * @param roundTrips between regions, by the gateway in the last attempt
   * @param attempts 1, unless {@link IsochroneClient#transact} repeated the transaction
   * @param sessionToken for {@link IsochroneClient#session(String)}, whose reads then see the
   *     transaction in any region
   */
  public record Committed(HlcTimestamp time, int roundTrips, int attempts, String sessionToken) {}

  /**
   * How a transaction runs.
   *
   * @param waivesStandbys whether a commit over several regions skips their standbys. It is then
   *     faster and needs no third region, but a failover can tear it
   */
  public record Options(Isolation isolation, boolean waivesStandbys) {
    public static final Options DEFAULT =
        new Options(Isolation.SERIALIZABLE, /* waivesStandbys= */ false);
    public static final Options WAIVE_STANDBYS =
        new Options(Isolation.SERIALIZABLE, /* waivesStandbys= */ true);
  }

  Transaction(IsochroneClient client, GatewayConnection gateway, int attempt) {
    this.client = client;
    this.gateway = gateway;
    this.attempt = attempt;
  }

  /** Reads a row. The commit fails with a conflict if another transaction changes it first. */
  public Optional<Document> get(Table table, KeyForm key) throws RefusedException {
    return getAll(table, List.of(key)).get(0);
  }

  public <T> Optional<T> get(TypedTable<T> table, Key key) throws RefusedException {
    return getAll(table, List.of(key)).get(0);
  }

  /** Reads up to 1,024 rows in one request, and returns them in the order of their keys. */
  public List<Optional<Document>> getAll(Table table, List<KeyForm> keys) throws RefusedException {
    return read(table, keys, /* isForUpdate= */ false);
  }

  public <T> List<Optional<T>> getAll(TypedTable<T> table, List<Key> keys) throws RefusedException {
    return read(table, keys, /* isForUpdate= */ false);
  }

  /**
   * Waits for a row's lock, and reads its newest version. Other writers of the row wait until this
   * transaction ends, so they cause no conflict.
   */
  public Optional<Document> getForUpdate(Table table, KeyForm key) throws RefusedException {
    return getAllForUpdate(table, List.of(key)).get(0);
  }

  public <T> Optional<T> getForUpdate(TypedTable<T> table, Key key) throws RefusedException {
    return getAllForUpdate(table, List.of(key)).get(0);
  }

  /** Like {@link #getAll(Table, List)}, with the locks of {@link #getForUpdate(Table, KeyForm)}. */
  public List<Optional<Document>> getAllForUpdate(Table table, List<KeyForm> keys)
      throws RefusedException {
    return read(table, keys, /* isForUpdate= */ true);
  }

  public <T> List<Optional<T>> getAllForUpdate(TypedTable<T> table, List<Key> keys)
      throws RefusedException {
    return read(table, keys, /* isForUpdate= */ true);
  }

  private <T> List<Optional<T>> read(TypedTable<T> table, List<Key> keys, boolean isForUpdate)
      throws RefusedException {
    List<KeyForm> forms = keys.stream().<KeyForm>map(KeyForm.Typed::new).toList();
    List<Optional<T>> rows = new ArrayList<>();
    for (Optional<Document> document : read(table.untyped(), forms, isForUpdate)) {
      Key key = keys.get(rows.size());
      rows.add(table.toRows(key, document.stream().toList()).stream().findFirst());
    }
    return rows;
  }

  private List<Optional<Document>> read(Table table, List<KeyForm> keys, boolean isForUpdate)
      throws RefusedException {
    if (keys.isEmpty()) {
      return List.of();
    }
    Statement.Get.Builder get =
        Statement.Get.newBuilder().setTable(table.name().toString()).setForUpdate(isForUpdate);
    for (KeyForm key : keys) {
      get.addKey(KeyWire.toProto(route(table, key)));
    }
    TransactionAnswer answer = send(Statement.newBuilder().setGet(get).build());
    List<Optional<Document>> documents = new ArrayList<>();
    for (StatementResult.Row row : TransactionWire.lastResult(answer).getRowList()) {
      documents.add(TransactionWire.document(row));
      if (table.session().isPresent()) {
        TransactionWire.version(row).ifPresent(table.session().get()::observe);
      }
    }
    return documents;
  }

  /**
   * Scans any range, also a whole table. The commit fails with a conflict if another transaction
   * first adds, changes or deletes a row in the pages that were read.
   */
  public RowScan scan(Table table, ScanRange range) {
    return scan(table, range, ScanOptions.DEFAULT);
  }

  /**
   * Scans with a limit, a page size, an order or a resume token.
   *
   * @throws IllegalArgumentException the options have a consistency
   */
  public RowScan scan(Table table, ScanRange range, ScanOptions options) {
    if (options.level().isPresent()) {
      throw new IllegalArgumentException("a scan in a transaction takes no consistency");
    }
    return scan(table, range, options, /* onClose= */ () -> {});
  }

  RowScan scan(Table table, ScanRange range, ScanOptions options, Runnable onClose) {
    return client.scan(
        new RowScan.Scanned(table.name(), range, table.session()),
        options,
        new RowScan.Pages() {
          @Override
          public ScanPage<ScannedRow> fetch(Bytes resume, int rowsMax) throws RefusedException {
            gateway.route(table.name(), range);
            requireResident(table);
            Statement scan = TransactionWire.toScan(table.name(), range, resume, rowsMax);
            return TransactionWire.page(
                send(
                    options
                        .order()
                        .map(order -> TransactionWire.inOrder(scan, order))
                        .orElse(scan)),
                UNCOMMITTED);
          }

          @Override
          public void close() {
            onClose.run();
          }
        });
  }

  /** Reads all rows of a range into memory; see {@link #scan(Table, ScanRange)}. */
  public <T> List<T> list(TypedTable<T> table, ScanRange range) throws RefusedException {
    return table.toRows(scan(table.untyped(), range));
  }

  /**
   * Reads the rows that have these values in the leading columns of an index of SQL, in no order. A
   * string is read like a literal of the column's type.
   *
   * @param limit the maximum number of rows; 0 for all
   * @throws RefusedException {@code TOO_LARGE} beyond 4,096 rows or 2 MiB
   */
  public List<ScannedRow> lookUp(Table table, String index, Key values, int limit)
      throws RefusedException {
    gateway.route(table.name(), ScanRange.ALL);
    requireResident(table);
    Statement.Lookup.Builder lookup =
        Statement.Lookup.newBuilder()
            .setTable(table.name().toString())
            .setIndex(index)
            .setValues(ScanWire.components(values))
            .setLimit(limit);
    List<ScannedRow> rows =
        TransactionWire.page(send(Statement.newBuilder().setLookup(lookup).build()), UNCOMMITTED)
            .rows();
    table
        .session()
        .ifPresent(session ->
            rows.stream()
                .map(ScannedRow::version)
                .filter(version -> !version.equals(UNCOMMITTED))
                .forEach(session::observe));
    return rows;
  }

  public <T> List<T> lookUp(TypedTable<T> table, String index, Key values) throws RefusedException {
    List<T> rows = new ArrayList<>();
    for (ScannedRow row : lookUp(table.untyped(), index, values, /* limit= */ 0)) {
      rows.addAll(table.toRows(row.key(), row.documents()));
    }
    return rows;
  }

  /** Replaces the whole row. */
  public void put(Table table, KeyForm key, Document document) throws RefusedException {
    Statement.Put.Builder put =
        Statement.Put.newBuilder()
            .setTable(table.name().toString())
            .setKey(KeyWire.toProto(route(table, key)))
            .setDocument(DocumentWire.toPacked(document).orThrow());
    write(table, Statement.newBuilder().setPut(put).build());
  }

  public <T> void put(TypedTable<T> table, T row) throws RefusedException {
    RowWrite write = table.toWrite(row);
    put(table.untyped(), write.key(), write.document().orElseThrow());
  }

  /** Deletes a row. Succeeds if the row does not exist. */
  public void delete(Table table, KeyForm key) throws RefusedException {
    Statement.Delete.Builder delete =
        Statement.Delete.newBuilder()
            .setTable(table.name().toString())
            .setKey(KeyWire.toProto(route(table, key)));
    write(table, Statement.newBuilder().setDelete(delete).build());
  }

  public void delete(TypedTable<?> table, Key key) throws RefusedException {
    delete(table.untyped(), new KeyForm.Typed(key));
  }

  private void write(Table table, Statement write) throws RefusedException {
    concern = atLeast(table.concern());
    table.session().ifPresent(sessions::add);
    defer(write);
  }

  private WriteConcern atLeast(WriteConcern other) {
    return other.count() > concern.count() ? other : concern;
  }

  /** Sets a savepoint. It hides an earlier one of the same name. */
  public void savepoint(String name) throws RefusedException {
    defer(Statement.newBuilder().setSavepoint(name).build());
  }

  /** Undoes the writes after a savepoint, and keeps the savepoint. */
  public void rollBackTo(String savepoint) throws RefusedException {
    send(Statement.newBuilder().setRollbackTo(savepoint).build());
  }

  /** Forgets a savepoint and all later ones, and keeps their writes. */
  public void release(String savepoint) throws RefusedException {
    send(Statement.newBuilder().setRelease(savepoint).build());
  }

  /** Sends the waiting writes now, to learn whether the node accepts them. */
  public void flush() throws RefusedException {
    requireOpen();
    if (!unsent.isEmpty()) {
      sendUnsent(unsent.size());
    }
  }

  /**
   * Commits and ends the transaction.
   *
   * @throws RefusedException of kind {@code UNKNOWN} if the transaction has or may have committed;
   *     after any other kind, it has written nothing
   */
  @CanIgnoreReturnValue
  public Committed commit() throws RefusedException {
    return commit(WriteConcern.HOME);
  }

  /** Like {@link #commit()}, with at least this write concern. */
  @CanIgnoreReturnValue
  public Committed commit(WriteConcern writeConcern) throws RefusedException {
    requireOpen();
    unsent.add(TransactionWire.toCommit(atLeast(writeConcern)));
    StatementResult result = TransactionWire.lastResult(sendUnsent(unsent.size()));
    state = State.ENDED;
    try {
      SessionToken token = SessionToken.read(ProtoBytes.fromProto(result.getSessionToken()));
      sessions.forEach(session -> session.observe(token));
      return new Committed(
          new HlcTimestamp(result.getCommitHlc()), roundTrips, attempt, token.text());
    } catch (FormatException e) {
      throw new IllegalStateException("the transaction committed, but its token is damaged", e);
    }
  }

  /** Ends the transaction without effect, unless it has ended. */
  public void rollBack() {
    end(State.ENDED);
  }

  /** Rolls back, unless the transaction has ended. */
  @Override
  public void close() {
    rollBack();
  }

  /** Whether the client still takes statements for this transaction. */
  public boolean isOpen() {
    return state == State.OPEN;
  }

  /** The id that {@code isochrone transactions} shows; empty before the first request. */
  public String id() {
    return id;
  }

  /** The round trips between regions that the gateway has made for this transaction so far. */
  public int roundTrips() {
    return roundTrips;
  }

  /**
   * Waits before a repetition of this ended transaction, and returns the new attempt. The failure
   * must be the very exception that this transaction has thrown last. Its refusal must have had no
   * effect, and be a conflict ({@code READ_AGAIN}), or one that another time or node can mend.
   * {@code NOT_TRUSTED} is of that last kind, but is not repeated: it reports a wrong setup of TLS.
   *
   * @throws RefusedException the failure, if it came from elsewhere than this transaction, if a
   *     repetition is unsafe or can't help, or if the deadline comes first
   */
  @SuppressWarnings("ReferenceEquality") // The body's own requests can fail with an equal refusal.
  Transaction repeatAfter(RefusedException failure, Dispatcher dispatcher, TimeLimit deadline)
      throws RefusedException {
    Refusal refusal = failure.refusal();
    boolean isRepeatable =
        failure == refused
            && (refusal.kind() == RefusalKind.READ_AGAIN || GatewayConnection.isTemporary(refusal))
            && refusal.code() != RefusalCode.NOT_TRUSTED;
    // The pause is up to 0, 1, 3, 7, ... 255 ms, so the first repetition has none. It needs none: a
    // repetition locks all its rows, so it waits for the other transaction at those locks.
    Duration backoff = dispatcher.jitter(Duration.ofMillis((1L << Math.min(attempt - 1, 8)) - 1));
    if (!isRepeatable || !dispatcher.pause(backoff.plus(refusal.retryAfter()), deadline)) {
      throw failure;
    }
    return new Transaction(client, gateway.forRepetition(), attempt + 1);
  }

  private void defer(Statement statement) throws RefusedException {
    requireOpen();
    unsent.add(statement);
    unsentBytes += statement.getSerializedSize();
    if (unsent.size() >= UNSENT_STATEMENTS_MAX || unsentBytes >= UNSENT_BYTES_MAX) {
      flush();
    }
  }

  /**
   * Sends a statement after the waiting ones. Those must all succeed, but a refusal of this
   * statement alone need not end the transaction.
   */
  @CanIgnoreReturnValue
  private TransactionAnswer send(Statement statement) throws RefusedException {
    requireOpen();
    unsent.add(statement);
    return sendUnsent(unsent.size() - 1);
  }

  /**
   * Sends the unsent statements.
   *
   * @param required how many of the first statements must succeed, or else the transaction ends.
   *     The caller has already seen deferred writes succeed, so it can't go on without them
   */
  @CanIgnoreReturnValue
  private TransactionAnswer sendUnsent(int required) throws RefusedException {
    List<Statement> statements = List.copyOf(unsent);
    unsent.clear();
    unsentBytes = 0;
    TransactionAnswer answer = gateway.send(statements, client.newDeadline());
    if (answer.hasHeader()) {
      id = answer.getTransactionId();
      roundTrips = answer.getRoundTrips();
    }
    if (!answer.hasRefused()) {
      return answer;
    }
    // The answer has one result for each statement that has succeeded.
    boolean isFatal = !gateway.isOpen() || answer.getResultCount() < required;
    throw refuse(RefusalWire.fromProto(answer.getRefused()), isFatal);
  }

  /**
   * Notes a row that a statement will name, from which the connection chooses its gateway. Returns
   * the row's complete key.
   */
  private KeyForm route(Table table, KeyForm key) throws RefusedException {
    KeyForm complete = gateway.route(table.name(), key);
    requireResident(table);
    return complete;
  }

  /** Refuses before the table's keys or documents reach a gateway outside their domain. */
  private void requireResident(Table table) throws RefusedException {
    requireOpen();
    Optional<Refusal> outside = gateway.add(table.name());
    if (outside.isPresent()) {
      throw refuse(outside.get(), /* isFatal= */ true);
    }
  }

  private RefusedException refuse(Refusal refusal, boolean isFatal) {
    RefusedException failure = refusal.asExceptionOf(id);
    refused = failure;
    if (isFatal) {
      end(State.FAILED);
    }
    return failure;
  }

  private void requireOpen() throws RefusedException {
    if (!isOpen()) {
      throw state == State.FAILED ? Objects.requireNonNull(refused) : ENDED.asException();
    }
  }

  private void end(State last) {
    if (isOpen()) {
      state = last;
      gateway.rollBack(client.newDeadline());
    }
  }
}
