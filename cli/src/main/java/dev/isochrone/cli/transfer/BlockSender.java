package dev.isochrone.cli.transfer;

import dev.isochrone.client.Table;
import dev.isochrone.client.WriteBlock;
import dev.isochrone.importer.ImportRunner;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.RowWrite;
import dev.isochrone.model.request.WriteAnswer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * Collects the rows of an import until {@code flush}, and then sends them as one block for each
 * partition.
 */
final class BlockSender implements ImportRunner.RowSender {

  private final Table table;
  private final List<RowWrite> rows = new ArrayList<>();

  /** Completes at the next flush, with the pending answer of each collected row. */
  private CompletableFuture<Map<KeyForm, CompletableFuture<WriteAnswer>>> sent =
      new CompletableFuture<>();

  BlockSender(Table table) {
    this.table = table;
  }

  @Override
  public CompletableFuture<Region> put(Key key, Document document) {
    KeyForm typed = new KeyForm.Typed(key);
    rows.add(RowWrite.put(typed, document));
    return sent.thenCompose(answers -> Objects.requireNonNull(answers.get(typed)))
        .thenApply(answer -> answer.header().home().region());
  }

  @Override
  public void flush() {
    Map<KeyForm, CompletableFuture<WriteAnswer>> answers = new HashMap<>();
    for (WriteBlock block : table.toBlocks(rows)) {
      answers.putAll(block.send());
    }
    rows.clear();
    sent.complete(answers);
    sent = new CompletableFuture<>();
  }
}
