package dev.isochrone.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

class PassedTestsTest {
  private static final DiscoverySelector ALL = selectClass(Sample.class);

  @TempDir private Path record;

  @BeforeEach
  void createRecord() throws IOException {
    Files.createFile(record.resolve("now"));
  }

  @Test
  void run_classPassedEarlier_leavesItOut() throws IOException {
    assertThat(run(ALL, "none")).isEqualTo(3);
    assertThat(run(ALL, "none")).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"fail b", "skip b", "fail at the end"})
  void run_classPassedInPart_runsAllOfItAgain(String trouble) throws IOException {
    assertThat(run(ALL, trouble)).isEqualTo(3);
    assertThat(run(ALL, "none")).isEqualTo(3);
  }

  @Test
  void run_classWasFiltered_runsTheOtherMethods() throws IOException {
    assertThat(run(selectMethod(Sample.class, "plain"), "none")).isEqualTo(1);
    assertThat(run(ALL, "none")).isEqualTo(2);
  }

  /** Returns the number of tests that started. */
  private long run(DiscoverySelector tests, String trouble) throws IOException {
    Files.copy(
        record.resolve("now"), record.resolve("earlier"), StandardCopyOption.REPLACE_EXISTING);
    PassedTests passed = new PassedTests(Optional.of(record));
    SummaryGeneratingListener summary = new SummaryGeneratingListener();
    LauncherConfig withoutServices =
        LauncherConfig.builder()
            .enableTestExecutionListenerAutoRegistration(false)
            .enablePostDiscoveryFilterAutoRegistration(false)
            .build();
    LauncherFactory.create(withoutServices)
        .execute(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(tests)
                .filters(passed)
                .configurationParameter("trouble", trouble)
                .build(),
            passed,
            summary);
    return summary.getSummary().getTestsStartedCount();
  }

  /** The input of the tests above. */
  @ExtendWith(Trouble.class)
  static class Sample {
    @Test
    void plain() {}

    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {"a", "b"})
    void repeated(String unused) {}
  }

  static class Trouble implements BeforeEachCallback, AfterAllCallback {
    @Override
    public void beforeEach(ExtensionContext context) {
      assumeTrue(!trouble(context).equals("skip " + context.getDisplayName()));
      assertThat(trouble(context)).isNotEqualTo("fail " + context.getDisplayName());
    }

    @Override
    public void afterAll(ExtensionContext context) {
      assertThat(trouble(context)).isNotEqualTo("fail at the end");
    }

    private static String trouble(ExtensionContext context) {
      return context.getConfigurationParameter("trouble").orElse("none");
    }
  }
}
