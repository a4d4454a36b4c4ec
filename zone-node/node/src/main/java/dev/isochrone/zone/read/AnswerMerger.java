package dev.isochrone.zone.read;

import dev.isochrone.conflict.RowView;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.AnswerHeader;
import dev.isochrone.model.request.ContextToken;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.Sibling;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.model.table.TableSpec;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Merges what several regions answered about one row, for a read that asks more than one region.
 * Pure.
 */
final class AnswerMerger {
  private AnswerMerger() {}

  /**
   * Returns the newest version, or for tables with siblings all versions that none of the regions
   * has replaced.
   *
   * @param answers at least one
   */
  static Outcome<ReadAnswer> merge(TableSpec table, StoredKey key, List<ReadAnswer> answers) {
    ReadAnswer newest =
        answers.stream()
            .filter(answer -> answer.header().version().isPresent())
            .max(Comparator.comparing(answer -> answer.header().version().orElseThrow()))
            .orElse(answers.get(0));
    AnswerHeader header = withStaleness(newest.header(), leastStaleness(answers));
    boolean hasSiblings = table.placement().policy().equals(Optional.of(ConflictPolicy.VECTOR));
    try {
      return Outcome.done(
          hasSiblings
              ? mergeSiblings(key, answers, header)
              : new ReadAnswer(header, newest.document(), List.of(), newest.context()));
    } catch (FormatException e) {
      return Outcome.refused(
          Refusal.of(RefusalCode.CORRUPT, "a region answered with an invalid causal context"));
    }
  }

  /**
   * Keeps each version that no answering region has replaced. An answer's causal context says which
   * versions its region has seen. If the region has seen a version but lacks it, it has replaced
   * that version.
   */
  private static ReadAnswer mergeSiblings(
      StoredKey key, List<ReadAnswer> answers, AnswerHeader header) throws FormatException {
    SortedMap<Stamp, Sibling> all = new TreeMap<>();
    RowView merged = new RowView(Set.of(), CausalContext.EMPTY);
    for (ReadAnswer answer : answers) {
      SortedMap<Stamp, Sibling> ofRegion = new TreeMap<>();
      versions(answer).forEach(it -> ofRegion.put(it.version().stamp(), it));
      all.putAll(ofRegion);
      CausalContext seen =
          answer.context().isPresent()
              ? ContextTokenCodec.decode(key, answer.context().get())
              : CausalContext.EMPTY;
      merged = merged.merge(new RowView(ofRegion.keySet(), seen));
    }
    all.keySet().retainAll(merged.versions());
    Optional<ContextToken> context = Optional.of(ContextTokenCodec.encode(key, merged.seen()));
    List<Sibling> siblings = List.copyOf(all.values());
    return siblings.size() == 1
        ? new ReadAnswer(header, siblings.get(0).document(), List.of(), context)
        : new ReadAnswer(header, Optional.empty(), siblings, context);
  }

  /**
   * The versions in an answer, as siblings. An answer with a single version lists no siblings, and
   * has that version in its header.
   */
  private static List<Sibling> versions(ReadAnswer answer) {
    Optional<Version> version = answer.header().version();
    return answer.siblings().isEmpty() && version.isPresent()
        ? List.of(new Sibling(version.get(), answer.document()))
        : answer.siblings();
  }

  /**
   * The least staleness of the answers. It holds for the merged row, which has everything that the
   * freshest answer has.
   */
  private static Optional<Duration> leastStaleness(List<ReadAnswer> answers) {
    return answers.stream()
        .flatMap(answer -> answer.header().staleness().stream())
        .min(Comparator.naturalOrder());
  }

  private static AnswerHeader withStaleness(AnswerHeader header, Optional<Duration> staleness) {
    return new AnswerHeader(
        header.hlc(),
        header.served(),
        header.home(),
        header.version(),
        staleness,
        header.leader(),
        header.id());
  }
}
