package dev.isochrone.zone.partition.homes;

import dev.isochrone.model.Origin;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.row.RowKey;
import dev.isochrone.placement.Departure;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.Command;
import dev.isochrone.zone.partition.CommandKind;
import dev.isochrone.zone.partition.outbox.RowStep;
import dev.isochrone.zone.store.record.DepartureCodec;
import java.util.List;

/** Commands that move the homes of rows: by departures, moves and failovers. */
public sealed interface OwnershipCommand extends Command {

  List<CommandKind> KINDS =
      List.of(
          Depart.KIND,
          Relay.KIND,
          KeepUndecided.KIND,
          HandOver.KIND,
          FreezeHomes.KIND,
          FreezeHomes.FREEZE_WITH_FAILOVERS,
          FreezeHomes.FREEZE_NAMING_FAILED);

  /** Calls the method of the handler that applies this command. */
  ApplyResult applyTo(OwnershipHandler handler);

  /**
   * Records that a region, possibly this one, leaves the cluster, or that its departure has reached
   * the next stage. A departing region takes no more writes, and its rows get new homes once all
   * regions have the same versions of them.
   */
  record Depart(Departure departure) implements OwnershipCommand {

    private static final CommandKind KIND =
        new CommandKind(26, "depart", in -> new Depart(DepartureCodec.read(in)));

    @Override
    public Bytes encode() {
      return KIND.frame(DepartureCodec.write(new ByteWriter(), departure));
    }

    @Override
    public ApplyResult applyTo(OwnershipHandler handler) {
      return handler.depart(this);
    }
  }

  /**
   * One step of a <b>relay</b>. When a region is lost or removed, the partition <b>seals</b> it,
   * and takes nothing more from it. The other regions may then have different parts of its last
   * changes, so the leader goes through the stored rows, and passes that region's versions on.
   *
   * <p>The step appends to the outbox what departed regions wrote to its rows, for all peers. It
   * has no effect if the partition is at another relay, or its relay does not stand where the step
   * begins.
   *
   * @param seals the number of the relay: how many departed regions are sealed. Each new seal
   *     begins the relay again
   */
  record Relay(int seals, RowStep step) implements OwnershipCommand {

    private static final CommandKind KIND =
        new CommandKind(27, "relay", in -> new Relay(in.nonNegativeInt("seals"), RowStep.read(in)));

    @Override
    public Bytes encode() {
      return KIND.frame(step.write(new ByteWriter(256).u32(seals)));
    }

    @Override
    public ApplyResult applyTo(OwnershipHandler handler) {
      return handler.relay(this);
    }
  }

  /**
   * Prepares the partition for the loss of a region. From here on it keeps <b>undecided</b>
   * conflict records: replaced versions of other regions, until these regions have decided whether
   * they are lost writes. Servers of the first release can't read such records.
   */
  record KeepUndecided() implements OwnershipCommand {

    private static final CommandKind KIND =
        new CommandKind(29, "keep_undecided", in -> new KeepUndecided());

    @Override
    public Bytes encode() {
      return KIND.frame(new ByteWriter());
    }

    @Override
    public ApplyResult applyTo(OwnershipHandler handler) {
      return handler.keepUndecided(this);
    }
  }

  /**
   * Sends rows once more, to the regions that become their holders by a departure or a relocation.
   *
   * @param rows each with its newest version. After a departure, a row that has changed since is
   *     left out, because its next version is sent anyway. That also lets the leader know how large
   *     the entry's changes get
   */
  record HandOver(List<RowKey> rows) implements OwnershipCommand {

    private static final CommandKind KIND =
        new CommandKind(
            30, "hand_over", in -> new HandOver(in.list(2, row -> RowKey.decode(row.bytes()))));

    public HandOver {
      rows = List.copyOf(rows);
    }

    @Override
    public Bytes encode() {
      ByteWriter out = new ByteWriter(256).varint(rows.size());
      rows.forEach(row -> out.bytes(row.encode()));
      return KIND.frame(out);
    }

    @Override
    public ApplyResult applyTo(OwnershipHandler handler) {
      return handler.handOver(this);
    }
  }

  /**
   * Refuses later writes of rows with a home that an older home version routed. Links carry the
   * freeze after all earlier changes, and a new home waits for it before it serves.
   *
   * <p>There are three encodings, and {@code encode} takes the shortest that fits: the home version
   * alone; the same with the kind that says {@code hasFailovers}, and {@code failedOverAt} unless
   * it is 0; and all fields.
   *
   * @param hasFailovers whether the directory of this version marks any region as failed over
   * @param failedOverAt the version of this region's open failover; 0 if it has none
   * @param failed the regions that are failed over; empty below format level 3
   */
  record FreezeHomes(int homeVersion, boolean hasFailovers, int failedOverAt, List<Origin> failed)
      implements OwnershipCommand {

    private static final CommandKind KIND =
        new CommandKind(
            31,
            "freeze",
            in ->
                new FreezeHomes(
                    in.nonNegativeInt("home version"), /* hasFailovers= */ false, 0, List.of()));
    private static final CommandKind FREEZE_WITH_FAILOVERS =
        new CommandKind(
            32,
            "freeze",
            in ->
                new FreezeHomes(
                    in.nonNegativeInt("home version"),
                    /* hasFailovers= */ true,
                    in.remaining() == 0 ? 0 : in.nonNegativeInt("failover"),
                    List.of()));
    private static final CommandKind FREEZE_NAMING_FAILED =
        new CommandKind(
            85,
            "freeze",
            in ->
                new FreezeHomes(
                    in.nonNegativeInt("home version"),
                    /* hasFailovers= */ true,
                    in.nonNegativeInt("failover"),
                    in.list(4, ByteReader::origin)));

    public FreezeHomes {
      failed = List.copyOf(failed);
    }

    @Override
    public Bytes encode() {
      ByteWriter out = new ByteWriter().u32(homeVersion);
      if (!failed.isEmpty()) {
        out.u32(failedOverAt).varint(failed.size());
        failed.forEach(out::origin);
        return FREEZE_NAMING_FAILED.frame(out);
      }
      return (hasFailovers ? FREEZE_WITH_FAILOVERS : KIND)
          .frame(failedOverAt == 0 ? out : out.u32(failedOverAt));
    }

    @Override
    public ApplyResult applyTo(OwnershipHandler handler) {
      return handler.freeze(this);
    }
  }
}
