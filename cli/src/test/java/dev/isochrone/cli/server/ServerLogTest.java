package dev.isochrone.cli.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.isochrone.server.diagnostics.LogConfig;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.slf4j.event.KeyValuePair;

class ServerLogTest {
  private static final String MESSAGE = "Zürich \033\233\u202E\n12:00:00.000 ERROR forged";

  @Test
  void text_hasPairsAndCause_escapedAndIndented() {
    assertThat(encode(LogConfig.Format.TEXT).lines())
        .satisfies(lines -> {
          assertThat(lines.get(0)).endsWith(" WARN  test Zürich \\u001B\\u009B\\u202E");
          assertThat(lines.get(1)).startsWith("  12:00:00.000 ERROR forged request=7f3a-1");
          assertThat(lines.get(2)).isEqualTo("  java.lang.IllegalStateException: \\u000D");
        });
  }

  @Test
  void json_isOneEscapedLine_withTheSameValues() throws Exception {
    String line = encode(LogConfig.Format.JSON);

    assertThat(line).endsWith("}\n").hasLineCount(1).doesNotContain("\033", "\233", "\u202E");
    JsonNode json = new ObjectMapper().readTree(line);
    assertThat(json.path("level").asText()).isEqualTo("WARN");
    assertThat(json.path("formattedMessage").asText()).isEqualTo(MESSAGE);
  }

  private static String encode(LogConfig.Format format) {
    LoggerContext loggers = (LoggerContext) LoggerFactory.getILoggerFactory();
    Exception cause = new IllegalStateException("\r");
    LoggingEvent event =
        new LoggingEvent("", loggers.getLogger("test"), Level.WARN, MESSAGE, cause, new Object[0]);
    event.addKeyValuePair(new KeyValuePair("request", "7f3a-1"));
    return new String(ServerLog.encoder(format, loggers).encode(event), UTF_8);
  }
}
