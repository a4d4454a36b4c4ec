package dev.isochrone.region.access;

import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Region;
import dev.isochrone.model.access.AccessChange;
import dev.isochrone.model.access.Action;
import dev.isochrone.model.access.Grant;
import dev.isochrone.model.access.PolicyEditor;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.region.directory.CommandResult;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Changes users, roles or grants. Controllers of the first release can't read it. */
public record ChangeAccess(AccessChange change) implements GlobalDirectoryCommand.Feature {
  @Override
  public CommandResult<GlobalDirectoryState> applyTo(GlobalDirectoryState state) {
    return PolicyEditor.apply(state.access(), change, places(state))
        .fold(
            policy ->
                CommandResult.done(
                    policy.equals(state.access())
                        ? state
                        : state.change(next -> next.access = policy)),
            refusal -> new CommandResult<>(state, Optional.of(refusal)));
  }

  @Override
  public Optional<Refusal> checkSupported(GlobalDirectoryState state) {
    boolean namesHistory =
        change instanceof AccessChange.AddGrant add
            ? namesHistory(add.grant())
            : change instanceof AccessChange.RemoveGrant remove && namesHistory(remove.grant());
    return !namesHistory || FormatFeature.HISTORY.isOn(state.formatLevel())
        ? Optional.empty()
        : Optional.of(
            Refusal.of(
                RefusalCode.NOT_SUPPORTED,
                "servers may still go back to 0.2.0, which has no action history. Upgrade all"
                    + " servers, then run 'isochrone upgrade finalize'"));
  }

  private static boolean namesHistory(Grant grant) {
    return grant.conditions().actions().contains(Action.HISTORY);
  }

  private static PolicyEditor.Places places(GlobalDirectoryState state) {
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
