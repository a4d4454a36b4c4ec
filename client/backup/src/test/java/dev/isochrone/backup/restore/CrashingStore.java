package dev.isochrone.backup.restore;

import dev.isochrone.backup.store.ObjectStore;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/** Files in memory. One call takes effect and then fails, as if its caller had been killed. */
final class CrashingStore implements ObjectStore {
  private final SortedMap<String, byte[]> files;
  private final int crashAt;
  private int calls;

  static final class CrashException extends IOException {
    private static final long serialVersionUID = 1;
  }

  /** Calls count from 1, so 0 means no crash. */
  CrashingStore(SortedMap<String, byte[]> files, int crashAt) {
    this.files = files;
    this.crashAt = crashAt;
  }

  int calls() {
    return calls;
  }

  private void onCall() throws CrashException {
    if (++calls == crashAt) {
      throw new CrashException();
    }
  }

  @Override
  public boolean create(String name, byte[] content) throws IOException {
    boolean isNew = files.putIfAbsent(name, content) == null;
    onCall();
    return isNew;
  }

  @Override
  public Optional<byte[]> read(String name) throws IOException {
    onCall();
    return Optional.ofNullable(files.get(name));
  }

  @Override
  public List<String> list(String folder) throws IOException {
    onCall();
    return files.keySet().stream().filter(name -> name.startsWith(folder + "/")).toList();
  }

  @Override
  public void delete(String name) throws IOException {
    files.remove(name);
    onCall();
  }

  @Override
  public void close() {}
}
