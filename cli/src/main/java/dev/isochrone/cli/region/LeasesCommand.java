package dev.isochrone.cli.region;

import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.Inputs;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.output.OutputValue;
import dev.isochrone.cli.server.FailoverOption;
import dev.isochrone.client.Failovers;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.diagnosis.StatusResponses;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.FailoverMode;
import dev.isochrone.model.table.LeasePolicy;
import dev.isochrone.server.config.DurationText;
import dev.isochrone.wire.cluster.DirectoryVotes.Voter;
import dev.isochrone.wire.failover.LeaseState;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code isochrone region leases}. */
@Command(
    name = "leases",
    description = {
      "Shows or sets automatic failover, and the region leases that fence a region before its failover. Both are off by default.",
      "The cost: a region that reaches no majority of the voting controllers for one lease refuses writes and strong reads of its rows. Without any majority, all regions do, and leases can't be turned off."
    },
    footer = {
      "  isochrone region leases --failover automatic",
      "  isochrone region leases --length 10s",
      "  isochrone region leases --length 10s --automatic-after 1m",
      "  isochrone region leases --off"
    })
final class LeasesCommand extends ClientCommand {
  /** A shorter lease can run out while the controllers elect a leader. */
  private static final Duration SAFE_LENGTH = Duration.ofSeconds(8);

  @Mixin private FailoverOption failover = new FailoverOption();

  @Option(
      names = "--length",
      paramLabel = "DURATION",
      description = "Turn leases of this length on: 1s to 5m. A good one is 10s.")
  private String length = "";

  @Option(
      names = "--automatic-after",
      paramLabel = "DURATION",
      description =
          "With --length: fail a region over when it has not renewed its lease for this long, at least two leases (default: never). Its last writes are lost without a preview.")
  private String automaticAfter = "";

  @Option(names = "--off", description = "Turn leases off.")
  private boolean isOff;

  @Override
  protected ExitCode run() throws Exception {
    Optional<LeasePolicy.Settings> settings = settings();
    IsochroneClient client = connect();
    if (failover.mode().equals(Optional.of(FailoverMode.AUTOMATIC))) {
      requireFitForAutomatic(StatusResponses.request(client));
    }
    Failovers failovers = client.failovers();
    LeaseState state =
        settings.isPresent() ? failovers.setLeases(settings.get()) : failovers.leases();
    output.print(describe(state));
    boolean isPending = state.policy().isOn() && !state.policy().isInForce();
    return isPending ? ExitCode.LATER : ExitCode.DONE;
  }

  private static void requireFitForAutomatic(StatusResponses responses)
      throws InputException, RefusedException {
    long voting = responses.voters().stream().map(Voter::region).distinct().count();
    int data = responses.directory().regions().size();
    if (voting == 0 && data > 1) {
      throw Refusal.of(
              RefusalCode.NO_LEADER, "no controller says who votes; see 'isochrone status'")
          .asException();
    }
    Optional<String> unfit = FailoverMode.AUTOMATIC.check(voting, data);
    if (unfit.isPresent()) {
      throw new InputException(unfit.get());
    }
  }

  private Optional<LeasePolicy.Settings> settings() throws InputException {
    if (failover.mode().isPresent()) {
      if (isOff || !length.isEmpty() || !automaticAfter.isEmpty()) {
        throw new InputException("--failover excludes --length, --automatic-after and --off");
      }
      return failover.mode().map(FailoverMode::settings);
    } else if (length.isEmpty() && automaticAfter.isEmpty()) {
      return isOff ? Optional.of(LeasePolicy.Settings.OFF) : Optional.empty();
    } else if (isOff || length.isEmpty()) {
      throw new InputException("give either --off, or --length with or without --automatic-after");
    }
    return Inputs.parse(() ->
        Optional.of(
            new LeasePolicy.Settings(
                DurationText.parse(length),
                automaticAfter.isEmpty() ? Duration.ZERO : DurationText.parse(automaticAfter))));
  }

  private static CommandOutput describe(LeaseState state) {
    LeasePolicy policy = state.policy();
    Duration length = policy.settings().length();
    Duration after = policy.settings().automaticAfter();
    CommandOutput result =
        new CommandOutput()
            .json("length_millis", length.toMillis())
            .json("automatic_after_millis", after.toMillis())
            .json("in_force", policy.isInForce())
            .json("unaware_nodes", state.unaware());
    if (!policy.isOn()) {
      return result.text("leases", "off; a failover needs --isolated");
    }
    String lease = DurationText.of(length);
    result
        .text(
            "leases",
            lease
                + (policy.isInForce()
                    ? ", in force"
                    : ", in force once these nodes know them: "
                        + OutputValue.text(state.unaware())))
        .text(
            "failover",
            after.isZero() ? "manual" : "automatic after " + DurationText.of(after) + " of silence")
        .text(
            "cost",
            "a region that reaches no majority of the voting controllers for "
                + lease
                + " refuses writes and strong reads of its rows");
    return length.compareTo(SAFE_LENGTH) < 0
        ? result.text(
            "warning", "a lease this short can run out while the controllers elect a leader")
        : result;
  }
}
