package dev.isochrone.sql.function;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.sql.store.MemoryStore;
import dev.isochrone.sql.write.TestSession;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class FunctionsPageTest {
  @Test
  void page_equalsGeneratedText() throws IOException {
    Path generated = Path.of("target/built-in-functions.md");
    Files.writeString(generated, FunctionsPage.text());

    assertThat(Path.of("../../docs/sql/built-in-functions.md"))
        .as("the page is outdated; replace it with sql/engine/%s", generated)
        .usingCharset(StandardCharsets.UTF_8)
        .hasSameTextualContentAs(generated, StandardCharsets.UTF_8);
  }

  @Test
  void specialForms_run() {
    TestSession session = new TestSession(new MemoryStore(), TestSession.node(0));

    assertThat(FunctionsPage.SPECIAL_FORMS)
        .allSatisfy(form -> assertThat(session.run("SELECT " + form)).hasSize(1));
  }
}
