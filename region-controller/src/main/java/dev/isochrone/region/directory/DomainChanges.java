package dev.isochrone.region.directory;

import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.ResidencyDomain;
import java.util.Optional;

/** Applies commands that change residency domains. Pure functions that return the next state. */
record DomainChanges(GlobalDirectoryState state) {
  CommandResult<GlobalDirectoryState> create(ResidencyDomain domain) {
    ResidencyDomain residencyDomain = state.domains().get(domain.name());
    if (residencyDomain != null) {
      return residencyDomain.equals(domain)
          ? CommandResult.done(state)
          : state.refused(
              RefusalCode.INVALID_REQUEST,
              "domain "
                  + domain.name()
                  + " already exists with the regions "
                  + residencyDomain.regions());
    } else if (state.domains().size() == GlobalDirectoryState.DOMAINS_MAX) {
      return state.refused(
          RefusalCode.TOO_LARGE,
          "a cluster has at most " + GlobalDirectoryState.DOMAINS_MAX + " residency domains");
    }
    return state.withDomains(next -> next.put(domain.name(), domain));
  }

  CommandResult<GlobalDirectoryState> drop(DomainName name) {
    Optional<TableSpec> bound =
        state.tables().values().stream()
            .filter(table -> table.placement().residency().equals(Optional.of(name)))
            .findFirst();
    if (bound.isPresent()) {
      return state.refused(
          RefusalCode.INVALID_REQUEST,
          "table " + bound.get().name() + " is bound to domain " + name + "; drop the table first");
    }
    return state.domains().containsKey(name)
        ? state.withDomains(next -> next.remove(name))
        : CommandResult.done(state);
  }
}
