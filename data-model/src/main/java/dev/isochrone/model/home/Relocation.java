package dev.isochrone.model.home;

import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A change of the regions that hold rows, as nodes see it. The directory has one placement in
 * force: the old one before the stage {@code SWITCH}, and the new one from then on. This record
 * names the holders in the other placement, the <i>others</i>. Before the switch these are the
 * regions that get the rows, and after it those that lose them.
 *
 * @param homeVersion the version at which the stage began
 * @param others by the id of each table that takes part, and by the token of a scope, which is a
 *     keyed hash that names a set of rows. The empty token stands for the whole table
 */
public record Relocation(
    Stage stage, int homeVersion, SortedMap<Integer, SortedMap<Bytes, SortedSet<Region>>> others) {
  /**
   * A stage ends once every partition has the freezes of its version, and has done its work. The
   * numbers are stored on disk.
   */
  public enum Stage {
    /** The homes hand their rows over to the next holders. */
    COPY(1),
    /** The new placement is in force. Moved rows pause until their new home has the last writes. */
    SWITCH(2),
    /**
     * Former holders get the writes that were concurrent with their last ones, and so find all
     * their conflicts.
     */
    DRAIN(3),
    /** The others get no more changes, and remove their rows. */
    FORGET(4),
    /** Only the controllers remember the relocation. */
    ENDED(5);

    private final int number;

    Stage(int number) {
      this.number = number;
    }

    public int number() {
      return number;
    }
  }

  public Relocation {
    SortedMap<Integer, SortedMap<Bytes, SortedSet<Region>>> copy = new TreeMap<>(others);
    copy.replaceAll((table, scopes) -> Collections.unmodifiableSortedMap(new TreeMap<>(scopes)));
    others = Collections.unmodifiableSortedMap(copy);
  }

  /** Whether the table takes part. */
  public boolean covers(int tableId) {
    return others.containsKey(tableId);
  }

  /** Whether the other holders still get changes. */
  public boolean isSending() {
    return stage.compareTo(Stage.FORGET) < 0;
  }

  /** The other holders of any rows of a table. */
  public Set<Region> others(int tableId) {
    Set<Region> all = new TreeSet<>();
    scopes(tableId).values().forEach(all::addAll);
    return all;
  }

  /** The other holders by the tokens of a table's scopes; none if it takes no part. */
  public Map<Bytes, SortedSet<Region>> scopes(int tableId) {
    return others.getOrDefault(tableId, Collections.emptySortedMap());
  }
}
