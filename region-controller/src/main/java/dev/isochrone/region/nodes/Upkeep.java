package dev.isochrone.region.nodes;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.region.directory.RegionDirectoryCommand;
import dev.isochrone.region.directory.RegionDirectoryState;
import dev.isochrone.region.nodes.LayoutCommand.RemoveNode;
import dev.isochrone.region.nodes.LayoutCommand.StartMove;
import dev.isochrone.server.directory.SlotChanges;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * What the controllers do by themselves so that each partition stays on enough nodes. In this
 * order, they replace nodes that have been silent for long, empty the nodes that an operator
 * drains, remove silent nodes whose server has a new disk, and spread the partitions evenly. If
 * more than a third of the nodes with partitions are silent, they do nothing.
 *
 * <p>Replicas change nodes by the <b>move</b> of a Raft log, with all partitions that share it. The
 * controllers take one step at a time, and none for another log while one moves. Pure.
 *
 * @param step the next change of the region directory; empty if none is due
 * @param notes for people: what is being done or would be done next, and why
 */
public record Upkeep(Optional<RegionDirectoryCommand> step, List<String> notes) {
  /** Without a sign of life for this long, a node is silent. It gives one every 25 s. */
  public static final Duration SILENT_AFTER = Duration.ofMinutes(1);

  /** Notes print shorter durations in seconds. */
  private static final Duration SECONDS_MAX = Duration.ofMinutes(2);

  /** Notes print shorter durations in minutes, and longer ones in hours. */
  private static final Duration MINUTES_MAX = Duration.ofHours(2);

  /**
   * What the controller that leads the region knows about its nodes.
   *
   * @param silence by node, for how long nobody has heard from it
   * @param watched for how long the controller has watched them
   */
  public record Presence(SortedMap<NodeId, Duration> silence, Duration watched) {
    /** The nodes that nobody has heard from for a while. */
    public Set<NodeId> silent() {
      return silence.entrySet().stream()
          .filter(node -> node.getValue().compareTo(SILENT_AFTER) >= 0)
          .map(Map.Entry::getKey)
          .collect(Collectors.toCollection(TreeSet::new));
    }
  }

  public Upkeep {
    notes = List.copyOf(notes);
  }

  /**
   * Plans the next step of a region.
   *
   * @param replaceAfter the silence after which a node is replaced; zero: never
   */
  public static Upkeep of(RegionDirectoryState state, Presence presence, Duration replaceAfter) {
    Optional<RegionEntry> region = state.entry();
    return region.isEmpty()
        ? new Upkeep(Optional.empty(), List.of())
        : new Planner(state, region.get(), presence, replaceAfter).plan();
  }

  private static final class Planner {
    private final RegionDirectoryState state;
    private final RegionEntry region;
    private final Presence presence;
    private final Duration replaceAfter;
    private final Set<NodeId> silent;

    /** The nodes that must get no replicas: the silent ones, and those that are being drained. */
    private final Set<NodeId> unavailable;

    private final List<String> notes = new ArrayList<>();
    private Optional<RegionDirectoryCommand> step = Optional.empty();

    Planner(
        RegionDirectoryState state, RegionEntry region, Presence presence, Duration replaceAfter) {
      this.state = state;
      this.region = region;
      this.presence = presence;
      this.replaceAfter = replaceAfter;
      this.silent = presence.silent();
      this.unavailable = new TreeSet<>(silent);
      this.unavailable.addAll(state.leaving());
    }

    Upkeep plan() {
      // A split or merge is recorded as a move too, but one that keeps the log on its nodes.
      region
          .moves()
          .forEach((log, move) ->
              notes.add(
                  partitions(log)
                      + (move.hosts().equals(move.to())
                          ? " take part in a split or merge"
                          : " move to " + names(new TreeSet<>(move.to())))));
      Set<NodeId> storing =
          region.nodes().keySet().stream()
              .filter(state::holdsReplicas)
              .collect(Collectors.toCollection(TreeSet::new));
      NavigableSet<NodeId> lost = new TreeSet<>(storing);
      lost.retainAll(silent);
      if (lost.size() * 3 > storing.size()) {
        notes.add(
            lost.size()
                + " of "
                + storing.size()
                + " nodes with partitions are silent ("
                + names(lost)
                + "). That looks like a failure of the network or a zone, so none is replaced"
                + " automatically");
        return new Upkeep(step, notes);
      }
      lost.forEach(this::replace);
      state.leaving().forEach(this::empty);
      // A silent node without replicas is removed only if its server has come back with another
      // disk, as a new node.
      region.nodes().keySet().stream()
          .filter(node -> silent.contains(node) && !storing.contains(node))
          .filter(this::hasLaterDisk)
          .forEach(node -> begin(new RemoveNode(node)));
      boolean isCalm = lost.isEmpty() && step.isEmpty() && region.moves().isEmpty();
      // Before it has watched for that long, a controller can't know which nodes are silent.
      if (isCalm && presence.watched().compareTo(SILENT_AFTER) >= 0) {
        LogSpreading.next(region, unavailable).ifPresent(this::begin);
      }
      return new Upkeep(step, notes);
    }

    /** Continues to take the logs from a node that an operator takes away. */
    private void empty(NodeId node) {
      if (NodeReplacement.plan(state, node, Optional.empty(), unavailable)
          instanceof Outcome.Done<List<StartMove>> moves) {
        beginFirst(moves.value());
      }
    }

    private void replace(NodeId node) {
      Duration silentFor = presence.silence().getOrDefault(node, Duration.ZERO);
      String since = node + " has been silent for " + text(silentFor);
      Outcome<List<StartMove>> plan =
          NodeReplacement.plan(state, node, Optional.empty(), unavailable);
      if (plan instanceof Outcome.Refused<List<StartMove>> refused) {
        notes.add(since + " and can't be replaced: " + refused.refusal().message());
      } else if (plan instanceof Outcome.Done<List<StartMove>> moves && !moves.value().isEmpty()) {
        if (replaceAfter.isZero()) {
          notes.add(since + ". 'isochrone node replace " + node + "' replaces it");
        } else if (silentFor.compareTo(replaceAfter) < 0) {
          notes.add(
              since
                  + " and is replaced in "
                  + text(replaceAfter.minus(silentFor))
                  + " by "
                  + names(successors(moves.value())));
        } else {
          notes.add(since + " and is replaced by " + names(successors(moves.value())));
          beginFirst(moves.value());
        }
      }
    }

    /**
     * Begins the first of the moves that may begin. Only one log moves at a time, but a moving log
     * may get another target. A split or merge that copies rows is recorded as a move of the log
     * that gives the rows, and for a merge also of the log that takes them. These records don't
     * hold up the moves of other logs, because the copy may have to wait for long.
     */
    private void beginFirst(List<StartMove> moves) {
      Set<Integer> moving = new TreeSet<>(region.moves().keySet());
      SlotChanges.findCopy(region.moves())
          .ifPresent(copy -> {
            moving.remove(region.layout().partition(copy.giver()).log());
            moving.removeIf(
                log -> copy.isMerge() && log == region.layout().partition(copy.taker()).log());
          });
      moves.stream()
          .filter(move -> moving.isEmpty() || region.moves().containsKey(move.log()))
          .findFirst()
          .ifPresent(this::begin);
    }

    /** Whether another node answers at its address: its server has another disk now. */
    private boolean hasLaterDisk(NodeId node) {
      String address = address(node);
      return region.nodes().keySet().stream()
          .anyMatch(other ->
              !other.equals(node) && !silent.contains(other) && address.equals(address(other)));
    }

    private String address(NodeId node) {
      return Optional.ofNullable(region.nodes().get(node)).orElseThrow().internal().address();
    }

    /**
     * Makes a command the next step, unless there is one already. A command that would be refused
     * is skipped, so that it does not hold up the others.
     */
    private void begin(RegionDirectoryCommand command) {
      if (step.isEmpty() && state.apply(command).refusal().isEmpty()) {
        step = Optional.of(command);
      }
    }

    /**
     * The nodes that these moves add: their targets, without the nodes that are to store the log
     * already.
     */
    private NavigableSet<NodeId> successors(List<StartMove> moves) {
      NavigableSet<NodeId> successors = new TreeSet<>();
      for (StartMove move : moves) {
        successors.addAll(move.to());
        region.target(move.log()).forEach(successors::remove);
      }
      return successors;
    }

    private String partitions(int log) {
      List<Integer> ids = region.layout().sharing(log).stream().map(PartitionEntry::id).toList();
      return ids.size() == 1
          ? "the replicas of partition " + ids.get(0)
          : "the replicas of partitions "
              + ids.stream().map(String::valueOf).collect(Collectors.joining(", "));
    }
  }

  private static String names(NavigableSet<NodeId> nodes) {
    return nodes.stream().map(NodeId::name).collect(Collectors.joining(", "));
  }

  private static String text(Duration duration) {
    if (duration.compareTo(SECONDS_MAX) < 0) {
      return duration.toSeconds() + " s";
    }
    return duration.compareTo(MINUTES_MAX) < 0
        ? duration.toMinutes() + " min"
        : duration.toHours() + " h";
  }
}
