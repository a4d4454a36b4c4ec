package dev.isochrone.zone.partition.split;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.Command;
import dev.isochrone.zone.partition.CommandKind;
import java.util.List;

/** Commands that move slots between partitions. */
public sealed interface SlotCommand extends Command {

  List<CommandKind> KINDS = List.of(Split.KIND);

  /** Calls the method of the handler that applies this command. */
  ApplyResult applyTo(SlotHandler handler);

  /**
   * Takes a step of a split or merge: one partition gives slots away, and another takes them with
   * their rows.
   */
  record Split(SplitStep step) implements SlotCommand {

    private static final CommandKind KIND =
        new CommandKind(35, "split", in -> new Split(SplitStepCodec.decode(in)));

    @Override
    public Bytes encode() {
      return KIND.frame(SplitStepCodec.encode(step));
    }

    @Override
    public ApplyResult applyTo(SlotHandler handler) {
      return handler.split(this);
    }
  }
}
