package dev.isochrone.zone.sql;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.model.Version;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Home;
import dev.isochrone.sql.store.EncodedWrite;
import dev.isochrone.zone.transaction.coordinator.BulkWriter;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * Writes the rows of a staged commit in sorted blocks. It wraps a {@link BulkWriter}, and adds what
 * SQL needs: a cancelled statement stops the writing, and a refusal becomes a {@code SqlException}.
 * Not thread-safe.
 */
final class CommitWriter implements AutoCloseable {
  private final BulkWriter rows;
  private final Waiter waiter;

  CommitWriter(StoreContext context, String commitId, Waiter waiter) {
    this.rows = context.coordinator().bulk(commitId, waiter::await);
    this.waiter = waiter;
  }

  void write(TableSpec table, Iterator<EncodedWrite> writes) {
    waiter.checkCancelled().run();
    try {
      while (writes.hasNext()) {
        EncodedWrite write = writes.next();
        rows.write(table, write.tuple(), write.document());
      }
    } catch (RefusedException e) {
      throw SqlErrors.of(e.refusal());
    }
  }

  /**
   * The home of a write's row, if its document may be packed into one stored row with other
   * documents of that home. Empty if the table may have subjects, because each document is then
   * encrypted under the key of its own row's subject.
   */
  Optional<Home> findSharedHome(TableSpec table, EncodedWrite write) {
    try {
      return rows.findSharedHome(table, write.tuple());
    } catch (RefusedException e) {
      throw SqlErrors.of(e.refusal());
    }
  }

  /**
   * Waits until the leaders have applied all rows. Returns, for each home, the newest row version
   * that this writer has created there.
   */
  @CanIgnoreReturnValue
  List<Version> finish() {
    try {
      return rows.finish();
    } catch (RefusedException e) {
      throw SqlErrors.of(e.refusal());
    }
  }

  @Override
  public void close() {
    rows.close();
  }
}
