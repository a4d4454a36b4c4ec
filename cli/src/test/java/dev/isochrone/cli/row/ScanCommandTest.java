package dev.isochrone.cli.row;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.model.key.KeyText;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScanCommandTest {
  private static final TableSpec LINES =
      new TableSpec(
          1,
          TableName.parse("lines"),
          List.of(
              new KeyColumn("customer", KeyType.STRING),
              new KeyColumn("order", KeyType.INT64),
              new KeyColumn("line", KeyType.INT64)),
          1,
          List.of(),
          TableSpec.Placement.multiMaster(ConflictPolicy.LWW),
          TableSpec.Versions.FIRST);

  @ParameterizedTest
  @CsvSource({
    ", ann/3, ann/3",
    "ann, 3, ann/3",
    "ann, 3/1, ann/3/1",
    "ann/3, 1, ann/3/1",
    "ann, ann/3, ann/3",
    "ann/03, ann/3/1, ann/3/1",
    "ann, ann, ann",
    "7, 7, 7/7",
    "7, 7/3, 7/3"
  })
  void bound_restOrWholeKey_liesWithinThePrefix(@Nullable String prefix, String text, String key)
      throws Exception {
    assertThat(RangeParameters.bound(LINES, prefix, text).map(KeyText::format)).contains(key);
  }

  @Test
  void bound_keyOfAnotherPrefix_isRefused() {
    assertThatThrownBy(() -> RangeParameters.bound(LINES, "ann", "bob/3"))
        .isInstanceOf(RefusedException.class);
  }
}
