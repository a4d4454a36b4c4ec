package dev.isochrone.model.subject;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes subjects: sets of rows with an encryption key of their own. A subject has its name, its
 * <b>scopes</b>, the URI of the outside key that protects its key, and its key in encrypted form. A
 * scope names a table, and has a <b>selector</b> that says which of its rows belong to the subject.
 *
 * <p>A selector is empty for all rows, or the first 16 bytes of SHA-256 over {@code u32 table id}
 * and the key's first component. In a table with a locality (format level 4), it covers the first
 * two components, because the first one is the home.
 */
public final class SubjectCodec {
  private static final int FORMAT = 1;

  private SubjectCodec() {}

  public static Bytes encode(Subjects subjects) {
    ByteWriter out = new ByteWriter().varint(subjects.all().size());
    subjects.all().forEach(subject -> out.bytes(encode(subject)));
    return out.toBytes();
  }

  public static Bytes encode(Subject subject) {
    ByteWriter out =
        new ByteWriter()
            .u8(FORMAT)
            .u64(subject.id())
            .string(subject.name())
            .varint(subject.scopes().size());
    subject.scopes().forEach(scope -> out.u32(scope.table()).bytes(scope.selector()));
    return out.string(subject.wrappingKey()).bytes(subject.wrappedKey()).toBytes();
  }

  public static Subjects decodeAll(Bytes bytes) throws FormatException {
    ByteReader in = new ByteReader(bytes);
    List<Subject> all = new ArrayList<>();
    for (int left = in.count(1); left > 0; left--) {
      Subject subject = decode(in.bytes());
      if (!all.isEmpty() && all.get(all.size() - 1).name().compareTo(subject.name()) >= 0) {
        throw FormatException.malformed("subjects are not in ascending order");
      }
      all.add(subject);
    }
    in.checkEnd("subjects");
    return new Subjects(all);
  }

  public static Subject decode(Bytes bytes) throws FormatException {
    ByteReader in = new ByteReader(bytes);
    in.checkFormat(FORMAT, "subject");
    try {
      long id = in.u64();
      String name = in.string();
      List<SubjectScope> scopes = new ArrayList<>();
      for (int left = in.count(5); left > 0; left--) {
        scopes.add(new SubjectScope(in.u32(), in.bytes()));
      }
      Subject subject = new Subject(id, name, scopes, in.string(), in.bytes());
      in.checkEnd("subject");
      return subject;
    } catch (IllegalArgumentException e) {
      throw FormatException.malformed(String.valueOf(e.getMessage()));
    }
  }
}
