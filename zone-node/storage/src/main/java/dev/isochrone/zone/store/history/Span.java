package dev.isochrone.zone.store.history;

import dev.isochrone.hlc.HlcTimestamp;
import java.time.Duration;
import java.util.List;

/** The least and the greatest {@link OldVersion#changedAt} of some entries. */
record Span(HlcTimestamp earliest, HlcTimestamp latest) {
  static final Span EMPTY = new Span(HlcTimestamp.MAX, HlcTimestamp.MIN);

  static Span of(List<OldVersion> entries) {
    Span span = EMPTY;
    for (OldVersion entry : entries) {
      span = span.join(new Span(entry.changedAt(), entry.changedAt()));
    }
    return span;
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
