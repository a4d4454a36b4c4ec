package dev.isochrone.model.request;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.document.Document;
import java.util.List;
import java.util.Optional;

/**
 * The result of a read. Most rows have one document or none. A row of a multi-master table with
 * policy {@code vector} can have several concurrent versions, until a client that has read them
 * writes the row.
 *
 * @param document the row's document; empty if the row was never written, is deleted, or has
 *     siblings
 * @param siblings the concurrent versions, ascending by stamp: none, or at least two
 * @param context the causal context of this read, to be passed to the write that replaces what was
 *     read. Every read of a multi-master table has one, also if the row does not exist; nodes up to
 *     0.2.0 omit it then
 * @param moment for the levels snapshot and as-of, the time as of which the row was read. Pass it
 *     to {@link ReadLevel#asOf(HlcTimestamp)} to read further rows at the same moment
 */
public record ReadAnswer(
    AnswerHeader header,
    Optional<Document> document,
    List<Sibling> siblings,
    Optional<ContextToken> context,
    Optional<HlcTimestamp> moment) {
  public ReadAnswer {
    siblings = List.copyOf(siblings);
    if (siblings.size() == 1 || (document.isPresent() && !siblings.isEmpty())) {
      throw new IllegalArgumentException(
          siblings.size() + " siblings" + (document.isPresent() ? " and a document" : ""));
    }
  }

  /** The answer to a read of the present. */
  public ReadAnswer(
      AnswerHeader header,
      Optional<Document> document,
      List<Sibling> siblings,
      Optional<ContextToken> context) {
    this(header, document, siblings, context, Optional.empty());
  }

  /** The answer for a row with a home region, which has at most one version. */
  public ReadAnswer(AnswerHeader header, Optional<Document> document) {
    this(header, document, List.of(), Optional.empty());
  }

  /** The same answer to a read as of this moment. */
  public ReadAnswer asOf(HlcTimestamp at) {
    return new ReadAnswer(header, document, siblings, context, Optional.of(at));
  }

  /** Whether the row exists, that is, has a version that is not a deletion. */
  public boolean isFound() {
    return !documents().isEmpty();
  }

  /** All documents of the row; those of siblings in the order of their stamps. */
  public List<Document> documents() {
    return siblings.isEmpty()
        ? document.map(List::of).orElseGet(List::of)
        : siblings.stream().flatMap(sibling -> sibling.document().stream()).toList();
  }
}
