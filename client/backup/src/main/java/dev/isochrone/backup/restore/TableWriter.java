package dev.isochrone.backup.restore;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.isochrone.client.Table;
import dev.isochrone.client.WriteBlock;
import dev.isochrone.importer.PutWindow;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.Patch;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.RowWrite;
import dev.isochrone.model.table.Column;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.model.table.MergeType;
import dev.isochrone.model.table.TableSpec;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Writes restored rows. Writing them again gives the same table.
 *
 * <p>Most tables get plain puts and deletions, in blocks. In a multi-master table that keeps
 * concurrent versions, a plain put would not replace what is there. So each row is read first, and
 * then replaced with its saved siblings, or patched until its counters have the saved values.
 */
record TableWriter(Table table, TableSpec spec) {
  private static final int IN_FLIGHT_MAX = 1_024;
  private static final BigDecimal STEP_MAX = BigDecimal.valueOf(Long.MAX_VALUE);

  /**
   * Writes rows, and returns when all are acknowledged. Each key has no document for a deletion,
   * and several for siblings.
   */
  void write(Map<Key, List<Document>> rows) throws RefusedException, InterruptedException {
    if (spec.placement().policy().filter(ConflictPolicy::keepsSiblings).isPresent()) {
      List<Map.Entry<Key, List<Document>>> all = List.copyOf(rows.entrySet());
      PutWindow.putAll(
          all.size(), IN_FLIGHT_MAX, i -> replace(all.get(i).getKey(), all.get(i).getValue()));
    } else {
      List<WriteBlock> blocks =
          table.toBlocks(rows.entrySet().stream().map(TableWriter::toWrite).toList());
      PutWindow.putAll(
          blocks.size(),
          IN_FLIGHT_MAX / WriteBlock.REQUESTS_MAX,
          i ->
              CompletableFuture.allOf(
                  blocks.get(i).send().values().toArray(CompletableFuture<?>[]::new)));
    }
  }

  private static RowWrite toWrite(Map.Entry<Key, List<Document>> row) {
    return new RowWrite(
        new KeyForm.Typed(row.getKey()), row.getValue().stream().findFirst(), Condition.None.NONE);
  }

  private CompletableFuture<?> replace(Key key, List<Document> documents) {
    KeyForm typed = new KeyForm.Typed(key);
    return table
        .getAsync(typed, Consistency.REGION_STRONG)
        .thenCompose(read -> {
          if (documents.isEmpty()) {
            return delete(typed, read);
          } else if (!spec.placement().isMerging()) {
            return putSiblings(typed, documents, read);
          }
          Document document = documents.get(0);
          // Only a deletion removes a counter. So a row that has fields which the saved document
          // lacks is deleted first.
          return document
                  .fields()
                  .keySet()
                  .containsAll(read.document().orElse(Document.EMPTY).fields().keySet())
              ? merge(typed, document, read)
              : delete(typed, read).thenCompose(any -> mergeAgain(typed, document));
        });
  }

  private CompletableFuture<Void> delete(KeyForm key, ReadAnswer read) {
    RowWrite deletion = new RowWrite(key, Optional.empty(), Condition.None.NONE, read.context());
    return table.writeAsync(List.of(deletion)).thenRun(() -> {});
  }

  private CompletableFuture<Void> mergeAgain(KeyForm key, Document document) {
    return table
        .getAsync(key, Consistency.REGION_STRONG)
        .thenCompose(read -> merge(key, document, read));
  }

  /**
   * Writes each saved sibling with the context of the same read. Such puts replace the versions
   * that were read, but not each other.
   */
  private CompletableFuture<Void> putSiblings(
      KeyForm key, List<Document> documents, ReadAnswer read) {
    CompletableFuture<?> done = completedFuture(null);
    for (Document document : documents) {
      RowWrite put = new RowWrite(key, Optional.of(document), Condition.None.NONE, read.context());
      done = done.thenCompose(any -> table.writeAsync(List.of(put)));
    }
    return done.thenRun(() -> {});
  }

  /**
   * Puts the ordinary fields, and brings each counter to its saved value. A counter can't be set,
   * so the difference is added to it. A difference beyond the range of a long takes several steps.
   */
  private CompletableFuture<Void> merge(KeyForm key, Document document, ReadAnswer read) {
    SortedMap<String, Value> others = new TreeMap<>(document.fields());
    Patch counts = Patch.EMPTY;
    boolean isWhole = true;
    for (Column column : spec.columns()) {
      if (column.merge().equals(Optional.of(MergeType.COUNTER))
          && others.remove(column.name()) != null) {
        BigDecimal present =
            numberOf(read.document().orElse(Document.EMPTY).fields().get(column.name()));
        BigDecimal missing = numberOf(document.fields().get(column.name())).subtract(present);
        BigDecimal step = missing.min(STEP_MAX).max(STEP_MAX.negate());
        isWhole &= step.compareTo(missing) == 0;
        counts = counts.add(column.name(), step.longValueExact());
      }
    }
    Patch patch = counts;
    boolean isDone = isWhole;
    return table
        .writeAsync(List.of(RowWrite.put(key, new Document(others))))
        .thenCompose(put ->
            patch.equals(Patch.EMPTY)
                ? completedFuture(put)
                : table.writeAsync(List.of(RowWrite.patch(key, patch))))
        .thenCompose(any -> isDone ? completedFuture(null) : mergeAgain(key, document));
  }

  /** A sum beyond the range of int64 is a decimal. */
  private static BigDecimal numberOf(@Nullable Value counter) {
    if (counter instanceof Value.Decimal large) {
      return large.value();
    }
    return counter instanceof Value.Int64 small
        ? BigDecimal.valueOf(small.value())
        : BigDecimal.ZERO;
  }
}
