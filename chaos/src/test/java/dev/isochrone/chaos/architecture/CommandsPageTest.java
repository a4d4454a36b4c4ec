package dev.isochrone.chaos.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class CommandsPageTest {
  @Test
  void page_equalsGeneratedText() throws IOException {
    Path root = Repository.ofThisBuild().root();
    Path asItShouldBe = root.resolve("chaos/target/commands.md");
    Files.writeString(asItShouldBe, CommandsPage.text());

    assertThat(root.resolve("docs/reference/commands.md"))
        .as(
            "docs/reference/commands.md; the page as it should be is chaos/target/commands.md: copy it")
        .hasSameTextualContentAs(asItShouldBe);
  }
}
