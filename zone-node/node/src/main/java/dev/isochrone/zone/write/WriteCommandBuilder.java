package dev.isochrone.zone.write;

import dev.isochrone.conflict.merge.Edits;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.RowWrite;
import dev.isochrone.model.request.WriteRequest;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.table.DeclaredColumns;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Home;
import dev.isochrone.placement.RowPlace;
import dev.isochrone.zone.partition.replica.WriteLimits;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.partition.rows.RowCommand;
import dev.isochrone.zone.read.ContextTokenCodec;
import dev.isochrone.zone.routing.RowSealer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Builds the log command for a write request. */
public final class WriteCommandBuilder {
  private WriteCommandBuilder() {}

  /**
   * Builds the command. Refused with {@code TOO_LARGE} or {@code INVALID_DOCUMENT} if a document
   * can't be stored or does not match the table, and with {@code INVALID_REQUEST} if a causal
   * context belongs to another row.
   *
   * @param places the home and stored key of each row, in the order of the request's rows
   * @param homeVersion that of the directory in which the places were found
   */
  static Outcome<RowCommand.Write> build(
      TableSpec table,
      List<RowPlace> places,
      int homeVersion,
      WriteRequest request,
      RowSealer sealer) {
    List<Mutation> mutations = new ArrayList<>(places.size());
    TableSpec.Versions versions = table.versions();
    for (int i = 0; i < places.size(); i++) {
      RowWrite row = request.rows().get(i);
      Optional<Bytes> document = Optional.empty();
      if (row.document().isPresent() || row.patch().isPresent()) {
        Outcome<Bytes> encoded = payload(table, places.get(i).key(), row, sealer);
        if (encoded instanceof Outcome.Refused<Bytes> refused) {
          return Outcome.refused(withRowIndex(i, request, refused.refusal()));
        }
        document = Optional.of(((Outcome.Done<Bytes>) encoded).value());
      }
      Outcome<Optional<CausalContext>> outcome = causalContext(table, places.get(i).key(), row);
      if (outcome instanceof Outcome.Refused<Optional<CausalContext>> refused) {
        return Outcome.refused(withRowIndex(i, request, refused.refusal()));
      }
      Home home = places.get(i).home();
      mutations.add(
          new Mutation(
              places.get(i).key(),
              document,
              row.condition(),
              new Mutation.RoutedBy(home.ruleVersion(), home.epoch(), homeVersion),
              new RowVersion.WrittenBy(versions.schema(), versions.policy()),
              ((Outcome.Done<Optional<CausalContext>>) outcome).value()));
    }
    return Outcome.done(new RowCommand.Write(request.header().session(), mutations));
  }

  /**
   * Adds the row's index to a refusal, if the write has several rows. Only for refusals without
   * details such as an endpoint, which would be lost; a retry delay is kept.
   */
  static Refusal withRowIndex(int i, WriteRequest request, Refusal refusal) {
    return request.rows().size() == 1
        ? refusal
        : Refusal.later(
            refusal.code(), "row[" + i + "]: " + refusal.message(), refusal.retryAfter());
  }

  /**
   * The causal context that the writer has read, if any: the versions of a multi-master row that
   * this write replaces. A token of another row is refused.
   */
  private static Outcome<Optional<CausalContext>> causalContext(
      TableSpec table, StoredKey key, RowWrite row) {
    if (row.context().isEmpty()) {
      return Outcome.done(Optional.empty());
    }
    if (table.placement().locality().isHomed()) {
      return Outcome.refused(
          Refusal.of(
              RefusalCode.INVALID_REQUEST,
              "causal_context: the rows of "
                  + table.label()
                  + " have a home region; use a condition instead"));
    }
    try {
      return Outcome.done(Optional.of(ContextTokenCodec.decode(key, row.context().get())));
    } catch (FormatException e) {
      return Outcome.refused(
          Refusal.of(
              e.problem() == FormatException.Problem.NEWER_FORMAT
                  ? RefusalCode.NEWER_FORMAT
                  : RefusalCode.INVALID_REQUEST,
              "causal_context: does not come from a read of this row: " + e.getMessage()));
    }
  }

  /**
   * Encodes a put or a patch for the log. In a table with the policy {@code merge}, both become
   * edits of single fields. Other tables take only whole documents.
   */
  private static Outcome<Bytes> payload(
      TableSpec table, StoredKey key, RowWrite row, RowSealer sealer) {
    if (table.placement().isMerging()) {
      Edits edits = new Edits(table);
      return row.patch()
          .map(edits::ofPatch)
          .orElseGet(() -> edits.ofPut(row.document().orElseThrow()))
          .flatMap(edit -> checkSize(edit.encode()));
    }
    return row.patch().isEmpty()
        ? payload(table, key, row.document().orElseThrow(), sealer)
        : Outcome.refused(
            Refusal.of(
                RefusalCode.INVALID_REQUEST,
                "a patch needs a table with the policy merge; change fields of "
                    + table.label()
                    + " with a merge, or in a transaction"));
  }

  /**
   * Validates and encodes the document of a row, and <i>seals</i> it: encrypts it if the row
   * belongs to a subject. A chunk, which stores a part of a large value, is not checked against the
   * table's columns.
   */
  public static Outcome<Bytes> payload(
      TableSpec table, StoredKey key, Document document, RowSealer sealer) {
    Optional<Refusal> refusal =
        DeclaredColumns.validate(table, document).filter(any -> !key.isChunk());
    return refusal.isPresent() ? Outcome.refused(refusal.get()) : payload(key, document, sealer);
  }

  /** The same for a document that may have any columns. */
  public static Outcome<Bytes> payload(StoredKey key, Document document, RowSealer sealer) {
    try {
      return checkSize(DocumentCodec.encode(document)).flatMap(plain -> sealer.seal(key, plain));

    } catch (FormatException e) {
      return Outcome.refused(
          Refusal.of(RefusalCode.INVALID_DOCUMENT, String.valueOf(e.getMessage())));
    }
  }

  private static Outcome<Bytes> checkSize(Bytes document) {
    int bytesMax = WriteLimits.DEFAULT.documentBytesMax();
    return document.length() <= bytesMax
        ? Outcome.done(document)
        : Outcome.refused(
            Refusal.of(
                RefusalCode.TOO_LARGE,
                "the document has " + document.length() + " bytes; the maximum is " + bytesMax));
  }
}
