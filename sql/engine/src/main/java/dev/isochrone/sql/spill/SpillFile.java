package dev.isochrone.sql.spill;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.sql.budget.Budget;
import dev.isochrone.sql.budget.Limit;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The temporary file of one statement or transaction. It is encrypted by AES in counter mode, with
 * a key that only this object has. Linux removes its name when it is opened, so a crash leaves
 * nothing behind. Not thread-safe.
 */
public final class SpillFile implements AutoCloseable {
  private static final int AES_BYTES = 16;

  /** Appended bytes are collected up to this size before they are written. */
  private static final int BUFFER_BYTES = 64 << 10;

  private static final int ENCRYPTED_BYTES = 32 << 10;
  private static final int PIECE_BYTES = 2 << 10;

  private final SpillSpace space;
  private final Budget budget;
  private final FileChannel channel;
  private final SecretKey key;
  private final Cipher encryption;
  private final Cipher decryption;
  private ByteWriter buffer = new ByteWriter();

  /**
   * The bytes of the file that are used, including those of failed writes. {@code buffer} follows
   * them.
   */
  private long flushed;

  /** All encrypted bytes pass through it. */
  private final byte[] encrypted = new byte[ENCRYPTED_BYTES];

  /** A file that belongs to no session. */
  public SpillFile(SpillSpace space, LongSupplier random) {
    this(space, random, Budget.unlimited());
  }

  /** The source of random numbers must be secure. */
  public SpillFile(SpillSpace space, LongSupplier random, Budget budget) {
    this.budget = budget;
    ByteWriter secret = new ByteWriter();
    LongStream.generate(random).limit(4).forEach(secret::u64);
    this.space = space;
    this.key = new SecretKeySpec(secret.toArray(), "AES");
    try {
      this.encryption = Cipher.getInstance("AES/CTR/NoPadding");
      this.decryption = Cipher.getInstance("AES/CTR/NoPadding");
      this.channel =
          FileChannel.open(
              space.directory().resolve("spill-" + Long.toHexString(random.getAsLong())),
              StandardOpenOption.CREATE_NEW,
              StandardOpenOption.READ,
              StandardOpenOption.WRITE,
              StandardOpenOption.DELETE_ON_CLOSE);
    } catch (IOException | GeneralSecurityException e) {
      throw failed(e);
    }
  }

  /** The position of the next bytes. */
  public long size() {
    return flushed + buffer.size();
  }

  public void append(Bytes bytes) {
    if (buffer.size() == 0 && bytes.length() >= BUFFER_BYTES) {
      write(bytes.shared());
    } else if (buffer.raw(bytes).size() >= BUFFER_BYTES) {
      flush();
    }
  }

  /** Reads from one position up to another. */
  public ByteReader read(long from, long to) {
    if (to > flushed) {
      flush();
    }
    space.onRead(to - from);
    // The cipher starts at a whole AES block, so the read begins with the bytes before `from` in
    // that block.
    int lead = (int) (from % AES_BYTES);
    byte[] plain = new byte[lead + (int) (to - from)];
    try {
      decryption.init(Cipher.DECRYPT_MODE, key, counter(from / AES_BYTES));
      for (int at = 0; at < plain.length; at += encrypted.length) {
        ByteBuffer stored =
            ByteBuffer.wrap(encrypted, 0, Math.min(encrypted.length, plain.length - at));
        while (stored.hasRemaining()) {
          if (channel.read(stored, from - lead + at + stored.position()) < 0) {
            throw new EOFException("it is too short");
          }
        }
        crypt(decryption, encrypted, 0, plain, at, stored.limit());
      }
      return new ByteReader(plain, lead, (int) (to - from));
    } catch (IOException | GeneralSecurityException e) {
      throw failed(e);
    }
  }

  /**
   * Writes the appended bytes. A failure loses them; the file stays usable, with all earlier ones.
   */
  public void flush() {
    if (buffer.size() == 0) {
      return;
    }
    byte[] plain = buffer.toArray();
    buffer = new ByteWriter();
    write(plain);
  }

  /**
   * Encrypts and appends bytes. If the write to the disk fails, their positions stay used, so that
   * no part of the key stream serves twice.
   */
  private void write(byte[] plain) {
    budget.take(Limit.FILES, plain.length);
    try {
      space.reserve(flushed, plain.length);
    } catch (SqlException e) {
      budget.add(Limit.FILES, -plain.length);
      throw e;
    }
    long from = flushed;
    flushed += plain.length;
    try {
      int lead = (int) (from % AES_BYTES);
      encryption.init(Cipher.ENCRYPT_MODE, key, counter(from / AES_BYTES));
      // Skips the key stream of the bytes that this AES block has already.
      encryption.update(encrypted, 0, lead, encrypted);
      for (int at = 0; at < plain.length; at += encrypted.length) {
        ByteBuffer piece =
            ByteBuffer.wrap(encrypted, 0, Math.min(encrypted.length, plain.length - at));
        crypt(encryption, plain, at, encrypted, 0, piece.limit());
        while (piece.hasRemaining()) {
          channel.write(piece, from + at + piece.position());
        }
      }
    } catch (IOException | GeneralSecurityException e) {
      throw failed(e);
    }
  }

  /**
   * Works in pieces, because the JVM uses the processor's fast counter mode only after many calls.
   */
  private static void crypt(Cipher cipher, byte[] in, int from, byte[] out, int to, int length)
      throws GeneralSecurityException {
    for (int at = 0; at < length; at += PIECE_BYTES) {
      cipher.update(in, from + at, Math.min(PIECE_BYTES, length - at), out, to + at);
    }
  }

  private static IvParameterSpec counter(long block) {
    return new IvParameterSpec(new ByteWriter(AES_BYTES).u64(0).u64(block).toArray());
  }

  private static SqlException failed(Exception cause) {
    return SqlState.SYSTEM_ERROR
        .error("a temporary file has failed: %s", cause.getMessage())
        .withHint("Check the node's disk, or use another node.");
  }

  @Override
  public void close() {
    space.release(flushed);
    budget.add(Limit.FILES, -flushed);
    flushed = 0;
    try {
      channel.close();
    } catch (IOException e) {
      // The descriptor is released in any case, and the content is not needed.
    }
  }
}
