package dev.isochrone.backup.archive;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.table.Cut;
import dev.isochrone.wire.backup.Catalog;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * A backup as it was at one reading of its manifest.
 *
 * @param newest its last catalog
 */
public record Backup(Archive archive, Manifest manifest, Catalog newest, Timeline timeline) {
  public Backup(Archive archive, Manifest manifest, Catalog newest) {
    this(archive, manifest, newest, new Timeline(manifest.history(), newest));
  }

  public static Backup read(Archive archive) throws IOException {
    Manifest manifest = archive.manifest();
    return new Backup(archive, manifest, archive.readCatalog(manifest, HlcTimestamp.MAX));
  }

  /** The moments to which all its tables can be restored. */
  public RangeSet<HlcTimestamp> moments() {
    return moments(manifest.tablesOfUsers());
  }

  /** The moments at which a table existed, and to which it can be restored. */
  public RangeSet<HlcTimestamp> moments(SavedTable table) {
    RangeSet<HlcTimestamp> moments = moments(List.of(table));
    moments.removeAll(timeline.lifeOf(table).complement());
    return moments;
  }

  /** The moments at which these tables are restorable together, as far as they existed. */
  public RangeSet<HlcTimestamp> moments(List<SavedTable> tables) {
    RangeSet<HlcTimestamp> moments = TreeRangeSet.create();
    moments.add(Range.closedOpen(manifest.floor(), manifest.readAt().max(manifest.floor()).next()));
    tables.forEach(table -> moments.removeAll(timeline.holesOf(table)));
    if (tables.stream().anyMatch(table -> table.spec().attributes().isTransactional())) {
      for (Cut cut : newest.directory().overrides().versions().cuts()) {
        HlcTimestamp end = cut.endedAt().orElse(HlcTimestamp.MAX);
        cut.at()
            .filter(end::isAfter)
            .ifPresent(at -> moments.remove(Range.closedOpen(at.next(), end)));
      }
    }
    return moments;
  }

  /**
   * Keeps this much before the newest restorable moment, however old that is.
   *
   * @return the number of deleted files
   */
  public int prune(Duration kept) throws IOException {
    long newestMillis = Manifest.newestOf(moments()).orElse(HlcTimestamp.MIN).millis();
    return archive.prune(HlcTimestamp.of(Math.max(0, newestMillis - kept.toMillis()), 0));
  }

  /** Lists moments for people. Each printed time is one of them. */
  public static String describe(RangeSet<HlcTimestamp> moments) {
    List<String> spans =
        spans(moments).stream()
            .map(span -> span.lowerEndpoint() + " to " + span.upperEndpoint())
            .toList();
    return spans.isEmpty() ? "none" : String.join(", ", spans);
  }

  /** The whole milliseconds whose end is among some moments. */
  public static List<Range<Instant>> spans(RangeSet<HlcTimestamp> moments) {
    return moments.asRanges().stream()
        .filter(span -> span.upperEndpoint().millis() > span.lowerEndpoint().millis())
        .map(
            span ->
                Range.closed(
                    Instant.ofEpochMilli(span.lowerEndpoint().millis()),
                    Instant.ofEpochMilli(span.upperEndpoint().millis() - 1)))
        .toList();
  }
}
