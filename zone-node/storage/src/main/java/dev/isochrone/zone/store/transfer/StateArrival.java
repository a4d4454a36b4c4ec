package dev.isochrone.zone.store.transfer;

import com.google.common.collect.Iterables;
import com.google.common.io.ByteSource;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.StateSource;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.server.encryption.Keyring;
import dev.isochrone.wire.cluster.ReplicaStatus;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives the <b>state</b>, the whole content of a partition's store, that a replica fetches from
 * another one. The state arrives in {@linkplain StatePieces pieces}. Each piece is kept as a file,
 * so the next attempt needs only what is missing, also after a restart and from another sender. The
 * files are not synced: a piece is identified by the hash of its file's content, so a damaged file
 * matches no piece. In the end the pieces are joined into one verified file ({@link
 * FetchedStates}).
 *
 * <p>One thread fetches, and uses the result. Any thread may call {@link #content} and {@link
 * #deleteIfAbandoned}.
 */
public final class StateArrival {
  private static final Logger LOG = LoggerFactory.getLogger(StateArrival.class);

  private static final String PIECES = "state.pieces";

  /** The first byte of a file's content. */
  private static final int FORMAT = 1;

  /** A replica that has followed a leader for this long without fetching needs no state. */
  private static final Duration ABANDONED_AFTER = Duration.ofMinutes(1);

  private final Path directory;
  private final StateFileCipher cipher;
  private final FetchedStates states;
  private final Ticker ticker;

  /** Held while the files or {@link #held} are used. */
  private final ReentrantLock lock = new ReentrantLock();

  /** The pieces on disk by id, about in the order of their state. */
  private final Map<Bytes, Piece> held = new LinkedHashMap<>();

  /** Whether {@code held} has the files that an earlier process has left. */
  private boolean areFilesRead;

  private long nextNumber;

  /** False only if there is certainly nothing to delete. */
  private volatile boolean mayHaveFiles;

  private volatile boolean isReceiving;

  /**
   * The size of the pieces that the last attempt has got or reused, for the status. The attempt
   * began at {@code beginNanos}, and had its last piece at {@code lastNanos}.
   */
  private volatile long bytes;

  private volatile long beginNanos;
  private volatile long lastNanos;

  /** The last time at which the pieces may still have been needed. */
  private volatile long neededNanos;

  private record Piece(Bytes id, Path file, int bytes) {}

  /** Gets a state from another replica. */
  @FunctionalInterface
  public interface Sender {
    /**
     * Passes all pieces to the receiver, or throws.
     *
     * @param held the pieces whose content the receiver does not need
     */
    void send(Collection<Bytes> held, StateReceiver receiver) throws IOException;
  }

  /** Uses the files in a replica's directory. */
  public StateArrival(Path replicaDirectory, Keyring keys, Ticker ticker) {
    this.directory = replicaDirectory.resolve(PIECES);
    this.cipher = new StateFileCipher(keys);
    this.states = new FetchedStates(replicaDirectory, keys);
    this.ticker = ticker;
    this.neededNanos = ticker.nanos();
    this.mayHaveFiles = Files.exists(directory);
  }

  /** Deletes the pieces of a replica that is not open. */
  public static void deletePieces(Path replicaDirectory) throws IOException {
    delete(replicaDirectory.resolve(PIECES));
  }

  private static void delete(Path pieces) throws IOException {
    if (Files.exists(pieces)) {
      MoreFiles.deleteRecursively(pieces, RecursiveDeleteOption.ALLOW_INSECURE);
    }
  }

  /**
   * Fetches the missing pieces of a state. All pieces stay until the state is persisted or
   * discarded.
   */
  public StateSource fetch(Sender sender) throws IOException {
    lock.lock();
    try {
      readFiles();
      Attempt attempt = new Attempt();
      List<Piece> former = List.copyOf(held.values());
      try {
        sender.send(List.copyOf(held.keySet()), attempt);
      } catch (IOException | RuntimeException e) {
        // Keep the pieces of this attempt, and the former ones beyond the point that it has
        // reached. Pieces arrive in the order of the state. So a former piece before that point is
        // outdated, unless the sender has named it again, and then it is among this attempt's
        // pieces. The number of pieces estimates the point: after 3 pieces, the former ones from
        // the fourth on stay. A wrong estimate does no harm, because a piece is used only if a
        // sender names its hash.
        retain(Iterables.concat(attempt.pieces, Iterables.skip(former, attempt.pieces.size())));
        throw e;
      }
      retain(attempt.pieces);
      LOG.info(
          "{}: has all {} bytes of a state; {} of them had arrived before",
          directory.getParent(),
          bytes,
          attempt.reusedBytes);
      return attempt;
    } finally {
      neededNanos = ticker.nanos();
      lock.unlock();
    }
  }

  /**
   * Deletes the pieces of a fetch that is no longer needed, because another leader still had the
   * log entries that the replica lacked. Call it regularly.
   *
   * @param isFollowing whether the replica leads, or follows a leader and fetches nothing
   */
  public void deleteIfAbandoned(BooleanSupplier isFollowing) {
    if (!mayHaveFiles) {
      return;
    }
    if (!isFollowing.getAsBoolean()) {
      neededNanos = ticker.nanos();
    } else if (ticker.nanos() - neededNanos > ABANDONED_AFTER.toNanos() && lock.tryLock()) {
      try {
        clear();
      } catch (IOException e) {
        neededNanos = ticker.nanos();
        LOG.warn("could not delete {}; trying again later", directory, e);
      } finally {
        lock.unlock();
      }
    }
  }

  /** The progress, with the size of the replica's own store. */
  public ReplicaStatus.Content content(long storedBytes) {
    return new ReplicaStatus.Content(
        storedBytes, bytes, Duration.ofNanos(Math.max(0, lastNanos - beginNanos)), isReceiving);
  }

  /** Takes over the pieces of an earlier process. */
  private void readFiles() throws IOException {
    mayHaveFiles = true;
    Files.createDirectories(directory);
    if (areFilesRead) {
      return;
    }
    held.clear();
    List<Path> files;
    try (Stream<Path> all = Files.list(directory)) {
      files = all.sorted().toList();
    }
    for (Path file : files) {
      try (InputStream in = open(file)) {
        Bytes content = Bytes.wrap(in.readAllBytes());
        Piece piece = new Piece(StatePieces.idOf(content), file, content.length());
        if (held.putIfAbsent(piece.id(), piece) != null) {
          Files.delete(file);
        }
      } catch (IOException e) {
        if (Thread.currentThread().isInterrupted()) {
          throw e;
        }
        Files.delete(file); // A crash has cut it off, or its key is retired.
      }
    }
    areFilesRead = true;
  }

  private InputStream open(Path file) throws IOException {
    InputStream in = cipher.open(file);
    try {
      if (in.read() != FORMAT) {
        throw new IOException(file + " has an unknown format");
      }
      return in;
    } catch (IOException e) {
      in.close();
      throw e;
    }
  }

  private Piece write(Bytes id, Bytes content) throws IOException {
    Path file;
    do {
      file = directory.resolve(String.format(Locale.ROOT, "%012d", nextNumber++));
    } while (Files.exists(file));
    byte[] stored = new ByteWriter(1 + content.length()).u8(FORMAT).raw(content).toArray();
    try {
      cipher.write(file, new ByteArrayInputStream(stored));
    } catch (IOException e) {
      throw clearAfter(e);
    }
    Piece piece = new Piece(id, file, content.length());
    held.put(id, piece);
    return piece;
  }

  /** Orders the held pieces like these, and deletes the others. */
  private void retain(Iterable<Piece> pieces) throws IOException {
    Set<Piece> others = new HashSet<>(held.values());
    held.clear();
    for (Piece piece : pieces) {
      if (others.remove(piece)) {
        held.put(piece.id(), piece);
      }
    }
    for (Piece piece : others) {
      Files.deleteIfExists(piece.file());
    }
  }

  /**
   * Deletes all pieces after a failure, because the disk is full or has damaged one, and returns
   * the exception to throw. That is a {@code FileSystemException}, which tells the caller that this
   * replica's own disk has failed, and not the sender. If the thread is interrupted, the replica is
   * only being closed, and the pieces stay.
   */
  private IOException clearAfter(IOException failure) throws IOException {
    if (Thread.currentThread().isInterrupted()) {
      return failure;
    }
    clear();
    IOException refused = new FileSystemException(directory.toString(), null, failure.getMessage());
    refused.initCause(failure);
    return refused;
  }

  private void clear() throws IOException {
    lock.lock();
    try {
      held.clear();
      isReceiving = false;
      delete(directory);
      mayHaveFiles = false;
    } finally {
      lock.unlock();
    }
  }

  /** One call of a sender and, if it succeeds, the state. */
  private final class Attempt implements StateReceiver, StateSource {
    private final List<Piece> pieces = new ArrayList<>();
    private LogPosition position = LogPosition.START;
    private long receivedBytes;
    private long reusedBytes;
    private @Nullable StateSource saved;

    @Override
    public void onBegin(LogPosition at) {
      position = at;
      bytes = 0;
      beginNanos = ticker.nanos();
      lastNanos = beginNanos;
      isReceiving = true;
    }

    @Override
    public void onPiece(Bytes claimed, Bytes content) throws IOException {
      // The content is empty for a piece that this replica holds already. The claimed id is empty
      // if the sender is of a release that gives none.
      Bytes id = content.isEmpty() ? claimed : StatePieces.idOf(content);
      Piece piece = held.get(id);
      if ((!claimed.isEmpty() && !claimed.equals(id)) || (content.isEmpty() && piece == null)) {
        throw new IOException("a piece of the state is damaged or missing");
      }
      piece = piece == null ? write(id, content) : piece;
      pieces.add(piece);
      reusedBytes += piece.bytes() - content.length();
      receivedBytes += piece.bytes();
      bytes = receivedBytes;
      lastNanos = ticker.nanos();
    }

    @Override
    public LogPosition position() {
      return position;
    }

    @Override
    public void persist() throws IOException {
      var _ = saved();
    }

    /** Joins the pieces into one verified file at the first call, and deletes them. */
    private StateSource saved() throws IOException {
      if (saved == null) {
        try (InputStream in =
            ByteSource.concat(Iterables.transform(pieces, this::source)).openStream()) {
          saved = states.save(position, in);
        } catch (IOException e) {
          throw clearAfter(e);
        }
        clear();
        isReceiving = true; // Until it is installed.
      }
      return saved;
    }

    private ByteSource source(Piece piece) {
      return new ByteSource() {
        @Override
        public InputStream openStream() throws IOException {
          return StateArrival.this.open(piece.file());
        }
      };
    }

    @Override
    public InputStream open() throws IOException {
      return saved().open();
    }

    @Override
    public void onInstalled() throws IOException {
      discard();
    }

    @Override
    public void discard() throws IOException {
      clear();
      if (saved != null) {
        saved.discard();
      }
    }

    /** Keeps the files, because a state that is not installed yet is needed again. */
    @Override
    public void close() {}
  }
}
