package dev.isochrone.backup.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.common.base.Splitter;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.utils.Md5Utils;

/** A bucket with versions on a loopback port. A page of a listing has one version. */
final class FakeBucket implements AutoCloseable {
  enum PutFault {
    CONFLICT,
    LOST_ANSWER
  }

  /** Without content it is a delete marker. */
  private record Version(String key, int id, Optional<String> content) {}

  private record Answer(int status, String body) {}

  final Queue<PutFault> putFaults = new ConcurrentLinkedQueue<>();
  final Set<String> lockedKeys = ConcurrentHashMap.newKeySet();
  volatile boolean canListVersions = true;

  private final HttpServer server;
  private final Set<Version> versions =
      new ConcurrentSkipListSet<>(
          Comparator.comparing(Version::key).thenComparingInt(version -> -version.id()));
  private int lastId;

  FakeBucket() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/bucket", this::serve);
    server.start();
  }

  /** Opens the prefix {@code p}. */
  ObjectStore open() {
    return S3Store.at(
        "s3://bucket/p?region=us-east-1&endpoint=http://127.0.0.1:" + server.getAddress().getPort(),
        S3Client.builder()
            .credentialsProvider(() -> AwsBasicCredentials.create("isochrone", "only-for-tests"))
            .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false)));
  }

  List<String> versions() {
    return versions.stream().map(each -> each.key + " " + each.content.orElse("deleted")).toList();
  }

  private void serve(HttpExchange call) throws IOException {
    try (call) {
      String key = call.getRequestURI().getPath().replaceFirst("/bucket/?", "");
      Map<String, String> query = new HashMap<>();
      for (String pair : Splitter.on('&').split(String.valueOf(call.getRequestURI().getQuery()))) {
        query.put(pair.replaceFirst("=.*", ""), pair.substring(pair.indexOf('=') + 1));
      }
      Answer answer =
          switch (call.getRequestMethod()) {
            case "PUT" -> put(key, call);
            case "DELETE" ->
                query.containsKey("versionId")
                    ? destroy(Integer.parseInt(query.get("versionId")))
                    : delete(key, call);
            default -> key.isEmpty() ? list(query) : get(key);
          };
      byte[] body = answer.body.getBytes(UTF_8);
      call.sendResponseHeaders(answer.status, body.length == 0 ? -1 : body.length);
      call.getResponseBody().write(body);
    }
  }

  private Answer put(String key, HttpExchange call) throws IOException {
    byte[] content = call.getRequestBody().readAllBytes();
    PutFault fault = putFaults.poll();
    if (lockedKeys.contains(key)
        && !Md5Utils.md5AsBase64(content)
            .equals(call.getRequestHeaders().getFirst("Content-MD5"))) {
      return error(400, "InvalidRequest");
    } else if (fault == PutFault.CONFLICT) {
      return error(409, "ConditionalRequestConflict");
    } else if (call.getRequestHeaders().containsKey("If-None-Match") && get(key).status == 200) {
      return error(412, "PreconditionFailed");
    }
    versions.add(new Version(key, ++lastId, Optional.of(new String(content, UTF_8))));
    if (fault == PutFault.LOST_ANSWER) {
      throw new IOException("the connection breaks");
    }
    return new Answer(200, "");
  }

  private Answer get(String key) {
    return latest(key)
        .flatMap(Version::content)
        .map(content -> new Answer(200, content))
        .orElse(error(404, "NoSuchKey"));
  }

  private Answer delete(String key, HttpExchange call) {
    versions.add(new Version(key, ++lastId, Optional.empty()));
    call.getResponseHeaders().add("x-amz-delete-marker", "true");
    return new Answer(204, "");
  }

  private Answer destroy(int id) {
    Version version = versions.stream().filter(each -> each.id == id).findAny().orElseThrow();
    if (version.content.isPresent() && lockedKeys.contains(version.key)) {
      return error(403, "AccessDenied");
    }
    versions.remove(version);
    return new Answer(204, "");
  }

  private Answer list(Map<String, String> query) {
    if (!canListVersions) {
      return error(403, "AccessDenied");
    }
    String prefix = requireNonNull(query.get("prefix"));
    List<Version> all = versions.stream().filter(each -> each.key.startsWith(prefix)).toList();
    int at = Integer.parseInt(query.getOrDefault("version-id-marker", "0"));
    Version version = all.get(at);
    String page =
        """
        <ListVersionsResult>
          <%s><Key>%s</Key><VersionId>%s</VersionId><IsLatest>%s</IsLatest></%1$s>
          <IsTruncated>%s</IsTruncated><NextKeyMarker>%2$s</NextKeyMarker><NextVersionIdMarker>%s</NextVersionIdMarker>
        </ListVersionsResult>
        """
            .formatted(
                version.content.isPresent() ? "Version" : "DeleteMarker",
                version.key,
                version.id,
                latest(version.key).equals(Optional.of(version)),
                at + 1 < all.size(),
                at + 1);
    return new Answer(200, page);
  }

  private Optional<Version> latest(String key) {
    return versions.stream().filter(version -> version.key.equals(key)).findFirst();
  }

  private static Answer error(int status, String code) {
    return new Answer(status, "<Error><Code>" + code + "</Code></Error>");
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
