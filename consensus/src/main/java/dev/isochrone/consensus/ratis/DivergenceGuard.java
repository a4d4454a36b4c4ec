package dev.isochrone.consensus.ratis;

import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.LogPosition;
import java.nio.file.Path;
import java.util.Map;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.statemachine.StateMachine;

/**
 * Permanently stops a member that has applied entries which its leader lacks. This happens to a
 * member that returns after an operator, recovering from damaged logs, has let the others elect a
 * leader without it ({@link CutNote#without}). Ratis would let it keep its state, and reject the
 * leader's entries forever.
 *
 * <p>The guard compares the member's last applied entry with the previous entry that each append
 * request names. Until a leader reaches the member, its votes do no harm: the entries that replaced
 * its own have a later term, so Raft's rules prefer them. Thread-safe.
 */
final class DivergenceGuard extends RequestGuard {
  private final Map<RaftGroupId, StateMachine> machines;
  private final Path groupsDirectory;

  DivergenceGuard(Map<RaftGroupId, StateMachine> machines, Path groupsDirectory) {
    this.machines = machines;
    this.groupsDirectory = groupsDirectory;
  }

  /** Whether no log can have both entries. Within a log, terms never fall. */
  private static boolean areInConflict(LogPosition a, LogPosition b) {
    return (a.term() < b.term() && a.index() >= b.index())
        || (a.term() > b.term() && a.index() <= b.index());
  }

  @Override
  AppendEntriesRequestProto onAppend(AppendEntriesRequestProto append) {
    check(append);
    return append;
  }

  private void check(AppendEntriesRequestProto append) {
    RaftGroupId group = RaftGroupId.valueOf(append.getServerRequest().getRaftGroupId().getId());
    if (!append.hasPreviousLog()
        || !(machines.get(group) instanceof RatisStateMachine<?> machine)) {
      return;
    }
    LogPosition previous =
        new LogPosition(append.getPreviousLog().getTerm(), append.getPreviousLog().getIndex());
    if (machine
        .appliedBefore(append.getLeaderTerm())
        .filter(applied -> areInConflict(applied, previous))
        .isPresent()) {
      machine.fail(new GroupFiles(groupsDirectory, new GroupId(group.getUuid())).noteDiverged());
    }
  }
}
