package dev.isochrone.zone.partition.retention;

import static dev.isochrone.zone.partition.retention.MultiMasterRetentionModel.REGIONS;
import static dev.isochrone.zone.partition.retention.MultiMasterRetentionModel.ROWS;

import dev.isochrone.conflict.ForgottenDeletions;
import dev.isochrone.conflict.MergedRow;
import dev.isochrone.conflict.NewVersion;
import dev.isochrone.conflict.SiblingLimits;
import dev.isochrone.conflict.VersionMerger;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.row.SiblingSet;
import dev.isochrone.model.table.ConflictPolicy;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The rows of a {@code vector} table in a {@link MultiMasterRetentionModel}, merged by the product.
 * Each region has its own retention. The checks use no contexts, but plain sets of versions, in
 * which a version is its time.
 */
final class VectorRows implements MultiMasterRetentionModel.Rows<VectorRows.Row> {
  private static final long[] RETENTIONS = {0, 0, 0, 0, 200, Long.MAX_VALUE};
  private static final Set<Origin> ORIGINS =
      IntStream.rangeClosed(1, REGIONS).mapToObj(Origin::new).collect(Collectors.toSet());
  private static final Bytes DOCUMENT = Bytes.wrap(new byte[] {1});

  /** What a region could do wrong. */
  enum Mistake {
    NONE,
    BLIND_WRITE_IGNORES_FORGOTTEN,
    WRITE_WITH_CONTEXT_IGNORES_FORGOTTEN,
    WRITE_TO_EXISTING_ROW_COVERS_FORGOTTEN,
    ONLY_NEWEST_DELETION_IS_REMEMBERED,
    REPLACED_VERSIONS_ARE_NOT_REMEMBERED,
    ROW_WITH_LIVE_SIBLING_IS_REMOVED,
    JOINING_REGION_WRITES
  }

  record Row(int key, SiblingSet set) {}

  private record Read(int key, CausalContext context, BitSet seen) {}

  /**
   * An acknowledged write.
   *
   * @param seen what its writer had read, directly or indirectly
   * @param received what its region had ever stored or known to be replaced
   * @param forgotten what any region had removed
   */
  private record Write(
      int key, boolean isDeletion, BitSet seen, BitSet received, BitSet forgotten) {}

  private static final class Member {
    private final SortedMap<Integer, SiblingSet> rows = new TreeMap<>();
    private final BitSet received = new BitSet();
    private final BitSet replaced = new BitSet();
    private final long retention;
    private ForgottenDeletions forgotten = ForgottenDeletions.NONE;

    Member(long retention) {
      this.retention = retention;
    }

    Optional<SiblingSet> row(int key) {
      return Optional.ofNullable(rows.get(key));
    }
  }

  private final RandomGenerator random;
  private final Mistake mistake;
  private final List<Member> members = new ArrayList<>();
  private final SortedMap<Integer, Write> writes = new TreeMap<>();
  private final List<Read> reads = new ArrayList<>();
  private final BitSet forgotten = new BitSet();

  /** The rows that clients still write. The others keep their mistakes for the last check. */
  private final int[] keys = IntStream.range(0, ROWS).toArray();

  private int keyCount = ROWS;

  VectorRows(RandomGenerator random, Mistake mistake) {
    this.random = random;
    this.mistake = mistake;
    for (int i = 0; i < REGIONS; i++) {
      members.add(new Member(RETENTIONS[random.nextInt(RETENTIONS.length)]));
    }
  }

  @Override
  public Optional<Row> write(int region, long time, boolean hasAllRows) {
    if (!hasAllRows && mistake != Mistake.JOINING_REGION_WRITES) {
      return Optional.empty();
    }
    Member member = members.get(region);
    int place = random.nextInt(ROWS);
    Read fresh = read(member, keys[place]);
    if (isResting(member, fresh.key()) && random.nextInt(8) > 0) {
      return Optional.empty();
    }
    reads.add(fresh);
    List<Read> ofRow = reads.stream().filter(it -> it.key() == fresh.key()).toList();
    Read read = random.nextInt(5) == 0 ? ofRow.get(random.nextInt(ofRow.size())) : fresh;
    boolean isBlind = read.equals(fresh) && random.nextInt(3) == 0;
    Optional<SiblingSet> stored = member.row(read.key());
    NewVersion write =
        new NewVersion(
            new Stamp(new HlcTimestamp(time), new Origin(region + 1)),
            random.nextInt(stored.isEmpty() ? 2 : 5) == 0
                ? Optional.of(DOCUMENT)
                : Optional.empty(),
            new RowVersion.WrittenBy(1, 1),
            isBlind ? Optional.empty() : Optional.of(read.context()),
            RowVersion.CauseOf.WRITE);
    if (!(VersionMerger.mergeLocal(
            ConflictPolicy.VECTOR,
            stored,
            withForgotten(member, write, stored),
            SiblingLimits.forRegions(REGIONS))
        instanceof MergedRow merged)) {
      return Optional.empty();
    }
    writes.put(
        (int) time,
        new Write(
            read.key(),
            write.document().isEmpty(),
            read.seen(),
            (BitSet) member.received.clone(),
            (BitSet) forgotten.clone()));
    store(member, read.key(), merged.row());
    if (stored.isEmpty() && ofRow.size() > 1 && write.document().isPresent()) {
      keys[place] = keyCount++;
    }
    return Optional.of(new Row(read.key(), merged.row()));
  }

  /** Clients rarely write a deleted row, so that the horizon can pass it. */
  private boolean isResting(Member member, int key) {
    return member.row(key).filter(SiblingSet::isTombstone).isPresent();
  }

  private NewVersion withForgotten(Member member, NewVersion write, Optional<SiblingSet> stored) {
    boolean isBlind = write.context().isEmpty();
    if (mistake
        == (isBlind
            ? Mistake.BLIND_WRITE_IGNORES_FORGOTTEN
            : Mistake.WRITE_WITH_CONTEXT_IGNORES_FORGOTTEN)) {
      return write;
    }
    boolean ignoresRow = mistake == Mistake.WRITE_TO_EXISTING_ROW_COVERS_FORGOTTEN && !isBlind;
    return member.forgotten.addTo(write, ignoresRow ? Optional.empty() : stored);
  }

  private Read read(Member member, int key) {
    Optional<SiblingSet> row = member.row(key);
    BitSet seen = new BitSet();
    for (int version : row.map(VectorRows::versions).orElse(List.of())) {
      seen.set(version);
      seen.or(written(version).seen());
    }
    return new Read(key, row.map(SiblingSet::context).orElse(CausalContext.EMPTY), seen);
  }

  @Override
  public Optional<Row> find(int region, int row) {
    int key = keys[row % ROWS];
    return members.get(region).row(key).map(set -> new Row(key, set));
  }

  @Override
  public List<Row> all(int region) {
    return members.get(region).rows.entrySet().stream()
        .map(row -> new Row(row.getKey(), row.getValue()))
        .toList();
  }

  @Override
  public void receive(int region, Row row, boolean isCopy) {
    Member member = members.get(region);
    Optional<SiblingSet> stored = member.row(row.key());
    if (isCopy && member.forgotten.isRestoredBy(row.set(), stored)) {
      return;
    }
    MergedRow merged =
        (MergedRow) VersionMerger.mergeRemote(ConflictPolicy.VECTOR, stored, row.set());
    store(member, row.key(), merged.row());
  }

  private void store(Member member, int key, SiblingSet row) {
    member.rows.put(key, row);
    for (int version : versions(row)) {
      if (member.replaced.get(version) && !written(version).isDeletion()) {
        throw new AssertionError("the replaced version " + version + " is back");
      }
      member.replaced.or(written(version).seen());
      member.received.set(version);
    }
    member.received.or(member.replaced);
  }

  /** A region does not get to each row at once, and may keep deletions for longer. */
  @Override
  public int forget(int region, long horizon) {
    Member member = members.get(region);
    int count = 0;
    for (Row row : all(region)) {
      RowVersion newest = row.set().newest();
      boolean isDeleted =
          mistake == Mistake.ROW_WITH_LIVE_SIBLING_IS_REMOVED
              ? newest.tombstone()
              : row.set().isTombstone();
      if (isDeleted
          && newest.version().stamp().at().packed() <= horizon - member.retention
          && random.nextBoolean()) {
        member.rows.remove(row.key());
        member.forgotten =
            member.forgotten.with(
                mistake == Mistake.ONLY_NEWEST_DELETION_IS_REMEMBERED
                    ? SiblingSet.of(newest)
                    : row.set(),
                mistake == Mistake.REPLACED_VERSIONS_ARE_NOT_REMEMBERED ? Set.of() : ORIGINS);
        versions(row.set()).forEach(forgotten::set);
        count++;
      }
    }
    return count;
  }

  @Override
  public void checkSettled() {
    BitSet replaced = new BitSet();
    writes.values().forEach(write -> replaced.or(write.seen()));
    for (int key = 0; key < keyCount; key++) {
      List<Optional<SiblingSet>> rows = new ArrayList<>();
      for (Member member : members) {
        rows.add(member.row(key).filter(row -> !row.isTombstone()));
      }
      if (rows.stream().distinct().count() > 1) {
        throw new AssertionError("the regions have different rows: " + rows);
      }
      checkRow(key, rows.get(0).map(VectorRows::versions).orElse(List.of()), replaced);
    }
  }

  /** The row has all values that no writer had read, and the deletions concurrent with them. */
  private void checkRow(int key, List<Integer> row, BitSet replaced) {
    List<Integer> unread =
        writes.keySet().stream()
            .filter(it -> written(it).key() == key && !replaced.get(it))
            .toList();
    List<Integer> live = live(unread).toList();
    if (!live(row).toList().equals(live)) {
      throw new AssertionError(
          "row " + key + " has " + row + ", but the live versions are " + live);
    }
    for (int version : unread) {
      boolean isConcurrent =
          live.stream()
              .map(this::written)
              .anyMatch(write -> !write.received().get(version) && !write.forgotten().get(version));
      if (isConcurrent && !row.contains(version)) {
        throw new AssertionError("row " + key + " has " + row + " without the sibling " + version);
      }
    }
  }

  private Stream<Integer> live(List<Integer> versions) {
    return versions.stream().filter(version -> !written(version).isDeletion());
  }

  private Write written(int version) {
    return Objects.requireNonNull(writes.get(version));
  }

  private static List<Integer> versions(SiblingSet row) {
    return row.versions().keySet().stream().map(stamp -> (int) stamp.at().packed()).toList();
  }
}
