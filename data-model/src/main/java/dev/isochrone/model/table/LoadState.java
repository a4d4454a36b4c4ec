package dev.isochrone.model.table;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What loads and staged commits have made of a table. Both close tables to other writers, fill
 * hidden tables, and publish these in one change of the directory.
 *
 * @param firstId the id that the table had before its first load, or that SQL reserved for it; 0 if
 *     that is its present id
 * @param loadedAt the time from which on the table has all rows of its load
 * @param open the load that is under way; an old table and its hidden table have the same one
 * @param patches when patches were applied within the window of history, the oldest first
 * @param hasLostMoves whether the table lacks moved homes of the one that it has replaced
 */
public record LoadState(
    int firstId,
    HlcTimestamp loadedAt,
    Optional<Open> open,
    List<Span> patches,
    boolean hasLostMoves) {
  public static final LoadState NONE = new LoadState(0, HlcTimestamp.MIN, Optional.empty());

  private static final int PATCHES_MAX = 256;

  /** What happens to a table. The numbers are those of {@code isochrone.v1.LoadState.Role}. */
  public enum Role {
    /** A replacement by the service {@code Loads}. The other roles are those of staged commits. */
    LOAD(0),
    /** The table is only closed, and has no hidden table. */
    CLOSED(1),
    /** The hidden table becomes a new table. */
    NEW(2),
    /** The hidden table takes the place of the closed one. */
    REPLACEMENT(3),
    /** The hidden table holds changes to the closed one. */
    PATCH(4);

    private final int number;

    Role(int number) {
      this.number = number;
    }

    public int number() {
      return number;
    }
  }

  /**
   * A table has none of a patch as of {@code from}, and all of it as of {@code to}.
   *
   * @param from {@code MIN} if the span stands for all forgotten ones
   * @param wasOpen whether other transactions could write the table's other rows meanwhile
   */
  public record Span(HlcTimestamp from, HlcTimestamp sealedAt, HlcTimestamp to, boolean wasOpen) {

    /** The span of a closed table. */
    public Span(HlcTimestamp from, HlcTimestamp sealedAt, HlcTimestamp to) {
      this(from, sealedAt, to, /* wasOpen= */ false);
    }
  }

  /**
   * The part of one table in a load or staged commit.
   *
   * @param id chosen by the caller
   * @param table the name of the old table, or the future name of a new one
   * @param hiddenId 0 without a hidden table
   * @param homeVersion of a load: partitions that have frozen this version know this state
   * @param departures of a load: the number of regions that had begun to depart before it
   * @param isPrepared whether both tables are sealed: closed to writes and strong reads. Before
   *     that, only the old table is closed, and only to writes
   * @param decidedAt of a commit that can't fail any more: a time after all other writes to its
   *     tables, and before those of its patches
   * @param sealedAt of a sealed commit: a time before that of its publication
   * @param lockHolder empty unless transactions may still write the old table. Of a patch, it is
   *     the encoded id of the transaction whose row locks the hidden table stores
   */
  public record Open(
      String id,
      TableName table,
      int hiddenId,
      int homeVersion,
      int departures,
      boolean isPrepared,
      Role role,
      Optional<HlcTimestamp> decidedAt,
      Optional<HlcTimestamp> sealedAt,
      Bytes lockHolder) {

    /** The part of a table that does not stay open. */
    public Open(
        String id,
        TableName table,
        int hiddenId,
        int homeVersion,
        int departures,
        boolean isPrepared,
        Role role,
        Optional<HlcTimestamp> decidedAt,
        Optional<HlcTimestamp> sealedAt) {
      this(
          id,
          table,
          hiddenId,
          homeVersion,
          departures,
          isPrepared,
          role,
          decidedAt,
          sealedAt,
          Bytes.EMPTY);
    }

    /** The part of a table in a load. */
    public Open(
        String id,
        TableName table,
        int hiddenId,
        int homeVersion,
        int departures,
        boolean isPrepared) {
      this(
          id,
          table,
          hiddenId,
          homeVersion,
          departures,
          isPrepared,
          Role.LOAD,
          Optional.empty(),
          Optional.empty());
    }

    /** The part of a table that joins a staged commit. */
    public Open(String id, TableName table, int hiddenId, Role role) {
      this(
          id,
          table,
          hiddenId,
          0,
          0,
          /* isPrepared= */ false,
          role,
          Optional.empty(),
          Optional.empty());
    }

    /** Clients of all releases can read this name. No two loads share it. */
    public TableName hiddenName() {
      return new TableName("isochrone_loads", "t" + hiddenId);
    }

    public Open preparedAt(int version) {
      return new Open(
          id,
          table,
          hiddenId,
          version,
          departures,
          /* isPrepared= */ true,
          role,
          decidedAt,
          sealedAt,
          lockHolder);
    }

    public Open withSeal(Optional<HlcTimestamp> at) {
      return new Open(
          id,
          table,
          hiddenId,
          homeVersion,
          departures,
          at.isPresent(),
          role,
          decidedAt,
          at,
          lockHolder);
    }

    public Open withDecision(HlcTimestamp at) {
      return new Open(
          id,
          table,
          hiddenId,
          homeVersion,
          departures,
          isPrepared,
          role,
          Optional.of(at),
          sealedAt,
          lockHolder);
    }

    public Open withLockHolder(Bytes holder) {
      return new Open(
          id,
          table,
          hiddenId,
          homeVersion,
          departures,
          isPrepared,
          role,
          decidedAt,
          sealedAt,
          holder);
    }

    /** Whether transactions may write the old table, unless it is sealed. */
    public boolean staysOpen() {
      return !lockHolder.isEmpty();
    }
  }

  public LoadState {
    patches = List.copyOf(patches);
  }

  /** The state of a table without patches. */
  public LoadState(int firstId, HlcTimestamp loadedAt, Optional<Open> open) {
    this(firstId, loadedAt, open, List.of(), /* hasLostMoves= */ false);
  }

  public LoadState with(Optional<Open> other) {
    return new LoadState(firstId, loadedAt, other, patches, hasLostMoves);
  }

  /** Adds a patch, and forgets those before the window, and the oldest of too many. */
  public LoadState withPatch(Span patch, Duration window) {
    List<Span> all = new ArrayList<>(patches);
    all.add(patch);
    long expired =
        patches.stream()
            .filter(old -> old.to.millis() + window.toMillis() < patch.from.millis())
            .count();
    int forgotten = (int) Math.max(expired, all.size() - PATCHES_MAX);
    if (forgotten > 0) {
      HlcTimestamp end = all.get(forgotten - 1).to;
      all.subList(0, forgotten).clear();
      all.add(0, new Span(HlcTimestamp.MIN, end, end));
    }
    return new LoadState(firstId, loadedAt, open, all, hasLostMoves);
  }
}
