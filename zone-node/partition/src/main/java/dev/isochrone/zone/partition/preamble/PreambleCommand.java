package dev.isochrone.zone.partition.preamble;

import dev.isochrone.model.Origin;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.Command;
import dev.isochrone.zone.partition.CommandKind;
import dev.isochrone.zone.store.record.ActiveRule;
import dev.isochrone.zone.store.record.PartitionIdentity;
import dev.isochrone.zone.store.record.RuleCodec;
import dev.isochrone.zone.store.record.SplitProgressCodec;
import java.util.List;

/**
 * Commands in a partition's log that give the partition its identity (its id and slots) and its
 * tables. Apply can't read the directory, so these facts come through the log.
 */
public sealed interface PreambleCommand extends Command {

  List<CommandKind> KINDS = List.of(Init.KIND, Rule.KIND);

  /** Calls the method of the handler that applies this command. */
  ApplyResult applyTo(PreambleHandler handler);

  /**
   * Sets the partition's identity and the peer regions that receive its outbox. The first command
   * of every log.
   */
  record Init(PartitionIdentity identity, List<Origin> peers) implements PreambleCommand {

    private static final CommandKind KIND = new CommandKind(5, "init", Init::read);

    public Init {
      peers = List.copyOf(peers);
    }

    @Override
    public Bytes encode() {
      ByteWriter out = SplitProgressCodec.write(new ByteWriter(), identity).varint(peers.size());
      peers.forEach(out::origin);
      return KIND.frame(out);
    }

    private static Init read(ByteReader in) throws FormatException {
      return new Init(SplitProgressCodec.identity(in), in.list(4, ByteReader::origin));
    }

    @Override
    public ApplyResult applyTo(PreambleHandler handler) {
      return handler.init(this);
    }
  }

  /**
   * Sets a table's rule: the version of the placement by which its writes must be routed, and how
   * they are merged. Each write names the version that has routed it, and apply refuses outdated
   * ones.
   */
  record Rule(ActiveRule rule) implements PreambleCommand {

    private static final CommandKind KIND =
        new CommandKind(4, "rule", in -> new Rule(RuleCodec.read(in)));

    @Override
    public Bytes encode() {
      ByteWriter out = new ByteWriter();
      RuleCodec.write(out, rule);
      return KIND.frame(out);
    }

    @Override
    public ApplyResult applyTo(PreambleHandler handler) {
      return handler.rule(this);
    }
  }
}
