package dev.isochrone.zone.store.history;

import com.google.common.collect.Maps;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.model.bytes.Bytes;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/** History without a disk, for simulations and tests. */
public final class MemoryHistoryFiles implements HistoryFiles {
  private record File(Bytes content, int syncedBytes) {}

  @GuardedBy("this") private final Map<String, File> files = new TreeMap<>();

  /** Loses all that was not synced, like a power loss. */
  public synchronized MemoryHistoryFiles reopened() {
    MemoryHistoryFiles next = new MemoryHistoryFiles();
    files.forEach((name, file) -> next.replace(name, file.content.slice(0, file.syncedBytes)));
    return next;
  }

  @Override
  public synchronized Map<String, Integer> list() {
    return new TreeMap<>(Maps.transformValues(files, file -> file.content.length()));
  }

  @Override
  public synchronized Bytes read(String name, int offset, int length) throws IOException {
    Bytes content = find(name).content;
    if (offset + length > content.length()) {
      throw new EOFException(name);
    }
    return content.slice(offset, offset + length);
  }

  @Override
  public synchronized void write(String name, int offset, Bytes content) throws IOException {
    File file = offset == 0 ? new File(Bytes.EMPTY, 0) : find(name);
    byte[] longer = Arrays.copyOf(file.content.shared(), offset + content.length());
    System.arraycopy(content.shared(), 0, longer, offset, content.length());
    files.put(name, new File(Bytes.wrap(longer), file.syncedBytes));
  }

  @Override
  public void link(HistoryFiles owner, String name) throws IOException {
    replace(name, owner.read(name, 0, owner.list().getOrDefault(name, 0)));
  }

  @Override
  public synchronized void sync(String name) throws IOException {
    replace(name, find(name).content);
  }

  @Override
  public synchronized void replace(String name, Bytes content) {
    files.put(name, new File(content, content.length()));
  }

  @Override
  public synchronized void delete(String name) {
    files.remove(name);
  }

  @GuardedBy("this") private File find(String name) throws NoSuchFileException {
    File file = files.get(name);
    if (file == null) {
      throw new NoSuchFileException(name);
    }
    return file;
  }
}
