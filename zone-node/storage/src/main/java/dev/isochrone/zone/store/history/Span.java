package dev.isochrone.zone.store.history;

import dev.isochrone.hlc.HlcTimestamp;
import java.time.Duration;
import java.util.List;

/**
 * The period that some entries of history cover, such as those of a block or a segment. Readers use
 * it to skip what can't concern their time.
 *
 * @param earliest the least {@link OldVersion#arrivedAt} of the entries
 * @param latest the greatest {@link OldVersion#changedAt} of the entries
 */
record Span(HlcTimestamp earliest, HlcTimestamp latest) {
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
