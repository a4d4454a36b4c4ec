package dev.isochrone.consensus.ratis;

import dev.isochrone.consensus.MemberId;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * Lets a new member vote as soon as its log names it as a member.
 *
 * <p>A leader of Ratis 3.3.1 marks its requests to a joining member as "initializing", and the
 * member begins to vote only with a later request without that mark. If the leader died in between,
 * the others could need the vote of the new member and never get it. So this guard removes the mark
 * from the request that brings the admitting entry. Thread-safe.
 */
final class JoiningGuard extends RequestGuard {
  private final ByteString self;

  JoiningGuard(MemberId self) {
    this.self = ByteString.copyFromUtf8(self.name());
  }

  @Override
  AppendEntriesRequestProto onAppend(AppendEntriesRequestProto append) {
    return append.getInitializing() && namesThisMember(append)
        ? append.toBuilder().setInitializing(false).build()
        : append;
  }

  private boolean namesThisMember(AppendEntriesRequestProto append) {
    return append.getEntriesList().stream()
        // The entry that admits this member is not committed yet. A committed entry that names it
        // is from a former membership.
        .filter(entry -> entry.getIndex() > append.getLeaderCommit())
        .flatMap(entry -> entry.getConfigurationEntry().getPeersList().stream())
        .anyMatch(peer -> peer.getId().equals(self));
  }
}
