package dev.isochrone.cli.backup;

import dev.isochrone.cli.output.Terminal;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import java.io.PrintWriter;
import java.time.Duration;
import me.tongfei.progressbar.ProgressBar;
import org.jspecify.annotations.Nullable;

/**
 * Shows on standard error how many files are done: a bar on a terminal, else a line now and then.
 */
final class FileProgress implements AutoCloseable {
  private static final Duration LINE_PAUSE = Duration.ofSeconds(10);

  private final PrintWriter err;
  private final boolean hasBar = Terminal.isTerminal();
  private TimeLimit nextLine = TimeLimit.in(LINE_PAUSE, Ticker.system());
  private @Nullable ProgressBar bar;

  FileProgress(PrintWriter err) {
    this.err = err;
  }

  void show(String phase, int done, int files, String detail) {
    if (hasBar) {
      if (bar == null || !bar.getTaskName().equals(phase)) {
        close();
        bar = Terminal.progressBar(phase, files).setUnit(" files", 1).build();
      }
      bar.stepTo(done).setExtraMessage(detail);
    } else if (nextLine.isExpired()) {
      nextLine = TimeLimit.in(LINE_PAUSE, Ticker.system());
      err.println("%s: %s of %s files%s".formatted(phase, done, files, detail));
      err.flush();
    }
  }

  @Override
  public void close() {
    if (bar != null) {
      bar.close();
    }
  }
}
