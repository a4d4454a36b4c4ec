package dev.isochrone.zone.transaction.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.UnknownFieldSet;
import java.util.List;

/**
 * The protobuf field that carries a transaction's call or reply between nodes, inside an {@code
 * Operation} or its answer. The public API only reserves the field's number, so it is read and
 * written as an unknown field.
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
