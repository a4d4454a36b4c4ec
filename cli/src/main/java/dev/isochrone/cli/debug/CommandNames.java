package dev.isochrone.cli.debug;

import dev.isochrone.zone.partition.Command;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The printed names of log commands: those of docs/formats.md in lower case. */
final class CommandNames implements Command.Cases<String> {
  private static final CommandNames INSTANCE = new CommandNames();

  private CommandNames() {}

  /** Counts commands by name. */
  static SortedMap<String, Integer> count(List<Command> commands) {
    SortedMap<String, Integer> counts = new TreeMap<>();
    commands.forEach(command -> counts.merge(command.fold(INSTANCE), 1, Integer::sum));
    return counts;
  }

  /**
   * Formats the counts, such as {@code remote, write 12}. An entry without commands only advances
   * the closed timestamp and is printed as {@code close}.
   */
  static String format(SortedMap<String, Integer> counts) {
    return counts.isEmpty()
        ? "close"
        : counts.entrySet().stream()
            .map(kind -> kind.getKey() + (kind.getValue() == 1 ? "" : " " + kind.getValue()))
            .collect(Collectors.joining(", "));
  }

  @Override
  public String write(Command.Write write) {
    return "write";
  }

  @Override
  public String remote(Command.Remote remote) {
    return "remote";
  }

  @Override
  public String peerAcked(Command.PeerAcked acked) {
    return "peer_acked";
  }

  @Override
  public String rule(Command.Rule rule) {
    return "rule";
  }

  @Override
  public String init(Command.Init init) {
    return "init";
  }

  @Override
  public String pause(Command.Pause pause) {
    return "pause";
  }

  @Override
  public String changesLost(Command.ChangesLost lost) {
    return "changes_lost";
  }

  @Override
  public String acceptLoss(Command.AcceptLoss accepted) {
    return "accept_loss";
  }

  @Override
  public String peerBehind(Command.PeerBehind behind) {
    return "peer_behind";
  }

  @Override
  public String beginCopy(Command.BeginCopy begin) {
    return "begin_copy";
  }

  @Override
  public String copy(Command.Copy copy) {
    return "copy";
  }

  @Override
  public String remove(Command.Remove remove) {
    return "remove";
  }

  @Override
  public String depart(Command.Depart depart) {
    return "depart";
  }

  @Override
  public String relay(Command.Relay relay) {
    return "relay";
  }

  @Override
  public String resend(Command.Resend resend) {
    return "resend";
  }

  @Override
  public String keepUndecided(Command.KeepUndecided keep) {
    return "keep_undecided";
  }

  @Override
  public String handOver(Command.HandOver handOver) {
    return "hand_over";
  }

  @Override
  public String freeze(Command.FreezeHomes freeze) {
    return "freeze";
  }

  @Override
  public String settle(Command.Settle settle) {
    return "settle";
  }

  @Override
  public String split(Command.Split split) {
    return "split";
  }

  @Override
  public String rolledBack(Command.RolledBack rolledBack) {
    return "rolled_back";
  }

  @Override
  public String started(Command.Started started) {
    return "started";
  }

  @Override
  public String unverified(Command.Unverified unverified) {
    return "unverified";
  }

  @Override
  public String restore(Command.Restore restore) {
    return "restore";
  }

  @Override
  public String endRestore(Command.EndRestore end) {
    return "end_restore";
  }
}
