package dev.isochrone.model.request;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.document.Document;
import java.util.List;
import java.util.Optional;

/**
 * A page of a row's versions, the newest first.
 *
 * @param next continues after this page; empty on the last one
 * @param completeFrom all pages together have every version that the row has had since this time
 */
public record VersionPage(
    AnswerHeader header, List<Entry> versions, Optional<Version> next, HlcTimestamp completeFrom) {

  /**
   * One version of the row.
   *
   * @param time reads as of this time or later see the version, until the time of the next one
   * @param document empty if the version deletes the row
   */
  public record Entry(Version version, HlcTimestamp time, Optional<Document> document) {}

  public VersionPage {
    versions = List.copyOf(versions);
  }
}
