package dev.isochrone.cli.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.JsonEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.encoder.EncoderBase;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.spi.FilterReply;
import dev.isochrone.model.document.ControlCharacters;
import dev.isochrone.server.diagnostics.LogConfig;
import dev.isochrone.server.diagnostics.LogControl;
import dev.isochrone.wire.inside.LogLevel;
import dev.isochrone.wire.inside.LogOrder;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/** The log of a server process, on standard error. Only this package uses Logback's API. */
final class ServerLog implements LogControl {
  private final LoggerContext loggers;
  private final RecentLogLines recent;

  private ServerLog(LoggerContext loggers, RecentLogLines recent) {
    this.loggers = loggers;
    this.recent = recent;
  }

  /** Configures logging for this process, replacing the previous configuration. */
  static ServerLog start(LogConfig config) {
    LoggerContext loggers = (LoggerContext) LoggerFactory.getILoggerFactory();
    loggers.reset();
    ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
    console.setContext(loggers);
    console.setTarget("System.err");
    console.setEncoder(encoder(config.format(), loggers));
    console.start();
    RecentLogLines recent = new RecentLogLines();
    recent.setContext(loggers);
    recent.start();
    Logger root = loggers.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    root.setLevel(Level.ERROR);
    root.addAppender(console);
    root.addAppender(recent);
    // Ratis is silenced, because it logs a warning for every election and every server that closes.
    loggers.getLogger("org.apache.ratis").setLevel(Level.OFF);
    loggers.addTurboFilter(new QuietLibraries());
    ServerLog log = new ServerLog(loggers, recent);
    var _ = log.setLevel(LogOrder.OURS, config.level());
    return log;
  }

  /**
   * Drops the messages below INFO of libraries that could log tokens, passwords or rows there. It
   * enforces {@link LogOrder#mayBeVerbose}, also for loggers that inherit their level.
   */
  private static final class QuietLibraries extends TurboFilter {
    @Override
    public FilterReply decide(
        @Nullable Marker marker,
        Logger logger,
        Level level,
        @Nullable String format,
        Object @Nullable [] arguments,
        @Nullable Throwable cause) {
      boolean isVerbose =
          !level.isGreaterOrEqual(Level.INFO) && level.isGreaterOrEqual(logger.getEffectiveLevel());
      return isVerbose && !LogOrder.mayBeVerbose(logger.getName())
          ? FilterReply.DENY
          : FilterReply.NEUTRAL;
    }
  }

  static Encoder<ILoggingEvent> encoder(LogConfig.Format format, LoggerContext loggers) {
    EncoderBase<ILoggingEvent> encoder =
        switch (format) {
          case TEXT -> text(loggers);
          case JSON -> json();
        };
    encoder.setContext(loggers);
    encoder.start();
    return encoder;
  }

  private static EncoderBase<ILoggingEvent> text(LoggerContext loggers) {
    TextLogLayout layout = new TextLogLayout();
    layout.setContext(loggers);
    layout.start();
    LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
    encoder.setLayout(layout);
    encoder.setCharset(UTF_8);
    return encoder;
  }

  private static EncoderBase<ILoggingEvent> json() {
    JsonEncoder encoder =
        new JsonEncoder() {
          @Override
          public byte[] encode(ILoggingEvent event) {
            String line = new String(super.encode(event), UTF_8);
            return ControlCharacters.escapeKeepingLayout(line).getBytes(UTF_8);
          }
        };
    encoder.setWithSequenceNumber(false);
    encoder.setWithNanoseconds(false);
    encoder.setWithContext(false);
    encoder.setWithMessage(false);
    encoder.setWithArguments(false);
    encoder.setWithFormattedMessage(true);
    return encoder;
  }

  @Override
  public LogLevel setLevel(String logger, LogLevel level) {
    Logger named = loggers.getLogger(logger);
    LogLevel before = LogLevel.of(named.getEffectiveLevel().toString()).orElse(LogLevel.ERROR);
    named.setLevel(Level.valueOf(level.name()));
    return before;
  }

  @Override
  public List<String> recentLines() {
    return recent.lines();
  }
}
