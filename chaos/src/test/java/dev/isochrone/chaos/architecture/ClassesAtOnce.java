package dev.isochrone.chaos.architecture;

import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;

/**
 * Limits the test classes that run at the same time. JUnit's parallelism does not: its pool adds a
 * thread for each test that waits for a future, until a dozen clusters starve each other.
 *
 * <p>JUnit evaluates conditions before it reports a class as started, so the time in the reports
 * excludes the wait.
 *
 * <p>A class with the tag {@code background} does not count. It must do its work in processes with
 * a low priority.
 */
public final class ClassesAtOnce implements ExecutionCondition {

  private static final int CLASSES_MAX = 3;

  private final Semaphore permits = new Semaphore(CLASSES_MAX, /* fair= */ true);

  @Override
  public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
    if (context.getTestMethod().isEmpty()
        && !context.getRequiredTestClass().isMemberClass()
        && !context.getTags().contains("background")) {
      permits.acquireUninterruptibly();
      // JUnit closes the values of the store when the class has ended.
      context.getStore(Namespace.GLOBAL).put(this, (AutoCloseable) permits::release);
    }
    return ConditionEvaluationResult.enabled("its turn has come");
  }
}
