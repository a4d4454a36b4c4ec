package dev.isochrone.sql.pgwire;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import dev.isochrone.sql.error.SqlState;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;

/**
 * The first messages of a connection: encryption, the protocol's version, and the password. It
 * reads without a buffer, so bytes that arrived before the TLS handshake never count as encrypted.
 */
final class Startup implements Authenticator.Prompt {
  private static final int CANCEL_REQUEST = 80877102;
  private static final int SSL_REQUEST = 80877103;
  private static final int GSS_REQUEST = 80877104;
  private static final int VERSION = 3 << 16;
  private static final int TLS_HANDSHAKE = 22;
  private static final int CLEARTEXT_PASSWORD = 3;
  private static final int SASL = 10;
  private static final int SASL_CONTINUE = 11;
  private static final int SASL_FINAL = 12;

  /** Has room for a token as the password. */
  private static final int MESSAGE_BYTES_MAX = 16 << 10;

  private final Optional<SSLContext> tls;
  private Socket socket;
  private MessageWriter out;

  Startup(Socket socket, Optional<SSLContext> tls) throws IOException {
    this.socket = socket;
    this.tls = tls;
    this.out = new MessageWriter(socket.getOutputStream());
  }

  /** The socket, with TLS once that has begun. */
  Socket socket() {
    return socket;
  }

  MessageWriter out() {
    return out;
  }

  Optional<SSLSession> tlsSession() {
    return socket instanceof SSLSocket secure ? Optional.of(secure.getSession()) : Optional.empty();
  }

  /**
   * Reads up to the startup message, and returns its parameters.
   *
   * @param onCancel gets the key if the connection is a request to cancel; the result is then empty
   */
  Optional<Map<String, String>> read(Consumer<CancelKey> onCancel) throws IOException {
    Set<Integer> requests = new HashSet<>();
    while (true) {
      Message message = readUntyped();
      int code = message.int32();
      if (code == CANCEL_REQUEST) {
        onCancel.accept(new CancelKey(message.int32(), message.int32()));
        return Optional.empty();
      } else if ((code != SSL_REQUEST && code != GSS_REQUEST)
          || socket instanceof SSLSocket
          || !requests.add(code)) {
        // This must be the startup message. A request for encryption that is repeated, or comes
        // within TLS, fails there as an unknown version.
        return Optional.of(parameters(code, message));
      } else if (code == SSL_REQUEST && tls.isPresent()) {
        socket.getOutputStream().write('S');
        beginTls(new byte[0]);
      } else {
        socket.getOutputStream().write('N');
      }
    }
  }

  @Override
  public String password() {
    out.begin('R').int32(CLEARTEXT_PASSWORD).end();
    return response().string();
  }

  @Override
  public Map.Entry<String, String> choose(List<String> mechanisms) {
    out.begin('R').int32(SASL);
    mechanisms.forEach(out::string);
    out.int8(0).end();
    Message first = response();
    return Map.entry(first.string(), new String(first.bytes(first.int32()), UTF_8));
  }

  @Override
  public String answer(String challenge) {
    out.begin('R').int32(SASL_CONTINUE).bytes(challenge.getBytes(UTF_8)).end();
    return new String(response().rest(), UTF_8);
  }

  @Override
  public void confirm(String signature) {
    out.begin('R').int32(SASL_FINAL).bytes(signature.getBytes(UTF_8)).end();
  }

  private Message response() {
    out.flush();
    try {
      DataInputStream in = new DataInputStream(socket.getInputStream());
      if (in.readUnsignedByte() != 'p') {
        throw SqlState.PROTOCOL_VIOLATION.error("expected a password message");
      }
      return readBody(in, in.readInt());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Message readUntyped() throws IOException {
    DataInputStream in = new DataInputStream(socket.getInputStream());
    byte[] length = new byte[Integer.BYTES];
    in.readFully(length);
    if (length[0] == TLS_HANDSHAKE && tls.isPresent() && !(socket instanceof SSLSocket)) {
      // The client has begun TLS directly, without asking for it first.
      beginTls(length);
      return readUntyped();
    }
    return readBody(in, ByteBuffer.wrap(length).getInt());
  }

  private static Message readBody(DataInputStream in, int length) throws IOException {
    if (length < Integer.BYTES || length > MESSAGE_BYTES_MAX) {
      throw SqlState.PROTOCOL_VIOLATION.error("invalid length of startup packet");
    }
    byte[] body = new byte[length - Integer.BYTES];
    in.readFully(body);
    return new Message('p', body);
  }

  private void beginTls(byte[] consumed) throws IOException {
    InputStream records =
        new SequenceInputStream(
            new ByteArrayInputStream(consumed), new EndAsInterruption(socket.getInputStream()));
    SSLSocket secure =
        (SSLSocket)
            tls.orElseThrow()
                .getSocketFactory()
                .createSocket(socket, records, /* autoClose= */ true);
    SSLParameters parameters = secure.getSSLParameters();
    parameters.setProtocols(new String[] {"TLSv1.3"});
    parameters.setApplicationProtocols(new String[] {"postgresql"});
    parameters.setWantClientAuth(true); // An untrusted certificate fails the handshake.
    secure.setSSLParameters(parameters);
    secure.startHandshake();
    socket = secure;
    out = new MessageWriter(secure.getOutputStream());
  }

  /**
   * Turns the end of the socket's input into an {@code InterruptedIOException}. A server that stops
   * shuts down the input, and must still tell the client why. The JDK closes both directions of TLS
   * at the end of its input, but not at an interruption.
   */
  private static final class EndAsInterruption extends FilterInputStream {
    EndAsInterruption(InputStream in) {
      super(in);
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
      int count = in.read(buffer, offset, length);
      if (count < 0) {
        throw new InterruptedIOException("the input has ended");
      }
      return count;
    }
  }

  private Map<String, String> parameters(int version, Message message) {
    if (version >>> 16 != VERSION >>> 16) {
      throw SqlState.FEATURE_NOT_SUPPORTED.error(
          "unsupported frontend protocol %s.%s: server supports 3.0",
          version >>> 16, version & 0xffff);
    } else if (tls.isPresent() && !(socket instanceof SSLSocket)) {
      throw SqlState.INVALID_AUTHORIZATION_SPECIFICATION
          .error("this port requires TLS")
          .withHint("Connect with sslmode=verify-full.");
    }
    Map<String, String> parameters = new LinkedHashMap<>();
    List<String> extensions = new ArrayList<>();
    for (String name = message.string(); !name.isEmpty(); name = message.string()) {
      String value = message.string();
      if (name.startsWith("_pq_.")) {
        extensions.add(name);
      } else if (name.equals("options")) {
        options(value).forEach(parameters::putIfAbsent);
      } else {
        parameters.put(name, value);
      }
    }
    message.checkEnd();
    if (version != VERSION || !extensions.isEmpty()) {
      // NegotiateProtocolVersion: the server has only 3.0, and none of these extensions.
      out.begin('v').int32(VERSION).int32(extensions.size());
      extensions.forEach(out::string);
      out.end();
    }
    return parameters;
  }

  /** Parses {@code -c name=value --name=value}, in which a backslash escapes a blank. */
  private static Map<String, String> options(String text) {
    Map<String, String> options = new LinkedHashMap<>();
    for (String word : Splitter.onPattern("(?<!\\\\)\\s").omitEmptyStrings().split(text)) {
      String option = word.replaceFirst("^-[c-]", "").replaceAll("\\\\(.)", "$1");
      int equals = option.indexOf('=');
      if (equals > 0) {
        options.put(option.substring(0, equals).replace('-', '_'), option.substring(equals + 1));
      } else if (!word.equals("-c")) {
        throw SqlState.SYNTAX_ERROR
            .error("invalid command-line argument for server process: %s", word)
            .withHint("Write -c name=value.");
      }
    }
    return options;
  }
}
