package dev.isochrone.sql.pgwire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A client that sends single messages, and shows the answers as text such as {@code T D(1) C(SELECT
 * 1) Z(I)}. Each character of a string is one byte.
 */
final class RawClient implements AutoCloseable {
  static final int VERSION = 3 << 16;

  private final Socket socket;
  private final DataInputStream in;
  private final ByteArrayOutputStream unsent = new ByteArrayOutputStream();
  private byte[] key = new byte[0];
  private String lastError = "";

  RawClient(int port) throws IOException {
    this(new Socket(InetAddress.getLoopbackAddress(), port));
  }

  RawClient(Socket socket) throws IOException {
    this.socket = socket;
    socket.setSoTimeout(60_000);
    socket.setTcpNoDelay(true);
    in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
  }

  static RawClient logIn(int port, String database) throws IOException {
    RawClient client = new RawClient(port);
    assertThat(client.untyped(VERSION, "user", "postgres", "database", database, "").answers())
        .endsWith("Z(I)");
    return client;
  }

  /** Encodes strings with their zero, shorts, integers, characters and arrays of bytes. */
  static byte[] encode(Object... fields) {
    ByteWriter out = new ByteWriter();
    for (Object field : fields) {
      switch (field) {
        case String text -> out.raw(Bytes.wrap(text.getBytes(ISO_8859_1))).u8(0);
        case Short number -> out.u16(number & 0xffff);
        case Integer number -> out.u32(number);
        case Character letter -> out.u8(letter);
        case null, default -> out.raw(Bytes.wrap((byte[]) field));
      }
    }
    return out.toArray();
  }

  @CanIgnoreReturnValue
  RawClient raw(Object... fields) {
    unsent.writeBytes(encode(fields));
    return this;
  }

  @CanIgnoreReturnValue
  RawClient untyped(Object... fields) {
    byte[] body = encode(fields);
    return raw(body.length + 4, body);
  }

  @CanIgnoreReturnValue
  RawClient message(char type, Object... fields) {
    return raw(type).untyped(fields);
  }

  @CanIgnoreReturnValue
  RawClient parse(String name, String text) {
    return message('P', name, text, (short) 0);
  }

  @CanIgnoreReturnValue
  RawClient bind(String portal, String statement, String... values) {
    List<Object> fields =
        new ArrayList<>(List.of(portal, statement, (short) 0, (short) values.length));
    for (String value : values) {
      fields.addAll(List.of(value.length(), value.getBytes(ISO_8859_1)));
    }
    fields.add((short) 0);
    return message('B', fields.toArray());
  }

  @CanIgnoreReturnValue
  RawClient execute(String portal, int rowsMax) {
    return message('E', portal, rowsMax);
  }

  /** Parses, binds and executes a statement. */
  @CanIgnoreReturnValue
  RawClient run(String text, String... values) {
    return parse("", text).bind("", "", values).execute("", 0);
  }

  String sync() throws IOException {
    return message('S').answers();
  }

  @CanIgnoreReturnValue
  String query(String text) throws IOException {
    return message('Q', text).answers();
  }

  /** Sends the data in messages of three bytes, and returns the last answers. */
  String copy(String statement, String data) throws IOException {
    assertThat(query(statement)).isEqualTo("G");
    for (int i = 0; i < data.length(); i += 3) {
      message('d', data.substring(i, Math.min(data.length(), i + 3)).getBytes(ISO_8859_1));
    }
    return message('c').answers();
  }

  void send() throws IOException {
    unsent.writeTo(socket.getOutputStream());
    unsent.reset();
  }

  /** Sends everything and the end of the stream, and reads until the server closes. */
  byte[] finish() throws IOException {
    send();
    socket.shutdownOutput();
    return in.readAllBytes();
  }

  int readByte() throws IOException {
    send();
    return in.read();
  }

  /** Sends, and reads until the server waits for the client or closes the connection. */
  String answers() throws IOException {
    List<String> answers = new ArrayList<>();
    String last;
    do {
      last = next();
      answers.add(last);
    } while (!last.matches("Z.*|G|closed|R\\(3\\)"));
    return String.join(" ", answers);
  }

  String next() throws IOException {
    int type = readByte();
    if (type < 0) {
      return "closed";
    }
    byte[] body = in.readNBytes(in.readInt() - 4);
    String text = new String(body, UTF_8);
    key = type == 'K' ? body : key;
    lastError = type == 'E' ? text.replace('\0', '|') : lastError;
    String detail =
        switch (type) {
          case 'C', 'S' -> text.replace('\0', ' ').strip();
          case 'Z', 'd' -> text;
          case 'A' -> new String(body, 4, body.length - 4, UTF_8).replace('\0', ' ').strip();
          case 'E', 'N' -> text.substring(text.indexOf("\0C") + 2).substring(0, 5);
          case 'R', 'v' -> Integer.toString(ByteBuffer.wrap(body).getInt());
          case 'D' -> row(ByteBuffer.wrap(body));
          default -> null;
        };
    return (char) type + (detail == null ? "" : "(" + detail + ")");
  }

  private static String row(ByteBuffer body) {
    List<String> values = new ArrayList<>();
    for (int count = body.getShort(); count > 0; count--) {
      int length = body.getInt();
      byte[] value = new byte[Math.max(0, length)];
      body.get(value);
      values.add(length < 0 ? "NULL" : new String(value, UTF_8));
    }
    return String.join(",", values);
  }

  /** The fields of the last error, each with its letter and a bar after it. */
  String lastError() {
    return lastError;
  }

  byte[] key() {
    return key.clone();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
