package dev.isochrone.model.table;

import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.bytes.Bytes;
import java.time.Duration;
import java.util.Optional;

/**
 * The settings of a table that can change while it has rows. Callers derive values from {@link
 * #NONE} or {@link #DEFAULT} with the copy methods, so that a new attribute breaks none of them.
 *
 * @param history the window: how long replaced versions stay readable, in whole seconds; zero for
 *     no history
 * @param isTransactional whether transactions may use the table
 * @param ttl when rows expire
 * @param definition what SQL knows about the table, for its engine and for {@link ColumnView};
 *     empty for a table that SQL did not create
 * @param links how a table of SQL relates to other tables, for example as an index or by a foreign
 *     key; unrelated to the links between regions
 * @param ancestry from which table a restore or rewrite has derived this one, so that an erasure
 *     finds the earlier forms of its rows
 * @param survivesRegion whether a commit is acknowledged only when no failover would lose it
 */
public record TableAttributes(
    Duration history,
    boolean isTransactional,
    Ttl ttl,
    Bytes definition,
    Links links,
    Ancestry ancestry,
    boolean survivesRegion) {
  /** A failover reverts half-replicated transactions from history, so it must reach this far. */
  public static final Duration TRANSACTIONAL_HISTORY_MIN = Duration.ofMinutes(10);

  public static final Duration HISTORY_MAX = Duration.ofDays(3_650);

  public static final int DEFINITION_BYTES_MAX = 128 * 1024;

  /** Marks row security in the first byte of a definition, for servers that can't read the rest. */
  public static final int ROW_SECURITY_BIT = 0x20;

  /** The attributes of all tables that were created before format level 3. */
  public static final TableAttributes NONE =
      new TableAttributes(Duration.ZERO, false, Ttl.NONE, Bytes.EMPTY, Links.NONE);

  /** The attributes of a new table that names none. */
  public static final TableAttributes DEFAULT = NONE.withHistory(Duration.ofDays(1));

  public TableAttributes {
    checkWindow(history);
    if (isTransactional && history.compareTo(TRANSACTIONAL_HISTORY_MIN) < 0) {
      throw new IllegalArgumentException(
          "a transactional table needs a history of at least "
              + TRANSACTIONAL_HISTORY_MIN.toMinutes()
              + "m");
    }
    if (definition.length() > DEFINITION_BYTES_MAX) {
      throw new IllegalArgumentException(
          "the definition of a table has at most " + DEFINITION_BYTES_MAX + " bytes");
    }
  }

  /** The attributes of a table whose commits wait for no other region. */
  public TableAttributes(
      Duration history,
      boolean isTransactional,
      Ttl ttl,
      Bytes definition,
      Links links,
      Ancestry ancestry) {
    this(history, isTransactional, ttl, definition, links, ancestry, false);
  }

  /**
   * The attributes of a table that was neither restored nor rewritten, and whose commits wait for
   * no other region.
   */
  public TableAttributes(
      Duration history, boolean isTransactional, Ttl ttl, Bytes definition, Links links) {
    this(history, isTransactional, ttl, definition, links, Ancestry.NONE);
  }

  private static void checkWindow(Duration window) {
    if (window.isNegative() || window.toNanosPart() != 0 || window.compareTo(HISTORY_MAX) > 0) {
      throw new IllegalArgumentException(
          "the history must be whole seconds, and at most " + HISTORY_MAX.toDays() + "d");
    }
  }

  public boolean hasHistory() {
    return !history.isZero();
  }

  /** A copy with this window. */
  public TableAttributes withHistory(Duration window) {
    return new TableAttributes(
        window, isTransactional, ttl, definition, links, ancestry, survivesRegion);
  }

  /** A copy that allows transactions. */
  public TableAttributes transactional() {
    return new TableAttributes(history, true, ttl, definition, links, ancestry, survivesRegion);
  }

  /** A copy that allows no transactions. */
  public TableAttributes withoutTransactions() {
    return new TableAttributes(history, false, ttl, definition, links, ancestry, survivesRegion);
  }

  /** A copy whose rows expire like this. */
  public TableAttributes with(Ttl other) {
    return new TableAttributes(
        history, isTransactional, other, definition, links, ancestry, survivesRegion);
  }

  public boolean hasDefinition() {
    return !definition.isEmpty();
  }

  /** Whether a restore has yet to give this table of SQL its last rows and its definition. */
  public boolean isBeingRestored() {
    return ancestry.awaitsDefinition() && !hasDefinition();
  }

  /** Whether policies of SQL hide some of the rows. */
  public boolean hasRowSecurity() {
    return hasDefinition() && (definition.at(0) & ROW_SECURITY_BIT) != 0;
  }

  /** A copy with this definition. */
  public TableAttributes withDefinition(Bytes other) {
    return new TableAttributes(
        history, isTransactional, ttl, other, links, ancestry, survivesRegion);
  }

  /** A copy with these links. */
  public TableAttributes with(Links other) {
    return new TableAttributes(
        history, isTransactional, ttl, definition, other, ancestry, survivesRegion);
  }

  /** A copy with this ancestry. */
  public TableAttributes with(Ancestry other) {
    return new TableAttributes(
        history, isTransactional, ttl, definition, links, other, survivesRegion);
  }

  /** A copy whose commits do or don't outlast the loss of a region. */
  public TableAttributes withSurvival(boolean other) {
    return new TableAttributes(history, isTransactional, ttl, definition, links, ancestry, other);
  }

  /**
   * A copy without the parts of the ancestry that servers can't store at this format level. Servers
   * of 0.3.0 ignore these parts too.
   */
  public TableAttributes readableAt(int formatLevel) {
    if (FormatFeature.UNFINISHED_RESTORES.isOn(formatLevel)) {
      return this;
    }
    return with(
        FormatFeature.ANCESTRY.isOn(formatLevel)
            ? ancestry.awaitingDefinition(false)
            : Ancestry.NONE);
  }

  /** The attributes that a request names. The others keep their values, or get their defaults. */
  public record Change(
      Optional<Duration> history, Optional<Boolean> isTransactional, Optional<Ttl> ttl) {
    public static final Change NONE =
        new Change(Optional.empty(), Optional.empty(), Optional.empty());

    public Change {
      history.ifPresent(TableAttributes::checkWindow);
    }

    /** Names every attribute but those that only SQL and restores change. */
    public static Change to(TableAttributes all) {
      return new Change(
          Optional.of(all.history), Optional.of(all.isTransactional), Optional.of(all.ttl));
    }

    /** A copy that sets the window; zero for no history. */
    public Change withHistory(Duration window) {
      return new Change(Optional.of(window), isTransactional, ttl);
    }

    /** A copy that allows transactions. */
    public Change transactional() {
      return new Change(history, Optional.of(true), ttl);
    }

    /** A copy that sets when rows expire. */
    public Change with(Ttl other) {
      return new Change(history, isTransactional, Optional.of(other));
    }

    /** Whether these attributes have all values that the change names. */
    public boolean isMetBy(TableAttributes attributes) {
      return history.orElse(attributes.history).equals(attributes.history)
          && isTransactional.orElse(attributes.isTransactional) == attributes.isTransactional
          && ttl.orElse(attributes.ttl).equals(attributes.ttl);
    }

    /**
     * The attributes after this change.
     *
     * @throws IllegalArgumentException they contradict each other
     */
    public TableAttributes applyTo(TableAttributes before) {
      return new TableAttributes(
          history.orElse(before.history),
          isTransactional.orElse(before.isTransactional),
          ttl.orElse(before.ttl),
          before.definition,
          before.links,
          before.ancestry,
          before.survivesRegion);
    }
  }
}
