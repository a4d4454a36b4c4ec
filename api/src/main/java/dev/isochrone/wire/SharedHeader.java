package dev.isochrone.wire;

import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.request.AnswerHeader;

/**
 * The header fields that all answers of one message share, decoded once.
 *
 * @param header the decoded header; if it is invalid, a refusal that applies to every answer of the
 *     message
 */
public record SharedHeader(Outcome<AnswerHeader> header) {
  /**
   * The result for a message without a header, computed once. Answers between nodes have no header,
   * and decoding an empty one costs two exceptions.
   */
  private static final SharedHeader ABSENT =
      decode(dev.isochrone.api.v1.AnswerHeader.getDefaultInstance());

  /** Decodes a message's header; never throws. */
  public static SharedHeader of(dev.isochrone.api.v1.AnswerHeader header) {
    return header.getSerializedSize() == 0 ? ABSENT : decode(header);
  }

  private static SharedHeader decode(dev.isochrone.api.v1.AnswerHeader header) {
    return new SharedHeader(FieldPath.toOutcome(() -> AnswerHeaderWire.read(header)));
  }
}
