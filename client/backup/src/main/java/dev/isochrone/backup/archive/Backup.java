package dev.isochrone.backup.archive;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import dev.isochrone.hlc.HlcTimestamp;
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
public record Backup(Archive archive, Manifest manifest, Catalog newest) {
  public static Backup read(Archive archive) throws IOException {
    Manifest manifest = archive.manifest();
    return new Backup(archive, manifest, archive.readCatalog(manifest, HlcTimestamp.MAX));
  }

  /** The moments to which all its tables can be restored. */
  public RangeSet<HlcTimestamp> moments() {
    return manifest.moments(manifest.tablesOfUsers(), newest);
  }

  /** The moments at which a table existed, and to which it can be restored. */
  public RangeSet<HlcTimestamp> moments(SavedTable table) {
    return manifest.moments(List.of(table), newest).subRangeSet(table.life());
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
