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
 * The bytes of a controller's answer with a directory, or with a part of one, and their digest. To
 * keep its answers small, a controller can send only the <b>difference</b> from the bytes that a
 * node already has. A node keeps these bytes to apply the next difference to them, and a controller
 * to compute that difference.
 */
record ReceivedDirectory(ByteString bytes, ByteString digest) {
  static final ReceivedDirectory NONE = new ReceivedDirectory(ByteString.EMPTY, ByteString.EMPTY);

  static ReceivedDirectory of(FetchAnswer whole) {
    return of(whole.toByteString());
  }

  static ReceivedDirectory of(ByteString bytes) {
    return new ReceivedDirectory(bytes, Differences.digest(bytes));
  }

  /**
   * The whole next answer: this one with a difference applied, or the given answer if it is no
   * difference. Empty if the difference was made from other bytes.
   */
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
