package dev.isochrone.zone.retention;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.replication.OutboxWatermark;
import dev.isochrone.zone.store.record.Cursor;
import dev.isochrone.zone.store.record.Lineage;
import dev.isochrone.zone.store.record.PartitionIdentity;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.PeerProgress;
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
 */
final class LwwRetentionModel {
  private static final int REGIONS = 4;
  private static final int ROWS = 4;
  private static final int ALL = -1;

  private record Write(int row, long stamp, boolean deleted) {}

  /** A change in an outbox, for one peer or for {@link #ALL}. */
  private record Sent(Write write, int to) {}

  private static final class Link {
    private int applied;
    private long offset;
    private long frontier;
    private boolean needsCopy;
    private boolean isCut;
  }

  private static final class Member {
    private final int number;
    private final SortedMap<Integer, Write> rows = new TreeMap<>();
    private final SortedMap<Integer, Long> newestSeen = new TreeMap<>();
    private final List<Sent> outbox = new ArrayList<>();
    private final SortedMap<Integer, Link> links = new TreeMap<>();
    private final DeletionHorizon horizon = new DeletionHorizon();
    private final List<PartitionProgress> answers = new ArrayList<>();
    private long offset;
    private int trimmed;

    Member(int number) {
      this.number = number;
    }

    void apply(Write write) {
      Write row = rows.merge(write.row(), write, (a, b) -> a.stamp() > b.stamp() ? a : b);
      if (newestSeen.merge(row.row(), row.stamp(), Math::max) > row.stamp() && !row.deleted()) {
        throw new AssertionError("region " + number + " has " + row + " again");
      }
    }
  }

  private final RandomGenerator random;
  private final BinaryOperator<PartitionProgress> mistake;
  private final List<Member> members = IntStream.range(0, REGIONS).mapToObj(Member::new).toList();
  private final SortedMap<Integer, Write> newest = new TreeMap<>();
  private long time;
  private long joinTime;
  private int forgotten;

  /**
   * Creates the regions.
   *
   * @param mistake changes an answer to a survey, given the asker's progress and the answer
   */
  LwwRetentionModel(RandomGenerator random, BinaryOperator<PartitionProgress> mistake) {
    this.random = random;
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
    members.forEach(LwwRetentionModel::learnOfNewRegion);
    members.forEach(from -> from.links.forEach((to, link) -> deliver(from, to, link, steps)));
    for (Member member : members) {
      if (!live(member.rows).equals(live(newest))) {
        throw new AssertionError(
            "region " + member.number + " has " + member.rows + ", not " + newest);
      }
    }
    return forgotten;
  }

  private static List<Write> live(SortedMap<Integer, Write> rows) {
    return rows.values().stream().filter(row -> !row.deleted()).toList();
  }

  private void step(Member from) {
    time++;
    Link any = List.copyOf(from.links.values()).get(random.nextInt(from.links.size()));
    switch (random.nextInt(20)) {
      case 0 -> write(from);
      case 1 ->
          Optional.ofNullable(from.rows.get(random.nextInt(2 * ROWS)))
              .ifPresent(row -> from.outbox.add(new Sent(row, ALL)));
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
          from.links.forEach(
              (to, link) -> {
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

  private static void learnOfNewRegion(Member member) {
    if (member.number != REGIONS - 1) {
      Link link = new Link();
      link.needsCopy = true;
      member.links.putIfAbsent(REGIONS - 1, link);
    }
  }

  private void write(Member member) {
    Write write = new Write(random.nextInt(ROWS), time, random.nextBoolean());
    newest.put(write.row(), write);
    member.apply(write);
    member.outbox.add(new Sent(write, ALL));
  }

  private void deliver(Member from, int to, Link link, int changesMax) {
    if (link.needsCopy) {
      link.needsCopy = false;
      link.applied = from.outbox.size();
      from.rows.values().forEach(row -> from.outbox.add(new Sent(row, to)));
    } else if (link.offset != from.offset) {
      link.applied = from.trimmed;
    }
    link.offset = from.offset;
    for (int i = 0; i < changesMax && link.applied < from.outbox.size(); i++) {
      Sent sent = from.outbox.get(link.applied++);
      if (sent.to() == ALL || sent.to() == to) {
        members.get(to).apply(sent.write());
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
      long horizon = asker.horizon.current(own).packed();
      int before = asker.rows.size();
      asker.rows.values().removeIf(row -> row.deleted() && row.stamp() <= horizon);
      forgotten += before - asker.rows.size();
    }
  }

  private PartitionMetadata metadata(Member member) {
    SortedMap<OriginPartition, Cursor> cursors = new TreeMap<>();
    SortedMap<Origin, PeerProgress> peers = new TreeMap<>();
    for (int peer : member.links.keySet()) {
      Link in = members.get(peer).links.getOrDefault(member.number, new Link());
      cursors.put(
          partition(peer),
          new Cursor(in.offset + in.applied, new HlcTimestamp(in.frontier), 1, 1, 0));
      peers.put(partition(peer).origin(), new PeerProgress(PeerProgress.State.ACTIVE, 0));
    }
    HlcTimestamp now = new HlcTimestamp(time);
    return new PartitionMetadata(
        PartitionMetadata.EMPTY.applied(),
        Optional.of(new PartitionIdentity(partition(member.number), 1, List.of(SlotRange.ALL))),
        new PartitionMetadata.Time(now, now, OutboxWatermark.NOTHING),
        new PartitionMetadata.OutboxMarks(member.outbox.size(), member.trimmed),
        new Lineage(member.offset, 0, 0, Optional.empty()),
        PartitionMetadata.EMPTY.digest(),
        0,
        new PartitionMetadata.Tables(cursors, peers, new TreeMap<>(), new TreeMap<>()));
  }

  private static OriginPartition partition(int region) {
    return new OriginPartition(new Origin(region + 1), 0);
  }
}
