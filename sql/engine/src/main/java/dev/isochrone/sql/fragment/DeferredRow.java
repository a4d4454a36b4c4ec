package dev.isochrone.sql.fragment;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.read.TableReader;
import dev.isochrone.sql.schema.RowBytes;
import dev.isochrone.sql.spill.ValueCodec;
import dev.isochrone.sql.store.Computation;
import dev.isochrone.sql.store.RowScan;
import dev.isochrone.sql.store.StoreTransaction;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.transaction.ChunkReader;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A scanned row that a partition leaves to the gateway. A <b>fragment</b> is the part of a query's
 * plan that a partition runs over its rows. The partition returns the results in pages, each with
 * one encoded <b>output</b>.
 *
 * <p>A row is deferred if the fragment needs one of its large values, which are stored apart from
 * the row, in chunks. The results might not fit a message. So the gateway reads the value's chunks,
 * and runs the same fragment over this row.
 *
 * @param skip how many of the row's results the partition has returned already. A join can give
 *     many results for one row
 */
record DeferredRow(RowBytes row, long skip) {
  ByteWriter write(ByteWriter out) {
    return out.bytes(row.tuple()).bytes(row.document()).varint(skip);
  }

  static DeferredRow read(ByteReader in) throws FormatException {
    return new DeferredRow(new RowBytes(in.bytes(), in.bytes()), in.varint());
  }

  /**
   * Returns the output of a page, followed by the outputs that the gateway computes for its
   * deferred row, if it has one.
   */
  static Iterator<Bytes> complete(Bytes output, Computation computation, Context context) {
    return Iterators.concat(
        Iterators.singletonIterator(output),
        Outputs.deferredIn(output)
            .map(row -> row.pages(computation, context))
            .orElse(Collections.emptyIterator()));
  }

  private Iterator<Bytes> pages(Computation computation, Context context) {
    return new AbstractIterator<>() {
      // How many of the row's results were returned. A page reports 0 after the last of them.
      private long done = skip;

      private boolean hasEnded;

      @Override
      protected @Nullable Bytes computeNext() {
        if (hasEnded) {
          return endOfData();
        }
        Fragment.Page page = run(computation, context, done);
        done = page.unfinished();
        hasEnded = done == 0;
        return page.output();
      }
    };
  }

  private Fragment.Page run(Computation computation, Context context, long done) {
    try {
      var stored =
          new StoreTransaction.Row(
              KeyTuple.decode(row.tuple()), DocumentCodec.fromVerifiedRecord(row.document()));
      var rows = new AtGateway(computation, context, Iterators.singletonIterator(stored));
      return Fragment.decode(computation.fragment())
          .run(rows, done, computation.rowsMax(), Integer.MAX_VALUE);
    } catch (FormatException e) {
      throw ValueCodec.damaged();
    }
  }

  /**
   * Stands in for the partition at the gateway. It gives whole rows from the statement's snapshot,
   * in the order in which their partition has them.
   */
  private record AtGateway(
      Computation computation, Context context, Iterator<StoreTransaction.Row> scanned)
      implements Partition {
    @Override
    public List<RowBytes> next(int rowsMax) {
      return Lists.newArrayList(whole(computation.table(), scanned));
    }

    @Override
    public Iterator<RowBytes> find(RowBytes of, int tableId, Key prefix) {
      TableSpec table =
          computation.colocated().stream()
              .filter(each -> each.id() == tableId)
              .findAny()
              .orElseThrow();
      var order = new RowScan.Order(0, ScanDirection.ASCENDING, TableReader.FIRST_BATCH_ROWS);
      return whole(
          table,
          context
              .transaction()
              .table(table)
              .scan(RowScan.of(List.of(ScanRange.of(prefix)), order), Guard.NONE));
    }

    private Iterator<RowBytes> whole(TableSpec table, Iterator<StoreTransaction.Row> stored) {
      return Iterators.transform(
          new ChunkReader(context.transaction(), table, Guard.NONE).read(stored),
          AtGateway::encode);
    }

    private static RowBytes encode(StoreTransaction.Row row) {
      try {
        return new RowBytes(KeyTuple.encode(row.key()), DocumentCodec.encode(row.document()));
      } catch (FormatException e) {
        throw ValueCodec.damaged();
      }
    }

    @Override
    public void checkCancelled() {
      context.checkCancelled();
    }
  }
}
