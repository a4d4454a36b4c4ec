package dev.isochrone.cli.conflict;

import dev.isochrone.model.row.Settlement;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code isochrone conflicts replay}. */
@Command(
    name = "replay",
    description = {
      "Writes a lost version again, as a new write, and marks its conflict as replayed.",
      "Refused if the row has changed since the version was lost. Repeating the command is safe. --all replays nothing in a transactional table; see 'isochrone lost'."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  isochrone conflicts replay users --all",
      "  isochrone conflicts replay users ID --overwrite"
    })
final class ReplayCommand extends SettleCommand {
  @Option(names = "--overwrite", description = "Also replace a row that has changed.")
  private boolean isOverwrite;

  @Override
  Settlement settlement() {
    return isOverwrite ? Settlement.OVERWRITE : Settlement.REPLAY;
  }
}
