package dev.isochrone.cli.migrate;

import dev.isochrone.cli.command.InputException;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.postgresql.PGConnection;
import org.postgresql.replication.LogSequenceNumber;
import org.postgresql.replication.PGReplicationStream;

/**
 * Reads the changes of PostgreSQL (the source) from its logical replication stream, and applies
 * them to the tables that Isochrone (the target) has already copied. Positions are those of the
 * source's WAL.
 *
 * <p>One transaction of the target can have many transactions of the source, but never a part of
 * one. A huge transaction passes through in several batches within one transaction of the target.
 */
final class Follower {
  private static final Duration POLL = Duration.ofMillis(10);

  private final Source source;
  private final Target target;
  private final List<PublishedTable> tables;
  private final Progress progress;
  private final PGReplicationStream stream;
  private final PgOutput decoder;
  private final ChangeBatch batch = new ChangeBatch();

  /** The transaction that the stream is in. Between calls, none of its changes has been read. */
  private Optional<PgOutput.Begin> current = Optional.empty();

  /**
   * A time of the source's clock: all earlier commits have been read from the stream. {@code
   * appliedUntil} is the time before which they have also been applied. Both are unknown at first.
   */
  private Optional<Instant> readUntil = Optional.empty();

  private Optional<Instant> appliedUntil = Optional.empty();

  /** Reads from the target's checkpoint on, until the caller closes {@code replication}. */
  Follower(
      Connection replication,
      Source source,
      Target target,
      List<PublishedTable> tables,
      Progress progress)
      throws SQLException {
    this.source = source;
    this.target = target;
    this.tables = tables;
    this.progress = progress;
    decoder = new PgOutput(tables);
    stream =
        replication
            .unwrap(PGConnection.class)
            .getReplicationAPI()
            .replicationStream()
            .logical()
            .withSlotName(source.slotName())
            .withStartPosition(LogSequenceNumber.valueOf(target.checkpoint().position()))
            .withSlotOption("proto_version", 1)
            .withSlotOption("publication_names", "isochrone_migrate")
            .withStatusInterval(1, TimeUnit.SECONDS)
            .withAutomaticFlush(false)
            .start();
  }

  /** Applies all that the source has committed so far, and returns how long that took. */
  Duration catchUp() throws SQLException, InputException, InterruptedException {
    Duration start = progress.elapsed();
    Instant now = source.now();
    applyUntil(source.markPosition());
    readUntil = Optional.of(now);
    appliedUntil = readUntil;
    return progress.elapsed().minus(start);
  }

  /** Applies exactly the transactions that committed before this position. */
  void applyUntil(long goal) throws SQLException, InputException, InterruptedException {
    // Tables are copied in the order of the list. The changes of the others are skipped.
    Set<PublishedTable> copied = Set.copyOf(tables.subList(0, target.checkpoint().copiedTables()));
    // Between transactions, the last received position is that of a commit or a keepalive.
    while (current
            .map(PgOutput.Begin::position)
            .orElseGet(() -> stream.getLastReceiveLSN().asLong())
        < goal) {
      ByteBuffer bytes = stream.readPending();
      if (bytes == null) {
        Progress.sleep(POLL);
      } else {
        apply(decoder.decode(bytes), copied);
      }
      if (progress.isDue() && appliedUntil.isPresent()) {
        progress.lag(
            copied.size() < tables.size() ? "preparing" : "following",
            source,
            target.checkpoint().position(),
            appliedUntil.get());
      }
    }
    commit(goal);
  }

  private void apply(PgOutput.Message message, Set<PublishedTable> copied)
      throws SQLException, InputException {
    if (message instanceof PgOutput.Begin begin) {
      current = Optional.of(begin);
      readUntil = Optional.of(begin.commitTime());
      appliedUntil = appliedUntil.or(() -> readUntil);
    } else if (message instanceof PgOutput.Change change && copied.contains(change.table())) {
      // The batch counts how many copies of each whole row a table gains or loses.
      change.before().ifPresent(row -> batch.add(change.table(), row, -1));
      change.after().ifPresent(row -> batch.add(change.table(), row, 1));
      progress.onChange();
      if (batch.isFull()) {
        batch.flush(target);
      }
    } else if (message instanceof PgOutput.KeyedChange change && copied.contains(change.table())) {
      apply(change.with(batch.find(target, change.table(), change.key())), copied);
    } else if (message instanceof PgOutput.Truncate truncate
        && !Collections.disjoint(copied, truncate.tables())) {
      batch.flush(target);
      target.truncate(truncate.tables());
    } else if (message instanceof PgOutput.Commit commit) {
      current = Optional.empty();
      // Changes that are only in the batch can wait for later ones. Once the target has an open
      // transaction, it commits at the first end of a source's transaction.
      if (target.isInTransaction()) {
        commit(commit.position());
      }
    }
  }

  private void commit(long position) throws SQLException, InputException {
    batch.flush(target);
    target.commit(new Target.Checkpoint(position, target.checkpoint().copiedTables()));
    appliedUntil = readUntil;
  }

  /**
   * Waits until all regions have what is applied, and then lets the source discard its WAL up to
   * there.
   */
  void confirm() throws SQLException {
    target.replicate();
    LogSequenceNumber position = LogSequenceNumber.valueOf(target.checkpoint().position());
    stream.setFlushedLSN(position);
    stream.setAppliedLSN(position);
    stream.forceUpdateStatus();
  }
}
