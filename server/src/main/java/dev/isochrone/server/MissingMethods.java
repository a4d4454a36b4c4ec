package dev.isochrone.server;

import com.google.protobuf.Empty;
import dev.isochrone.model.refusal.Refusal;
import io.grpc.HandlerRegistry;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCalls;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Answers calls of methods that a server lacks with a refusal, for example while the server is
 * starting. If no refusal is given, gRPC answers {@code UNIMPLEMENTED}, from which callers conclude
 * that the server runs an earlier release.
 */
final class MissingMethods extends HandlerRegistry {
  private final Optional<Refusal> refusal;

  MissingMethods(Optional<Refusal> refusal) {
    this.refusal = refusal;
  }

  @Override
  public @Nullable ServerMethodDefinition<?, ?> lookupMethod(
      String name, @Nullable String authority) {
    if (refusal.isEmpty()) {
      return null;
    }
    MethodDescriptor.Marshaller<Empty> anyMessage =
        ProtoUtils.marshaller(Empty.getDefaultInstance());
    return ServerMethodDefinition.create(
        MethodDescriptor.newBuilder(anyMessage, anyMessage)
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName(name)
            .build(),
        ServerCalls.asyncUnaryCall((request, observer) ->
            UnaryResponses.refuse(observer, refusal.get(), /* requestId= */ "")));
  }
}
