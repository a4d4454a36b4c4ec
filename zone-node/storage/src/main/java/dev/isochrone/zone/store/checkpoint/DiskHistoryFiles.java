package dev.isochrone.zone.store.checkpoint;

import com.google.common.io.MoreFiles;
import com.google.common.primitives.Ints;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.zone.store.history.HistoryFiles;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/** History in a directory on disk. No file stays open, however many tables there are. */
public record DiskHistoryFiles(Path directory, FileOperations disk) implements HistoryFiles {
  @Override
  public Map<String, Integer> list() throws IOException {
    Map<String, Integer> sizes = new TreeMap<>();
    if (Files.exists(directory)) {
      for (Path file : MoreFiles.listFiles(directory)) {
        sizes.put(file.getFileName().toString(), Ints.saturatedCast(Files.size(file)));
      }
    }
    return sizes;
  }

  // Not a FileChannel, whose calls fail in an interrupted thread.
  @Override
  public Bytes read(String name, int offset, int length) throws IOException {
    Path path = directory.resolve(name);
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
      byte[] content = new byte[length];
      file.seek(offset);
      file.readFully(content);
      return Bytes.wrap(content);
    } catch (FileNotFoundException e) { // Also thrown if too many files are open.
      throw Files.notExists(path) ? new NoSuchFileException(path.toString()) : e;
    }
  }

  @Override
  public void write(String name, int offset, Bytes content) throws IOException {
    if (offset == 0) {
      create();
      delete(name); // A leftover may be linked in another directory.
    }
    try (RandomAccessFile file = new RandomAccessFile(directory.resolve(name).toFile(), "rw")) {
      file.seek(offset);
      file.write(content.shared());
    }
  }

  @Override
  public void link(HistoryFiles owner, String name) throws IOException {
    create();
    delete(name);
    disk.link(((DiskHistoryFiles) owner).directory.resolve(name), directory.resolve(name));
  }

  @Override
  public void sync(String name) throws IOException {
    disk.sync(directory.resolve(name));
  }

  @Override
  public void replace(String name, Bytes content) throws IOException {
    create();
    disk.replace(directory.resolve(name), content.shared());
  }

  @Override
  public void delete(String name) throws IOException {
    disk.delete(directory.resolve(name));
  }

  /**
   * Creates the directory without a sync, so a power loss can take it away. That loses only
   * history, and reads of that past are then refused.
   */
  private void create() throws IOException {
    if (!Files.isDirectory(directory)) {
      disk.makeDirectory(directory);
    }
  }
}
