package dev.isochrone.zone.replicas.grpc;

import dev.isochrone.api.internal.v1.CurrentTermAnswer;
import dev.isochrone.api.internal.v1.CurrentTermRequest;
import dev.isochrone.api.internal.v1.MembersAnswer;
import dev.isochrone.api.internal.v1.MembersRequest;
import dev.isochrone.api.internal.v1.TermsGrpc;
import dev.isochrone.consensus.Confirmation;
import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.wire.grpc.GrpcRefusals;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * The gRPC service {@code isochrone.internal.v1.Terms}: reports this node's current term to other
 * members of a Raft group. A leader asks after a read has arrived. If a majority still reports the
 * leader's own term, no later leader existed at that moment.
 *
 * <p>{@code currentTerm} is one long-lived stream for each asking node and partition. Its first
 * query names the replica, and the first answer says which node and group this is. {@code members}
 * returns the members of a group, which only its leader knows.
 */
public final class TermsService extends TermsGrpc.TermsImplBase implements AutoCloseable {
  private static final Refusal CLOSED =
      Refusal.of(RefusalCode.NOT_READY, "this node has closed its replica");

  private final GroupMembers members;
  private final Set<TermQueries> open = ConcurrentHashMap.newKeySet();
  private final LongAdder answers = new LongAdder();
  private volatile boolean isClosed;

  public TermsService(GroupMembers members) {
    this.members = members;
  }

  @Override
  public StreamObserver<CurrentTermRequest> currentTerm(
      StreamObserver<CurrentTermAnswer> observer) {
    // Without a handler, gRPC throws if an answer is sent after the asker has cancelled.
    ((ServerCallStreamObserver<CurrentTermAnswer>) observer).setOnCancelHandler(() -> {});
    TermQueries queries = new TermQueries(observer);
    open.add(queries);
    // A concurrent close() may have gone through the open streams before this one was added.
    if (isClosed) {
      queries.onCompleted();
    }
    return queries;
  }

  /** How often it has told its term. */
  public long answers() {
    return answers.sum();
  }

  /** Ends all streams. A server that closes would wait for them. */
  @Override
  public void close() {
    isClosed = true;
    open.forEach(TermQueries::onCompleted);
  }

  @Override
  public void members(MembersRequest request, StreamObserver<MembersAnswer> observer) {
    Outcome<PartitionReplica> found = members.findReplica(request.getSubject());
    if (found instanceof Outcome.Refused<PartitionReplica> refused) {
      observer.onError(GrpcRefusals.toStatus(refused.refusal(), /* requestId= */ ""));
    } else if (found instanceof Outcome.Done<PartitionReplica> replica) {
      var _ =
          confirmed(replica.value().group())
              .thenAccept(confirmed -> {
                observer.onNext(
                    MembersAnswer.newBuilder()
                        .addAllMember(confirmed.stream().map(MemberId::name).toList())
                        .build());
                observer.onCompleted();
              });
    }
  }

  /**
   * Returns the members of a group, if this node leads it, a majority confirms that after this
   * call, and the last change of members is committed. Otherwise the set is empty.
   */
  public static CompletableFuture<Set<MemberId>> confirmed(Group<?> group) {
    Set<MemberId> members = group.settledMembers().orElse(Set.of());
    return group
        .confirmLeadership()
        .thenApply(
            confirmation -> confirmation == Confirmation.CONFIRMED ? members : Set.<MemberId>of());
  }

  /** The queries of one stream. They arrive on the connection's event loop; any thread ends it. */
  private final class TermQueries implements StreamObserver<CurrentTermRequest> {
    private final StreamObserver<CurrentTermAnswer> asker;
    private @Nullable PartitionReplica replica;
    private int partition;

    TermQueries(StreamObserver<CurrentTermAnswer> observer) {
      this.asker = observer;
    }

    @Override
    public synchronized void onNext(CurrentTermRequest query) {
      if (!open.contains(this)) {
        return;
      }
      CurrentTermAnswer.Builder answer =
          CurrentTermAnswer.newBuilder().setNumber(query.getNumber());
      if (replica == null) {
        Outcome<PartitionReplica> found = members.findReplica(query.getSubject());
        if (found instanceof Outcome.Refused<PartitionReplica> refused) {
          refuse(refused.refusal());
          return;
        }
        replica = ((Outcome.Done<PartitionReplica>) found).value();
        partition = query.getSubject().getPartition();
        answer.setNode(members.self().name()).setGroupId(GroupMembers.bytes(replica.groupId()));
      }
      if (members.replicas().find(partition).filter(replica::equals).isEmpty()) {
        // The replica was closed. Its last term could confirm a leader that has been replaced
        // since.
        refuse(CLOSED);
        return;
      }
      answers.increment();
      asker.onNext(answer.setTerm(replica.term()).build());
    }

    private void refuse(Refusal refusal) {
      open.remove(this);
      asker.onError(GrpcRefusals.toStatus(refusal, /* requestId= */ ""));
    }

    @Override
    public void onError(Throwable exception) {
      open.remove(this);
    }

    @Override
    public synchronized void onCompleted() {
      if (open.remove(this)) {
        asker.onCompleted();
      }
    }
  }
}
