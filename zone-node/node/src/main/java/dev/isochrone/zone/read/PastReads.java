package dev.isochrone.zone.read;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Checks;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.AnswerHeader;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.ReadRequest;
import dev.isochrone.model.request.ReadTime;
import dev.isochrone.model.request.VersionPage;
import dev.isochrone.model.request.VersionsRequest;
import dev.isochrone.model.request.Visibility;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.zone.partition.DroppedTable;
import dev.isochrone.zone.partition.OwnSlots;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.routing.Answers;
import dev.isochrone.zone.routing.LocalReplicas;
import dev.isochrone.zone.routing.LocatedRow;
import dev.isochrone.zone.routing.Moments;
import dev.isochrone.zone.routing.RowSealer;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Reads the past of single rows from this node's replicas. History is on the disk, so the reads run
 * on an executor. Thread-safe; never blocks. No future that it returns completes exceptionally.
 *
 * @param moments tells the span of moments that a replica can serve, from its floor to its safe
 *     time
 * @param sealer decrypts the rows of subjects
 */
record PastReads(
    LocalReplicas replicas,
    Moments moments,
    RowSealer sealer,
    Answers answers,
    HistoryThreads threads) {

  private static final int PAGE_VERSIONS_MAX = 32;
  private static final int PAGE_BYTES_MAX = 2 << 20;

  /** Reads a row as of the level's moment, or of the replica's snapshot. May wait briefly. */
  CompletableFuture<Outcome<ReadAnswer>> read(
      LocatedRow row, ReadRequest request, PartitionReplica replica) {
    Supplier<Moments.Span> span =
        () ->
            moments.span(
                new Moments.Rows(row.directory(), row.table(), List.of(row.home())), replica);
    HlcTimestamp moment =
        request.levelFor(row.table()).moment().orElseGet(() -> moments.snapshot(span.get()));
    return moments
        .await(moment, replica, span)
        .thenCompose(waited -> {
          Optional<Refusal> refusal = span.get().check(moment);
          return refusal.isPresent()
              ? CompletableFuture.completedFuture(Outcome.refused(refusal.get()))
              : threads.run(() -> read(row, request, replica, moment));
        });
  }

  private ReadAnswer read(
      LocatedRow row, ReadRequest request, PartitionReplica replica, HlcTimestamp moment)
      throws FormatException, RefusedException {
    StoredKey key = row.place().key();
    // A split or merge can move the row's slot. So check before the read that the replica has
    // received the rows, and after the read that it has not given them away.
    Checks.require(
        DroppedTable.check(replica.metadata(), row.table().id())
            .or(() -> OwnSlots.checkCopied(replica, key)));
    // A patch is written over some time, but appears at once. A moment within that time must not
    // see a part of it.
    ReadTime at = new Visibility(row.table()).storedAt(moment);
    Optional<StoredRow> then =
        replica.store().history().asOf(key, replica.store().newest(key), at).orThrow();
    Checks.require(OwnSlots.check(replica.metadata(), key));
    AnswerHeader header =
        answers.header(
            row, request.header(), then.map(StoredRow::version), Optional.of(moments.age(moment)));
    return new LocalRowReader(sealer).decode(row.table(), key, then).toAnswer(header).asOf(moment);
  }

  /**
   * Lists versions of a row.
   *
   * @param header of a strong read that this node has just served
   */
  CompletableFuture<Outcome<VersionPage>> list(
      LocatedRow row, VersionsRequest request, AnswerHeader header) {
    return threads.run(() -> page(row, request, header));
  }

  /**
   * Reads one page of a row's versions, the newest first. It asks the history for one version more
   * than the limit, to learn whether another page follows. Such a page continues before {@code
   * last}, the last version that this one has passed, even if that version was hidden. A row whose
   * subject was erased has no versions.
   */
  private VersionPage page(LocatedRow row, VersionsRequest request, AnswerHeader header)
      throws FormatException, RefusedException {
    PartitionReplica replica =
        replicas
            .findReadable(row.partition().id())
            .orElseThrow(HistoryThreads.UNREADABLE::asException);
    StoredKey key = row.place().key();
    int limit =
        request.limit() == 0 ? PAGE_VERSIONS_MAX : Math.min(request.limit(), PAGE_VERSIONS_MAX);
    Visibility visibility = new Visibility(row.table());
    List<StoredRow> found =
        sealer.isErased(key)
            ? List.of()
            : replica.store().history().versions(key, request.before(), limit + 1).orThrow();
    // A split or merge may have given the row away during the read, which could then lack versions.
    Checks.require(OwnSlots.check(replica.metadata(), key));
    HlcTimestamp floor = moments.floor(row.table(), replica);
    List<VersionPage.Entry> entries = new ArrayList<>();
    Optional<Version> last = request.before();
    // Versions come newest first. The list ends at the first version that was replaced before the
    // floor, where history begins.
    HlcTimestamp replacedAt = last.map(it -> it.stamp().at()).orElse(HlcTimestamp.MAX);
    long bytes = 0;
    int passed = 0;
    for (StoredRow stored : found) {
      if (!replacedAt.isAfter(floor)) {
        break;
      } else if (passed++ == limit || bytes >= PAGE_BYTES_MAX) {
        return new VersionPage(header, entries, last, floor);
      }
      RowVersion version = RecordCodec.decode(key, stored.record());
      HlcTimestamp shownAt = visibility.shownAt(version.time(), stored.record());
      // `shownAt` is when readers first see the version. MAX marks a version of a patch that is not
      // published yet.
      if (!shownAt.equals(HlcTimestamp.MAX)) {
        entries.add(
            new VersionPage.Entry(version.version(), shownAt, sealer.document(key, version)));
      }
      last = Optional.of(version.version());
      replacedAt = version.time();
      bytes += stored.record().length();
    }
    return new VersionPage(header, entries, Optional.empty(), floor);
  }
}
