package dev.isochrone.zone.replicas.grpc;

import com.google.protobuf.UnsafeByteOperations;
import dev.isochrone.api.internal.v1.CurrentTermRequest;
import dev.isochrone.api.internal.v1.HistoryCopiesGrpc;
import dev.isochrone.api.internal.v1.HistoryPageAnswer;
import dev.isochrone.api.internal.v1.HistoryPageRequest;
import dev.isochrone.api.internal.v1.HistoryStatus;
import dev.isochrone.api.internal.v1.HistoryStatusRequest;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.server.Threads;
import dev.isochrone.wire.grpc.GrpcRefusals;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.store.history.HistoryFetch;
import dev.isochrone.zone.store.history.HistoryLog;
import dev.isochrone.zone.store.history.HistoryPage;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;

/**
 * {@code isochrone.internal.v1.HistoryCopies}: gives a replica's history to another replica that
 * lacks it. That happens when a replica has got rows without their old versions, for example by
 * installing another replica's whole store. The caller asks several nodes for their status, chooses
 * one, and reads its history page by page. One thread reads the pages of all callers.
 */
public final class HistoryCopiesService extends HistoryCopiesGrpc.HistoryCopiesImplBase {
  private final GroupMembers members;
  private final HistoryFetch fetch;

  /** Its queue is short, because each node waits for one page at a time. */
  private final ScheduledExecutorService thread;

  public HistoryCopiesService(GroupMembers members, HistoryFetch fetch) {
    this.members = members;
    this.fetch = fetch;
    this.thread = Threads.scheduler("history-pages-" + members.self());
  }

  @Override
  public void getStatus(HistoryStatusRequest request, StreamObserver<HistoryStatus> observer) {
    find(request.getSubject(), observer)
        .map(fetch::status)
        .ifPresent(status -> {
          observer.onNext(
              HistoryStatus.newBuilder()
                  .setApplied(status.applied().packed())
                  .setHasGap(status.hasGap())
                  .setBytes(status.bytes())
                  .setIsNodeCopying(status.isNodeCopying())
                  .build());
          observer.onCompleted();
        });
  }

  @Override
  public void readPage(HistoryPageRequest request, StreamObserver<HistoryPageAnswer> observer) {
    HistoryPage.Start start = new HistoryPage.Start(request.getSegment(), request.getOffset());
    find(request.getSubject(), observer)
        .ifPresent(log -> Threads.runUnlessStopped(thread, () -> read(log, start, observer)));
  }

  private static void read(
      HistoryLog log, HistoryPage.Start start, StreamObserver<HistoryPageAnswer> observer) {
    try {
      Bytes page = HistoryPage.read(log, start).encode();
      observer.onNext(
          HistoryPageAnswer.newBuilder()
              .setPage(UnsafeByteOperations.unsafeWrap(page.shared()))
              .build());
      observer.onCompleted();
    } catch (IOException e) {
      observer.onError(Status.ABORTED.withDescription(e.toString()).asRuntimeException());
    }
  }

  /** The addressed history; empty after the call was refused. */
  private Optional<HistoryLog> find(
      CurrentTermRequest.Subject subject, StreamObserver<?> observer) {
    Outcome<PartitionReplica> found = members.findReplica(subject);
    if (found instanceof Outcome.Refused<PartitionReplica> refused) {
      observer.onError(GrpcRefusals.toStatus(refused.refusal(), /* requestId= */ ""));
    }
    return found.toOptional().map(replica -> replica.store().historyLog());
  }

  /**
   * Takes no further calls. It does not interrupt a running read, because the read of a first page
   * syncs the history to the disk. An interrupt would fail that sync, and the history would count
   * as damaged. That would raise its floors, so that the replica serves less of the past.
   */
  public void close() {
    thread.shutdown(); // An interrupt would fail a sync, and so raise floors.
  }
}
