package dev.isochrone.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;

class ServerLifetimeTest {
  @Test
  void awaitEnd_failureWithCause_namesTheCause() throws InterruptedException {
    IOException cause = new IOException("Input/output error");

    assertThat(messageFor(new IllegalStateException("cannot open the store", cause)))
        .contains("cannot open the store", "Input/output error");
  }

  @Test
  void awaitEnd_failureWithoutCause_namesItOnce() throws InterruptedException {
    assertThat(messageFor(new IllegalStateException("cannot open the store")))
        .containsOnlyOnce("cannot open the store");
  }

  private static String messageFor(Throwable failure) throws InterruptedException {
    ServerLifetime lifetime = new ServerLifetime();
    lifetime.fail(failure);
    StringWriter err = new StringWriter();
    var _ = lifetime.awaitEnd("node", new PrintWriter(err));
    return err.toString();
  }
}
