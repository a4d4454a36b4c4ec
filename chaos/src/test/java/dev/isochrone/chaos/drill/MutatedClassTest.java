package dev.isochrone.chaos.drill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The drills with mutated classes run rarely, so this test notices when a source has changed. */
class MutatedClassTest {
  @ParameterizedTest
  @EnumSource(MutatedClass.class)
  void text_hasPlaceOfMutation(MutatedClass mutated) {
    assertThatCode(mutated::text).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @EnumSource(MutatedClass.class)
  @Tag("full")
  void compile_succeeds(MutatedClass mutated, @TempDir Path dir) throws IOException {
    assertThat(mutated.compile(dir, System.getProperty("java.class.path"))).isNotEmptyDirectory();
  }
}
