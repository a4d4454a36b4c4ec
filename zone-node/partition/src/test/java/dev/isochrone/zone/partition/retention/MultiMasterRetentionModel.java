package dev.isochrone.zone.partition.retention;

import dev.isochrone.conflict.ForgottenDeletions;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.row.Freeze;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.replication.OutboxWatermark;
import dev.isochrone.zone.store.record.Cursor;
import dev.isochrone.zone.store.record.Departures;
import dev.isochrone.zone.store.record.Lineage;
import dev.isochrone.zone.store.record.PartitionIdentity;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.PeerProgress;
import dev.isochrone.zone.store.record.SplitProgress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Like {@link RetentionModel}, for rows that all regions write and send: as changes, in copies of
 * all rows, and again as in a relay or repair. The last region joins later, and the others learn of
 * it one by one. Only {@link DeletionHorizon} and {@link PartitionProgress} are the product's.
 *
 * @param <R> a row as it is sent
 */
final class MultiMasterRetentionModel<R> {
  static final int REGIONS = 4;
  static final int ROWS = 4;
  private static final int ALL = -1;

  /** The rows of all regions under one policy. Throws {@link AssertionError} if they are wrong. */
  interface Rows<R> {
    /**
     * Writes a row, and returns it unless the write is refused.
     *
     * @param hasAllRows false while the region joins
     */
    Optional<R> write(int region, long time, boolean hasAllRows);

    Optional<R> find(int region, int row);

    List<R> all(int region);

    void receive(int region, R row, boolean isCopy);

    /** Removes deleted rows, and returns their number. */
    int forget(int region, long horizon);

    /** Checks the rows after all changes have arrived. */
    void checkSettled();
  }

  /** A change in an outbox, for one peer or for {@link #ALL}. */
  private record Sent<R>(R row, int to, boolean isCopy) {}

  private static final class Link {
    private int applied;
    private long offset;
    private long frontier;
    private boolean needsCopy;
    private boolean isCut;
  }

  private final class Member {
    private final int number;
    private final List<Sent<R>> outbox = new ArrayList<>();
    private final SortedMap<Integer, Link> links = new TreeMap<>();
    private final DeletionHorizon horizon = new DeletionHorizon();
    private final List<PartitionProgress> answers = new ArrayList<>();
    private long offset;
    private int trimmed;

    Member(int number) {
      this.number = number;
    }
  }

  private final RandomGenerator random;
  private final BinaryOperator<PartitionProgress> mistake;
  private final List<Member> members = IntStream.range(0, REGIONS).mapToObj(Member::new).toList();
  private final Rows<R> rows;
  private long time;
  private long joinTime;
  private int forgotten;

  /**
   * Creates the regions.
   *
   * @param mistake changes an answer to a survey, given the asker's progress and the answer
   */
  MultiMasterRetentionModel(
      RandomGenerator random, Rows<R> rows, BinaryOperator<PartitionProgress> mistake) {
    this.random = random;
    this.rows = rows;
    this.mistake = mistake;
    for (Member member : members) {
      IntStream.range(0, REGIONS - 1)
          .filter(to -> to != member.number)
          .forEach(to -> member.links.put(to, new Link()));
    }
  }

  /** Plays a history, compares the regions, and returns how many deletions were forgotten. */
  int run(int steps) {
    joinTime = random.nextInt(steps);
    for (int i = 0; i < steps; i++) {
      boolean hasJoined =
          members.stream().anyMatch(member -> member.links.containsKey(REGIONS - 1));
      step(members.get(random.nextInt(hasJoined ? REGIONS : REGIONS - 1)));
    }
    members.forEach(this::learnOfNewRegion);
    members.forEach(from -> from.links.forEach((to, link) -> deliver(from, to, link, steps)));
    rows.checkSettled();
    return forgotten;
  }

  private void step(Member from) {
    time++;
    Link any = List.copyOf(from.links.values()).get(random.nextInt(from.links.size()));
    switch (random.nextInt(20)) {
      case 0 -> write(from);
      case 1 ->
          rows.find(from.number, random.nextInt(2 * ROWS))
              .ifPresent(row -> from.outbox.add(new Sent<>(row, ALL, /* isCopy= */ true)));
      case 2 -> any.isCut = random.nextInt(8) == 0;
      case 3 -> disrupt(from, any);
      case 4 ->
          from.trimmed =
              from.links.values().stream()
                  .filter(link -> !link.needsCopy)
                  .mapToInt(link -> link.offset == from.offset ? link.applied : from.trimmed)
                  .min()
                  .orElse(from.outbox.size());
      case 5, 6, 7, 8, 9, 10, 11, 12 -> survey(from);
      default ->
          from.links.forEach((to, link) -> {
            if (!link.isCut && random.nextBoolean()) {
              deliver(from, to, link, random.nextInt(10));
            }
          });
    }
  }

  private void disrupt(Member from, Link link) {
    switch (random.nextInt(12)) {
      case 0, 3, 4, 5 -> {
        if (time > joinTime + (from.number == 0 ? 1_000 : 0)) { // One region learns much later.
          learnOfNewRegion(from);
        }
      }
      case 1 -> link.needsCopy = true;
      case 2 -> from.offset += 1L << 32; // An accepted loss: the outbox is sent again.
      default -> link.isCut = false;
    }
  }

  private void learnOfNewRegion(Member member) {
    if (member.number != REGIONS - 1) {
      Link link = new Link();
      link.needsCopy = true;
      member.links.putIfAbsent(REGIONS - 1, link);
    }
  }

  private void write(Member member) {
    boolean hasAllRows = PartitionProgress.of(metadata(member)).complete().packed() > 0;
    rows.write(member.number, time, hasAllRows)
        .ifPresent(row -> member.outbox.add(new Sent<>(row, ALL, /* isCopy= */ false)));
  }

  private void deliver(Member from, int to, Link link, int changesMax) {
    if (link.needsCopy) {
      link.needsCopy = false;
      link.applied = from.outbox.size();
      rows.all(from.number)
          .forEach(row -> from.outbox.add(new Sent<>(row, to, /* isCopy= */ true)));
    } else if (link.offset != from.offset) {
      link.applied = from.trimmed;
    }
    link.offset = from.offset;
    for (int i = 0; i < changesMax && link.applied < from.outbox.size(); i++) {
      Sent<R> sent = from.outbox.get(link.applied++);
      if (sent.to() == ALL || sent.to() == to) {
        rows.receive(to, sent.row(), sent.isCopy());
      }
    }
    if (link.applied == from.outbox.size()) {
      link.frontier = time;
    }
  }

  /** Gets the next answer of a survey. After the last one, forgets what may be forgotten. */
  private void survey(Member asker) {
    PartitionMetadata own = metadata(asker);
    Member other = members.get(List.copyOf(asker.links.keySet()).get(asker.answers.size()));
    asker.answers.add(
        mistake.apply(PartitionProgress.of(own), PartitionProgress.of(metadata(other))));
    if (asker.answers.size() == asker.links.size()) {
      asker.horizon.onSurvey(own, asker.answers);
      asker.answers.clear();
      forgotten += rows.forget(asker.number, asker.horizon.current(own).packed());
    }
  }

  private PartitionMetadata metadata(Member member) {
    SortedMap<OriginPartition, Cursor> cursors = new TreeMap<>();
    SortedMap<Origin, PeerProgress> peers = new TreeMap<>();
    for (int peer : member.links.keySet()) {
      Link in = members.get(peer).links.getOrDefault(member.number, new Link());
      cursors.put(
          partition(peer),
          new Cursor(
              in.offset + in.applied,
              new HlcTimestamp(in.frontier),
              1,
              1,
              0,
              Cursor.Freezes.NONE,
              HlcTimestamp.MAX));
      peers.put(partition(peer).origin(), new PeerProgress(PeerProgress.State.ACTIVE, 0));
    }
    HlcTimestamp now = new HlcTimestamp(time);
    return new PartitionMetadata(
        PartitionMetadata.EMPTY.applied(),
        Optional.of(new PartitionIdentity(partition(member.number), 1, List.of(SlotRange.ALL))),
        new PartitionMetadata.Time(now, now, OutboxWatermark.NOTHING),
        new PartitionMetadata.OutboxMarks(member.outbox.size(), member.trimmed),
        new Lineage(member.offset, 0, 0, Optional.empty(), List.of()),
        PartitionMetadata.EMPTY.digest(),
        0,
        new PartitionMetadata.Parts(
            cursors,
            peers,
            new TreeMap<>(),
            new TreeMap<>(),
            Departures.NONE,
            ForgottenDeletions.NONE,
            Freeze.NONE,
            SplitProgress.NONE));
  }

  private static OriginPartition partition(int region) {
    return new OriginPartition(new Origin(region + 1), 0);
  }
}
