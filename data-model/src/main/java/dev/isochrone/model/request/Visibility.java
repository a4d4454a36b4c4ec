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
 * <p>Suppose that a patch is written from 10:00 on, and published at 10:06. A read as of 10:03 must
 * see none of it. If the table is <i>closed</i>, no other transaction writes it meanwhile, so the
 * read simply sees the store as of 10:00. If the table stays <i>open</i>, other transactions write
 * the rows that the commit has not locked, and the read must see their writes up to 10:03. So it
 * goes back to 10:00 only for the rows of the patch. It recognizes their versions by the
 * <i>cause</i>, a field in each stored version that says why it was written ({@code Cause.PATCH}).
 * These rows are locked, so other transactions add no versions to them in the span.
 *
 * <p>A "verified record" below is an encoded version of a row whose checksum was checked.
 */
public record Visibility(TableSpec table) {

  /**
   * Returns which stored versions a read as of this moment sees.
   *
   * <p>The result has two limits. The read sees no version after {@code at}, and no version that a
   * patch has written after {@code patchesAt}. In this table, {@code from} is the start of the
   * patch.
   *
   * <pre>
   *   the moment is                          table    at       patchesAt
   *   in the span of a published patch       closed   from     MAX
   *                                          open     moment   from
   *   after the start of an unpublished one  closed   from     MAX
   *                                          open     moment   from
   *   in no patch                            either   moment   hides nothing more
   * </pre>
   *
   * <p>MAX has three meanings here. As {@code moment} or {@code at}, it stands for the present. As
   * {@code patchesAt}, it means that patches have no limit of their own. As the result of {@link
   * #hiddenAfter}, it means that the table has no unpublished patch.
   */
  public ReadTime storedAt(HlcTimestamp moment) {
    Optional<LoadState.Span> span = spanAround(moment);
    HlcTimestamp from = span.map(LoadState.Span::from).orElse(hiddenAfter());
    // A published patch has a span, which remembers whether the table was open. An unpublished
    // patch has no span yet, so the table's present state decides: it is open if it has stored
    // locks.
    return span.map(LoadState.Span::wasOpen).orElse(table.hasStoredLocks())
        ? new ReadTime(moment, from)
        : ReadTime.of(moment.min(from));
  }

  /** Whether a verified record with this time appears only later, with the rest of its patch. */
  public boolean isDelayed(HlcTimestamp time, Bytes record) {
    ReadTime then = storedAt(time);
    // The record is delayed if a read as of its own time does not see it. The first test is for a
    // closed table, where that read goes back to the start of the patch. The second is for an open
    // table, where the read keeps its time and skips only the versions of the patch.
    return time.isAfter(then.at()) || then.hidesPatch(time, record);
  }

  /**
   * Returns when readers first see one version, given as its time and its verified record.
   *
   * <p>Suppose that a patch writes a version at 10:03, and is published at 10:06. The result is
   * then 10:06, or MAX while the patch is not published. If another transaction writes a version at
   * 10:03 in an open table, readers see that version at once, so the result is 10:03.
   */
  public HlcTimestamp shownAt(HlcTimestamp time, Bytes record) {
    return isDelayed(time, record)
        ? spanAround(time).map(LoadState.Span::to).orElse(HlcTimestamp.MAX)
        : time;
  }

  /**
   * Translates a stored time, such as the beginning of a replica's history, into a moment for
   * readers.
   *
   * <p>Suppose that the history begins at 10:03, within a patch that was published at 10:06. A read
   * as of 10:04 needs the rows from before the patch, which the history may lack. So the result is
   * the publication for any time in the span of a published patch, and otherwise the time itself.
   * Unlike the other {@code shownAt}, this method looks at no record, and ignores an unpublished
   * patch.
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
   * Returns the limits that hide an unpublished patch from a read of the present. Empty if there is
   * no such patch, or if this level does not hide it.
   *
   * <p>Suppose that a patch has rewritten half of its rows. A strong or leased read still sees all
   * the old rows. A weaker read, such as an eventual one, sees the newest stored versions, and so
   * <b>can see half of the patch</b>, as it can of any transaction ({@code
   * docs/guarantees/transactions.md}). These levels read copies, and a copy may have missed the
   * publication, so they don't hide the patch. Snapshots and reads of the past have a moment, and
   * hide the patch through {@link #storedAt}.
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
   *
   * <p>Suppose that this directory knows the seal, while the commit has already been published and
   * acknowledged elsewhere. A new snapshot must then see the patch. A snapshot exactly at the seal
   * would still read the old rows ({@link #knownUpTo}), and only a later one is moved to the
   * publication ({@code SnapshotReads.afterPatch}). So the seal counts with its next timestamp. The
   * other steps count with their own times: a read exactly at a publication, for example, already
   * sees the patch.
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
