package dev.isochrone.zone.read;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.AnswerHeader;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.ReadRequest;
import dev.isochrone.model.request.VersionPage;
import dev.isochrone.model.request.VersionsRequest;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.zone.partition.DroppedTable;
import dev.isochrone.zone.partition.OwnSlots;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.routing.Answers;
import dev.isochrone.zone.routing.LocalReplicas;
import dev.isochrone.zone.routing.LocatedRow;
import dev.isochrone.zone.routing.Moments;
import dev.isochrone.zone.routing.ReplicaStaleness;
import dev.isochrone.zone.routing.RowSealer;
import dev.isochrone.zone.store.record.StoredRow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the past of single rows from this node's replicas. History is on the disk, so the reads run
 * on an executor. Thread-safe; never blocks. No future that it returns completes exceptionally.
 *
 * @param executor may reject tasks
 */
record PastReads(
    LocalReplicas replicas,
    ReplicaStaleness staleness,
    Moments moments,
    RowSealer sealer,
    Answers answers,
    Executor executor) {
  private static final Logger LOG = LoggerFactory.getLogger(PastReads.class);
  private static final int PAGE_VERSIONS_MAX = 32;
  private static final int PAGE_BYTES_MAX = 2 << 20;
  private static final Duration RETRY_AFTER = Duration.ofMillis(100);
  private static final Refusal BUSY =
      Refusal.later(
          RefusalCode.OVERLOADED,
          "too many reads of the past wait on this node, or it is stopping; retry later",
          RETRY_AFTER);
  private static final Refusal UNREADABLE =
      Refusal.later(
          RefusalCode.NOT_READY, "this replica can't read its history; ask another", RETRY_AFTER);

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
        .thenCompose(
            waited -> {
              Optional<Refusal> refusal = span.get().check(moment);
              return refusal.isPresent()
                  ? CompletableFuture.completedFuture(Outcome.refused(refusal.get()))
                  : onDisk(() -> read(row, request, replica, moment));
            });
  }

  private ReadAnswer read(
      LocatedRow row, ReadRequest request, PartitionReplica replica, HlcTimestamp moment)
      throws FormatException, RefusedException {
    StoredKey key = row.place().key();
    require(
        DroppedTable.check(replica.metadata(), row.table().id())
            .or(() -> OwnSlots.checkCopied(replica, key)));
    Optional<StoredRow> then =
        replica.store().history().asOf(key, replica.store().newest(key), moment).orThrow();
    require(OwnSlots.check(replica.metadata(), key));
    AnswerHeader header =
        answers.header(
            row, request.header(), then.map(StoredRow::version), Optional.of(moments.age(moment)));
    Optional<Document> document =
        then.isEmpty()
            ? Optional.empty()
            : sealer.document(key, RecordCodec.decode(key, then.get().record()));
    return new ReadAnswer(header, document).asOf(moment);
  }

  /**
   * Lists versions of a row.
   *
   * @param header of a strong read that this node has just served
   */
  CompletableFuture<Outcome<VersionPage>> list(
      LocatedRow row, VersionsRequest request, AnswerHeader header) {
    return onDisk(() -> page(row, request, header));
  }

  private VersionPage page(LocatedRow row, VersionsRequest request, AnswerHeader header)
      throws FormatException, RefusedException {
    PartitionReplica replica =
        replicas.findReadable(row.partition().id()).orElseThrow(UNREADABLE::asException);
    StoredKey key = row.place().key();
    int limit =
        request.limit() == 0 ? PAGE_VERSIONS_MAX : Math.min(request.limit(), PAGE_VERSIONS_MAX);
    List<StoredRow> found =
        sealer.isErased(key)
            ? List.of()
            : replica.store().history().versions(key, request.before(), limit + 1).orThrow();
    require(OwnSlots.check(replica.metadata(), key));
    HlcTimestamp floor = moments.floor(row.table(), replica);
    List<VersionPage.Entry> entries = new ArrayList<>();
    Optional<Version> last = request.before();
    HlcTimestamp replacedAt = last.map(it -> it.stamp().at()).orElse(HlcTimestamp.MAX);
    long bytes = 0;
    for (StoredRow stored : found) {
      if (!replacedAt.isAfter(floor)) {
        break;
      } else if (entries.size() == limit || bytes >= PAGE_BYTES_MAX) {
        return new VersionPage(header, entries, last, floor);
      }
      RowVersion version = RecordCodec.decode(key, stored.record());
      entries.add(
          new VersionPage.Entry(version.version(), version.time(), sealer.document(key, version)));
      last = Optional.of(version.version());
      replacedAt = version.time();
      bytes += stored.record().length();
    }
    return new VersionPage(header, entries, Optional.empty(), floor);
  }

  private static void require(Optional<Refusal> refusal) throws RefusedException {
    if (refusal.isPresent()) {
      throw refusal.get().asException();
    }
  }

  private interface DiskRead<T> {
    T run() throws FormatException, RefusedException;
  }

  private <T> CompletableFuture<Outcome<T>> onDisk(DiskRead<T> read) {
    try {
      return CompletableFuture.supplyAsync(() -> run(read), executor);
    } catch (RejectedExecutionException e) {
      return CompletableFuture.completedFuture(Outcome.refused(BUSY));
    }
  }

  private static <T> Outcome<T> run(DiskRead<T> read) {
    try {
      return Outcome.done(read.run());
    } catch (RefusedException e) {
      return Outcome.refused(e.refusal());
    } catch (FormatException e) {
      return Outcome.refused(LocalRowReader.CORRUPT);
    } catch (RuntimeException e) {
      LOG.warn("a read of the past failed", e);
      return Outcome.refused(UNREADABLE);
    }
  }
}
