package dev.isochrone.chaos.world.cluster;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import com.google.common.base.Throwables;
import dev.isochrone.chaos.world.kernel.Scheduler;
import dev.isochrone.chaos.world.kernel.SimulatedProcess;
import dev.isochrone.chaos.world.kernel.SimulatedThread;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * What happens in a simulation, with its time: the operator's steps, and as details the
 * application's statements and the servers' logs. A server that logs an error, or an exception that
 * only a bug can cause, fails the simulation.
 */
public final class Story {
  private final Scheduler scheduler;
  private final Optional<PrintStream> live;
  private final List<String> steps = new ArrayList<>();
  private boolean allowsErrors;

  /**
   * Takes over the log of this JVM.
   *
   * @param live gets steps and details while they happen
   */
  public Story(Scheduler scheduler, Optional<PrintStream> live) {
    this.scheduler = scheduler;
    this.live = live;
    LoggerContext logs = (LoggerContext) LoggerFactory.getILoggerFactory();
    logs.reset();
    ServerLogs appender = new ServerLogs();
    appender.setContext(logs);
    appender.start();
    Logger root = logs.getLogger(Logger.ROOT_LOGGER_NAME);
    root.setLevel(Level.INFO);
    root.addAppender(appender);
  }

  private final class ServerLogs extends UnsynchronizedAppenderBase<ILoggingEvent> {
    @Override
    protected void append(ILoggingEvent event) {
      if (!(Thread.currentThread() instanceof SimulatedThread)
          || !SimulatedProcess.current().isAlive()) {
        return;
      }
      Throwable cause =
          event.getThrowableProxy() instanceof ThrowableProxy proxy ? proxy.getThrowable() : null;
      detail(() ->
          event.getLevel()
              + " "
              + event.getFormattedMessage()
              + (cause == null ? "" : "\n" + Throwables.getStackTraceAsString(cause)));
      if (isDefect(event, cause)) {
        scheduler.fail(
            new AssertionError(
                SimulatedProcess.current() + " logs: " + event.getFormattedMessage(), cause));
      }
    }
  }

  /** Lets servers log errors, as they must when they lose disks or their region. */
  public void allowErrors() {
    allowsErrors = true;
  }

  private boolean isDefect(ILoggingEvent event, @Nullable Throwable cause) {
    if (event.getLevel().equals(Level.ERROR) && !allowsErrors) {
      return !event.getMessage().startsWith("disk is {} full");
    }
    return cause instanceof RuntimeException
        && !(cause instanceof UncheckedIOException)
        && cause.getClass().getPackageName().startsWith("java.");
  }

  /** Notes a step of the operator. */
  public void step(String text) {
    steps.add(time() + " " + text);
    detail(() -> "== " + text);
  }

  public void detail(Supplier<String> text) {
    live.ifPresent(
        out -> out.println(time() + " " + SimulatedProcess.current() + ": " + text.get()));
  }

  public List<String> steps() {
    return List.copyOf(steps);
  }

  private String time() {
    return String.format(Locale.ROOT, "%8.3f", scheduler.nanos() / 1e9);
  }
}
