package example;

import static com.github.dockerjava.api.model.Capability.NET_ADMIN;
import static com.github.dockerjava.api.model.Capability.SYS_ADMIN;
import static com.github.dockerjava.api.model.Capability.SYS_NICE;
import static com.github.dockerjava.api.model.Capability.SYS_PTRACE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.junit.jupiter.Container;
import org.testcontainers.junit.jupiter.Testcontainers;

@Testcontainers
class ClusterTest {
  @Container
  static final GenericContainer<?> CLUSTER =
      new GenericContainer<>("flotilla/node:dev")
          .withCommand("up", "--control-planes=1", "--workers=2")
          .withExposedPorts(6443)
          .withCreateContainerCmdModifier(
              command ->
                  command
                      .getHostConfig()
                      .withCapAdd(NET_ADMIN, SYS_ADMIN, SYS_NICE, SYS_PTRACE)
                      .withSecurityOpts(List.of("apparmor=unconfined", "seccomp=unconfined", "label=disable"))
                      .withDeviceCgroupRules(List.of("c 10:200 rwm")))
          .waitingFor(Wait.forLogMessage(".*is up after.*", 1).withStartupTimeout(Duration.ofMinutes(3)));

  /** Runs a command of Flotilla, such as `kill etcd-leader`, and returns what it prints. */
  static String flotilla(String... arguments) throws Exception {
    String[] command = Stream.concat(Stream.of("flotilla"), Stream.of(arguments)).toArray(String[]::new);
    var result = CLUSTER.execInContainer(command);
    assertEquals(0, result.getExitCode(), result.getStderr());
    return result.getStdout();
  }

  static Path kubeconfig() throws Exception {
    String server = "https://" + CLUSTER.getHost() + ":" + CLUSTER.getMappedPort(6443);
    Path file = Files.createTempFile("kubeconfig", ".yaml");
    return Files.writeString(file, flotilla("kubeconfig").replaceAll("https://[^\\s]+:6443", server));
  }

  static String kubectl(String... arguments) throws Exception {
    // Docker may be on another host, for whose name the cluster's certificate isn't valid.
    Stream<String> kubectl = Stream.of("kubectl", "--kubeconfig=" + kubeconfig(), "--tls-server-name=localhost");
    String[] command = Stream.concat(kubectl, Stream.of(arguments)).toArray(String[]::new);
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes());
    assertEquals(0, process.waitFor(), output);
    return output;
  }

  @Test
  void survivesTheDeathOfAKubelet() throws Exception {
    assertEquals("node/cp1\nnode/worker1\nnode/worker2\n", kubectl("get", "nodes", "--output=name"));
    flotilla("kill", "kubelet@worker1");
    kubectl("wait", "node/worker1", "--for=condition=Ready", "--timeout=60s");
  }
}
