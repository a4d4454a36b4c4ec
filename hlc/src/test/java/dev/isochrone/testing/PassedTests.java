package dev.isochrone.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Records the tests that pass for {@code .ci/resume}, and leaves out those that passed earlier.
 * JUnit finds this class as a service. Without {@code -Dtests.record=DIR} it does nothing.
 *
 * <p>Tests count when their class has ended without a failure or a skipped test. The record names
 * the methods, so a filter can't make the rest of a class count.
 */
public final class PassedTests implements TestExecutionListener, PostDiscoveryFilter {
  /** An id names the engine, the class, the method, and then the invocation. */
  private static final int CLASS_SEGMENTS = 2;

  private final Optional<Path> record;
  private final Set<String> earlier;
  private final Set<TestIdentifier> successful = new HashSet<>();
  private @Nullable TestPlan plan;

  public PassedTests() throws IOException {
    this(Optional.ofNullable(System.getProperty("tests.record")).map(Path::of));
  }

  PassedTests(Optional<Path> record) throws IOException {
    this.record = record;
    this.earlier =
        record.isEmpty()
            ? Set.of()
            : Set.copyOf(Files.readAllLines(record.get().resolve("earlier")));
  }

  @Override
  public FilterResult apply(TestDescriptor test) {
    UniqueId id = test.getUniqueId();
    return FilterResult.includedIf(
        id.getSegments().size() != CLASS_SEGMENTS + 1 || !earlier.contains(passedLine(id)));
  }

  @Override
  public synchronized void testPlanExecutionStarted(TestPlan started) {
    plan = started;
    successful.clear();
  }

  @Override
  public void executionStarted(TestIdentifier test) {
    if (record.isPresent() && isClass(test)) {
      append("began " + className(test.getUniqueIdObject()) + "\n");
    }
  }

  @Override
  public void executionSkipped(TestIdentifier test, String reason) {
    executionStarted(test);
  }

  @Override
  public synchronized void executionFinished(TestIdentifier test, TestExecutionResult result) {
    if (record.isEmpty() || result.getStatus() != TestExecutionResult.Status.SUCCESSFUL) {
      return;
    }
    successful.add(test);
    TestPlan tests = Objects.requireNonNull(plan);
    if (isClass(test) && successful.containsAll(tests.getDescendants(test))) {
      append(
          tests.getChildren(test).stream()
              .map(method -> passedLine(method.getUniqueIdObject()) + "\n")
              .collect(joining()));
    }
  }

  private static boolean isClass(TestIdentifier test) {
    return test.getUniqueIdObject().getSegments().size() == CLASS_SEGMENTS;
  }

  private static String className(UniqueId id) {
    return id.getSegments().get(CLASS_SEGMENTS - 1).getValue();
  }

  private static String passedLine(UniqueId method) {
    return "passed " + className(method) + " " + method.getLastSegment().getValue();
  }

  /** Uses a single write, because the JVMs of several modules share the file. */
  private void append(String lines) {
    try (OutputStream file =
        new FileOutputStream(record.orElseThrow().resolve("now").toFile(), /* append= */ true)) {
      file.write(lines.getBytes(UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
