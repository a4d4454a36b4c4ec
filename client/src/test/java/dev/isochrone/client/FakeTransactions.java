package dev.isochrone.client;

import dev.isochrone.api.v1.Statement;
import dev.isochrone.api.v1.StatementResult;
import dev.isochrone.api.v1.TransactionAnswer;
import dev.isochrone.api.v1.TransactionRequest;
import dev.isochrone.api.v1.TransactionsGrpc;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.SessionToken;
import dev.isochrone.placement.Directory;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.wire.TransactionWire;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** A gateway without rows. It follows a script, then accepts every statement. */
final class FakeTransactions extends TransactionsGrpc.TransactionsImplBase {
  enum Reaction {
    ACCEPT,
    CONFLICT,
    BREAK_STREAM
  }

  final Queue<Reaction> script = new ConcurrentLinkedQueue<>();
  final List<TransactionRequest> requests = new CopyOnWriteArrayList<>();
  final AtomicInteger streams = new AtomicInteger();
  private final Supplier<Directory> directory;

  FakeTransactions(Supplier<Directory> directory) {
    this.directory = directory;
  }

  @Override
  public StreamObserver<TransactionRequest> run(StreamObserver<TransactionAnswer> answers) {
    streams.incrementAndGet();
    return new StreamObserver<>() {
      @Override
      public void onNext(TransactionRequest request) {
        requests.add(request);
        Reaction reaction = script.poll();
        if (reaction == Reaction.BREAK_STREAM) {
          answers.onError(Status.UNAVAILABLE.asException());
        } else if (reaction == Reaction.CONFLICT) {
          answers.onNext(
              TransactionWire.toAnswer(Refusal.of(RefusalCode.TRANSACTION_CONFLICT, "")));
        } else {
          answers.onNext(accept(request));
        }
      }

      @Override
      public void onError(Throwable cause) {}

      @Override
      public void onCompleted() {}
    };
  }

  private TransactionAnswer accept(TransactionRequest request) {
    SessionToken token = SessionToken.empty(directory.get().cluster().id());
    TransactionAnswer.Builder answer = TransactionAnswer.newBuilder();
    for (Statement statement : request.getStatementList()) {
      StatementResult.Builder result = answer.addResultBuilder();
      statement.getGet().getKeyList().forEach(key -> result.addRowBuilder().setKey(key));
      result.setSessionToken(ProtoBytes.toProto(token.bytes()));
    }
    return answer.build();
  }
}
