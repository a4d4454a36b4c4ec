package dev.isochrone.region.homes;

import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.table.LeasePolicy;
import dev.isochrone.region.directory.CommandResult;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;

/**
 * A command of the global directory that changes the policy of region leases. It takes two steps.
 * {@code SetLeases} stores new settings under a new version of the policy. {@code EnforceLeases}
 * then records that every node obeys that version, and only from then on may a failover rely on the
 * leases.
 */
public sealed interface LeaseCommand extends GlobalDirectoryCommand.Feature {
  @Override
  default CommandResult<GlobalDirectoryState> applyTo(GlobalDirectoryState state) {
    LeasePolicy next =
        this instanceof SetLeases set
            ? state.leases().with(set.settings())
            : state.leases().obeyed(((EnforceLeases) this).version());
    if (next.equals(state.leases())) {
      return CommandResult.done(state);
    }
    return !FormatFeature.REGION_LEASES.isOn(state.formatLevel())
        ? state.refused(
            RefusalCode.NOT_SUPPORTED,
            "servers of 0.1.0 obey no leases; upgrade all of them, then run 'isochrone upgrade finalize'")
        : CommandResult.done(state.change(draft -> draft.leases = next));
  }

  /** Changes the settings of region leases. Controllers of the first release can't read it. */
  record SetLeases(LeasePolicy.Settings settings) implements LeaseCommand {}

  /** Notes that every node obeys this version of the lease policy, if it is the present one. */
  record EnforceLeases(int version) implements LeaseCommand {}
}
