package dev.isochrone.zone.comparison;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.wire.comparison.RowDifference;
import dev.isochrone.wire.comparison.RowDifference.Kind;
import dev.isochrone.zone.comparison.RowSource.Digests;
import dev.isochrone.zone.comparison.RowSource.RowList;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Compares rows in their home region with copies in another region, while both change.
 *
 * <p>It works like a Merkle tree with 64 children per node: it compares digests of up to 64 ranges,
 * splits those that differ, and lists the rows of the small ones. Equal regions exchange only a few
 * digests.
 *
 * <p>Both digests cover the versions up to the copy's frontier. Digests can differ although no copy
 * is wrong, where a row was overwritten after that frontier. So only the listed versions decide.
 * Each side has all versions up to its own frontier. If one side has a newer version of a row than
 * the other, and that version is above the other side's frontier, it is just on its way. Otherwise
 * the copy is wrong. For example, a version from 10:05 may be missing at a copy whose frontier is
 * 10:04, but not at one whose frontier is 10:06. For multi-master rows, {@link SiblingSummary}
 * decides.
 *
 * <p>Not thread-safe.
 */
final class CopyComparison {
  /** Ranges with fewer rows are listed, not split. */
  private static final long FEW_ROWS = 200;

  /** After this many differences, a comparison returns its results. */
  private static final int DIFFERENCES_MAX = 100;

  /**
   * Copies that are further behind are not compared: most of their rows could be outdated. Without
   * writes, copies are less than a second behind.
   */
  private static final Duration LAG_MAX = Duration.ofSeconds(10);

  private final RowSource home;
  private final BooleanSupplier isDue;
  private final List<RowDifference> differences = new ArrayList<>();
  private long rows;
  private Optional<HlcTimestamp> staleFrontier = Optional.empty();

  /** A range that is to be compared, by its digest or by its rows. */
  private record Step(SlotSpan span, boolean isListed) {}

  /**
   * Creates a comparison without results.
   *
   * @param isDue whether {@link #compare} should return soon
   */
  CopyComparison(RowSource home, BooleanSupplier isDue) {
    this.home = home;
    this.isDue = isDue;
  }

  /** The differences found so far. */
  List<RowDifference> differences() {
    return differences;
  }

  /** The number of rows in the home region that were compared, without deleted ones. */
  long rows() {
    return rows;
  }

  /** The copy's frontier, if it is too old to compare the rows. */
  Optional<HlcTimestamp> staleFrontier() {
    return staleFrontier;
  }

  /** Whether the results should be returned before anything else is compared. */
  boolean isEnough() {
    return isDue.getAsBoolean() || differences.size() >= DIFFERENCES_MAX;
  }

  /**
   * Compares the rows of a span with their copies. Always makes progress, even if it is due.
   *
   * @return the key at which the next call must continue; empty if all rows were compared, or if
   *     the copies are too far behind
   * @throws RefusedException one of the sides can't be read now
   */
  Optional<Bytes> compare(SlotSpan span, RowSource copy) throws RefusedException {
    Deque<Step> todo = new ArrayDeque<>();
    todo.push(new Step(span, /* isListed= */ false));
    while (!todo.isEmpty() && staleFrontier.isEmpty()) {
      Step next = todo.pop();
      Bytes position = next.span().keys().from();
      boolean hasAdvanced = position.compareTo(span.keys().from()) > 0;
      if (hasAdvanced && isEnough()) {
        return Optional.of(position);
      }
      if (next.isListed()) {
        compareRows(next.span(), copy, todo);
      } else {
        compareDigests(next.span(), copy, todo);
      }
    }
    return Optional.empty();
  }

  /**
   * Splits a span, compares the digests of its parts, and adds a step for each part that differs.
   * Either side may answer for only the first parts; the rest then becomes a step too. Steps are
   * pushed in reverse, so that they are taken in the order of their keys.
   */
  private void compareDigests(SlotSpan span, RowSource copy, Deque<Step> todo)
      throws RefusedException {
    List<SlotSpan> parts = span.split(RowSource.RANGES_MAX);
    List<StoredKeyRange> ranges = parts.stream().map(SlotSpan::keys).toList();
    // The copy digests all that it has, and reports its frontier. The home then digests only the
    // versions up to that frontier, so that changes on their way make no difference.
    Digests copies = copy.digests(ranges, HlcTimestamp.MAX).orThrow();
    Digests homes =
        home.digests(ranges.subList(0, copies.ranges().size()), copies.frontier()).orThrow();
    if (isTooFarBehind(copies.frontier(), homes.frontier())) {
      return;
    }
    int compared = homes.ranges().size();
    if (compared < parts.size()) {
      todo.push(new Step(span.atOrAbove(ranges.get(compared).from()), /* isListed= */ false));
    }
    for (int i = compared - 1; i >= 0; i--) {
      RangeDigest atHome = homes.ranges().get(i);
      RangeDigest atCopy = copies.ranges().get(i);
      if (atHome.equals(atCopy)) {
        rows += atHome.rows();
      } else {
        boolean isSmall = Math.max(atHome.rows(), atCopy.rows()) <= FEW_ROWS;
        todo.push(new Step(parts.get(i), isSmall || parts.get(i).slots().size() == 1));
      }
    }
  }

  /** Compares the first rows of a span. */
  private void compareRows(SlotSpan span, RowSource copy, Deque<Step> todo)
      throws RefusedException {
    RowList copies = copy.list(span.keys()).orThrow();
    RowList homes = home.list(span.keys()).orThrow();
    if (isTooFarBehind(copies.frontier(), homes.frontier())) {
      return;
    }
    // A list may be cut off. Both lists are complete up to the lowest last key of a cut list.
    Optional<StoredKey> last =
        Stream.of(copies, homes)
            .filter(RowList::hasMore)
            .map(list -> list.rows().get(list.rows().size() - 1).key())
            .min(StoredKey::compareTo);
    last.ifPresent(key ->
        todo.push(new Step(span.atOrAbove(span.keys().after(key).from()), /* isListed= */ true)));
    Map<StoredKey, RowSummary> unmatched = new LinkedHashMap<>();
    upTo(last, copies).forEach(row -> unmatched.put(row.key(), row));
    upTo(last, homes)
        .forEach(atHome -> {
          RowSummary atCopy = unmatched.remove(atHome.key());
          rows += atHome.isDeleted() || atHome.otherHome().isPresent() ? 0 : 1;
          add(atHome, atCopy == null ? RowSummary.absent(atHome.key()) : atCopy, homes, copies);
        });
    unmatched.forEach((key, atCopy) -> add(RowSummary.absent(key), atCopy, homes, copies));
  }

  private static Stream<RowSummary> upTo(Optional<StoredKey> last, RowList list) {
    return list.rows().stream()
        .filter(row -> last.isEmpty() || row.key().compareTo(last.get()) <= 0);
  }

  /** Compares the two sides' versions of one row, and notes a difference. */
  private void add(RowSummary atHome, RowSummary atCopy, RowList homes, RowList copies) {
    if (atHome.isDeleted() && atCopy.isDeleted()) {
      return; // Regions may forget deleted rows at different times.
    }
    // `otherHome` is the writer of a version if that is not the compared home. Such a version is
    // normally left to its writer's own comparison.
    if ((atHome.isNewerThan(atCopy) ? atHome : atCopy).otherHome().isPresent()
        && !missesDeletion(atHome, atCopy, copies)) {
      // The row has moved, so its newest version is from another home.
      return; // That home compares the row.
    }
    // Only the summaries of multi-master rows have siblings.
    boolean hasHome = atHome.siblings().isEmpty() && atCopy.siblings().isEmpty();
    Optional<Kind> difference =
        hasHome
            ? difference(atHome, atCopy, homes.frontier(), copies.frontier())
            : atHome.siblings().difference(atCopy.siblings(), copies.frontiers());
    difference.ifPresent(kind -> differences.add(new RowDifference(atHome.key(), kind)));
  }

  /**
   * Whether the copy lacks a deletion that a later home of the row has written, although the copy's
   * frontier of that later home covers the deletion. The later home's own comparison can't find
   * this, because digests leave out deleted rows. So this comparison reports it, although the
   * version is another home's.
   */
  private static boolean missesDeletion(RowSummary atHome, RowSummary atCopy, RowList copies) {
    return atHome.isDeleted()
        && atHome.isNewerThan(atCopy)
        && atHome
            .otherHome()
            .filter(writer -> copies.frontiers().covers(new Stamp(atHome.at(), writer)))
            .isPresent();
  }

  /**
   * What is wrong with the copy of a row, if changes on their way can't explain it. If the home is
   * ahead, the copy may lack a version above the copy's frontier. If the copy is ahead, the version
   * may have been written after the home made its list, and is then above the home's frontier.
   */
  private static Optional<Kind> difference(
      RowSummary atHome, RowSummary atCopy, HlcTimestamp homeFrontier, HlcTimestamp copyFrontier) {
    if (atHome.isNewerThan(atCopy)) {
      return atHome.at().isAfter(copyFrontier)
          ? Optional.empty()
          : Optional.of(atCopy.isAbsent() ? Kind.MISSING : Kind.OLDER);
    } else if (atCopy.isNewerThan(atHome)) {
      return atCopy.at().isAfter(homeFrontier)
          ? Optional.empty()
          : Optional.of(atHome.isAbsent() ? Kind.EXTRA : Kind.NEWER);
    }
    return atHome.hash() == atCopy.hash() ? Optional.empty() : Optional.of(Kind.ALTERED);
  }

  private boolean isTooFarBehind(HlcTimestamp copyFrontier, HlcTimestamp homeFrontier) {
    if (homeFrontier.millis() - copyFrontier.millis() > LAG_MAX.toMillis()) {
      staleFrontier = Optional.of(copyFrontier);
    }
    return staleFrontier.isPresent();
  }
}
