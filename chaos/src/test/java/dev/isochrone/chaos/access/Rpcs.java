package dev.isochrone.chaos.access;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.isochrone.api.v1.GetRequest;
import dev.isochrone.api.v1.Key;
import dev.isochrone.api.v1.LoadRequest;
import dev.isochrone.api.v1.OperationAnswers;
import dev.isochrone.api.v1.Operations;
import dev.isochrone.api.v1.RelocateRequest;
import dev.isochrone.api.v1.ScanInOrderRequest;
import dev.isochrone.api.v1.SetEnabledRequest;
import dev.isochrone.api.v1.Table;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.wire.RefusalWire;
import dev.isochrone.wire.grpc.GrpcRefusals;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.reflection.v1.ServiceResponse;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Finds the methods that a node serves, and calls any of them. */
final class Rpcs {
  private Rpcs() {}

  /** The methods of all services that the node lists, by their full names. */
  static SortedMap<String, MethodDescriptor<?, ?>> servedBy(Channel node) throws Exception {
    ServerReflectionResponse listed =
        firstAnswer(
            node,
            ServerReflectionGrpc.getServerReflectionInfoMethod(),
            ServerReflectionRequest.newBuilder().setListServices("").build());
    SortedMap<String, MethodDescriptor<?, ?>> methods = new TreeMap<>();
    for (ServiceResponse service : listed.getListServicesResponse().getServiceList()) {
      String generated =
          service
                  .getName()
                  .replaceFirst("^isochrone", "dev.isochrone.api")
                  .replaceFirst("^grpc", "io.grpc")
              + "Grpc";
      var descriptor =
          (ServiceDescriptor)
              Class.forName(generated).getMethod("getServiceDescriptor").invoke(null);
      descriptor.getMethods().forEach(method -> methods.put(method.getFullMethodName(), method));
    }
    return methods;
  }

  /** Calls a method with a request that names the table if it can, and changes nothing else. */
  static <Q, A> Optional<Refusal> call(Channel node, MethodDescriptor<Q, A> method, String table)
      throws InterruptedException, TimeoutException {
    try {
      @SuppressWarnings("unchecked") // Built from the method's own prototype.
      A answer = firstAnswer(node, method, (Q) request(method, table));
      return answer instanceof OperationAnswers answers && answers.getAnswer(0).hasRefused()
          ? Optional.of(RefusalWire.fromProto(answers.getAnswer(0).getRefused()))
          : Optional.empty();
    } catch (ExecutionException e) {
      return Optional.of(
          GrpcRefusals.ofRead((StatusRuntimeException) Objects.requireNonNull(e.getCause())));
    }
  }

  private static Message request(MethodDescriptor<?, ?> method, String table) {
    var marshaller = (MethodDescriptor.PrototypeMarshaller<?>) method.getRequestMarshaller();
    Message.Builder request =
        ((Message) Objects.requireNonNull(marshaller.getMessagePrototype())).toBuilder();
    FieldDescriptor field = request.getDescriptorForType().findFieldByName("table");
    if (request instanceof LoadRequest.Builder load) {
      load.addTableBuilder().setName(table);
    } else if (request instanceof RelocateRequest.Builder relocate) {
      relocate.setDryRun(true).getTableBuilder().setTable(table);
    } else if (request instanceof ScanInOrderRequest.Builder ordered) {
      ordered.getScanBuilder().setTable(table);
    } else if (field != null) {
      request.setField(
          field,
          field.getType() == FieldDescriptor.Type.STRING
              ? table
              : Table.newBuilder().setName(table).build());
    }
    Key key = Key.newBuilder().setText("FR/1").build();
    if (request instanceof Operations.Builder operations) {
      operations.addOperationBuilder().setId(1).getPutBuilder().setTable(table).setKey(key);
    } else if (request instanceof SetEnabledRequest.Builder enable) {
      enable.setEnabled(true);
    } else if (request instanceof GetRequest.Builder get) {
      get.setKey(key);
    }
    return request.build();
  }

  /** Sends one request to a method of any type, and returns its first answer. */
  static <Q, A> A firstAnswer(Channel node, MethodDescriptor<Q, A> method, Q request)
      throws InterruptedException, ExecutionException, TimeoutException {
    CompletableFuture<A> first = new CompletableFuture<>();
    ClientCall<Q, A> call = node.newCall(method, CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(A answer) {
            first.complete(answer);
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            first.completeExceptionally(status.asRuntimeException(trailers));
          }
        },
        new Metadata());
    call.request(1);
    call.sendMessage(request);
    call.halfClose();
    try {
      return first.get(SecuredCluster.DEADLINE.toSeconds(), TimeUnit.SECONDS);
    } finally {
      call.cancel("answered", null);
    }
  }
}
