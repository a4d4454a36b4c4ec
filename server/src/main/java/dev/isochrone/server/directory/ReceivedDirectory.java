package dev.isochrone.server.directory;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.isochrone.api.internal.v1.Difference;
import dev.isochrone.api.internal.v1.FetchAnswer;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import java.util.Optional;

/**
 * The last answer with a directory that a node has received, to which it applies the next
 * difference.
 */
record ReceivedDirectory(ByteString bytes, ByteString digest) {
  static final ReceivedDirectory NONE = new ReceivedDirectory(ByteString.EMPTY, ByteString.EMPTY);

  static ReceivedDirectory of(FetchAnswer whole) {
    return of(whole.toByteString());
  }

  static ReceivedDirectory of(ByteString bytes) {
    return new ReceivedDirectory(bytes, Differences.digest(bytes));
  }

  /** The whole answer; empty if it is a difference from other bytes. */
  Optional<ReceivedDirectory> next(FetchAnswer answer) {
    Difference difference = answer.getDifference();
    return answer.hasDifference()
        ? Differences.apply(bytes, difference)
            .map(whole -> new ReceivedDirectory(whole, difference.getDigest()))
        : Optional.of(of(answer));
  }

  FetchAnswer parse() throws RefusedException {
    try {
      return FetchAnswer.parseFrom(bytes);
    } catch (InvalidProtocolBufferException e) {
      throw Refusal.of(RefusalCode.NOT_READY, "the controller's directory is unreadable")
          .asException();
    }
  }
}
