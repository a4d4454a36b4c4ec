package dev.isochrone.backup.archive;

import com.github.luben.zstd.Zstd;
import com.google.common.collect.Streams;
import dev.isochrone.backup.store.ObjectStore;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.ChecksummedFormat;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.server.encryption.DataKey;
import dev.isochrone.server.encryption.WrappingKey;
import dev.isochrone.server.encryption.WrappingKeyException;
import dev.isochrone.wire.backup.Catalog;
import dev.isochrone.wire.backup.CatalogWire;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads and writes the files of one backup in an object store. Thread-safe.
 *
 * <pre>
 *   key         the backup's own data key, encrypted with the operator's wrapping key
 *   manifests/  numbered states of the backup; the newest names all files that count
 *   catalogs/   the cluster's tables, users and subjects, as read at some time
 *   rows/       rows and their changes; see {@link Chain}
 * </pre>
 *
 * <p>A <b>chain</b> is a full copy of a table, followed by its later changes. The <b>writer</b> is
 * the process that continues the backup. It writes files first, and then commits a manifest that
 * names them. Its id is in the manifest, and in the names of its files.
 *
 * <p>The files in the three folders are compressed, and encrypted with the data key. The encryption
 * binds each file to its name, so a file that was renamed, or comes from another backup, is
 * recognised.
 */
public final class Archive {
  private static final String KEY = "key";
  private static final String MANIFESTS = "manifests";
  private static final Pattern MANIFEST = Pattern.compile(MANIFESTS + "/\\d{12}");
  private static final ChecksummedFormat FORMAT = new ChecksummedFormat("file of a backup", 1);

  /** A wrapped key is normally bound to the name of its region. A backup uses this name instead. */
  private static final Region KEY_OWNER = new Region("backup");

  /** Two are kept, so that the older manifest can take the place of a damaged newest one. */
  private static final int MANIFESTS_KEPT = 2;

  private static final int COMPRESSION_LEVEL = 1;

  private final ObjectStore store;
  private final DataKey key;

  private Archive(ObjectStore store, DataKey key) {
    this.store = store;
    this.key = key;
  }

  /** Opens a backup that exists. */
  public static Archive open(ObjectStore store, WrappingKey wrapping) throws IOException {
    byte[] file =
        store
            .read(KEY)
            .orElseThrow(() ->
                new BackupException(
                    "there is no backup in %s: the file '%s' is missing".formatted(store, KEY)));
    try {
      return new Archive(
          store, DataKey.unwrap(1, FORMAT.decode(Bytes.wrap(file)).rest(), wrapping, KEY_OWNER));
    } catch (FormatException e) {
      throw damaged(store, KEY, e);
    } catch (WrappingKeyException e) {
      throw new BackupException(
          "the backup in %s can't be opened: %s".formatted(store, e.getMessage()));
    }
  }

  public static boolean isIn(ObjectStore store) throws IOException {
    return store.read(KEY).isPresent() || !store.list(MANIFESTS).isEmpty();
  }

  /** Opens a backup, and creates its key if the store has none yet. */
  public static Archive openOrCreate(ObjectStore store, WrappingKey wrapping) throws IOException {
    if (!isIn(store)) {
      try {
        Bytes wrapped = DataKey.generate(1).wrap(wrapping, KEY_OWNER);
        boolean unusedWasFirst = store.create(KEY, FORMAT.encode(out -> out.raw(wrapped)).shared());
      } catch (WrappingKeyException e) {
        throw new BackupException(
            "the backup in %s can't be created: %s".formatted(store, e.getMessage()));
      }
    }
    return open(store, wrapping);
  }

  /** The newest manifest; empty if the backup has not begun. */
  public Optional<Manifest> findManifest() throws IOException {
    for (Optional<String> name = newestManifest(); name.isPresent(); ) {
      Optional<byte[]> file = store.read(name.get());
      if (file.isPresent()) {
        return Optional.of(decodeManifest(name.get(), file.get()));
      }
      Optional<String> newer = newestManifest(); // Its writer has gone on meanwhile.
      if (newer.equals(name)) {
        throw missing(name.get());
      }
      name = newer;
    }
    return Optional.empty();
  }

  private Manifest decodeManifest(String name, byte[] file) throws IOException {
    ByteReader in = new ByteReader(decode(name, file, ByteReader::rest));
    try {
      Manifest head = ManifestCodec.decodeHead(in);
      return head.with(in.remaining() > 0 ? ManifestCodec.decodeHistory(in) : inferHistory(head))
          .withBranches(ManifestCodec.decodeBranches(in), head.lastId());
    } catch (FormatException e) {
      throw damaged(store, name, e);
    }
  }

  /**
   * Derives the history of table changes by comparing successive catalogs. A manifest of release
   * 0.3.0 has no stored history. {@code unchangedUpTo} is the time up to which {@code previous} is
   * known to have held. It is kept across catalogs that can't be read, because a change may have
   * happened in any of those.
   */
  private SavedHistory inferHistory(Manifest manifest) throws IOException {
    SavedHistory history = SavedHistory.NONE;
    Catalog previous = null;
    HlcTimestamp unchangedUpTo = HlcTimestamp.MAX;
    for (Manifest.SavedCatalog saved : manifest.catalogs()) {
      unchangedUpTo = unchangedUpTo.min(saved.unchangedUpTo());
      try {
        Catalog next = readCatalog(manifest, saved.since());
        history = previous == null ? history : history.plus(previous, unchangedUpTo, next);
        previous = next;
        unchangedUpTo = HlcTimestamp.MAX;
      } catch (BackupException e) {
        // Skips a damaged or missing catalog, because restores to other moments don't need it.
        // `verify` and the restores that do need the file report it.
      }
    }
    return history;
  }

  public Manifest manifest() throws IOException {
    return findManifest()
        .orElseThrow(() ->
            new BackupException(
                "the backup in %s has no manifest: it has not begun, or the folder '%s' is missing"
                    .formatted(store, MANIFESTS)));
  }

  /**
   * Stores a manifest as the newest, and deletes all but the last two.
   *
   * <p>Returns false if another process has used its number first. Creating the file does not
   * always show that: the other process may have gone on to later numbers, and deleted its manifest
   * with this one. So the commit also counts as failed if a manifest with a greater number exists.
   */
  public boolean commit(Manifest manifest) throws IOException {
    String name = manifestName(manifest.number());
    if (!store.create(name, encode(name, ManifestCodec.encode(manifest)))) {
      return false;
    }
    List<String> all = manifests();
    if (manifest.number() > 1 && all.equals(List.of(name))) {
      store.delete(name);
      throw new IOException(store + " has lost the earlier manifests; is it still mounted?");
    }
    for (String old : all.subList(0, Math.max(0, all.size() - MANIFESTS_KEPT))) {
      store.delete(old);
    }
    return all.indexOf(name) == all.size() - 1; // Its number may have been used and deleted.
  }

  private static String manifestName(long number) {
    return String.format(Locale.ROOT, "%s/%012d", MANIFESTS, number);
  }

  private Optional<String> newestManifest() throws IOException {
    return Streams.findLast(manifests().stream());
  }

  private List<String> manifests() throws IOException {
    return store.list(MANIFESTS).stream().filter(MANIFEST.asMatchPredicate()).toList();
  }

  /** Writes a catalog, and returns the manifest that names it. */
  public Manifest add(Manifest manifest, Catalog catalog) throws IOException {
    String name =
        new FileName(FileName.CATALOGS, manifest.lastId() + 1, 0, manifest.writer()).toString();
    int unusedBytes = write(name, new ByteWriter().raw(CatalogWire.encode(catalog)));
    return manifest.plus(
        new Manifest.SavedCatalog(manifest.readAt(), catalog.at().max(manifest.readAt()), name));
  }

  /** Writes the next file of a chain, and returns the chain that names it. */
  public Chain add(Chain chain, long writer, SavedRows rows) throws IOException {
    String name = new FileName(FileName.ROWS, chain.id(), chain.files().count(), writer).toString();
    return chain.with(chain.files().plus(writer, write(name, rows.encode())));
  }

  /** The catalog that was the newest at a moment. */
  public Catalog readCatalog(Manifest manifest, HlcTimestamp moment) throws IOException {
    return read(manifest.catalogAt(moment).file(), in -> CatalogWire.decode(in.rest()));
  }

  public SavedRows readRows(String name) throws IOException {
    return read(name, SavedRows::decode);
  }

  /**
   * Reads and decrypts every file.
   *
   * @param onFile gets the number of files that are done, and of all
   * @return what is wrong, with one line for each file
   */
  public List<String> verify(Manifest manifest, BiConsumer<Integer, Integer> onFile)
      throws IOException {
    List<String> names =
        Stream.concat(manifests().stream(), manifest.fileNames().stream()).toList();
    List<String> problems = new ArrayList<>();
    for (int i = 0; i < names.size(); i++) {
      String name = names.get(i);
      try {
        Optional<byte[]> file = store.read(name);
        if (file.isPresent()) {
          var _ = decode(name, file.get(), ByteReader::rest);
        } else if (!name.startsWith(MANIFESTS)) {
          throw missing(name);
        }
      } catch (BackupException e) {
        problems.add(e.getMessage());
      }
      onFile.accept(i + 1, names.size());
    }
    return problems;
  }

  /**
   * Gives up the moments before a time, and deletes all files that nothing needs. A writer may run
   * meanwhile.
   *
   * @return the number of deleted files
   */
  int prune(HlcTimestamp floor) throws IOException {
    // The files are listed before the manifest is read. So they come from the writer that the
    // manifest names, or from earlier writers, and no file of a later writer is deleted.
    List<String> listed = new ArrayList<>(store.list(FileName.ROWS));
    listed.addAll(store.list(FileName.CATALOGS));
    Manifest pruned;
    do {
      Manifest newest = manifest();
      pruned = newest.prunedTo(floor).after(newest, newest.writer());
    } while (!commit(pruned));
    List<String> obsolete = listed.stream().filter(obsoleteFiles(pruned)).toList();
    for (String name : obsolete) {
      store.delete(name);
    }
    return obsolete.size();
  }

  /**
   * After a prune, destroys what the store still keeps of the deleted files, as a bucket with
   * versions does. Returns why some remain.
   */
  public Optional<String> purge() throws IOException {
    Manifest newest = manifest();
    Predicate<String> isObsolete = obsoleteFiles(newest);
    String oldestKept = manifestName(newest.number() - MANIFESTS_KEPT + 1);
    return Stream.of(
            store.purge(FileName.ROWS, isObsolete),
            store.purge(FileName.CATALOGS, isObsolete),
            store.purge(
                MANIFESTS, MANIFEST.asMatchPredicate().and(name -> name.compareTo(oldestKept) < 0)))
        .flatMap(Optional::stream)
        .findFirst();
  }

  /**
   * Matches the files that the manifest does not name, and that its writer can't add any more. The
   * writer stores a file before it commits the manifest that names it, so a file of that writer
   * stays if it is new, or belongs to a chain that has not ended.
   */
  private static Predicate<String> obsoleteFiles(Manifest manifest) {
    Set<String> needed = Set.copyOf(manifest.fileNames());
    return name ->
        !needed.contains(name)
            && FileName.parse(name).filter(file -> !manifest.mayAdd(file)).isPresent();
  }

  private int write(String name, ByteWriter content) throws IOException {
    byte[] file = encode(name, content);
    if (!store.create(name, file)) {
      throw new IOException("%s: the file %s exists already".formatted(store, name));
    }
    return file.length;
  }

  private <T> T read(String name, ByteReader.Decoder<T> decoder) throws IOException {
    return decode(name, store.read(name).orElseThrow(() -> missing(name)), decoder);
  }

  private byte[] encode(String name, ByteWriter content) {
    byte[] encrypted =
        key.encrypt(
            Zstd.compress(content.toArray(), COMPRESSION_LEVEL),
            name.getBytes(StandardCharsets.UTF_8),
            0);
    return FORMAT.encode(out -> out.raw(Bytes.wrap(encrypted))).shared();
  }

  private <T> T decode(String name, byte[] file, ByteReader.Decoder<T> decoder)
      throws BackupException {
    try {
      byte[] compressed = decrypt(name, FORMAT.decode(Bytes.wrap(file)).rest());
      return decoder.read(new ByteReader(Bytes.wrap(Zstd.decompress(compressed))));
    } catch (FormatException e) {
      throw damaged(store, name, e);
    }
  }

  private byte[] decrypt(String name, Bytes encrypted) throws BackupException {
    try {
      return key.decrypt(encrypted.shared(), name.getBytes(StandardCharsets.UTF_8), 0);
    } catch (FormatException e) {
      throw new BackupException(
          "%s: the file %s comes from another backup, or had another name; %s"
              .formatted(store, name, remedy(name)));
    }
  }

  private static BackupException damaged(ObjectStore store, String name, FormatException cause) {
    return new BackupException(
        cause.problem() == FormatException.Problem.NEWER_FORMAT
            ? "%s: the file %s needs a newer release of Isochrone".formatted(store, name)
            : "%s: the file %s is damaged; %s".formatted(store, name, remedy(name)));
  }

  private BackupException missing(String name) {
    return new BackupException(
        "%s: the file %s is missing; %s".formatted(store, name, remedy(name)));
  }

  private static String remedy(String name) {
    if (name.equals(KEY)) {
      return "nothing can be read without a copy of it";
    }
    return name.startsWith(MANIFESTS)
        ? "move it away, and the other manifest takes its place"
        : "put a copy back, or choose another moment or other tables";
  }

  @Override
  public String toString() {
    return store.toString();
  }
}
