package dev.isochrone.testing;

import java.time.Duration;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Raises Awaitility's default timeout from 10 s to a minute, because a deadline only guards against
 * a hang. JUnit finds this extension by autodetection.
 */
public final class AwaitilityTimeout implements BeforeAllCallback {
  @Override
  public void beforeAll(ExtensionContext context) throws ReflectiveOperationException {
    try {
      Class.forName("org.awaitility.Awaitility")
          .getMethod("setDefaultTimeout", Duration.class)
          .invoke(null, Duration.ofMinutes(1));
    } catch (ClassNotFoundException e) {
      // This module does not use Awaitility.
    }
  }
}
