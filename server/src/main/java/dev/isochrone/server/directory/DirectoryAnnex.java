package dev.isochrone.server.directory;

import com.google.protobuf.ByteString;
import dev.isochrone.api.internal.v1.FetchAnswer;
import dev.isochrone.model.access.AccessCodec;
import dev.isochrone.model.access.AccessPolicy;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.subject.SubjectCodec;
import dev.isochrone.model.subject.Subjects;
import dev.isochrone.placement.HomeOverrides;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.wire.cluster.DirectoryWire;
import java.util.SortedMap;

/**
 * The parts of a directory, besides its tables, that can be large and seldom change: moved homes,
 * the access policy and subjects. Servers encode, send and store them only when they change, so
 * that DDL does not pay for them.
 *
 * @param movedHomes the rows that have moved away from the home that their table gives them, by
 *     table id
 * @param state these parts in the encoding in which controllers store them; empty before format
 *     level 4
 */
record DirectoryAnnex(
    SortedMap<Integer, SortedMap<Bytes, HomeOverrides.MovedHome>> movedHomes,
    AccessPolicy access,
    Subjects subjects,
    Bytes state) {
  static final DirectoryAnnex NONE =
      new DirectoryAnnex(
          HomeOverrides.NONE.byTable(), AccessPolicy.NONE, Subjects.NONE, Bytes.EMPTY);

  /** An answer with only these fields. */
  FetchAnswer toProto() {
    FetchAnswer.Builder proto = FetchAnswer.newBuilder().setAnnexState(ProtoBytes.toProto(state));
    DirectoryWire.addMovedHomes(movedHomes, proto.getDirectoryBuilder());
    if (access.version() > 0) {
      proto.setAccessPolicy(ProtoBytes.toProto(AccessCodec.encode(access)));
    }
    if (!subjects.isEmpty()) {
      proto.setSubjects(ProtoBytes.toProto(SubjectCodec.encode(subjects)));
    }
    return proto.build();
  }

  static DirectoryAnnex read(FetchAnswer answer) throws RefusedException {
    return new DirectoryAnnex(
        DirectoryWire.readMovedHomes(answer.getDirectory(), FieldPath.of("directory")),
        readAccess(answer.getAccessPolicy()),
        readSubjects(answer.getSubjects()),
        ProtoBytes.fromProto(answer.getAnnexState()));
  }

  private static AccessPolicy readAccess(ByteString bytes) throws RefusedException {
    try {
      return bytes.isEmpty()
          ? AccessPolicy.NONE
          : AccessCodec.decodePolicy(ProtoBytes.fromProto(bytes));
    } catch (FormatException e) {
      throw FieldPath.of("access_policy")
          .refused(RefusalCode.NEWER_FORMAT, String.valueOf(e.getMessage()));
    }
  }

  private static Subjects readSubjects(ByteString bytes) throws RefusedException {
    try {
      return bytes.isEmpty() ? Subjects.NONE : SubjectCodec.decodeAll(ProtoBytes.fromProto(bytes));
    } catch (FormatException e) {
      throw FieldPath.of("subjects")
          .refused(RefusalCode.NEWER_FORMAT, String.valueOf(e.getMessage()));
    }
  }
}
