package dev.isochrone.backup.archive;

import com.google.common.collect.Streams;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.table.Links;
import dev.isochrone.model.table.TableSpec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A table in a backup, with the {@link Chain chains} that hold its rows. A <b>chain</b> has a
 * <b>base</b>, which is a copy of the rows as of one moment, followed by their changes from the
 * table's feed. So each chain can restore a range of moments.
 *
 * @param spec its last known definition, under its own name also after a drop
 * @param since before this time, the table had no rows that belong into this backup. MIN if it is
 *     older than the backup
 * @param until when it was dropped or replaced, or left this backup; MAX if it has not
 * @param chains the oldest first
 */
public record SavedTable(
    TableSpec spec, HlcTimestamp since, HlcTimestamp until, List<Chain> chains) {
  /** How long after a drop the feed is followed, for the writes of nodes that heard of it late. */
  public static final Duration DROP_MARGIN = Duration.ofMinutes(1);

  public SavedTable {
    until = until.max(since);
    chains = List.copyOf(chains);
  }

  /** Whether its next chain gets a feed. Only a multi-master table without history has none. */
  public boolean hasFeed() {
    return spec.placement().locality().isHomed() || spec.attributes().hasHistory();
  }

  public boolean isGone() {
    return !until.equals(HlcTimestamp.MAX);
  }

  /** Whether the base of a chain is still being copied. */
  public boolean isCopying() {
    return !chains.stream().allMatch(Chain::hasBase);
  }

  /** False for a view, type or schema, whose definition is all that a restore needs. */
  public boolean hasRows() {
    return spec.attributes().links().kind() != Links.Kind.NO_ROWS;
  }

  /** The newest chain that can restore a moment. It has the fewest changes to replay. */
  public Optional<Chain> chainAt(HlcTimestamp moment) {
    return Streams.findLast(chains.stream().filter(chain -> chain.moments().contains(moment)));
  }

  public Optional<Chain> lastWithBase() {
    return Streams.findLast(chains.stream().filter(Chain::hasBase));
  }

  public SavedTable with(List<Chain> others) {
    return new SavedTable(spec, since, until, others);
  }

  public SavedTable plus(Chain next) {
    return with(Stream.concat(chains.stream(), Stream.of(next)).toList());
  }

  /** Replaces the chain with the same id. */
  public SavedTable with(Chain changed) {
    return with(
        chains.stream().map(chain -> chain.id() == changed.id() ? changed : chain).toList());
  }
}
