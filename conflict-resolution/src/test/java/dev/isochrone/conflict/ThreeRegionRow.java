package dev.isochrone.conflict;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.row.SiblingSet;
import dev.isochrone.model.table.ConflictPolicy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/**
 * Three regions that write, read and exchange one row. In addition to each causal context the model
 * keeps the set of all versions that the writer had seen, as a slow and obvious reference.
 */
final class ThreeRegionRow {
  static final int REGIONS = 3;

  /** A read: the causal context it returned, and the versions that this context stands for. */
  private record Read(CausalContext context, Set<Stamp> seen) {}

  private final ConflictPolicy policy;
  private final RandomGenerator random;
  private final SiblingLimits limits;
  private final List<Optional<SiblingSet>> rows = new ArrayList<>();
  private final List<List<SiblingSet>> outboxes = new ArrayList<>();
  private final int[][] cursors = new int[REGIONS][REGIONS];
  // Far apart, because it must not matter whose clock is ahead.
  private final long[] clockMillis = {50, 30, 10};
  private final List<Read> reads = new ArrayList<>();
  final Map<Stamp, RowVersion> versions = new HashMap<>();
  final Map<Stamp, Set<Stamp>> histories = new HashMap<>();

  /** The versions that each region has received, with everything their writers had seen. */
  private final List<Set<Stamp>> received = new ArrayList<>();

  ThreeRegionRow(ConflictPolicy policy, RandomGenerator random, SiblingLimits limits) {
    this.policy = policy;
    this.random = random;
    this.limits = limits;
    for (int i = 0; i < REGIONS; i++) {
      rows.add(Optional.empty());
      outboxes.add(new ArrayList<>());
      received.add(new HashSet<>());
    }
  }

  void step() {
    int region = random.nextInt(REGIONS);
    switch (random.nextInt(6)) {
      case 0 -> read(region);
      case 1 -> write(region, Optional.empty());
      case 2 ->
          write(
              region,
              reads.isEmpty()
                  ? Optional.of(new Read(CausalContext.EMPTY, Set.of()))
                  : Optional.of(reads.get(random.nextInt(reads.size()))));
      default -> replicate(random.nextInt(REGIONS), region);
    }
  }

  private void read(int region) {
    rows.get(region).ifPresent(row -> reads.add(new Read(row.context(), causalHistoryOf(row))));
  }

  /** The versions of a row and everything that their writers had seen. */
  Set<Stamp> causalHistoryOf(SiblingSet row) {
    Set<Stamp> all = new HashSet<>(row.versions().keySet());
    row.versions().keySet().forEach(stamp -> all.addAll(historyOf(stamp)));
    return all;
  }

  Set<Stamp> historyOf(Stamp stamp) {
    return histories.getOrDefault(stamp, Set.of());
  }

  private void write(int region, Optional<Read> read) {
    clockMillis[region] += random.nextInt(4);
    long afterReceivedMillis =
        received.get(region).stream().mapToLong(stamp -> stamp.at().millis()).max().orElse(0) + 1;
    Stamp stamp =
        new Stamp(
            HlcTimestamp.of(Math.max(clockMillis[region], afterReceivedMillis), random.nextInt(2)),
            new Origin(region + 1));
    Optional<Bytes> document =
        random.nextInt(4) == 0
            ? Optional.empty()
            : Optional.of(Bytes.wrap(new byte[] {1, (byte) random.nextInt(256)}));
    NewVersion newVersion =
        new NewVersion(
            stamp,
            document,
            new RowVersion.WrittenBy(1, 1),
            read.map(Read::context),
            RowVersion.CauseOf.WRITE);
    LocalWriteResult result =
        VersionMerger.mergeLocal(policy, rows.get(region), newVersion, limits);
    if (!(result instanceof MergedRow merged)) {
      return;
    }
    Set<Stamp> stamps =
        read.map(Read::seen)
            .orElseGet(() -> rows.get(region).map(this::causalHistoryOf).orElse(Set.of()));
    histories.put(stamp, Set.copyOf(stamps));
    merged.row().versions().forEach(versions::putIfAbsent);
    received.get(region).add(stamp);
    received.get(region).addAll(stamps);
    rows.set(region, Optional.of(merged.row()));
    outboxes.get(region).add(merged.row());
  }

  void replicate(int from, int to) {
    int next = cursors[from][to];
    if (from == to || next == outboxes.get(from).size()) {
      return;
    }
    cursors[from][to] = next + 1;
    SiblingSet arriving = outboxes.get(from).get(next);
    MergedRow merged = (MergedRow) VersionMerger.mergeRemote(policy, rows.get(to), arriving);
    rows.set(to, Optional.of(merged.row()));
    received.get(to).addAll(causalHistoryOf(arriving));
  }

  void replicateAll() {
    for (int from = 0; from < REGIONS; from++) {
      for (int to = 0; to < REGIONS; to++) {
        while (from != to && cursors[from][to] < outboxes.get(from).size()) {
          replicate(from, to);
        }
      }
    }
  }

  Optional<SiblingSet> row(int region) {
    return rows.get(region);
  }

  List<SiblingSet> rows() {
    return rows.stream().flatMap(Optional::stream).toList();
  }

  /** Every state that a region ever sent, and the current ones. */
  List<SiblingSet> states() {
    List<SiblingSet> states = new ArrayList<>(rows());
    outboxes.forEach(states::addAll);
    return states;
  }

  /** The versions a region has received that no writer of another received version had seen. */
  Set<Stamp> maximalVersions(int region) {
    Set<Stamp> stamps = new TreeSet<>(received.get(region));
    received.get(region).forEach(stamp -> stamps.removeAll(historyOf(stamp)));
    return stamps;
  }

  Set<Stamp> received(int region) {
    return received.get(region);
  }
}
