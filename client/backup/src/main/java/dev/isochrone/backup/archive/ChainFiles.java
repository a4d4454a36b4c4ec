package dev.isochrone.backup.archive;

import java.util.ArrayList;
import java.util.List;

/**
 * The files of a {@link Chain}, which is the part of a backup that has a table's rows as of one
 * moment and their later changes. The files are numbered, so the backup's manifest stores only
 * their counts, and stays small however many there are.
 *
 * <p>A file's name also has the id of its writer, the run of the backup process that wrote it. So a
 * process that another one has replaced can't put a file into the chain.
 *
 * @param runs the chain's own files, in their order
 * @param bytes the total size of the chain's own files
 * @param earlier the names of files of another chain that come first. Only a {@link Branch} that is
 *     being restored has any. A branch continues a chain with the changes of the healthy homes
 *     while other homes are away
 */
public record ChainFiles(List<Run> runs, long bytes, List<String> earlier) {
  static final ChainFiles NONE = new ChainFiles(List.of(), 0);

  /** Consecutive files of one writer. */
  public record Run(long writer, int count) {}

  public ChainFiles {
    runs = List.copyOf(runs);
    earlier = List.copyOf(earlier);
  }

  ChainFiles(List<Run> runs, long bytes) {
    this(runs, bytes, List.of());
  }

  ChainFiles after(List<String> others) {
    return new ChainFiles(runs, bytes, others);
  }

  public int count() {
    return runs.stream().mapToInt(Run::count).sum();
  }

  /** These files and one more, which this writer has written. */
  ChainFiles plus(long writer, int fileBytes) {
    List<Run> all = new ArrayList<>(runs);
    boolean continues = !all.isEmpty() && all.get(all.size() - 1).writer == writer;
    all.add(new Run(writer, continues ? all.remove(all.size() - 1).count + 1 : 1));
    return new ChainFiles(all, bytes + fileBytes);
  }

  /** The names of all files in their order, given the id of the chain. */
  List<String> names(int chain) {
    List<String> names = new ArrayList<>();
    for (Run run : runs) {
      for (int i = 0; i < run.count; i++) {
        names.add(new FileName(FileName.ROWS, chain, names.size(), run.writer).toString());
      }
    }
    names.addAll(0, earlier);
    return names;
  }
}
