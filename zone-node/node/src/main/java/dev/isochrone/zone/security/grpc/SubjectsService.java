package dev.isochrone.zone.security.grpc;

import static dev.isochrone.server.FutureOutcomes.refused;

import dev.isochrone.api.internal.v1.ChangeSubjectRequest;
import dev.isochrone.api.internal.v1.SubjectDirectoryGrpc;
import dev.isochrone.api.v1.CreateSubjectRequest;
import dev.isochrone.api.v1.EraseSubjectRequest;
import dev.isochrone.api.v1.ListSubjectsAnswer;
import dev.isochrone.api.v1.ListSubjectsRequest;
import dev.isochrone.api.v1.SubjectChanged;
import dev.isochrone.api.v1.SubjectStatus;
import dev.isochrone.api.v1.SubjectStatus.KeyState;
import dev.isochrone.api.v1.SubjectsGrpc;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.subject.Subject;
import dev.isochrone.model.subject.SubjectCodec;
import dev.isochrone.model.subject.SubjectScope;
import dev.isochrone.model.subject.Subjects;
import dev.isochrone.placement.Directory;
import dev.isochrone.server.Threads;
import dev.isochrone.server.UnaryResponses;
import dev.isochrone.server.encryption.WrappingKeyException;
import dev.isochrone.server.encryption.WrappingKeyUri;
import dev.isochrone.server.subject.SubjectKeyring;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.zone.grpc.ControllerLink;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * {@code isochrone.v1.Subjects}: creates, erases and lists subjects. A subject's <b>data key</b>
 * encrypts its rows. The directory has that key only in encrypted form, under a <b>wrapping key</b>
 * that is kept elsewhere, for example in a key service. An erasure removes the data key from the
 * directory, and the operator can then destroy the wrapping key.
 *
 * <p>Calls of key services block, so they run on one thread with a short queue. The thread ends
 * when it is idle.
 */
public final class SubjectsService extends SubjectsGrpc.SubjectsImplBase {
  private static final int WAITING_MAX = 16;
  private static final String PROTECTS_REGION =
      "this wrapping key protects a whole region, which its destruction would erase; a subject needs its own, and 'isochrone encryption rewrap' gives the region another";

  private final Supplier<Directory> directory;
  private final ControllerLink controllers;
  private final SubjectKeyring keyring;
  private final Supplier<Optional<WrappingKeyUri>> regionKey;
  private final LongSupplier random;
  private final ExecutorService executor = Threads.worker("subject-calls", WAITING_MAX);

  /**
   * Erases a subject by name, unless the request asks only to forget its key; see {@code
   * eraseWith}.
   */
  private volatile Function<String, CompletableFuture<Outcome<SubjectChanged>>> eraser =
      this::forget;

  /**
   * Creates the service.
   *
   * @param regionKey the wrapping key of this node's region, if it is encrypted
   */
  public SubjectsService(
      Supplier<Directory> directory,
      ControllerLink controllers,
      SubjectKeyring keyring,
      Supplier<Optional<WrappingKeyUri>> regionKey,
      LongSupplier random) {
    this.directory = directory;
    this.controllers = controllers;
    this.keyring = keyring;
    this.regionKey = regionKey;
    this.random = random;
  }

  @Override
  public void createSubject(CreateSubjectRequest request, StreamObserver<SubjectChanged> observer) {
    answer(observer, () -> create(request));
  }

  @Override
  public void eraseSubject(EraseSubjectRequest request, StreamObserver<SubjectChanged> observer) {
    UnaryResponses.send(
        request.getKeyOnly() ? forget(request.getName()) : eraser.apply(request.getName()),
        observer,
        /* requestId= */ "",
        answer -> answer);
  }

  @Override
  public void listSubjects(
      ListSubjectsRequest request, StreamObserver<ListSubjectsAnswer> observer) {
    answer(
        observer, () -> CompletableFuture.completedFuture(Outcome.done(list(request.getName()))));
  }

  /**
   * Sets how SQL erases a subject: it first erases what depends on the subject's rows, and then
   * calls {@link #forget}.
   */
  public void eraseWith(Function<String, CompletableFuture<Outcome<SubjectChanged>>> byName) {
    eraser = byName;
  }

  /** Removes a subject's data key from the directory. */
  public CompletableFuture<Outcome<SubjectChanged>> forget(String name) {
    return change(ChangeSubjectRequest.newBuilder().setErase(name));
  }

  public Subjects subjects() {
    return keyring.subjects();
  }

  private <A> void answer(
      StreamObserver<A> observer, Supplier<CompletableFuture<Outcome<A>>> task) {
    Refusal busy =
        Refusal.later(
            RefusalCode.OVERLOADED, "this node waits for a key service", Duration.ofSeconds(1));
    CompletableFuture<Outcome<A>> result =
        CompletableFuture.completedFuture(task)
            .thenComposeAsync(Supplier::get, executor)
            .exceptionallyCompose(failure ->
                failure.getCause() instanceof RejectedExecutionException
                    ? refused(busy)
                    : CompletableFuture.failedFuture(failure));
    UnaryResponses.send(result, observer, /* requestId= */ "", answer -> answer);
  }

  /** Blocks while it calls the key service. */
  public CompletableFuture<Outcome<SubjectChanged>> create(CreateSubjectRequest request) {
    try {
      Subject subject =
          new Subject(
              random.getAsLong(),
              request.getName(),
              request.getScopeList().stream()
                  .map(scope ->
                      new SubjectScope(
                          scope.getTableId(), ProtoBytes.fromProto(scope.getSelector())))
                  .toList(),
              WrappingKeyUri.parse(request.getWrappingKey()).toString(),
              Bytes.EMPTY);
      if (usesRegionKey(subject)) {
        return refused(Refusal.of(RefusalCode.INVALID_REQUEST, PROTECTS_REGION));
      }
      Bytes created = SubjectCodec.encode(keyring.withNewKey(subject));
      return change(ChangeSubjectRequest.newBuilder().setCreate(ProtoBytes.toProto(created)));
    } catch (IllegalArgumentException e) {
      return refused(Refusal.of(RefusalCode.INVALID_REQUEST, String.valueOf(e.getMessage())));
    } catch (WrappingKeyException e) {
      String message = String.valueOf(e.getMessage());
      return refused(
          e.kind() == WrappingKeyException.Kind.UNAVAILABLE
              ? Refusal.later(RefusalCode.NOT_READY, message, Duration.ofSeconds(1))
              : Refusal.of(RefusalCode.INVALID_REQUEST, message + "; create it first"));
    }
  }

  private CompletableFuture<Outcome<SubjectChanged>> change(ChangeSubjectRequest.Builder change) {
    return controllers.callLeader(
        SubjectDirectoryGrpc.getChangeSubjectMethod(),
        change.setClusterId(directory.get().cluster().id().hex()).build(),
        "a cluster without controllers has no subjects");
  }

  /**
   * Lists all subjects, or the one with this name, with the state of each key on this node. The
   * wrapping key of an erased subject is looked up only for a single name, because that takes a
   * call of the key service.
   */
  private ListSubjectsAnswer list(String name) {
    Subjects subjects = keyring.subjects();
    keyring.refresh(); // The key of a subject that this answer calls erased must be gone.
    ListSubjectsAnswer.Builder answer = ListSubjectsAnswer.newBuilder();
    for (Subject subject :
        name.isEmpty() ? subjects.all() : subjects.named(name).stream().toList()) {
      SubjectStatus.Builder status =
          answer
              .addSubjectBuilder()
              .setName(subject.name())
              .setWrappingKey(subject.wrappingKey())
              .setErased(subject.isErased());
      subject
          .scopes()
          .forEach(scope ->
              status
                  .addScopeBuilder()
                  .setTableId(scope.table())
                  .setSelector(ProtoBytes.toProto(scope.selector())));
      // `create` refuses the key of the creating node's region, but can't know those of other
      // regions. So each node reports it here if a subject uses the key of its own region.
      if (usesRegionKey(subject)) {
        status.setKeyState(KeyState.UNAVAILABLE).setProblem(PROTECTS_REGION);
      } else if (!subject.isErased()) {
        describeDataKey(subject, status);
      } else if (!name.isEmpty()) {
        describeWrappingKey(subject, status);
      }
    }
    return answer.build();
  }

  private boolean usesRegionKey(Subject subject) {
    return regionKey.get().filter(key -> key.toString().equals(subject.wrappingKey())).isPresent();
  }

  private void describeDataKey(Subject subject, SubjectStatus.Builder status) {
    Optional<String> problem = keyring.problem(subject);
    if (!keyring.isNeeded(subject)) {
      status.setKeyState(KeyState.NOT_NEEDED);
    } else if (problem.isPresent()) {
      status.setKeyState(KeyState.UNAVAILABLE).setProblem(problem.get());
    } else {
      status.setKeyState(KeyState.LOADED);
    }
  }

  /** Reports whether the wrapping key of an erased subject still exists, as this node sees it. */
  private void describeWrappingKey(Subject subject, SubjectStatus.Builder status) {
    // This region may have used the key if it may hold rows of the subject. That is also assumed if
    // one of the subject's tables is gone, because it is no longer known which regions could hold
    // it. Otherwise a missing or unreachable wrapping key is no finding, and is reported as not
    // needed.
    boolean mayHaveHadIt =
        keyring.isNeeded(subject)
            || subject.scopes().stream()
                .anyMatch(scope -> directory.get().tableByFirstId(scope.table()).isEmpty());
    try {
      if (keyring.wrappingKeyExists(subject)) {
        status.setKeyState(KeyState.EXISTS);
      } else {
        status.setKeyState(mayHaveHadIt ? KeyState.GONE : KeyState.NOT_NEEDED);
      }
    } catch (WrappingKeyException e) {
      status
          .setKeyState(mayHaveHadIt ? KeyState.UNAVAILABLE : KeyState.NOT_NEEDED)
          .setProblem(String.valueOf(e.getMessage()));
    }
  }
}
