package dev.isochrone.chaos.architecture;

import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Limits the test classes that run at the same time. JUnit's parallelism does not: its pool adds a
 * thread for each test that waits for a future, until a dozen clusters starve each other. Classes
 * with a {@link ResourceLock} take turns anyway, and don't count.
 */
public final class ClassesAtOnce implements BeforeAllCallback, AfterAllCallback {

  private static final int CLASSES_MAX = 2;

  private final Semaphore permits = new Semaphore(CLASSES_MAX, /* fair= */ true);

  @Override
  public void beforeAll(ExtensionContext context) {
    if (isCounted(context.getRequiredTestClass())) {
      permits.acquireUninterruptibly();
    }
  }

  @Override
  public void afterAll(ExtensionContext context) {
    if (isCounted(context.getRequiredTestClass())) {
      permits.release();
    }
  }

  private static boolean isCounted(Class<?> tests) {
    return !tests.isMemberClass() && !tests.isAnnotationPresent(ResourceLock.class);
  }
}
