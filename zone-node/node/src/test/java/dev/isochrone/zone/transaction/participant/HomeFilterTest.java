package dev.isochrone.zone.transaction.participant;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.zone.scan.RowCursor;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HomeFilterTest {
  @Test
  void byFirstName_chunksAndRows_locatesOneKeyForEachName() throws RefusedException {
    List<StoredKey> located = new ArrayList<>();
    RowCursor.Filter filter =
        HomeFilter.byFirstName(key -> {
          located.add(key);
          return key.equals(chunk("eu-west", 0));
        });

    for (int id = 0; id < 3; id++) {
      for (String home : List.of("eu-west", "us-east")) {
        assertThat(List.of(filter.test(chunk(home, id)), filter.test(row(home, id))))
            .containsOnly(home.equals("eu-west"));
      }
    }

    assertThat(located).containsExactly(chunk("eu-west", 0), chunk("us-east", 0));
  }

  private static StoredKey row(String home, int id) {
    return StoredKey.row(1, Slot.FIRST, KeyTuple.encode(Key.of(home, id)));
  }

  private static StoredKey chunk(String home, int id) {
    return StoredKey.row(1, Slot.FIRST, KeyTuple.encodeMarked(Key.of(home, id, "text.0.chunk")));
  }
}
