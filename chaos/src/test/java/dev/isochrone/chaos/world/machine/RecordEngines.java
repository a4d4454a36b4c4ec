package dev.isochrone.chaos.world.machine;

import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.EngineOpener;
import dev.isochrone.zone.store.kv.FileEngine;
import dev.isochrone.zone.store.kv.KvBatch;
import dev.isochrone.zone.store.kv.KvChange;
import dev.isochrone.zone.store.kv.KvEngine;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.MemoryEngine;
import dev.isochrone.zone.store.kv.StoreException;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Stands in for {@code XodusEngines}. An engine keeps its content in memory, and appends each batch
 * to one file, from which checkpoints and recoveries work as they do with Xodus.
 */
public final class RecordEngines implements EngineOpener {
  public RecordEngines(long unusedCacheBytes, boolean unusedAllowRamDisk) {}

  @Override
  public FileEngine open(Path directory) {
    try {
      Files.createDirectories(directory);
      Files.write(
          fileIn(directory), new byte[0], StandardOpenOption.CREATE, StandardOpenOption.APPEND);
      return new Engine(fileIn(directory));
    } catch (IOException e) {
      throw failure(e);
    }
  }

  @Override
  public KvEngine openReadOnly(Path directory) {
    try {
      return new Engine(fileIn(directory));
    } catch (IOException e) {
      throw failure(e);
    }
  }

  private static Path fileIn(Path directory) {
    return directory.resolve("00000000000.xd");
  }

  private static StoreException failure(IOException cause) {
    return new StoreException(StoreException.Problem.IO, "the simulated engine", cause);
  }

  private static final class Engine implements FileEngine {
    private final Path file;
    private final MemoryEngine content = new MemoryEngine();
    private final ReentrantLock writing = new ReentrantLock();
    private long bytes;

    Engine(Path file) throws IOException {
      this.file = file;
      DataInputStream batches =
          new DataInputStream(new ByteArrayInputStream(Files.readAllBytes(file)));
      bytes = batches.available();
      while (batches.available() > 0) {
        content.write(decode(batches));
      }
    }

    @Override
    public KvSnapshot snapshot() {
      return content.snapshot();
    }

    @Override
    public void write(KvBatch batch) {
      writing.lock();
      try {
        content.snapshot().close(); // Throws if the engine is closed.
        byte[] encoded = encode(batch);
        FileCalls.write(file, encoded, StandardOpenOption.APPEND, StandardOpenOption.SYNC);
        bytes += encoded.length;
        content.write(batch);
      } catch (IOException e) {
        throw failure(e);
      } finally {
        writing.unlock();
      }
    }

    @Override
    public void withFrozenFiles(FilesCopy copier) throws IOException {
      writing.lock();
      try {
        copier.copy(List.of(), file);
      } finally {
        writing.unlock();
      }
    }

    @Override
    public long storedBytes() {
      return bytes;
    }

    @Override
    public void close() {
      content.close();
    }
  }

  private static byte[] encode(KvBatch batch) {
    ByteArrayDataOutput out = ByteStreams.newDataOutput();
    out.writeInt(batch.emptied().size());
    batch.emptied().forEach(family -> out.writeUTF(family.name()));
    out.writeInt(batch.changes().size());
    for (KvChange change : batch.changes()) {
      out.writeUTF(change.family().name());
      write(out, change.key());
      out.writeBoolean(change instanceof KvChange.Put);
      if (change instanceof KvChange.Put put) {
        write(out, put.value());
      }
    }
    return out.toByteArray();
  }

  private static void write(ByteArrayDataOutput out, Bytes bytes) {
    out.writeInt(bytes.length());
    out.write(bytes.toArray());
  }

  private static KvBatch decode(DataInputStream in) throws IOException {
    Set<ColumnFamily> emptied = EnumSet.noneOf(ColumnFamily.class);
    for (int left = in.readInt(); left > 0; left--) {
      emptied.add(ColumnFamily.valueOf(in.readUTF()));
    }
    List<KvChange> changes = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      ColumnFamily family = ColumnFamily.valueOf(in.readUTF());
      Bytes key = read(in);
      changes.add(
          in.readBoolean()
              ? new KvChange.Put(family, key, read(in))
              : new KvChange.Delete(family, key));
    }
    return new KvBatch(emptied, changes);
  }

  private static Bytes read(DataInputStream in) throws IOException {
    return Bytes.wrap(in.readNBytes(in.readInt()));
  }
}
