package dev.isochrone.model.table;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The part of a table's directory entry that loads and staged commits maintain: the operation that
 * is under way, and what earlier ones have left. Both kinds of operation close tables to other
 * writers, fill hidden tables, which no reader sees, and then publish these in one change of the
 * directory. The <b>old table</b> is the existing table that the operation changes or replaces.
 *
 * <p>For example, a migration updates all rows of {@code orders}. Then {@code orders} and the
 * hidden table with its patch both have an {@code Open} with the role {@code PATCH}. The
 * publication removes that from {@code orders}, and adds a {@code Span}.
 *
 * @param firstId the id that stays when a load replaces the table by one with a new id. It is the
 *     id that the table had before its first load, or that SQL reserved for it; 0 if that is its
 *     present id
 * @param loadedAt the time from which on the table has all rows of its load
 * @param open the load or staged commit that is under way; an old table and its hidden table have
 *     the same value
 * @param patches when patches were applied within the window of history, the oldest first
 * @param hasLostMoves whether this table has replaced another table, and lacks some of that table's
 *     moved homes: the directory's entries for rows that were moved to another home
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
   * The time during which a patch was applied, row by row. The table has none of the patch as of
   * {@code from}, and all of it as of {@code to}. Reads of the past use the span to hide a
   * half-applied patch.
   *
   * @param from {@code MIN} if this span stands for all older spans, which were forgotten
   * @param sealedAt when the commit stopped strong reads of the table, before its publication
   * @param to the time of the publication
   * @param wasOpen whether other transactions could write the table's other rows meanwhile
   */
  public record Span(HlcTimestamp from, HlcTimestamp sealedAt, HlcTimestamp to, boolean wasOpen) {

    /** The span of a closed table. */
    public Span(HlcTimestamp from, HlcTimestamp sealedAt, HlcTimestamp to) {
      this(from, sealedAt, to, /* wasOpen= */ false);
    }
  }

  /**
   * The part of one table in a load or staged commit that is under way. "Open" refers to the
   * operation; the old table is usually closed meanwhile.
   *
   * @param id names the load or commit; chosen by its caller
   * @param table the name of the old table, or the future name of a new one
   * @param hiddenId the id of the hidden table; 0 if there is none
   * @param homeVersion for a load: partitions that have frozen this version know this state
   * @param departures for a load: the number of regions that had begun to depart before the load.
   *     If more depart, the hidden table may lack rows
   * @param isPrepared whether both tables are sealed: closed to writes and strong reads. Before
   *     that, only the old table is closed, and only to writes
   * @param decidedAt present once a commit can't fail any more: a time after all other writes to
   *     its tables, and before the writes of its patches
   * @param sealedAt present once a commit is sealed: a time before that of its publication
   * @param lockHolder empty unless transactions may still write the old table. For a patch, it is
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

    /** Creates the part of a table that other transactions can't write meanwhile. */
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

    /**
     * The name of the hidden table. Clients of all releases can read such a name, and no two loads
     * share it.
     */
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

  /**
   * Adds the span of a patch. Forgets the spans that ended before the window of history, and the
   * oldest ones if there are too many. One span from {@code MIN} on takes the place of all
   * forgotten spans.
   */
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
