package dev.isochrone.zone.store.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.StateSource;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.server.encryption.DataKey;
import dev.isochrone.server.encryption.Keyring;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.RecoveryPoints;
import dev.isochrone.zone.store.Samples;
import dev.isochrone.zone.store.StoreConfig;
import dev.isochrone.zone.store.kv.MemoryEngine;
import dev.isochrone.zone.store.session.SessionChanges;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A real store sends its state over a connection that breaks. */
@Tag("ci")
class StateArrivalTest {
  private static final int ROWS = 80;
  private static final int ROW_BYTES = 50_000;
  private static final long HALF = ROWS * ROW_BYTES / 2;
  private static final long UNLIMITED = Long.MAX_VALUE;

  @TempDir Path directory;

  private MemoryEngine disk = new MemoryEngine();
  private Keyring keys = Keyring.of();
  private PartitionStore sender;
  private StateArrival arrival;
  private long nanos;
  private long index;
  private long sentBytes;

  @BeforeEach
  void fill() throws Exception {
    sender = openSender();
    restartReceiver();
    write(0, ROWS);
  }

  @AfterEach
  void close() {
    sender.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void fetch_bothSidesRestart_sendsEachByteOnce(boolean isEncrypted) throws Exception {
    keys = isEncrypted ? Keyring.of(DataKey.generate(1)) : Keyring.of();
    restartReceiver();
    breakAfter(HALF);
    assertThat(arrival.content(0).receivedBytes()).isEqualTo(sentBytes).isPositive();
    assertThat(arrival.content(0).isReceiving()).isTrue();
    assertThat(pieces()).allMatch(file -> (read(file)[0] == (byte) 0x80) == isEncrypted);

    restartSender();
    restartReceiver();

    assertThat(install(fetch(UNLIMITED))).isEqualTo(exported()).hasSize((int) sentBytes);
    assertThat(arrival.content(0).isReceiving()).isFalse();
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void fetch_allRowsChangeMeanwhile_continuesWithTheFirstState() throws Exception {
    byte[] first = exported();
    breakAfter(HALF);
    write(0, ROWS);
    restartReceiver();

    StateSource state = fetch(UNLIMITED);

    assertThat(state.position().index()).isEqualTo(1);
    assertThat(install(state)).isEqualTo(first).hasSize((int) sentBytes);
    assertThat(fetch(UNLIMITED).position().index()).isEqualTo(2);
  }

  @Test
  void fetch_senderRestartsWithAChangedRow_sendsOnlyWhatDiffers() throws Exception {
    var _ = fetch(UNLIMITED); // The next partition of the log then fails.
    write(ROWS / 2, ROWS / 2 + 1);
    restartSender();
    sentBytes = 0;

    assertThat(install(fetch(UNLIMITED))).isEqualTo(exported());
    assertThat(sentBytes).isLessThan(HALF);
  }

  @Tag("full")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void fetch_piecesAreTornOrDamaged_getsThemAgain(boolean isEncrypted) throws Exception {
    keys = isEncrypted ? Keyring.of(DataKey.generate(1)) : Keyring.of();
    restartReceiver();
    breakAfter(HALF);
    byte[] damaged = read(pieces().get(1));
    damaged[100] ^= 1;
    Files.write(pieces().get(1), damaged);
    Files.write(pieces().get(2), Arrays.copyOf(read(pieces().get(2)), 1_000));
    restartReceiver();

    assertThat(install(fetch(UNLIMITED))).isEqualTo(exported());
  }

  @Test
  void persist_pieceWasDamagedAfterItsCheck_failsAndBeginsAnew() throws Exception {
    StateSource state = fetch(UNLIMITED);
    Files.write(pieces().get(1), new byte[] {1, 2, 3});

    assertThatThrownBy(state::persist).isInstanceOf(IOException.class);
    assertThat(directory).isEmptyDirectory();
    assertThat(install(fetch(UNLIMITED))).isEqualTo(exported());
  }

  @Test
  void fetch_everyAttemptGetsAnotherState_keepsNoMoreThanOne() throws Exception {
    for (int attempt = 0; attempt < 5; attempt++) {
      write(0, ROWS);
      restartSender();
      breakAfter(HALF);
    }

    assertThat(pieces().stream().mapToLong(file -> read(file).length).sum()).isLessThan(2 * HALF);
  }

  /** Its chunks have no ids, and begin with any byte. */
  @Test
  void fetch_senderOfAnEarlierRelease_works() throws Exception {
    byte[] stream = exported();

    StateSource state =
        arrival.fetch((held, receiver) -> {
          receiver.onBegin(new LogPosition(1, 1));
          for (int at = 0; at < stream.length; at += 1 << 20) {
            int end = Math.min(stream.length, at + (1 << 20));
            receiver.onPiece(Bytes.EMPTY, Bytes.wrap(stream).slice(at, end));
          }
        });

    assertThat(install(state)).isEqualTo(stream);
  }

  @Test
  void send_receiverGetsNoFurther_releasesItsState() throws Exception {
    breakAfter(HALF);
    write(0, 1);
    for (int minute = 0; minute < 3; minute++) {
      breakAfter(0);
      nanos += Duration.ofMinutes(1).toNanos();
      sender.exports().releaseIdle();
    }

    assertThat(fetch(UNLIMITED).position().index()).isEqualTo(2);
  }

  @Test
  void deleteIfAbandoned_onlyAfterAMinuteWithALeader() throws Exception {
    breakAfter(HALF);
    restartReceiver();
    nanos += Duration.ofHours(1).toNanos();
    arrival.deleteIfAbandoned(() -> false);
    arrival.deleteIfAbandoned(() -> true);
    assertThat(pieces()).isNotEmpty();

    nanos += Duration.ofSeconds(61).toNanos();
    arrival.deleteIfAbandoned(() -> true);

    assertThat(directory).isEmptyDirectory();
  }

  private void breakAfter(long bytes) {
    assertThatThrownBy(() -> fetch(bytes)).hasMessage("the connection broke");
  }

  private StateSource fetch(long bytesMax) throws IOException {
    long before = sentBytes;
    return arrival.fetch((held, receiver) ->
        sender
            .exports()
            .send(
                Set.copyOf(held),
                new StateReceiver() {
                  @Override
                  public void onBegin(LogPosition position) throws IOException {
                    receiver.onBegin(position);
                  }

                  @Override
                  public void onPiece(Bytes id, Bytes content) throws IOException {
                    if (sentBytes - before + content.length() > bytesMax) {
                      throw new IOException("the connection broke");
                    }
                    sentBytes += content.length();
                    receiver.onPiece(id, content);
                  }
                }));
  }

  private static byte[] install(StateSource state) throws IOException {
    state.persist();
    try (InputStream in = state.open()) {
      byte[] content = in.readAllBytes();
      state.onInstalled();
      return content;
    }
  }

  private byte[] exported() throws IOException {
    try (StateSource state = sender.exports().open();
        InputStream in = state.open()) {
      return in.readAllBytes();
    }
  }

  private void write(int from, int to) throws Exception {
    long entry = ++index;
    for (int n = from; n < to; n++) {
      StoredKey key = Samples.key(n);
      sender.putRow(key, Samples.row(key, Samples.version(entry), ROW_BYTES), sender.newest(key));
    }
    sender.endEntry(() -> Samples.metadata(entry, 0, 0), () -> SessionChanges.NONE);
    assertThat(sender.flush().get(1, TimeUnit.MINUTES).index()).isEqualTo(entry);
  }

  private PartitionStore openSender() {
    return PartitionStore.open(
        disk, StoreConfig.DEFAULT, () -> nanos, RecoveryPoints.NONE, "sender", failure -> {});
  }

  private void restartSender() {
    sender.close();
    disk = disk.reopened();
    sender = openSender();
  }

  private void restartReceiver() {
    arrival = new StateArrival(directory, keys, () -> nanos);
  }

  private List<Path> pieces() throws IOException {
    try (Stream<Path> files = Files.list(directory.resolve("state.pieces"))) {
      return files.sorted().toList();
    }
  }

  private static byte[] read(Path file) {
    try {
      return Files.readAllBytes(file);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }
}
