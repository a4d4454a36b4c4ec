package dev.isochrone.zone.transaction.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;

/** Temporary files in memory. They fail the test if they are used outside this executor. */
public final class MemoryFiles implements TemporaryFile.Factory, Executor {
  public final List<TemporaryFile> open = new ArrayList<>();
  public boolean isFull;
  private int runningCount;

  @Override
  public void execute(Runnable work) {
    runningCount++;
    work.run();
    runningCount--;
  }

  @Override
  public TemporaryFile create() {
    assertMayBlock();
    TemporaryFile file = new MemoryFile();
    open.add(file);
    return file;
  }

  /** Lets a test measure the heap without the files, which can't be read afterwards. */
  public void forgetContents() {
    open.forEach(file -> ((MemoryFile) file).flushed.clear());
  }

  private void assertMayBlock() {
    assertThat(runningCount).isPositive();
  }

  private final class MemoryFile implements TemporaryFile {
    private final NavigableMap<Long, Bytes> flushed = new TreeMap<>();
    private final Map<Long, Bytes> appended = new HashMap<>();
    private long size;

    @Override
    public long size() {
      return size;
    }

    @Override
    public void append(Bytes bytes) {
      appended.put(size, bytes);
      size += bytes.length();
    }

    @Override
    public void flush() throws RefusedException {
      assertMayBlock();
      flushed.putAll(isFull ? Map.of() : appended);
      appended.clear();
      if (isFull) {
        throw Refusal.later(RefusalCode.DISK_FULL, "full", Duration.ZERO).asException();
      }
    }

    @Override
    public Bytes read(long position, int length) {
      assertMayBlock();
      assertThat(flushed).containsKey(position);
      assertThat(position + length).isLessThanOrEqualTo(size);
      byte[] read = new byte[length];
      flushed
          .subMap(position, position + length)
          .forEach((at, bytes) -> {
            int offset = (int) (at - position);
            System.arraycopy(
                bytes.shared(), 0, read, offset, Math.min(bytes.length(), length - offset));
          });
      return Bytes.wrap(read);
    }

    @Override
    public void close() {
      assertMayBlock();
      flushed.clear();
      assertThat(open.remove(this)).isTrue();
    }
  }
}
