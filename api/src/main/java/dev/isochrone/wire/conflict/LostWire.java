package dev.isochrone.wire.conflict;

import dev.isochrone.api.v1.LostPage;
import dev.isochrone.api.v1.LostRow;
import dev.isochrone.api.v1.LostRowContent;
import dev.isochrone.api.v1.SettleLostAnswer;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.row.Settlement;
import dev.isochrone.wire.DocumentWire;
import dev.isochrone.wire.FieldPath;
import java.util.Optional;
import java.util.TreeMap;

/** Converts lost transactions to and from protobuf. */
public final class LostWire {
  private LostWire() {}

  public static LostPage toProto(LostTransaction.Page page) {
    LostPage.Builder proto = LostPage.newBuilder();
    for (LostTransaction each : page.transactions()) {
      proto
          .addTransactionBuilder()
          .setId(each.id())
          .setCommittedAt(each.committedAt().packed())
          .putAllRows(each.rows())
          .setSettledValue(each.settled().map(Settlement::number).orElse(0))
          .setIncomplete(each.incomplete().orElse(""));
    }
    for (LostTransaction.Row each : page.rows()) {
      LostRow.Builder row = proto.addRowBuilder().setTable(each.table());
      row.setKey(DocumentWire.packStored(each.key()));
      each.document().map(DocumentWire::packStored).ifPresent(row::setDocument);
      each.base().map(LostWire::toProto).ifPresent(row::setBase);
      each.present().map(LostWire::toProto).ifPresent(row::setPresent);
    }
    return proto.build();
  }

  private static LostRowContent toProto(LostTransaction.Content content) {
    LostRowContent.Builder proto = LostRowContent.newBuilder();
    content.document().map(DocumentWire::packStored).ifPresent(proto::setDocument);
    return proto.build();
  }

  public static Outcome<LostTransaction.Page> fromProto(LostPage page) {
    return FieldPath.toOutcome(() ->
        new LostTransaction.Page(
            FieldPath.of("transaction").list(page.getTransactionList(), LostWire::read),
            FieldPath.of("row").list(page.getRowList(), LostWire::readRow)));
  }

  private static LostTransaction read(dev.isochrone.api.v1.LostTransaction lost, FieldPath path)
      throws RefusedException {
    int settled = lost.getSettledValue();
    return new LostTransaction(
        lost.getId(),
        path.hlc(lost.getCommittedAt()),
        new TreeMap<>(lost.getRowsMap()),
        settled == 0 ? Optional.empty() : Optional.of(ConflictsWire.settlement(settled, path)),
        path.optional(lost.getIncomplete(), text -> text));
  }

  private static LostTransaction.Row readRow(LostRow row, FieldPath path) throws RefusedException {
    return new LostTransaction.Row(
        row.getTable(),
        DocumentWire.readShown(row.getKey(), path),
        row.hasDocument()
            ? Optional.of(DocumentWire.readShown(row.getDocument(), path))
            : Optional.empty(),
        row.hasBase() ? Optional.of(readContent(row.getBase(), path)) : Optional.empty(),
        row.hasPresent() ? Optional.of(readContent(row.getPresent(), path)) : Optional.empty());
  }

  private static LostTransaction.Content readContent(LostRowContent content, FieldPath path)
      throws RefusedException {
    return new LostTransaction.Content(
        content.hasDocument()
            ? Optional.of(DocumentWire.readShown(content.getDocument(), path))
            : Optional.empty());
  }

  public static SettleLostAnswer toProto(LostTransaction.Settled settled) {
    return SettleLostAnswer.newBuilder()
        .setSettled(settled.count())
        .putAllSkipped(settled.skipped())
        .setNext(settled.next())
        .build();
  }
}
