package dev.isochrone.diagnosis;

import dev.isochrone.placement.Directory;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Reports a relocation that is under way. */
public final class OpenRelocation {
  private OpenRelocation() {}

  /** Returns one problem or none. */
  public static List<Problem> of(Directory directory) {
    return directory.relocation().stream()
        .map(open ->
            new Problem(
                Problem.Kind.RELOCATION,
                "cluster",
                "a relocation is in its stage %s, so rows may be in the regions of both placements"
                    .formatted(open.stage().name().toLowerCase(Locale.ROOT)),
                Optional.empty(),
                "isochrone relocation status"))
        .toList();
  }
}
