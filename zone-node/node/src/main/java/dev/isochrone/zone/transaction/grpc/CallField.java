package dev.isochrone.zone.transaction.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.UnknownFieldSet;
import java.util.List;

/**
 * The field of an operation or answer that carries a call or reply between nodes. The public API
 * only reserves its number.
 */
final class CallField {
  private static final int NUMBER = 15;

  private CallField() {}

  static UnknownFieldSet of(ByteString value) {
    return UnknownFieldSet.newBuilder()
        .addField(NUMBER, UnknownFieldSet.Field.newBuilder().addLengthDelimited(value).build())
        .build();
  }

  /** Empty if the message lacks the field. */
  static ByteString in(MessageOrBuilder message) {
    List<ByteString> values = message.getUnknownFields().getField(NUMBER).getLengthDelimitedList();
    return values.isEmpty() ? ByteString.EMPTY : values.get(0);
  }
}
