package dev.isochrone.model.request;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.model.table.TableSpec;
import java.util.List;
import java.util.Optional;

/**
 * Decides when readers see a patch: the versions that a staged commit writes into a table. Writing
 * a patch can take minutes, but all of it must appear at one moment, its <i>publication</i>. Once
 * all of it is written, the commit <i>seals</i> the table, which stops strong reads until the
 * publication. The directory remembers the <i>span</i> of each patch, from before its first version
 * to its publication. Pure.
 *
 * <pre>
 *   ------ from ------------------- sealedAt ---------- to ------
 *           | the patch is written   | readers wait     | all of it appears
 * </pre>
 *
 * <p>A closed table has no other versions in such a span. So a read as of a moment within the span
 * reads the store as of the span's start. In a table that stays open, a read does that only for the
 * rows whose versions name a patch as their cause. These rows are locked, so they have no other
 * versions in the span.
 *
 * <p>A "verified record" below is an encoded version of a row whose checksum was checked.
 */
public record Visibility(TableSpec table) {

  /** Which stored versions make up the rows of a moment. MAX stands for the present. */
  public ReadTime storedAt(HlcTimestamp moment) {
    Optional<LoadState.Span> span = spanAround(moment);
    HlcTimestamp from = span.map(LoadState.Span::from).orElse(hiddenAfter());
    // In an open table, only the versions of the patch are read as of the earlier time.
    return span.map(LoadState.Span::wasOpen).orElse(table.hasStoredLocks())
        ? new ReadTime(moment, from)
        : ReadTime.of(moment.min(from));
  }

  /** Whether a verified record with this time appears only later, with the rest of its patch. */
  public boolean isDelayed(HlcTimestamp time, Bytes record) {
    ReadTime then = storedAt(time);
    return time.isAfter(then.at()) || then.hidesPatch(time, record);
  }

  /**
   * The moment from which on readers see a verified record with this time; MAX if it is unknown.
   */
  public HlcTimestamp shownAt(HlcTimestamp time, Bytes record) {
    return isDelayed(time, record)
        ? spanAround(time).map(LoadState.Span::to).orElse(HlcTimestamp.MAX)
        : time;
  }

  /**
   * The moment from which on readers see all versions up to this time. That is the publication if
   * the time lies in the span of a published patch, and otherwise the time itself. A patch that is
   * not published yet stays hidden all the same.
   */
  public HlcTimestamp shownAt(HlcTimestamp time) {
    return spanAround(time).map(LoadState.Span::to).orElse(time);
  }

  /**
   * The time after which versions may belong to a patch that is not published; MAX if there is no
   * such patch.
   */
  public HlcTimestamp hiddenAfter() {
    return table.patchedSince().orElse(HlcTimestamp.MAX);
  }

  /**
   * Which versions a read of the present sees while a patch is not published; empty if it sees the
   * newest versions. Only strong and leased reads hide the patch. Levels that read copies don't,
   * because a copy may have missed the publication.
   */
  public Optional<ReadTime> hiddenFrom(ReadLevel level) {
    return table
        .patchedSince()
        .filter(any ->
            level.consistency() == Consistency.STRONG || level.consistency() == Consistency.LEASED)
        .map(any -> storedAt(HlcTimestamp.MAX));
  }

  /**
   * The last moment for which this directory can decide what readers see; MAX unless the table is
   * sealed. After the seal, the patch may have been published without this directory knowing it.
   */
  public HlcTimestamp knownUpTo() {
    return table.sealedAt().orElse(HlcTimestamp.MAX);
  }

  /** The earliest moment that can be read. The directory has forgotten the spans before it. */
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

  /**
   * The time of the last known step of a staged commit or load on this table: a seal, the start of
   * a patch, a publication or a load. Later writes and snapshots must not have earlier times.
   */
  public HlcTimestamp lastStep() {
    return table
        .sealedAt()
        .map(HlcTimestamp::next)
        .or(table::patchedSince)
        .orElse(lastPatchUpTo(HlcTimestamp.MAX))
        .max(table.load().loadedAt());
  }

  /** The span of the published patch that was begun before this time, and appeared after it. */
  public Optional<LoadState.Span> spanAround(HlcTimestamp time) {
    for (int i = table.load().patches().size() - 1; i >= 0; i--) {
      LoadState.Span span = table.load().patches().get(i);
      if (time.isAfter(span.from())) {
        return span.to().isAfter(time) && !isForgotten(span) ? Optional.of(span) : Optional.empty();
      }
    }
    return Optional.empty();
  }

  /** Whether this span only stands for all older spans, which the directory has dropped. */
  private static boolean isForgotten(LoadState.Span span) {
    return span.from().equals(HlcTimestamp.MIN);
  }
}
