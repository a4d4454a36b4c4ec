package dev.isochrone.client;

import dev.isochrone.client.routing.Route;
import dev.isochrone.client.routing.RoutingTable;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Version;
import dev.isochrone.model.backup.ErasureEffect;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.feed.FeedScope;
import dev.isochrone.model.feed.FeedStart;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.Checks;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.ContextToken;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.Patch;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.request.RowWrite;
import dev.isochrone.model.request.VersionPage;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.request.WriteRequest;
import dev.isochrone.model.row.Settlement;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.scan.ScannedRow;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RangePlacement;
import dev.isochrone.wire.cluster.Whereabouts;
import dev.isochrone.wire.conflict.Conflict;
import dev.isochrone.wire.conflict.ConflictPage;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Reads, writes and scans the rows of one table. Most operations exist in a blocking form and in an
 * async form that returns a future. A key is either typed or text such as {@code FR/2996944}.
 *
 * <p>The client follows redirects and retries temporary refusals within its timeout. If that does
 * not help, it throws the last refusal as a {@link RefusedException}, or completes the future with
 * it. A refusal of kind {@code UNKNOWN} means that the write may have taken effect, at most once:
 * the client repeated it within the timeout and got no answer.
 *
 * <p>If the {@link Condition} of a write does not hold, the write is refused with {@code
 * CONDITION_FAILED}, and {@link RefusedException#current} has the current row.
 *
 * <p>A row of a multi-master table is written in this client's region, and by default read there.
 * With the policy {@code vector} it may have siblings. {@link #update} changes a row of any table
 * without losing concurrent writes:
 *
 * <pre>{@code
 * carts.update("ann", siblings -> siblings.stream().reduce(tea, Document::with));
 * }</pre>
 *
 * <p>If the table's home rule is by region column, the region in a key may be left empty ({@code
 * /5}). The client then fills in its own region, and {@link WriteAnswer#key} returns the complete
 * key.
 *
 * <p>Thread-safe. Futures complete on the client's network threads, so dependent actions must not
 * block. Cancelling a future does not cancel the request.
 */
public final class Table {
  private final IsochroneClient client;
  private final TableName name;
  private final OptionalInt id;
  private final Optional<Session> session;
  private final WriteConcern concern;

  Table(IsochroneClient client, TableName name) {
    this(client, name, OptionalInt.empty(), Optional.empty(), WriteConcern.HOME);
  }

  private Table(
      IsochroneClient client,
      TableName name,
      OptionalInt id,
      Optional<Session> session,
      WriteConcern concern) {
    this.client = client;
    this.name = name;
    this.id = id;
    this.session = session;
    this.concern = concern;
  }

  /** Returns the same table, whose writes are refused unless it has this id. */
  Table withId(int tableId) {
    return new Table(client, name, OptionalInt.of(tableId), session, concern);
  }

  /** Returns the same table for use in a session. */
  Table in(Session session) {
    return new Table(client, name, id, Optional.of(session), concern);
  }

  /**
   * Returns the same table, whose writes succeed only once so many regions have applied them. If
   * too few regions do within the timeout, but at most 10 s, a write fails with {@code
   * TOO_FEW_REGIONS}: it happened, and the refusal names the regions that have it. The others get
   * it later.
   */
  public Table with(WriteConcern writeConcern) {
    return new Table(client, name, id, session, writeConcern);
  }

  public TableName name() {
    return name;
  }

  Optional<Session> session() {
    return session;
  }

  WriteConcern concern() {
    return concern;
  }

  /** Writes a row if the condition holds in its home region. */
  public CompletableFuture<WriteAnswer> putAsync(
      KeyForm key, Document document, Condition condition) {
    return executeAsync(singleRow(new RowWrite(key, Optional.of(document), condition)));
  }

  public WriteAnswer put(KeyForm key, Document document, Condition condition)
      throws RefusedException {
    return execute(singleRow(new RowWrite(key, Optional.of(document), condition)));
  }

  public WriteAnswer put(KeyForm key, Document document) throws RefusedException {
    return put(key, document, Condition.None.NONE);
  }

  public WriteAnswer put(String key, Document document) throws RefusedException {
    return put(new KeyForm.Text(key), document);
  }

  /**
   * Writes only these fields of a row and keeps its others, atomically. Creates the row if it does
   * not exist.
   *
   * @throws RefusedException {@code UNREAD} if the row has siblings; otherwise as {@link #update}
   */
  public WriteAnswer merge(KeyForm key, Document fields) throws RefusedException {
    if (client.findTable(name).placement().isMerging()) {
      return patch(key, Patch.assigning(fields));
    }
    return rewrite(
        key,
        read -> {
          if (!read.siblings().isEmpty()) {
            throw Refusal.of(
                    RefusalCode.UNREAD,
                    "the row has siblings; read them and put the row that replaces them")
                .asException();
          }
          return read.document().orElse(Document.EMPTY).with(fields);
        });
  }

  public WriteAnswer merge(String key, Document fields) throws RefusedException {
    return merge(new KeyForm.Text(key), fields);
  }

  /**
   * Changes fields of a row without reading it, in a table with the policy {@code merge}. Creates
   * the row if it does not exist. The client's own repetitions count once. After a refusal of kind
   * {@code UNKNOWN}, another call may count a second time. A table of SQL takes patches that only
   * set columns.
   */
  public WriteAnswer patch(KeyForm key, Patch patch) throws RefusedException {
    return execute(singleRow(RowWrite.patch(key, patch)));
  }

  public WriteAnswer patch(String key, Patch patch) throws RefusedException {
    return patch(new KeyForm.Text(key), patch);
  }

  /** Like {@link #patch(KeyForm, Patch)}, but does not block. */
  public CompletableFuture<WriteAnswer> patchAsync(KeyForm key, Patch patch) {
    return executeAsync(singleRow(RowWrite.patch(key, patch)));
  }

  /**
   * Reads a row and replaces it by the result of a function. If another writer changes the row in
   * between, the update starts again. A concurrent write in another region of a multi-master table
   * becomes a sibling, or with the policy {@code lww} a conflict.
   *
   * @param change gets the row's documents: none if the row does not exist, several if it has
   *     siblings. It runs on the caller's thread, possibly several times
   * @throws RefusedException {@code CONDITION_FAILED} if other writers were faster until the
   *     timeout
   */
  public WriteAnswer update(KeyForm key, Function<List<Document>, Document> change)
      throws RefusedException {
    return rewrite(key, read -> change.apply(read.documents()));
  }

  public WriteAnswer update(String key, Function<List<Document>, Document> change)
      throws RefusedException {
    return update(new KeyForm.Text(key), change);
  }

  /** Computes the document that replaces what a read returned. */
  interface Replacement {
    Document of(ReadAnswer read) throws RefusedException;
  }

  /**
   * Reads a row and writes its replacement, again and again until no other writer comes between.
   *
   * <p>The write carries both a condition on the version that was read, and the read's causal
   * context, which names the versions of a multi-master row that the read has seen. The condition
   * orders the writers of one region. But it looks only at the row's greatest version. A version of
   * another region that arrives after the read can be older than that one, and the condition then
   * still holds. The context protects such a version: the write replaces only what was read, and
   * counts as concurrent with the rest.
   */
  WriteAnswer rewrite(KeyForm key, Replacement replacement) throws RefusedException {
    TimeLimit deadline = client.newDeadline();
    ReadAnswer read = get(key);
    while (true) {
      Document next = replacement.of(read);
      try {
        return replace(key, read, next);
      } catch (RefusedException refused) {
        if (refused.refusal().kind() != RefusalKind.READ_AGAIN || deadline.isExpired()) {
          throw refused;
        }
      }
      // The default consistency may return the outdated version again.
      read = get(key, Consistency.strongestOf(client.findTable(name).placement().locality()));
    }
  }

  /**
   * Writes the new document if the row is unchanged. In a table of SQL it sends only the changed
   * columns, as a patch, because the others may have been renamed or dropped since the read. A
   * document that has lost a field is written whole.
   */
  private WriteAnswer replace(KeyForm key, ReadAnswer read, Document next) throws RefusedException {
    Condition unchanged = Condition.on(read.header().version());
    Optional<Document> former =
        read.document()
            .filter(any ->
                client
                    .directory()
                    .table(name)
                    .filter(spec -> spec.attributes().hasDefinition())
                    .isPresent());
    if (former.isPresent() && next.fields().keySet().containsAll(former.get().fields().keySet())) {
      NavigableMap<String, Value> changes = new TreeMap<>(next.fields());
      // Removes each field whose value is still the same, so that the changed and new ones remain.
      former.get().fields().forEach(changes::remove);
      try {
        return execute(
            singleRow(
                RowWrite.patch(key, Patch.assigning(new Document(changes))).onlyIf(unchanged)));
      } catch (RefusedException e) {
        // Nodes of 0.3.0 take no patch of such a table.
        if (e.refusal().code() != RefusalCode.INVALID_REQUEST) {
          throw e;
        }
      }
    }
    return execute(singleRow(new RowWrite(key, Optional.of(next), unchanged, read.context())));
  }

  /**
   * Writes a multi-master row and replaces everything that the given read returned, including
   * siblings, which it resolves in all regions.
   *
   * @param read {@link ReadAnswer#context} of a read of this row
   */
  public WriteAnswer put(KeyForm key, Document document, ContextToken read)
      throws RefusedException {
    return execute(singleRow(RowWrite.put(key, document).withContext(read)));
  }

  public WriteAnswer put(String key, Document document, ContextToken read) throws RefusedException {
    return put(new KeyForm.Text(key), document, read);
  }

  /**
   * Deletes a row if the condition holds in its home region. Succeeds if the row does not exist.
   */
  public CompletableFuture<WriteAnswer> deleteAsync(KeyForm key, Condition condition) {
    return executeAsync(singleRow(new RowWrite(key, Optional.empty(), condition)));
  }

  public WriteAnswer delete(KeyForm key, Condition condition) throws RefusedException {
    return execute(singleRow(new RowWrite(key, Optional.empty(), condition)));
  }

  /**
   * Deletes everything that the given read returned of a multi-master row; see {@link
   * ReadAnswer#context}.
   */
  public WriteAnswer delete(KeyForm key, ContextToken read) throws RefusedException {
    return execute(singleRow(RowWrite.delete(key).withContext(read)));
  }

  public WriteAnswer delete(String key, ContextToken read) throws RefusedException {
    return delete(new KeyForm.Text(key), read);
  }

  public WriteAnswer delete(KeyForm key) throws RefusedException {
    return delete(key, Condition.None.NONE);
  }

  public WriteAnswer delete(String key) throws RefusedException {
    return delete(new KeyForm.Text(key));
  }

  /**
   * Writes several rows with the same partition key atomically and under one version. Fails if the
   * condition of any row does not hold.
   *
   * @param rows 1 to {@value WriteRequest#ROWS_MAX} different rows; otherwise, or if their
   *     partition keys differ, the write is refused with {@code INVALID_REQUEST}
   */
  public CompletableFuture<WriteAnswer> writeAsync(List<RowWrite> rows) {
    Optional<Refusal> refusal = checkBatch(rows);
    return refusal.isPresent()
        ? CompletableFuture.failedFuture(refusal.get().asException())
        : executeAsync(new RowRequest.Write(name, id, List.copyOf(rows), concern));
  }

  /** Like {@link #writeAsync}, but blocks. */
  public WriteAnswer write(List<RowWrite> rows) throws RefusedException {
    Checks.require(checkBatch(rows));
    return execute(new RowRequest.Write(name, id, List.copyOf(rows), concern));
  }

  /**
   * Groups puts and deletions of different rows by partition. A block costs the servers much less
   * than its single rows, but need not be atomic. In a table that SQL defines, a block is a
   * transaction in one home. With a write concern, each row is a block of its own. So is a row that
   * can't be routed, or whose key leaves the region for the client to fill in.
   */
  public List<WriteBlock> toBlocks(List<RowWrite> rows) {
    RoutingTable routes = client.routingTable();
    return WriteBlock.of(
        this,
        rows,
        row ->
            Route.find(routes, name, row.key())
                .toOptional()
                .filter(route -> concern.equals(WriteConcern.HOME) && !route.isRegionFilled()));
  }

  CompletableFuture<WriteAnswer> writeBlock(List<RowWrite> rows) {
    Optional<Refusal> refusal = checkBatch(rows);
    return refusal.isPresent()
        ? CompletableFuture.failedFuture(refusal.get().asException())
        : executeAsync(new RowRequest.Write(name, id, rows, concern, /* isBlock= */ true));
  }

  private static Optional<Refusal> checkBatch(List<RowWrite> rows) {
    int n = rows.size();
    if (rows.stream()
        .anyMatch(row -> row.patch().isPresent() && (n > 1 || row.context().isPresent()))) {
      return Optional.of(
          Refusal.of(
              RefusalCode.INVALID_REQUEST,
              "a patch can't be part of a batch; send it alone, and without a context"));
    }
    return n >= 1 && n <= WriteRequest.ROWS_MAX
        ? Optional.empty()
        : Optional.of(
            Refusal.of(RefusalCode.INVALID_REQUEST, "a write must have 1 to 4,096 rows, not " + n));
  }

  private RowRequest.Write singleRow(RowWrite write) {
    return new RowRequest.Write(name, id, List.of(write), concern);
  }

  /**
   * Reads a row; the answer states its maximum staleness. {@link Consistency#LEASED} is as strong
   * as {@link Consistency#STRONG} while clocks stay within their bounds, and the leader does not
   * have to confirm its leadership with the other replicas. {@link Consistency#SESSION} is only for
   * tables of a {@link Session}. For {@link Consistency#BOUNDED_STALENESS} use {@link
   * ReadLevel#within}, which takes the bound.
   */
  public CompletableFuture<ReadAnswer> getAsync(KeyForm key, Consistency consistency) {
    return readAsync(newRead(key, Optional.of(consistency)));
  }

  /** Reads a row at the default consistency, like {@link #get(KeyForm)}. */
  public CompletableFuture<ReadAnswer> getAsync(KeyForm key) {
    return readAsync(newRead(key, Optional.empty()));
  }

  public ReadAnswer get(KeyForm key, Consistency consistency) throws RefusedException {
    return read(newRead(key, Optional.of(consistency)));
  }

  /**
   * Reads a row at the table's default consistency. Unless the table was created with another
   * default, the leader in the row's home region answers after a majority has confirmed its
   * leadership; for a multi-master row, which has no home, the leader in this client's region
   * answers. In a {@link Session} the default is {@link Consistency#SESSION}.
   */
  public ReadAnswer get(KeyForm key) throws RefusedException {
    return read(newRead(key, Optional.empty()));
  }

  /**
   * Reads a row at this consistency, with its staleness bound or number of regions. {@link
   * ReadLevel#regions(int)} returns the newest version that any of so many regions has, and merges
   * siblings.
   *
   * <p>{@link ReadLevel#within} reads from a nearby replica if that is fresh enough by its node's
   * clock, otherwise from the home region. A multi-master row has no home: the read waits within
   * the request's timeout and is then refused with {@code STALE}.
   *
   * <p>{@link ReadLevel#SNAPSHOT} and {@link ReadLevel#asOf(java.time.Instant)} read the row as it
   * was at one moment, which {@link ReadAnswer#moment} states.
   */
  public CompletableFuture<ReadAnswer> getAsync(KeyForm key, ReadLevel level) {
    return readAsync(newRead(key, level));
  }

  /** Like {@link #getAsync(KeyForm, ReadLevel)}, but blocks. */
  public ReadAnswer get(KeyForm key, ReadLevel level) throws RefusedException {
    return read(newRead(key, level));
  }

  public ReadAnswer get(String key, ReadLevel level) throws RefusedException {
    return get(new KeyForm.Text(key), level);
  }

  private RowRequest.Read newRead(KeyForm key, ReadLevel level) {
    RowRequest.Read read = newRead(key, Optional.of(level.consistency()));
    return new RowRequest.Read(
        name,
        key,
        read.consistency(),
        level.stalenessMax(),
        level.regions(),
        level.moment(),
        read.sessionToken());
  }

  public ReadAnswer get(String key, Consistency consistency) throws RefusedException {
    return get(new KeyForm.Text(key), consistency);
  }

  /** Like {@link #get(KeyForm)}. */
  public ReadAnswer get(String key) throws RefusedException {
    return get(new KeyForm.Text(key));
  }

  /**
   * Reads a row with a staleness bound.
   *
   * @deprecated use {@link #getAsync(KeyForm, ReadLevel)} with {@link ReadLevel#within}
   */
  @Deprecated
  public CompletableFuture<ReadAnswer> getWithMaxStalenessAsync(KeyForm key, Duration staleness) {
    return readAsync(boundedRead(staleness, key));
  }

  /**
   * Reads a row with a staleness bound.
   *
   * @deprecated use {@link #get(KeyForm, ReadLevel)} with {@link ReadLevel#within}
   */
  @Deprecated
  public ReadAnswer getWithMaxStaleness(KeyForm key, Duration staleness) throws RefusedException {
    return read(boundedRead(staleness, key));
  }

  /**
   * Reads a row with a staleness bound.
   *
   * @deprecated use {@link #get(String, ReadLevel)} with {@link ReadLevel#within}
   */
  @Deprecated
  public ReadAnswer getWithMaxStaleness(String key, Duration staleness) throws RefusedException {
    return getWithMaxStaleness(new KeyForm.Text(key), staleness);
  }

  /**
   * Reads a row with a staleness bound.
   *
   * @deprecated use {@link #getAsync(KeyForm, ReadLevel)} with {@link ReadLevel#within}
   */
  @Deprecated
  public CompletableFuture<ReadAnswer> getWithinAsync(Duration staleness, KeyForm key) {
    return getWithMaxStalenessAsync(key, staleness);
  }

  /**
   * Reads a row with a staleness bound.
   *
   * @deprecated use {@link #get(KeyForm, ReadLevel)} with {@link ReadLevel#within}
   */
  @Deprecated
  public ReadAnswer getWithin(Duration staleness, KeyForm key) throws RefusedException {
    return getWithMaxStaleness(key, staleness);
  }

  /**
   * Reads a row with a staleness bound.
   *
   * @deprecated use {@link #get(String, ReadLevel)} with {@link ReadLevel#within}
   */
  @Deprecated
  public ReadAnswer getWithin(Duration staleness, String key) throws RefusedException {
    return getWithMaxStaleness(key, staleness);
  }

  private RowRequest.Read boundedRead(Duration staleness, KeyForm key) {
    return new RowRequest.Read(
        name,
        key,
        Optional.of(Consistency.BOUNDED_STALENESS),
        Optional.of(staleness),
        /* regions= */ 0,
        /* moment= */ Optional.empty(),
        Optional.empty());
  }

  private RowRequest.Read newRead(KeyForm key, Optional<Consistency> consistency) {
    if (session.isEmpty()) {
      return new RowRequest.Read(
          name, key, consistency, Optional.empty(), 0, Optional.empty(), Optional.empty());
    }
    Consistency level = consistency.orElse(Consistency.SESSION);
    return new RowRequest.Read(
        name,
        key,
        Optional.of(level),
        Optional.empty(),
        /* regions= */ 0,
        /* moment= */ Optional.empty(),
        level == Consistency.SESSION ? session.map(Session::seen) : Optional.empty());
  }

  private CompletableFuture<ReadAnswer> readAsync(RowRequest.Read request) {
    CompletableFuture<ReadAnswer> answer = client.executeAsync(request);
    return session.isEmpty() ? answer : answer.thenApply(session.get()::onRead);
  }

  private ReadAnswer read(RowRequest.Read request) throws RefusedException {
    ReadAnswer answer = client.execute(request);
    return session.isEmpty() ? answer : session.get().onRead(answer);
  }

  private CompletableFuture<WriteAnswer> executeAsync(RowRequest.Write request) {
    CompletableFuture<WriteAnswer> answer = client.executeAsync(request);
    return session.isEmpty() ? answer : answer.thenApply(session.get()::onWrite);
  }

  private WriteAnswer execute(RowRequest.Write request) throws RefusedException {
    WriteAnswer answer = client.execute(request);
    return session.isEmpty() ? answer : session.get().onWrite(answer);
  }

  /**
   * Scans the rows of a range. By default a range within one partition key is read like {@link
   * #get(KeyForm)}, and so is any range if the table's default is bounded staleness. Other ranges
   * are read eventually, from the nearest replica. In a {@link Session} every scan uses {@link
   * Consistency#SESSION} by default. Scans don't count among the requests in flight.
   */
  public RowScan scan(ScanRange range) {
    return scan(range, ScanOptions.DEFAULT);
  }

  /**
   * Scans with options. A strong scan of several partition keys needs a transactional table, and
   * runs in a read-only transaction. A table with residency by home is read domain by domain.
   */
  public RowScan scan(ScanRange range, ScanOptions options) {
    Optional<TableSpec> spanned = findIfSeveralPartitionKeys(range);
    if (options.level().equals(Optional.of(ReadLevel.of(Consistency.STRONG)))
        && spanned.filter(spec -> spec.attributes().isTransactional()).isPresent()) {
      Transaction transaction = client.begin();
      return transaction.scan(this, range, options, transaction::close);
    }
    RowScan.Scanned scanned = new RowScan.Scanned(name, range, session);
    ScanOptions complete =
        options.level().isPresent() || session.isEmpty()
            ? options
            : options.withConsistency(Consistency.SESSION);
    // A table with residency by home has its rows in several domains, so a range of several
    // partition keys is read domain by domain. One ordinary scan is used instead if the caller has
    // named a domain or asks for an order, or if the range or table is of another kind.
    if (options.domain().isPresent()
        || options.order().isPresent()
        || spanned.filter(spec -> spec.placement().isResidentByHome()).isEmpty()) {
      return client.scan(scanned, complete);
    }
    return client.scan(
        scanned,
        complete,
        new DomainPages(
            client::directory,
            spanned.orElseThrow(),
            range,
            complete,
            inOne -> client.scan(scanned, inOne)));
  }

  /**
   * Reads rows by an index of SQL, in a transaction of its own: see {@link
   * Transaction#lookUp(Table, String, Key, int)}.
   */
  public List<ScannedRow> lookUp(String index, Key values, int limit) throws RefusedException {
    return client.transactAndGet(transaction -> transaction.lookUp(this, index, values, limit));
  }

  /** Returns the table if the range may span several partition keys. */
  private Optional<TableSpec> findIfSeveralPartitionKeys(ScanRange range) {
    Directory directory = client.directory();
    return directory
        .table(name)
        .filter(spec ->
            RangePlacement.place(directory, spec, range)
                .toOptional()
                .filter(location -> location.partitionKey().isEmpty())
                .isPresent());
  }

  /**
   * Returns a page of a row's versions, the newest first, from the leader in its home region.
   *
   * @param before {@link VersionPage#next} of the previous page; empty for the first page
   * @param max maximum number of versions; 0: the node decides
   * @throws RefusedException {@code HISTORY_GONE} if the table keeps no history
   */
  public VersionPage history(KeyForm key, Optional<Version> before, int max)
      throws RefusedException, InterruptedException {
    return client.history(name).list(key, before, max);
  }

  /** Returns the first page of a row's versions. */
  public VersionPage history(String key) throws RefusedException, InterruptedException {
    return history(new KeyForm.Text(key), Optional.empty(), 0);
  }

  /**
   * Follows the changes of rows.
   *
   * @throws RefusedException {@code HISTORY_GONE} if the table's history does not reach the start
   */
  public Feed watch(FeedScope scope, FeedStart start)
      throws RefusedException, InterruptedException {
    Feed feed = client.feed(name, scope, start);
    var unusedToken = feed.open();
    return feed;
  }

  /** Follows the changes of all rows from now on, by region. */
  public Feed watch() throws RefusedException, InterruptedException {
    return watch(FeedScope.ALL, FeedStart.NOW);
  }

  /**
   * The result of an erasure.
   *
   * @param rows how many rows it has deleted; too few if an attempt was repeated
   * @param effects on each table and view; empty if nothing depends on the table
   */
  public record Erased(long rows, HlcTimestamp at, List<ErasureEffect> effects) {
    public Erased(long rows, HlcTimestamp at) {
      this(rows, at, List.of());
    }
  }

  /**
   * Tells what {@link #erase} would do now. It locks the rows for a moment, and changes nothing.
   */
  public List<ErasureEffect> previewErasure(Key prefix) throws RefusedException {
    return new Erasure(client, client.findCurrentTable(name), prefix)
        .cascade(/* isPreview= */ true)
        .effects();
  }

  /**
   * Deletes the rows whose keys begin with a prefix, and the rows that refer to them, with their
   * conflict records. It hides their history, and keeps restores from bringing them back. Stop
   * writing these rows first.
   *
   * @throws RefusedException some rows may be erased; call it again. It needs all regions that hold
   *     the rows
   */
  public Erased erase(Key prefix) throws RefusedException, InterruptedException {
    return new Erasure(client, client.findCurrentTable(name), prefix).run();
  }

  /**
   * Deletes the table's history from all nodes. The present rows stay, and a new history begins.
   *
   * @return the nodes that may still have the history, with the reason; call again for them
   */
  public SortedMap<NodeId, Refusal> purgeHistory() throws RefusedException {
    return client.history(name).purge();
  }

  /**
   * Returns a page of the table's conflicts, as a node of this client's region knows them; with
   * residency by home, those of each domain in turn.
   *
   * @param from {@link ConflictPage#next} of the previous page; empty: start at the beginning
   * @param max maximum number of conflicts; 0: the node decides
   */
  public ConflictPage conflicts(Bytes from, int max) throws RefusedException {
    return client.conflicts(name).list(from, max);
  }

  /** Like {@code conflicts(Bytes, int)}, for one domain of a table with residency by home. */
  public ConflictPage conflicts(DomainName domain, Bytes from, int max) throws RefusedException {
    return client.conflicts(name).list(client.nodesIn(domain), Optional.of(domain), from, max);
  }

  /** Returns a conflict by its {@link Conflict#id}; empty if the node does not know it. */
  public Optional<Conflict> conflict(Bytes id) throws RefusedException {
    return client.conflicts(name).show(id);
  }

  /**
   * Replays or drops a lost version; a second call changes nothing. Empty if the record is gone.
   *
   * @throws RefusedException {@code CONDITION_FAILED} if the row has changed, or the conflict was
   *     withdrawn or settled otherwise
   */
  public Optional<Conflict> settle(Conflict conflict, Settlement settlement)
      throws RefusedException, InterruptedException {
    return client.conflicts(name).settle(conflict, settlement);
  }

  /**
   * Settles all open conflicts one after the other, the oldest write first. Replays none in a
   * transactional table, because single rows would tear transactions.
   */
  public SettledConflicts settleAll(Settlement settlement)
      throws RefusedException, InterruptedException {
    return client.conflicts(name).settleAll(settlement);
  }

  /** Returns the location of a row, as the nearest node that answers knows it. */
  public Whereabouts locate(KeyForm key) throws RefusedException {
    return client.locate(name, key);
  }

  public Whereabouts locate(String key) throws RefusedException {
    return locate(new KeyForm.Text(key));
  }

  /**
   * Returns the location of a row.
   *
   * @deprecated use {@link #locate(KeyForm)}
   */
  @Deprecated
  public Whereabouts where(KeyForm key) throws RefusedException {
    return locate(key);
  }

  /**
   * Returns the location of a row.
   *
   * @deprecated use {@link #locate(String)}
   */
  @Deprecated
  public Whereabouts where(String key) throws RefusedException {
    return locate(key);
  }
}
