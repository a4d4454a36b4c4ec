package dev.isochrone.server;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.isochrone.testing.VaultServer;
import dev.isochrone.wire.tls.TlsConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** A root of Vault's PKI engine, whose files are in a directory. */
record VaultAuthority(VaultServer vault, Path dir) {
  private static final ObjectMapper JSON = new ObjectMapper();

  /** A role with Vault's default purposes, which are those of servers and of clients. */
  static final String BOTH_PURPOSES = "both";

  /** A role that gives no purposes, as cert-manager does by default. */
  static final String NO_PURPOSES = "none";

  static VaultAuthority create(VaultServer vault, Path dir) throws Exception {
    VaultAuthority authority = new VaultAuthority(vault, dir);
    vault.call("POST", "sys/mounts/pki", "{\"type\":\"pki\"}");
    JsonNode root =
        authority.post(
            "root/generate/internal", Map.of("common_name", "all", "key_type", "ec", "ttl", "48h"));
    Files.writeString(authority.ca(), root.path("certificate").asText());
    authority.post("roles/" + BOTH_PURPOSES, Map.of("allow_any_name", true, "key_type", "ec"));
    authority.post(
        "roles/" + NO_PURPOSES,
        Map.of(
            "allow_any_name", true, "key_type", "ec", "server_flag", false, "client_flag", false));
    return authority;
  }

  Path ca() {
    return dir.resolve("vault-ca.crt");
  }

  /** Issues a certificate for this host and for the loopback address. */
  TlsConfig issue(String role, String host) throws Exception {
    JsonNode issued =
        post(
            "issue/" + role,
            Map.of(
                "common_name",
                host,
                "ip_sans",
                "127.0.0.1",
                "ttl",
                "1h",
                "private_key_format",
                "pkcs8"));
    return TlsConfig.ofClient(
        ca(),
        Files.writeString(
            Files.createTempFile(dir, role, ".crt"), issued.path("certificate").asText()),
        Files.writeString(
            Files.createTempFile(dir, role, ".key"), issued.path("private_key").asText()));
  }

  void revoke(TlsConfig holder) throws Exception {
    post("revoke", Map.of("certificate", Files.readString(holder.cert())));
  }

  /** Writes the current revocation list, and returns its file. */
  Path fetchList() throws Exception {
    return Files.writeString(dir.resolve("vault.crl"), vault.call("GET", "pki/crl/pem", ""));
  }

  private JsonNode post(String path, Map<String, Object> fields) throws Exception {
    return JSON.readTree(vault.call("POST", "pki/" + path, JSON.writeValueAsString(fields)))
        .path("data");
  }
}
