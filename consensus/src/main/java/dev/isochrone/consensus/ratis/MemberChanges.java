package dev.isochrone.consensus.ratis;

import dev.isochrone.consensus.Member;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.leadership.Membership;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/** Reads and changes the members of a Ratis group. Thread-safe. */
final class MemberChanges {
  private final RaftServer server;
  private final RaftGroupId group;
  private final Supplier<RaftServer.Division> division;
  private final Executor executor;
  private volatile @Nullable Newest newest;

  /**
   * The last configuration that was converted from Ratis' form. It is cached because each round
   * that confirms the leadership needs the members.
   */
  private record Newest(RaftConfiguration configuration, Membership members) {}

  /**
   * @param executor may be blocked while Ratis holds the lock of the group
   */
  MemberChanges(
      RaftServer server,
      RaftGroupId group,
      Supplier<RaftServer.Division> division,
      Executor executor) {
    this.server = server;
    this.group = group;
    this.division = division;
    this.executor = executor;
  }

  /** The members that this member's log names last, committed or not. */
  @SuppressWarnings("ReferenceEquality") // Ratis replaces the object at each change.
  Membership newest() {
    RaftConfiguration configuration = division.get().getRaftConf();
    Newest cached = newest;
    if (cached == null || cached.configuration() != configuration) {
      cached =
          new Newest(
              configuration,
              new Membership(
                  ids(configuration.getCurrentPeers()), ids(configuration.getPreviousPeers())));
      newest = cached;
    }
    return cached.members();
  }

  /**
   * The members, if their last change is committed; empty while they change. During a change,
   * Ratis' configuration has both the former set of members ("previous peers") and the new one.
   */
  Optional<Set<MemberId>> settled() {
    RaftServer.Division current = division.get();
    RaftConfiguration configuration = current.getRaftConf();
    boolean isSettled =
        configuration.getPreviousPeers().isEmpty()
            && configuration.getLogEntryIndex() <= current.getRaftLog().getLastCommittedIndex();
    return isSettled ? Optional.of(ids(configuration.getCurrentPeers())) : Optional.empty();
  }

  /**
   * Makes the next {@link #step} towards these members, unless another change is under way.
   * Completes with the reason if that fails.
   */
  CompletableFuture<Optional<String>> change(List<Member> target, ClientId client, long callId) {
    List<RaftPeer> current = List.copyOf(division.get().getRaftConf().getCurrentPeers());
    List<RaftPeer> next =
        step(current, target.stream().map(RatisNode::peer).toList(), server.getId());
    if (next.stream().noneMatch(peer -> peer.getId().equals(server.getId()))) {
      return CompletableFuture.completedFuture(
          Optional.of("the leader must first transfer its leadership"));
    }
    SetConfigurationRequest request =
        new SetConfigurationRequest(
            client,
            server.getId(),
            group,
            callId,
            SetConfigurationRequest.Arguments.newBuilder()
                .setServersInCurrentConf(current)
                .setServersInNewConf(next)
                .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                .build());
    return submitOnOtherThread(request);
  }

  /**
   * Submits the request and reports its outcome on the executor. Ratis blocks the calling thread
   * until the group's lock is free, and completes the future while it holds that lock.
   */
  private CompletableFuture<Optional<String>> submitOnOtherThread(SetConfigurationRequest request) {
    CompletableFuture<Optional<String>> outcome = new CompletableFuture<>();
    try {
      executor.execute(() -> {
        try {
          var _ =
              server
                  .setConfigurationAsync(request)
                  .whenComplete((reply, error) ->
                      outcome.completeAsync(() -> problem(reply, error), executor));
        } catch (IOException | RuntimeException e) {
          outcome.complete(Optional.of(e.toString()));
        }
      });
    } catch (RejectedExecutionException e) {
      outcome.complete(Optional.of("closed"));
    }
    return outcome;
  }

  /**
   * The members after the next step, in which one member joins or one leaves. A member joins first,
   * unless the group is already larger than its target. So a replacement goes from three members to
   * four, and back to three. This member leaves last.
   *
   * <p>Two steps at once would not be safe. While members change, Ratis 3.3.1 needs a majority of
   * both the old and the new set, but a newly elected leader at once counts only the new set. That
   * is harmless if the sets differ in one member, because their majorities then always overlap.
   */
  static List<RaftPeer> step(List<RaftPeer> current, List<RaftPeer> target, RaftPeerId self) {
    List<RaftPeer> joining = without(target, current);
    List<RaftPeer> leaving = without(current, target);
    List<RaftPeer> next = new ArrayList<>(current);
    if (!joining.isEmpty() && current.size() <= target.size()) {
      next.add(joining.get(0));
    } else if (!leaving.isEmpty()) {
      next.remove(
          leaving.stream()
              .filter(peer -> !peer.getId().equals(self))
              .findFirst()
              .orElse(leaving.get(0)));
    }
    return next;
  }

  private static List<RaftPeer> without(List<RaftPeer> peers, List<RaftPeer> excluded) {
    Set<MemberId> ids = ids(excluded);
    return peers.stream()
        .filter(peer -> !ids.contains(new MemberId(peer.getId().toString())))
        .toList();
  }

  private static Optional<String> problem(
      @Nullable RaftClientReply reply, @Nullable Throwable error) {
    Throwable cause = reply == null ? error : reply.getException();
    return Optional.ofNullable(cause).map(Throwable::toString);
  }

  private static Set<MemberId> ids(Collection<RaftPeer> peers) {
    return peers.stream()
        .map(peer -> new MemberId(peer.getId().toString()))
        .collect(Collectors.toUnmodifiableSet());
  }
}
