package dev.isochrone.zone.store.history;

import dev.isochrone.hlc.HlcTimestamp;
import java.time.Duration;
import java.util.List;

/**
 * The period that some entries of history cover, such as those of a block or a segment. Readers use
 * it to skip what can't concern their time. Each entry names two versions of a row: an old one, and
 * the greater one that has replaced it.
 *
 * @param earliest the least {@link OldVersion#arrivedAt} of the entries, which is the time of the
 *     version that reached this replica second: usually the greater one
 * @param latest the greatest {@link OldVersion#changedAt} of the entries, which is the later of the
 *     two versions' stamps
 */
record Span(HlcTimestamp earliest, HlcTimestamp latest) {
  /** The span of no entries. Its bounds are reversed, so that a join with it changes nothing. */
  static final Span EMPTY = new Span(HlcTimestamp.MAX, HlcTimestamp.MIN);

  static Span of(List<OldVersion> entries) {
    Span span = EMPTY;
    for (OldVersion entry : entries) {
      span = span.join(of(entry));
    }
    return span;
  }

  static Span of(OldVersion entry) {
    return new Span(entry.arrivedAt(), entry.changedAt());
  }

  Span join(Span other) {
    return new Span(earliest.min(other.earliest), latest.max(other.latest));
  }

  boolean contains(HlcTimestamp at) {
    return !earliest.isAfter(at) && !at.isAfter(latest);
  }

  boolean endsAfter(HlcTimestamp at) {
    return latest.isAfter(at);
  }

  Duration duration() {
    return Duration.ofMillis(latest.millis() - earliest.millis());
  }
}
