package dev.isochrone.chaos.upgrade;

import org.junit.jupiter.api.Tag;

/** Upgrades from the first release with SQL, whose definitions refer to each other by name. */
@Tag("full")
class FirstReleasedSqlTest extends ReleasedSqlTest {
  @Override
  Release release() throws Exception {
    return Release.build("0.3.0");
  }
}
