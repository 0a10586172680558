package io.kvorum.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.kvorum.testkit.process.Session;
import io.kvorum.testkit.run.KubeconfigFile;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the {@link UserClasses} in other JVMs, whose kubeconfig and in-cluster address name a socket that must get no connection. */
@Tag("slow")
class IsolationTest {
    @TempDir
    Path directory;

    private ServerSocketChannel usersCluster;
    private String url;
    private final Map<String, String> environment = new HashMap<>();

    @BeforeEach
    void listen() throws IOException {
        usersCluster = ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        usersCluster.configureBlocking(false);
        String port = Integer.toString(usersCluster.socket().getLocalPort());
        url = "http://127.0.0.1:" + port;
        // The name is reserved for the library, but the content is the user's.
        Path kubeconfig = Files.writeString(
                directory.resolve("kvorum-testkit.production"),
                new KubeconfigFile(new Session(null, "secret", "production", url, "")).yaml());
        environment.putAll(Map.of(
                "KUBECONFIG",
                kubeconfig.toString(),
                "HOME",
                directory.toString(),
                "USERS_CLUSTER",
                url,
                "KUBERNETES_SERVICE_HOST",
                "127.0.0.1",
                "KUBERNETES_SERVICE_PORT",
                port));
    }

    @AfterEach
    void usersClusterIsUntouched() throws IOException {
        try (var listener = usersCluster) {
            assertThat(listener.accept()).isNull();
        }
        assertThat(directory.resolve("kvorum-testkit.production")).content().contains(url);
    }

    /** Each argument is one run; see {@link UserRuns}. */
    private String run(String... runs) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Dkvorum.cache=off",
                "-Dslf4j.internal.verbosity=ERROR",
                "-cp",
                System.getProperty("java.class.path"),
                UserRuns.class.getName()));
        command.addAll(List.of(runs));
        Path log = directory.resolve("log");
        var builder = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        builder.environment().putAll(environment);
        Process process = builder.start();
        try {
            assertThat(process.waitFor(3, TimeUnit.MINUTES))
                    .as(() -> contentOf(log.toFile()))
                    .isTrue();
        } finally {
            process.destroyForcibly();
        }
        return Files.readString(log);
    }

    @Test
    void defaultClientsUseTestClustersOrTheirTestFails() throws Exception {
        String output = run(
                "run Plain StaticExtension StaticOnOwnCluster OneInstance PerTest DeletesManifests DeletesManifestsAgain ClosesDuringRollouts",
                "run PlainSpring SpringFirst KvorumFirst SpringOnOwnCluster",
                "run Plain copy:StaticOnOwnCluster copy:PerTest",
                "run WantsUsersCluster",
                "run Filtered WantsUsersCluster",
                "class StaticExtension WantsUsersCluster",
                "unchecked ForeignField",
                "run ForeignField ForeignExtension ForeignBean OfficialDefault StaticPerTest UnmatchedFault",
                "none PerTest",
                "run Plain Parallel StaticExtension",
                "run Enclosing Skipped StaticExtension MissingManifests",
                "run HiddenClient",
                "run PlainForeignBean SharesForeignBean");

        assertThat(output.lines().filter(line -> line.startsWith("passed ")))
                .as(output)
                .containsExactly(
                        "passed 10, failed 0",
                        "passed 4, failed 0",
                        "passed 4, failed 0",
                        "passed 1, failed 0",
                        "passed 1, failed 0",
                        "passed 2, failed 0",
                        "passed 1, failed 0",
                        "passed 1, failed 5",
                        "passed 0, failed 1",
                        "passed 5, failed 0",
                        "passed 3, failed 1",
                        "passed 0, failed 1",
                        "passed 1, failed 1");
        assertThat(output)
                .as("passing tests log nothing")
                .startsWith("passed 10")
                .contains(
                        "ForeignField.client has a client for " + url,
                        "ForeignExtension.operator has a client for " + url,
                        "the bean client has a client for " + url,
                        "kvorum-testkit rejected a connection to " + url.replace("http://", ""),
                        "StaticPerTest.operator has a client that was created for another test cluster",
                        "the fault requests(\"create\", \"secrets\") of " + UserClasses.UnmatchedFault.class.getName()
                                + ".test never matched",
                        "kvorum.isolation must be run, class or unchecked",
                        "classpath:missing is not on the class path",
                        "after the run: kvorum-testkit rejected this request");
    }

    @Test
    void buildSettingRedirectsTheOfficialClient() throws Exception {
        environment.put(
                "KUBECONFIG",
                directory.resolve("target/kvorum-testkit.kubeconfig").toString());

        environment.putAll(Map.of("KUBERNETES_NAMESPACE", "ci", "KUBERNETES_AUTH_TOKEN", "foreign"));

        assertThat(run("run PlainFork", "run OfficialDefault Plain StaticExtension"))
                .contains("passed 1, failed 0", "passed 3, failed 0");
    }

    @Test
    void kubernetesMasterFailsTheRun() throws Exception {
        environment.put("KUBERNETES_MASTER", url);

        assertThat(run("run Plain StaticExtension"))
                .contains("passed 0, failed 2", "KUBERNETES_MASTER or -Dkubernetes.master is set");
    }
}
