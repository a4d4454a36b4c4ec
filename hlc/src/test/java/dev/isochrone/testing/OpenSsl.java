package dev.isochrone.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Writes keys and certificates with the program openssl, as {@code NAME.key} and {@code .crt}. */
public record OpenSsl(Path dir) {
  /** A kind of key, and the label in its file. */
  public enum Key {
    RSA_PKCS1("RSA PRIVATE KEY", "genrsa -traditional"),
    RSA_PKCS8("PRIVATE KEY", "genpkey -algorithm RSA"),
    P256_SEC1("EC PRIVATE KEY", "ecparam -genkey -name prime256v1"),
    P384_SEC1("EC PRIVATE KEY", "ecparam -genkey -name secp384r1 -noout"),
    P521_SEC1("EC PRIVATE KEY", "ecparam -genkey -name secp521r1"),
    ED25519("PRIVATE KEY", "genpkey -algorithm ed25519");

    private final String label;
    private final String command;

    Key(String label, String command) {
      this.label = label;
      this.command = command;
    }
  }

  /** Creates a self-signed authority. */
  public void authority(String name, Key key) throws IOException, InterruptedException {
    run(request(name, key));
  }

  /** Creates a certificate for servers and clients on the loopback address. */
  public void issue(String name, Key key, String authority)
      throws IOException, InterruptedException {
    run(
        request(name, key)
            + " -CA %1$s.crt -CAkey %1$s.key".formatted(authority)
            + " -addext basicConstraints=CA:FALSE -addext subjectAltName=IP:127.0.0.1"
            + " -addext extendedKeyUsage=serverAuth,clientAuth");
  }

  private String request(String name, Key key) throws IOException, InterruptedException {
    run(key.command + " -out " + name + ".key");
    assertThat(dir.resolve(name + ".key")).content().contains("BEGIN " + key.label);
    return "req -x509 -key %1$s.key -subj /CN=%1$s -out %1$s.crt".formatted(name);
  }

  /** Runs a command in the directory, which must succeed. Spaces separate the arguments. */
  public void run(String arguments) throws IOException, InterruptedException {
    String[] command = ("openssl " + arguments).split(" ", -1);
    command[0] = InstalledTools.find("openssl").toString();
    Process process =
        new ProcessBuilder(command)
            .directory(Files.createDirectories(dir).toFile())
            .redirectErrorStream(true)
            .start();
    process.getOutputStream().close();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as("openssl %s: %s", arguments, output).isZero();
  }
}
