package dev.isochrone.zone.scan;

import dev.isochrone.conflict.merge.Elements;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.ContextToken;
import dev.isochrone.model.request.ReadTime;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.row.SiblingCodec;
import dev.isochrone.model.row.SiblingSet;
import dev.isochrone.model.scan.EncodedRow;
import dev.isochrone.model.scan.EncodedRow.EncodedSibling;
import dev.isochrone.model.scan.ResumeToken;
import dev.isochrone.model.scan.ScanHeader;
import dev.isochrone.model.scan.ScanPage;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.scan.ScanRequest;
import dev.isochrone.placement.RangeLocation;
import dev.isochrone.zone.read.ContextTokenCodec;
import dev.isochrone.zone.routing.RowSealer;
import dev.isochrone.zone.store.history.RowHistory;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.memory.Memtable;
import dev.isochrone.zone.store.memory.StoreSnapshot;
import dev.isochrone.zone.store.memory.Tombstones;
import dev.isochrone.zone.store.record.KeyedRow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An open scan that returns its rows page by page. A <b>segment</b> is the part of the scan that
 * lies in one partition. The scan reads one {@link ScanSegment} after the other, each from one
 * snapshot of its partition, and holds one snapshot at a time.
 *
 * <p>If the reader has a session, each page's header also lists the versions that the session has
 * now <b>seen</b>, including deletions, which pages do not contain.
 *
 * <p>Not thread-safe; callers must serialize access. Reads may block on the disk.
 */
public final class Scan implements AutoCloseable {
  private static final Duration RETRY_AFTER = Duration.ofMillis(100);

  private final Params params;
  private final SegmentOpener segmentOpener;
  private final Runnable onClose;
  private volatile OpenSegment segment;
  private RowCursor rows;

  /**
   * The deletions that the scan has passed in earlier segments, which the session must count as
   * seen.
   */
  private Tombstones ofEarlierSegments = Tombstones.NONE;

  /** Whether a page has been returned since the present segment was opened. */
  private boolean isPositionReported;

  private long remainingRows;
  private boolean isFinished;
  private boolean isClosed;

  /**
   * A segment that is being read.
   *
   * @param selection its snapshot must be closed by the owner of this segment
   * @param storedAt the versions to read in the snapshot
   * @param freshUntil expires when the rows become staler than requested; empty if the request does
   *     not limit their staleness
   */
  record OpenSegment(
      ScanSegment segment,
      ScanHeader header,
      ScanFilters.Selection selection,
      RowHistory history,
      ReadTime storedAt,
      Optional<TimeLimit> freshUntil) {
    StoreSnapshot snapshot() {
      return selection.snapshot();
    }
  }

  /** Opens the next segment of a scan. */
  interface SegmentOpener {
    /**
     * Opens the segment that begins at this slot; refused if it can't be read on this node.
     *
     * @throws StoreException the partition's store can't be read at the moment
     */
    Outcome<OpenSegment> open(Slot first);
  }

  /**
   * What to read.
   *
   * @param isHomed whether each row has a single version; false for a multi-master table
   * @param order present for a scan in the order of keys. Another node may merge the rows of all
   *     partitions for such a scan. It then asks for one <b>part</b> at a time: one page of one
   *     partition
   * @param moment the time as of which to read; empty for the present
   * @param rowsMax maximum number of rows; {@link Long#MAX_VALUE} for all
   * @param pageLimits limits the size of pages
   * @param sealer decrypts the documents of subjects
   * @param isSkipped whether a row is an unwanted chunk of a large value, or in the store only
   *     because of a relocation
   */
  record Params(
      int tableId,
      boolean isHomed,
      ScanRange range,
      Optional<ScanRequest.Order> order,
      RangeLocation place,
      Optional<HlcTimestamp> moment,
      long rowsMax,
      ScanLimits pageLimits,
      RowSealer sealer,
      Predicate<StoredKey> isSkipped) {
    private Optional<ScanRequest.Part> part() {
      return order.flatMap(ScanRequest.Order::part);
    }

    private ScanDirection direction() {
      return order.map(ScanRequest.Order::direction).orElse(ScanDirection.ASCENDING);
    }

    /** Around a split or merge, a store also has rows in the slots of other partitions. */
    private boolean contains(StoredKey key) {
      return place.contains(key) && part().map(part -> part.contains(key)).orElse(true);
    }
  }

  /**
   * Starts with the given segment.
   *
   * @param first owned by the scan from now on, unless this throws
   */
  Scan(Params params, OpenSegment first, SegmentOpener segmentOpener, Runnable onClose) {
    this.params = params;
    this.segment = first;
    this.rows = cursor(params, first);
    this.segmentOpener = segmentOpener;
    this.onClose = onClose;
    this.remainingRows = params.rowsMax();
  }

  /** Whether the last page was read. */
  public boolean isFinished() {
    return isFinished;
  }

  /**
   * Reads the next page and verifies the checksum of every record.
   *
   * @return a refusal ends the scan on this node: {@code CORRUPT}; {@code NOT_READY}; {@code
   *     NOT_LEADER} if the next rows are on another node; {@code STALE} if the rows have become too
   *     stale. The client can continue with the token of the last page
   */
  public Outcome<ScanPage<EncodedRow>> next() {
    try {
      Optional<Refusal> refusal = checkFreshness().or(this::openNextSegment);
      // A refusal ends the scan only if the client knows the present position. Otherwise, as after
      // segments without rows, an empty page reports the new position first, so that the client
      // does not start at the old one again.
      isFinished = refusal.isPresent() && isPositionReported;
      return isFinished ? Outcome.refused(refusal.orElseThrow()) : Outcome.done(readPage());
    } catch (FormatException e) {
      isFinished = true;
      return Outcome.refused(corrupt());
    } catch (RefusedException e) {
      isFinished = true;
      return Outcome.refused(e.refusal());
    } catch (StoreException exception) {
      isFinished = true;
      return Outcome.refused(refusal(exception));
    }
  }

  /**
   * Refuses to continue a segment whose rows have become too stale. The first page is not checked,
   * because the segment was opened only a moment ago.
   */
  private Optional<Refusal> checkFreshness() {
    return isPositionReported && segment.freshUntil().filter(TimeLimit::isExpired).isPresent()
        ? Optional.of(tooStale())
        : Optional.empty();
  }

  /** The client continues in a new stream, which confirms leadership again if necessary. */
  public static Refusal tooStale() {
    return Refusal.later(
        RefusalCode.STALE,
        "the next rows on this replica are staler than requested by now; continue with the last"
            + " page's token",
        Duration.ZERO);
  }

  /** Opens the next segment that has rows; refused if it can't be read on this node. */
  private Optional<Refusal> openNextSegment() {
    while (!rows.hasKey() && segment.segment().next().isPresent()) {
      Outcome<OpenSegment> next = segmentOpener.open(segment.segment().next().get());
      if (next instanceof Outcome.Refused<OpenSegment> refused) {
        return Optional.of(refused.refusal());
      }
      segment.snapshot().close();
      segment = ((Outcome.Done<OpenSegment>) next).value();
      ofEarlierSegments = ofEarlierSegments.plus(rows.passed());
      rows = cursor(params, segment);
      isPositionReported = false;
    }
    return Optional.empty();
  }

  private ScanPage<EncodedRow> readPage() throws FormatException, RefusedException {
    List<EncodedRow> page = new ArrayList<>();
    long bytes = 0;
    int examinedRows = 0;
    ScanHeader header = segment.header();
    while (rows.hasKey()
        && page.size() < params.pageLimits().pageRowsMax()
        && examinedRows < params.pageLimits().examinedRowsMax()
        && remainingRows > 0) {
      Optional<EncodedRow> encoded = encode(rows.row());
      if (encoded.isPresent()) {
        bytes += encoded.get().sizeBytes();
        if (!page.isEmpty() && bytes > params.pageLimits().pageBytesMax()) {
          break;
        }
        page.add(encoded.get());
        remainingRows--;
        header = withSeen(header, encoded.get());
      } else if (header.seen().isPresent() && params.contains(rows.newest().key())) {
        // The row is in the scan's range but is not returned, so the session has seen this row's
        // absence. The header must name the version explicitly. The frontier of its origin may not
        // cover it, because a deletion that came by a copy or a relay can be later than that
        // frontier.
        header = header.withSeen(rows.newest().row().version());
      }
      examinedRows++;
      rows.advance();
    }
    for (Version deletion : ofEarlierSegments.plus(rows.passed()).versions()) {
      header = header.withSeen(deletion);
    }
    isPositionReported = true;
    // The token continues after the last examined key, or at the next segment if this one has no
    // more keys. There is none at the end of the last segment.
    Optional<ResumeToken> token =
        rows.hasKey()
            ? rows.last().map(key -> token(after(key)))
            : segment.segment().next().map(first -> token(new ResumeToken.AtSlot(first)));
    // One part of a merged scan returns a single page; the merge asks again for more.
    isFinished = token.isEmpty() || remainingRows == 0 || params.part().isPresent();
    return new ScanPage<>(header, page, token.map(ResumeToken::encode).orElse(Bytes.EMPTY));
  }

  private static ScanHeader withSeen(ScanHeader header, EncodedRow row) {
    ScanHeader result = header.withSeen(row.version());
    for (EncodedSibling sibling : row.siblings()) {
      result = result.withSeen(sibling.version());
    }
    return result;
  }

  private ResumeToken.Position after(StoredKey key) {
    return params.order().isPresent()
        ? new ResumeToken.AfterKey(params.direction(), key.tuple())
        : new ResumeToken.AfterRow(key);
  }

  private ResumeToken token(ResumeToken.Position position) {
    return new ResumeToken(params.tableId(), params.range(), position, params.moment());
  }

  private static RowCursor cursor(Params params, OpenSegment open) {

    var source = new RowCursor.Source(open.snapshot(), open.history(), open.storedAt());
    RowCursor.Filter filter = key -> params.contains(key) && !params.isSkipped().test(key);
    return open.selection()
        .keys()
        .map(keys -> new RowCursor(source, keys, filter))
        .orElseGet(() -> new RowCursor(source, open.segment().keys(), params.direction(), filter));
  }

  /** Empty if the row is missing, deleted, erased or not selected. */
  private Optional<EncodedRow> encode(@Nullable KeyedRow row)
      throws FormatException, RefusedException {
    if (row == null || !segment.selection().test().accepts(row)) {
      return Optional.empty();
    }
    return params.isHomed()
        ? encode(row.key(), RecordCodec.decode(row.key(), row.row().record()))
        : encode(row.key(), SiblingCodec.decode(row.key(), row.row().record()));
  }

  /**
   * Encodes a multi-master row; empty if none of its versions has a readable document. A row of the
   * policy {@code merge} has elements, which are merged into one document. Otherwise a single
   * version is the row's document, and several concurrent versions are listed as siblings beside an
   * empty one.
   */
  private Optional<EncodedRow> encode(StoredKey key, SiblingSet set)
      throws FormatException, RefusedException {
    Optional<ContextToken> context = Optional.of(ContextTokenCodec.encode(key, set.context()));
    if (Elements.isIn(set)) {
      Bytes merged = DocumentCodec.encode(Elements.of(set).toDocument());
      return Optional.of(
          new EncodedRow(key.tuple(), merged, set.newest().version(), List.of(), context));
    }
    List<EncodedSibling> versions = new ArrayList<>();
    for (RowVersion version : set.versions().values()) {
      versions.add(new EncodedSibling(version.version(), params.sealer().open(key, version)));
    }
    if (versions.stream().allMatch(version -> version.document().isEmpty())) {
      return Optional.empty();
    }
    return Optional.of(
        new EncodedRow(
            key.tuple(),
            set.isSingle() ? versions.get(0).document().orElseThrow() : Bytes.EMPTY,
            set.newest().version(),
            set.isSingle() ? List.of() : versions,
            context));
  }

  /**
   * Encodes a row with a home; empty if it is deleted or erased. The stored key of a chunk of a
   * large value begins with a mark, which readers don't get.
   */
  private Optional<EncodedRow> encode(StoredKey key, RowVersion version)
      throws FormatException, RefusedException {
    return params
        .sealer()
        .open(key, version)
        .map(document ->
            new EncodedRow(KeyTuple.withoutMark(key.tuple()), document, version.version()));
  }

  /** Converts a failed read of the store to a refusal that lets the client try another replica. */
  public static Refusal refusal(StoreException exception) {
    return switch (exception.problem()) {
      case DAMAGED, MISMATCH, NEWER_FORMAT, IO -> corrupt();
      case SETTING, CLOSED, INSTALLING, BUSY ->
          Refusal.later(
              RefusalCode.NOT_READY, "this replica's store is " + exception.problem(), RETRY_AFTER);
    };
  }

  /** The refusal for records that fail their checksum or can't be decoded. */
  public static Refusal corrupt() {
    return Refusal.of(
        RefusalCode.CORRUPT, "records of this replica are corrupt; continue at another replica");
  }

  /** The flushed memtables that this scan's snapshot still keeps in memory. Thread-safe. */
  List<Memtable> flushedMemtables() {
    return segment.snapshot().flushedMemtables();
  }

  /** Closes the snapshot. Idempotent. */
  @Override
  public void close() {
    if (!isClosed) {
      isClosed = true;
      try {
        segment.snapshot().close();
      } finally {
        onClose.run();
      }
    }
  }
}
