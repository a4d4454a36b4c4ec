package dev.isochrone.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.cli.command.InputException;
import dev.isochrone.local.deployment.LocalDeployment;
import dev.isochrone.local.deployment.LocalDeploymentFile;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class UpCommandTest {
  private static final List<Zone> ZONES = List.of(new Zone("a"), new Zone("b"));

  /** The witness comes first in the order of names. */
  private static final LocalDeploymentFile PLAIN =
      LocalDeploymentFile.plan(
          "local",
          new TreeMap<>(Map.of(new Region("x-one"), ZONES, new Region("x-two"), ZONES)),
          /* partitions= */ 4,
          /* network= */ 9);

  @Test
  void differingOptions_thoseOfTheCreation_areNone() throws Exception {
    LocalDeploymentFile file =
        PLAIN
            .withTls()
            .with(
                new LocalDeploymentFile.ProxyPart(
                    10, WanOption.parse(List.of("x-one:x-two=80ms"))));

    assertThat(differing(file, "--zones 2 --partitions 4 --tls --proxies --wan x-one:x-two=80ms"))
        .isEmpty();
    assertThat(differing(file, "--regions x-one,x-two")).isEmpty();
    assertThat(differing(file, "--wan x-one:x-two=90ms")).containsExactly("--wan");
  }

  @Test
  void differingOptions_others_areNamed() throws Exception {
    assertThat(differing(PLAIN, "--zones 3 --partitions 1 --tls --proxies --wan x-one:x-two=80ms"))
        .containsExactly(
            "--zones (it has 2)", "--partitions (it began with 4)", "--tls", "--proxies", "--wan");
  }

  @Test
  void environmentFile_namesAllNodes(@TempDir Path dir) throws Exception {
    LocalDeployment deployment =
        LocalDeployment.create(dir, PLAIN, LocalClusterOption.commandLine());

    assertThat(EnvironmentFile.write(dir, deployment))
        .content()
        .contains(
            "='127.9.1.1:7400,127.9.1.2:7400,127.9.2.1:7400,127.9.2.2:7400'",
            "PGHOST='127.9.1.1'",
            "PGPORT='7404'",
            "PGUSER='local'",
            "URL_X_TWO='postgresql://local@127.9.2.1:7404/isochrone'");
  }

  @Test
  void nodeOptions_atMostTwoNodesShareACore_optimize() {
    assertThat(LocalClusterOption.nodeOptions(/* nodes= */ 4, /* cores= */ 2))
        .contains("-XX:TieredStopAtLevel=4");
    assertThat(LocalClusterOption.nodeOptions(/* nodes= */ 5, /* cores= */ 2)).isEmpty();
  }

  @Test
  void faults_unknownRegionOrNoProxies_areRefused(@TempDir Path dir) throws Exception {
    var _ = LocalDeployment.create(dir, PLAIN, LocalClusterOption.commandLine());

    assertThatThrownBy(
            CommandLine.populateCommand(new CrashCommand(), "x-on", "--dir=" + dir)::call)
        .hasMessageContainingAll("no region x-on;", "x-two");
    assertThatThrownBy(CommandLine.populateCommand(new CutCommand(), "x-one", "--dir=" + dir)::call)
        .hasMessageContaining("--proxies");
  }

  private static List<String> differing(LocalDeploymentFile file, String options)
      throws InputException {
    UpCommand up = new UpCommand();
    var _ =
        new CommandLine(up).setCaseInsensitiveEnumValuesAllowed(true).parseArgs(options.split(" "));
    return up.differingOptions(file);
  }
}
