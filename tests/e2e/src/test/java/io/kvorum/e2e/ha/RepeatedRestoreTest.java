package io.kvorum.e2e.ha;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.JoinedAgent;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.OneServer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that an agent, which is never restarted, follows a server whose data goes back in time. */
@Tag("ha")
class RepeatedRestoreTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final String SERVER = "/var/lib/rancher/k3s/server";

    @RegisterExtension
    private static final Lab lab = new Lab("twice", "10.159.0", 2);

    private OneServer server;

    @Test
    void anAgentFollowsTwoRestoresOfOneSnapshotAndADiskImage() throws IOException {
        server = OneServer.start(lab, "--cluster-init");
        JoinedAgent.join(server, "h2").awaitReady();
        run("one", List.of("one"));
        k3s("h1", "etcd-snapshot", "save", "--name", "twice");

        for (String pod : List.of("two", "three")) {
            whileStopped(() -> k3s("h1", "server", "--cluster-reset", "--cluster-reset-restore-path=twice"));
            run(pod, List.of("one", pod));
        }

        whileStopped(() -> shell("cp -a %1$s %1$s.image"));
        run("four", List.of("four", "one", "three"));
        whileStopped(() -> shell("rm -r %1$s && mv %1$s.image %1$s"));
        run("five", List.of("five", "one", "three"));
    }

    private void run(String pod, List<String> expected) {
        server.apply("""
                apiVersion: v1
                kind: Pod
                metadata: {name: %1$s}
                spec:
                  nodeName: h2
                  terminationGracePeriodSeconds: 1
                  containers: [{name: %1$s, image: "busybox:1", command: [sleep, "3600"]}]
                """.formatted(pod));
        Await.until(
                "only the containers " + expected,
                LIMIT,
                () -> running().equals(expected),
                () -> running().toString());
    }

    private static List<String> running() {
        List<String> words = List.of(k3s("h2", "crictl", "ps").split("\\s+"));
        return List.of("five", "four", "one", "three", "two").stream()
                .filter(words::contains)
                .toList();
    }

    private void whileStopped(Runnable change) {
        server.kill("TERM");
        Await.until("the server to stop", LIMIT, () -> !server.isRunning(), server::log);
        change.run();
        server.start();
        server.awaitReady();
        // The Node is Ready in the restored data, so the server may still be starting.
        shell("test ! -e %s/db/reset-flag");
    }

    private static void shell(String script) {
        lab.exec("h1", LIMIT, "sh", "-c", script.formatted(SERVER)).expectSuccess();
    }

    private static String k3s(String host, String... arguments) {
        return lab.exec(host, LIMIT, Distribution.command("k3s", arguments)).expectSuccess();
    }
}
