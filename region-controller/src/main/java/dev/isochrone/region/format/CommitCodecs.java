package dev.isochrone.region.format;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.region.directory.OpenCommit;
import dev.isochrone.region.directory.OpenCommits;
import dev.isochrone.region.tables.CommitCommand;
import dev.isochrone.region.tables.Publication;

/**
 * Encodes the commands with which a staged commit changes the directory, and the directory's record
 * of the commits that are open.
 *
 * <p>A command begins with its kind. {@code STAGE} closes tables and creates hidden ones. {@code
 * INHERIT} gives a hidden table the moved homes of the table that it replaces. {@code DECIDE}
 * decides a commit with patches, {@code SEAL} says that all rows are written, and {@code PUBLISH}
 * or {@code ROLL_BACK} ends the commit.
 */
final class CommitCodecs {
  static final int COMMIT_STEP = 91;
  static final int RESERVE_TABLE_IDS = 92;

  private static final int STAGE = 1;
  private static final int DECIDE = 2;
  private static final int SEAL = 3;
  private static final int PUBLISH = 4;
  private static final int ROLL_BACK = 5;
  private static final int INHERIT = 6;

  /**
   * Like STAGE, with a lock holder after each hidden table. A hidden table has a lock holder if
   * other transactions may still write the old table; for a patch, that is the id of the
   * transaction whose row locks the hidden table stores. This kind is used only if a hidden table
   * has a lock holder.
   */
  private static final int STAGE_WITH_HOLDERS = 7;

  private CommitCodecs() {}

  static void command(ByteWriter out, CommitCommand command) {
    switch (command) {
      case CommitCommand.Stage stage -> {
        boolean hasHolders = stage.hidden().stream().anyMatch(each -> !each.lockHolder().isEmpty());
        out.u8(hasHolders ? STAGE_WITH_HOLDERS : STAGE)
            .string(stage.id())
            .u32(stage.after())
            .u32(stage.step());
        CodecSupport.<Integer>list(out, stage.closed(), (to, id) -> to.u32(id));
        CodecSupport.<Integer>list(out, stage.reopened(), (to, id) -> to.u32(id));
        CodecSupport.<CommitCommand.Hidden>list(
            out,
            stage.hidden(),
            (to, hidden) -> {
              TableCodecs.table(to, hidden.table());
              to.u8(hidden.role().number());
              if (hasHolders) {
                to.bytes(hidden.lockHolder());
              }
            });
      }
      case CommitCommand.Inherit inherit -> {
        out.u8(INHERIT)
            .string(inherit.id())
            .u32(inherit.hiddenId())
            .varint(inherit.tokens().size());
        inherit.tokens().forEach((old, next) -> out.bytes(old).bytes(next));
      }
      case CommitCommand.Decide decide ->
          LoadCodecs.definitions(out.u8(DECIDE).u32(decide.fence()), decide.change());
      case CommitCommand.Seal seal ->
          out.u8(SEAL).string(seal.id()).u32(seal.after()).hlc(seal.at());
      case CommitCommand.Publish publish ->
          LoadCodecs.definitions(out.u8(PUBLISH).u32(publish.fence()), publish.change());
      default -> out.u8(ROLL_BACK).string(command.id());
    }
  }

  static CommitCommand command(ByteReader in) throws FormatException {
    int kind = in.u8();
    return switch (kind) {
      case STAGE, STAGE_WITH_HOLDERS ->
          new CommitCommand.Stage(
              in.string(),
              in.u32(),
              in.u32(),
              CodecSupport.list(in, ByteReader::u32),
              CodecSupport.list(in, ByteReader::u32),
              CodecSupport.list(
                  in,
                  from ->
                      new CommitCommand.Hidden(
                          TableCodecs.table(from),
                          LoadCodecs.role(from),
                          kind == STAGE ? Bytes.EMPTY : from.bytes())));
      case INHERIT ->
          new CommitCommand.Inherit(
              in.string(), in.u32(), CodecSupport.map(in, ByteReader::bytes, ByteReader::bytes));
      case DECIDE -> new CommitCommand.Decide(in.u32(), LoadCodecs.definitions(in));
      case SEAL -> new CommitCommand.Seal(in.string(), in.u32(), in.hlc());
      case PUBLISH -> new CommitCommand.Publish(in.u32(), LoadCodecs.definitions(in));
      case ROLL_BACK -> new CommitCommand.RollBack(in.string());
      default ->
          throw new FormatException(FormatException.Problem.NEWER_FORMAT, "step of kind " + kind);
    };
  }

  static void commits(ByteWriter out, OpenCommits commits) {
    out.varint(commits.byId().size());
    commits.byId().forEach((id, commit) -> commit(out.string(id), commit));
  }

  static OpenCommits commits(ByteReader in) throws FormatException {
    return new OpenCommits(CodecSupport.map(in, ByteReader::string, CommitCodecs::commit));
  }

  private static void commit(ByteWriter out, OpenCommit commit) {
    out.u32(commit.step()).u32(commit.fence()).u8(commit.isSealed() ? 1 : 0);
    CodecSupport.optional(
        out,
        commit.decision().map(decided -> ((Publication) decided).change()),
        LoadCodecs::definitions);
  }

  private static OpenCommit commit(ByteReader in) throws FormatException {
    return new OpenCommit(
        in.u32(),
        in.u32(),
        CodecSupport.flag(in),
        CodecSupport.optional(in, from -> new Publication(LoadCodecs.definitions(from))));
  }
}
