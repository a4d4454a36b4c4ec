package dev.isochrone.model.request;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.model.table.TableSpec;
import java.util.List;
import java.util.Optional;

/**
 * When readers see the versions that staged commits write into a table: docs/adr/0145. Pure.
 *
 * <pre>
 *   ------ from ------------------- sealedAt ---------- to ------
 *           | the patch is written   | readers wait     | all of it appears
 * </pre>
 *
 * <p>The table has no other versions in such a span. So a read as of a moment within it reads the
 * store as of its start.
 */
public record Visibility(TableSpec table) {

  /** The time as of which the store has the rows of a moment. MAX stands for the present. */
  public HlcTimestamp storedAt(HlcTimestamp moment) {
    return spanAround(moment).map(LoadState.Span::from).orElse(moment.min(hiddenAfter()));
  }

  /** The moment from which on readers see a version of this time, unless it is hidden. */
  public HlcTimestamp shownAt(HlcTimestamp time) {
    return spanAround(time).map(LoadState.Span::to).orElse(time);
  }

  /** Later versions belong to a patch that is not published; MAX if there is none. */
  public HlcTimestamp hiddenAfter() {
    return table.patchedSince().orElse(HlcTimestamp.MAX);
  }

  /**
   * The same for a read of the present; empty if it sees the newest versions. Copies can't hide a
   * patch, because they may have missed its publication. So no level that reads copies does.
   */
  public Optional<HlcTimestamp> hiddenFrom(ReadLevel level) {
    return table
        .patchedSince()
        .filter(
            any ->
                level.consistency() == Consistency.STRONG
                    || level.consistency() == Consistency.LEASED);
  }

  /** A publication that the directory lacks may precede any later moment. */
  public HlcTimestamp knownUpTo() {
    return table.sealedAt().orElse(HlcTimestamp.MAX);
  }

  /** Earlier moments can't be read, because the directory has forgotten their spans. */
  public HlcTimestamp floor() {
    List<LoadState.Span> spans = table.load().patches();
    return !spans.isEmpty() && isForgotten(spans.get(0)) ? spans.get(0).to() : HlcTimestamp.MIN;
  }

  /** The time of the last patch that a read as of this moment sees; MIN if there is none. */
  public HlcTimestamp lastPatchUpTo(HlcTimestamp moment) {
    for (int i = table.load().patches().size() - 1; i >= 0; i--) {
      LoadState.Span span = table.load().patches().get(i);
      if (!span.to().isAfter(moment)) {
        return span.to();
      }
    }
    return HlcTimestamp.MIN;
  }

  /** The time of the last known step. Later writes and snapshots must not have earlier times. */
  public HlcTimestamp lastStep() {
    return table
        .sealedAt()
        .map(HlcTimestamp::next)
        .or(table::patchedSince)
        .orElse(lastPatchUpTo(HlcTimestamp.MAX))
        .max(table.load().loadedAt());
  }

  /** The published patch that was begun before this time, and appeared after it. */
  public Optional<LoadState.Span> spanAround(HlcTimestamp time) {
    for (int i = table.load().patches().size() - 1; i >= 0; i--) {
      LoadState.Span span = table.load().patches().get(i);
      if (time.isAfter(span.from())) {
        return span.to().isAfter(time) && !isForgotten(span) ? Optional.of(span) : Optional.empty();
      }
    }
    return Optional.empty();
  }

  private static boolean isForgotten(LoadState.Span span) {
    return span.from().equals(HlcTimestamp.MIN);
  }
}
