package dev.isochrone.server.directory;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.isochrone.api.internal.v1.FetchAnswer;
import java.util.Optional;

/**
 * The last answer with a directory that a node has received, to which it applies the next
 * difference.
 */
record ReceivedDirectory(ByteString bytes, ByteString digest) {
  static final ReceivedDirectory NONE = new ReceivedDirectory(ByteString.EMPTY, ByteString.EMPTY);

  static ReceivedDirectory of(FetchAnswer whole) {
    ByteString bytes = whole.toByteString();
    return new ReceivedDirectory(bytes, Differences.digest(bytes));
  }

  /** The whole answer; empty if it is a difference from other bytes. */
  Optional<FetchAnswer> complete(FetchAnswer answer) {
    if (!answer.hasDifference()) {
      return Optional.of(answer);
    }
    Optional<ByteString> whole = Differences.apply(bytes, answer.getDifference());
    try {
      return whole.isEmpty() ? Optional.empty() : Optional.of(FetchAnswer.parseFrom(whole.get()));
    } catch (InvalidProtocolBufferException e) {
      return Optional.empty();
    }
  }
}
