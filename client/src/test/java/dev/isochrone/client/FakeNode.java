package dev.isochrone.client;

import dev.isochrone.api.v1.ClusterGrpc;
import dev.isochrone.api.v1.DataGrpc;
import dev.isochrone.api.v1.DescribeAnswer;
import dev.isochrone.api.v1.DescribeRequest;
import dev.isochrone.api.v1.OpenSessionAnswer;
import dev.isochrone.api.v1.OpenSessionRequest;
import dev.isochrone.api.v1.Operation;
import dev.isochrone.api.v1.OperationAnswers;
import dev.isochrone.api.v1.Operations;
import dev.isochrone.api.v1.RequestHeader;
import dev.isochrone.api.v1.ScanPage;
import dev.isochrone.api.v1.ScanRequest;
import dev.isochrone.api.v1.StatusAnswer;
import dev.isochrone.api.v1.StatusRequest;
import dev.isochrone.api.v1.TableAnswer;
import dev.isochrone.api.v1.TablesGrpc;
import dev.isochrone.api.v1.UndropTableRequest;
import dev.isochrone.api.v1.WhereAnswer;
import dev.isochrone.api.v1.WhereRequest;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.request.AnswerHeader;
import dev.isochrone.model.request.ContextToken;
import dev.isochrone.model.request.OpenedSession;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.RequestId;
import dev.isochrone.model.request.Sibling;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.placement.Directory;
import dev.isochrone.testing.TestPorts;
import dev.isochrone.wire.AnswerBatch;
import dev.isochrone.wire.AnswerWire;
import dev.isochrone.wire.cluster.ClusterDescription;
import dev.isochrone.wire.cluster.ClusterWire;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.cluster.StatusWire;
import dev.isochrone.wire.cluster.Whereabouts;
import dev.isochrone.wire.grpc.GrpcRefusals;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A server of {@code isochrone.v1} that follows a script and then always reacts in the same way. It
 * records the requests it receives.
 */
final class FakeNode implements AutoCloseable {
  /** The default id of opened sessions. */
  static final long SESSION = 77;

  private final NodeId id;
  volatile NodeId idInStatus;
  private final Region region;
  private final Supplier<Directory> directory;
  private final Server server;
  private final ConcurrentLinkedQueue<Consumer<ReceivedRequest>> script =
      new ConcurrentLinkedQueue<>();
  private final List<ReceivedRequest> requests = new CopyOnWriteArrayList<>();
  private final FakeScans scans = new FakeScans();
  private final FakeConflicts conflicts = new FakeConflicts();
  private final FakeTransactions transactions;

  /** Sends the descriptions of the cluster; a test can hold them back. */
  volatile Executor descriptions = Runnable::run;

  /** The refusals of the next undrops. */
  final Queue<Refusal> undropRefusals = new ConcurrentLinkedQueue<>();

  private final AtomicInteger descriptionCount = new AtomicInteger();
  private volatile int port;
  private volatile Consumer<ReceivedRequest> defaultReaction = ReceivedRequest::answer;
  private volatile Supplier<Outcome<Long>> sessionSource;

  private FakeNode(NodeId id, Region region, Supplier<Directory> directory) throws IOException {
    this.id = id;
    this.idInStatus = id;
    this.region = region;
    this.directory = directory;
    this.sessionSource = () -> Outcome.done(SESSION);
    this.transactions = new FakeTransactions(directory);
    this.server =
        NettyServerBuilder.forAddress(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), TestPorts.free()))
            .directExecutor()
            .permitKeepAliveTime(1, TimeUnit.SECONDS)
            .addService(new Rows())
            .addService(new Describing())
            .addService(new BrokenUndrops())
            .addService(conflicts)
            .addService(transactions)
            .build();
  }

  static FakeNode start(NodeId id, Region region, Supplier<Directory> directory)
      throws IOException {
    FakeNode node = new FakeNode(id, region, directory);
    node.server.start();
    node.port = node.server.getPort();
    return node;
  }

  /** Adds a reaction for one request to the script. */
  FakeNode then(Consumer<ReceivedRequest> reaction) {
    script.add(reaction);
    return this;
  }

  /** Sets the reaction for all requests after the end of the script. */
  FakeNode defaultReaction(Consumer<ReceivedRequest> reaction) {
    defaultReaction = reaction;
    return this;
  }

  /** Sets the result of requests to open a session. */
  FakeNode openSessions(Supplier<Outcome<Long>> session) {
    sessionSource = session;
    return this;
  }

  /** The row requests in the order of their arrival. */
  List<ReceivedRequest> requests() {
    return requests;
  }

  /** The number of requests for the cluster's description. */
  int descriptionCount() {
    return descriptionCount.get();
  }

  /** The reactions to scans. */
  FakeScans scans() {
    return scans;
  }

  /** The conflict records of this node. */
  FakeConflicts conflicts() {
    return conflicts;
  }

  FakeTransactions transactions() {
    return transactions;
  }

  Endpoint endpoint() {
    return new Endpoint(id, "127.0.0.1", port);
  }

  /** Simulates a crash: the node stops answering. */
  @Override
  public void close() {
    server.shutdownNow();
  }

  private void react(ReceivedRequest request) {
    requests.add(request);
    Consumer<ReceivedRequest> next = script.poll();
    (next == null ? defaultReaction : next).accept(request);
  }

  /**
   * A received row request, and methods to answer it. The header also contains the fields of the
   * stream's header.
   */
  record ReceivedRequest(FakeNode node, RequestHeader header, Operation operation, Stream stream) {
    void answer() {
      answerWithLeader(Optional.of(node.endpoint()));
    }

    void answerWithLeader(Optional<Endpoint> leader) {
      AnswerHeader header = node.header(leader);
      AnswerBatch answers = new AnswerBatch();
      if (operation.hasGet()) {
        answers.addRead(
            operation,
            Outcome.done(new ReadAnswer(header, Optional.empty())),
            header.id(),
            Optional.empty());
      } else {
        answers.addWrite(
            operation, Outcome.done(new WriteAnswer(header)), header.id(), Optional.empty());
      }
      stream.send(answers);
    }

    /** Answers a get with these siblings and this causal context. */
    void answerWithSiblings(List<Sibling> siblings, ContextToken context) {
      AnswerBatch answers = new AnswerBatch();
      AnswerHeader header = node.header(Optional.of(node.endpoint()));
      answers.addRead(
          operation,
          Outcome.done(new ReadAnswer(header, Optional.empty(), siblings, Optional.of(context))),
          header.id(),
          Optional.empty());
      stream.send(answers);
    }

    void refuse(Refusal refusal) {
      AnswerBatch answers = new AnswerBatch();
      answers.addRefusal(operation, refusal, RequestId.of("fake"));
      stream.send(answers);
    }

    /** Breaks the stream and so fails all operations on it. */
    void fail(Status status) {
      stream.fail(status.asRuntimeException());
    }
  }

  private AnswerHeader header(Optional<Endpoint> leader) {
    return new AnswerHeader(
        HlcTimestamp.of(1, 0),
        new AnswerHeader.Served(region, id),
        new AnswerHeader.HomeOf(region, 1),
        Optional.empty(),
        Optional.empty(),
        leader,
        "");
  }

  /** The stream of one client; any thread may answer on it. */
  final class Stream implements StreamObserver<Operations> {
    private final StreamObserver<OperationAnswers> answers;
    private Operations.Opening opening = Operations.Opening.getDefaultInstance();

    Stream(StreamObserver<OperationAnswers> answers) {
      this.answers = answers;
    }

    @Override
    public void onNext(Operations message) {
      if (message.hasOpening()) {
        opening = message.getOpening();
      }
      for (Operation operation : message.getOperationList()) {
        RequestHeader.Builder header = headerOf(operation).toBuilder();
        header.setNoForward(opening.getNoForward()).setCallerRegion(opening.getCallerRegion());
        react(new ReceivedRequest(FakeNode.this, header.build(), operation, this));
      }
    }

    @Override
    public void onError(Throwable exception) {}

    @Override
    public void onCompleted() {
      answers.onCompleted();
    }

    synchronized void send(AnswerBatch batch) {
      answers.onNext(batch.build());
    }

    synchronized void fail(Throwable failure) {
      answers.onError(failure);
    }

    private static RequestHeader headerOf(Operation operation) {
      return switch (operation.getOperationCase()) {
        case PUT -> operation.getPut().getHeader();
        case PATCH -> operation.getPatch().getHeader();
        case DELETE -> operation.getDelete().getHeader();
        case GET -> operation.getGet().getHeader();
        case WRITE -> operation.getWrite().getHeader();
        case OPERATION_NOT_SET -> throw new AssertionError("operation of no kind");
      };
    }
  }

  private final class Rows extends DataGrpc.DataImplBase {
    @Override
    public StreamObserver<Operations> converse(StreamObserver<OperationAnswers> answers) {
      return new Stream(answers);
    }

    @Override
    public void scan(ScanRequest request, StreamObserver<ScanPage> pages) {
      scans.serve(request, pages);
    }

    @Override
    public void openSession(OpenSessionRequest request, StreamObserver<OpenSessionAnswer> answers) {
      Outcome<Long> session = sessionSource.get();
      if (session instanceof Outcome.Refused<Long> refused) {
        answers.onError(GrpcRefusals.toStatus(refused.refusal(), ""));
      } else if (session instanceof Outcome.Done<Long> opened) {
        OpenedSession opening =
            new OpenedSession(
                header(Optional.empty()), opened.value(), HlcTimestamp.of(opened.value(), 0));
        complete(answers, AnswerWire.toOpenSession(opening));
      }
    }
  }

  /** Refuses as the test says; after that, the answers to undrops get lost. */
  private final class BrokenUndrops extends TablesGrpc.TablesImplBase {
    @Override
    public void undropTable(UndropTableRequest request, StreamObserver<TableAnswer> answers) {
      Refusal refusal = undropRefusals.poll();
      answers.onError(
          refusal == null
              ? Status.DEADLINE_EXCEEDED.asException()
              : GrpcRefusals.toStatus(refusal, ""));
    }
  }

  private final class Describing extends ClusterGrpc.ClusterImplBase {
    @Override
    public void describe(DescribeRequest request, StreamObserver<DescribeAnswer> answers) {
      descriptionCount.incrementAndGet();
      Directory current = directory.get();
      Optional<Directory> newer =
          request.getKnownVersion() == current.version() ? Optional.empty() : Optional.of(current);
      DescribeAnswer answer =
          ClusterWire.toProto(new ClusterDescription(newer, endpoint(), region, List.of()));
      descriptions.execute(() -> complete(answers, answer));
    }

    @Override
    public void where(WhereRequest request, StreamObserver<WhereAnswer> answers) {
      Whereabouts whereabouts =
          new Whereabouts(
              new AnswerHeader.HomeOf(region, 1), new Slot(7), 0, Optional.empty(), List.of());
      complete(answers, ClusterWire.toProto(whereabouts));
    }

    @Override
    public void status(StatusRequest request, StreamObserver<StatusAnswer> answers) {
      complete(
          answers,
          StatusWire.toProto(new NodeStatus(region, idInStatus, HlcTimestamp.of(1, 0), List.of())));
    }
  }

  private static <A> void complete(StreamObserver<A> answers, A answer) {
    answers.onNext(answer);
    answers.onCompleted();
  }
}
