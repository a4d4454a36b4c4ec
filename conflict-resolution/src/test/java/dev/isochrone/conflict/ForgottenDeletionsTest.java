package dev.isochrone.conflict;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.row.SiblingSet;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** {@code DeletionHorizonTest} in {@code zone-node} plays whole histories. */
class ForgottenDeletionsTest {
  @Test
  void with_contextNamesUnknownOrigin_remembersOnlyTheOthers() {
    Stamp replaced = new Stamp(new HlcTimestamp(5), new Origin(1));
    Stamp invented = new Stamp(new HlcTimestamp(6), new Origin(99));
    Stamp deleted = new Stamp(new HlcTimestamp(7), new Origin(2));
    RowVersion deletion =
        new NewVersion(
                deleted,
                Optional.empty(),
                new RowVersion.WrittenBy(1, 1),
                Optional.empty(),
                RowVersion.CauseOf.WRITE)
            .toRowVersion(CausalContext.EMPTY.with(replaced).with(invented));

    ForgottenDeletions forgotten =
        ForgottenDeletions.NONE.with(SiblingSet.of(deletion), Set.of(new Origin(1)));

    assertThat(forgotten.context()).isEqualTo(CausalContext.EMPTY.with(replaced).with(deleted));
  }
}
