package dev.isochrone.zone.routing;

import dev.isochrone.model.key.Chunks;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.table.ColumnView;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Translates the rows that one request reads from their stored fields to the SQL columns of their
 * table, by the table's newest definition. The two can differ, because SQL renames, drops and adds
 * columns without rewriting rows. A {@code ColumnView} does the translation for one table. Siblings
 * stay as they are.
 *
 * @param before the directory before the rows were read
 * @param table finds the table in a directory as the request does
 * @param isByColumn false if the caller gets the stored documents unchanged
 */
public record ShownRows(
    RowViews views,
    Directory before,
    Function<Directory, Optional<TableSpec>> table,
    boolean isByColumn) {
  /**
   * By how much a page may grow in translation. Pages are cut by their stored size, and must still
   * fit into a message afterwards.
   */
  private static final int PAGE_GROWTH_BYTES_MAX = 1 << 20;

  private static final Refusal REPLACED =
      Refusal.later(
          RefusalCode.NOT_READY, "another table has taken the name during the read", Duration.ZERO);

  /**
   * Reduces the wanted number of rows in a page, so that the page can't grow too much. A wanted
   * number of 0 means the server's maximum.
   */
  public int pageRows(int wanted) {
    if (!isByColumn || wanted < 0 || viewIn(before).isEmpty()) {
      return wanted;
    }
    // The definition contains all names and values that a row can gain.
    int growth = table.apply(before).orElseThrow().attributes().definition().length();
    return Math.min(wanted == 0 ? Integer.MAX_VALUE : wanted, PAGE_GROWTH_BYTES_MAX / growth);
  }

  /**
   * Translates the result of a read; calls {@code translate} only if the rows need it. Refuses if
   * another table has taken the name during the read, because it is then unknown to which
   * definition the rows belong.
   */
  public <T> Outcome<T> show(Outcome<T> read, BiFunction<T, ColumnView, T> translate) {
    if (!isByColumn) {
      return read;
    }
    Directory now = views.directory();
    Optional<TableSpec> found = table.apply(now);
    Optional<ColumnView> view = found.isEmpty() ? viewIn(before) : views.find(now, found.get());
    if (now.version() != before.version()
        && found.isPresent()
        && table.apply(before).filter(former -> former.id() != found.get().id()).isPresent()
        && (view.isPresent() || viewIn(before).isPresent())) {
      return read.flatMap(any -> Outcome.refused(REPLACED));
    }
    return view.isEmpty() ? read : read.map(rows -> translate.apply(rows, view.get()));
  }

  public Outcome<ReadAnswer> show(Outcome<ReadAnswer> read) {
    return show(
        read,
        (row, view) ->
            new ReadAnswer(
                row.header(),
                row.document().map(view::show),
                row.siblings(),
                row.context(),
                row.moment()));
  }

  /** Leaves out the chunks, the extra rows in which large values are stored. */
  public <T> List<T> withoutChunks(List<T> rows, Function<T, Key> key) {
    return table
        .apply(before)
        .or(() -> table.apply(views.directory()))
        .map(spec -> rows.stream().filter(row -> !Chunks.isChunk(spec, key.apply(row))).toList())
        .orElse(rows);
  }

  private Optional<ColumnView> viewIn(Directory directory) {
    return table.apply(directory).flatMap(spec -> views.find(directory, spec));
  }
}
