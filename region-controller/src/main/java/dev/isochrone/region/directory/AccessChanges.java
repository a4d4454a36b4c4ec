package dev.isochrone.region.directory;

import dev.isochrone.model.Region;
import dev.isochrone.model.access.AccessChange;
import dev.isochrone.model.access.PolicyEditor;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Changes the users, roles and grants in the global directory. */
record AccessChanges(GlobalDirectoryState state) {
  CommandResult<GlobalDirectoryState> apply(AccessChange change) {
    return PolicyEditor.apply(state.access(), change, places())
        .fold(
            policy ->
                CommandResult.done(
                    policy.equals(state.access())
                        ? state
                        : state.nextVersion().access(policy).build()),
            refusal -> new CommandResult<>(state, Optional.of(refusal)));
  }

  private PolicyEditor.Places places() {
    return new PolicyEditor.Places(
        names(state.regions().keySet()),
        state.domains().values().stream()
            .collect(
                Collectors.toMap(
                    domain -> domain.name().name(), domain -> names(domain.regions()))));
  }

  private static Set<String> names(Set<Region> regions) {
    return regions.stream().map(Region::name).collect(Collectors.toSet());
  }
}
