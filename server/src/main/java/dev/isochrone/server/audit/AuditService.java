package dev.isochrone.server.audit;

import com.google.protobuf.ByteString;
import dev.isochrone.api.v1.AuditGrpc;
import dev.isochrone.api.v1.AuditPosition;
import dev.isochrone.api.v1.ReadAuditAnswer;
import dev.isochrone.api.v1.ReadAuditRequest;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.server.Threads;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.wire.grpc.GrpcRefusals;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The gRPC service {@code isochrone.v1.Audit}, by which a client downloads this node's audit log in
 * pages. The log's records are numbered lines, and each file is known by the sequence number of its
 * first record. A position names a file and an offset in it, and also the file and offset at which
 * the download ends.
 *
 * <p>The service reads files on one thread with a short queue, and returns none of the node's bytes
 * before they are synced. The thread ends when it is idle.
 */
public final class AuditService extends AuditGrpc.AuditImplBase {
  private static final Logger LOG = LoggerFactory.getLogger(AuditService.class);
  private static final int PAGE_BYTES_MAX = 1 << 20;
  private static final int WAITING_MAX = 8;

  private final AuditLog log;
  private final ExecutorService executor;

  public AuditService(AuditLog log) {
    this.log = log;
    this.executor = Threads.worker("audit-read-" + log.node(), WAITING_MAX);
  }

  @Override
  public void readAudit(ReadAuditRequest request, StreamObserver<ReadAuditAnswer> observer) {
    ((ServerCallStreamObserver<ReadAuditAnswer>) observer).setOnCancelHandler(() -> {});
    AuditPosition at = request.getPosition();
    // These fields are unsigned, so a negative value in any of them is too large.
    if ((request.getFromSequence()
            | at.getFile()
            | at.getOffset()
            | at.getEndFile()
            | at.getEndOffset())
        < 0) {
      refuse(
          Refusal.of(RefusalCode.INVALID_REQUEST, "a sequence number or position is too large"),
          observer);
      return;
    }
    try {
      executor.execute(() -> answer(request, observer));
    } catch (RejectedExecutionException e) {
      refuse(
          later(RefusalCode.OVERLOADED, "is busy with other readers of its audit log"), observer);
    }
  }

  private void answer(ReadAuditRequest request, StreamObserver<ReadAuditAnswer> observer) {
    try {
      observer.onNext(read(request));
      observer.onCompleted();
    } catch (NoSuchFileException e) {
      refuse(
          later(RefusalCode.NOT_READY, "removed an old audit file while it was read; begin again"),
          observer);
    } catch (IOException | RuntimeException e) {
      LOG.error("could not read the audit log", e);
      refuse(
          later(RefusalCode.NOT_READY, "can't read its audit log; see its server log"), observer);
    }
  }

  /**
   * Reads one page of the log's bytes. The first page fixes where the download ends, and each page
   * but the last names the position of the next.
   */
  ReadAuditAnswer read(ReadAuditRequest request) throws IOException {
    ReadAuditAnswer.Builder answer = ReadAuditAnswer.newBuilder().setNode(log.node());
    AuditPosition at = request.hasPosition() ? request.getPosition() : begin(request, answer);
    NavigableMap<Long, Path> files =
        AuditFiles.list(log.directory()).headMap(at.getEndFile(), true);
    Path file = files.get(at.getFile());
    if (file == null) {
      // The file 0 means that the log has no file. Any other missing file was removed since the
      // download began.
      if (at.getFile() == 0) {
        return answer.build();
      }
      throw new NoSuchFileException(Long.toString(at.getFile()));
    }
    long size;
    try (FileChannel in = FileChannel.open(file, StandardOpenOption.READ)) {
      size = at.getFile() == at.getEndFile() ? Math.min(in.size(), at.getEndOffset()) : in.size();
      int length = (int) Math.max(0, Math.min(PAGE_BYTES_MAX, size - at.getOffset()));
      InputStream bytes =
          java.nio.channels.Channels.newInputStream(in.position(Math.min(size, at.getOffset())));
      answer.setContent(ByteString.copyFrom(bytes.readNBytes(length)));
    }
    long offset = at.getOffset() + answer.getContent().size();
    Long nextFile = files.higherKey(at.getFile());
    if (offset < size) {
      answer.setNext(at.toBuilder().setOffset(offset));
    } else if (nextFile != null) {
      answer.setNext(at.toBuilder().setFile(nextFile).setOffset(0));
    }
    return answer.build();
  }

  /** Fills in what only the first page has, and returns its position; file 0 if there is none. */
  private AuditPosition begin(ReadAuditRequest request, ReadAuditAnswer.Builder answer)
      throws IOException {
    // The size limit removes old files, and logs a record that says so. The files are listed before
    // the end is read. So if a file is missing from the list, the record of its removal lies before
    // the end, and the download includes it.
    NavigableMap<Long, Path> all = AuditFiles.list(log.directory());
    AuditFiles.End end = log.endOnDisk();
    NavigableMap<Long, Path> files = all.headMap(end.file(), true);
    answer
        .setChain(end.head().chain())
        .setLastSequence(end.head().sequence())
        .setLastHash(end.head().hash());
    // Records name row keys only by hashes. A client that searches for a key learns its hash here.
    if (!request.getKeyDigest().isEmpty()) {
      answer.setKeyHash(log.hasher().hash(ProtoBytes.fromProto(request.getKeyDigest())));
    }
    AuditPosition.Builder at =
        AuditPosition.newBuilder().setEndFile(end.file()).setEndOffset(end.bytes());
    Map.Entry<Long, Path> first = files.floorEntry(request.getFromSequence());
    if (first != null) {
      String text = Files.readString(first.getValue(), StandardCharsets.ISO_8859_1);
      // If the file lacks the record, or begins with it, indexOf gives -1 and so the offset 0.
      at.setFile(first.getKey())
          .setOffset(text.indexOf('\n' + AuditRecord.prefix(request.getFromSequence())) + 1L);
    } else if (!files.isEmpty()) {
      at.setFile(files.firstKey());
    }
    return at.build();
  }

  private Refusal later(RefusalCode code, String what) {
    return Refusal.later(code, log.node() + " " + what, Duration.ofSeconds(1));
  }

  private static void refuse(Refusal refusal, StreamObserver<?> observer) {
    observer.onError(GrpcRefusals.toStatus(refusal, /* requestId= */ ""));
  }
}
