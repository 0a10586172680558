package io.kvorum.network.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.model.IpFamily;
import io.kvorum.network.Command;
import io.kvorum.network.NodeWithPod;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each test runs in a JVM of its own, in a new network namespace. */
@Tag("slow")
class KernelChangesTest {
    private static final Duration DEADLINE = Duration.ofSeconds(20);

    @Test
    void everyKindOfRemovalIsReported() {
        assertThat(inNamespace("events")).contains("neighbor true", "route true", "address true", "link true");
    }

    @Test
    void theLegacyLayoutChangesOnlyWithTheRules() {
        assertThat(inNamespace("legacy")).contains("same true", "flushed false");
    }

    private static String inNamespace(String scenario) {
        try (var _ = new NodeWithPod()) { // Skips the test on a host without namespaces.
            return Command.of(
                            Duration.ofMinutes(2),
                            "unshare",
                            "--net",
                            System.getProperty("java.home") + "/bin/java",
                            "-cp",
                            System.getProperty("java.class.path"),
                            KernelChangesTest.class.getName(),
                            scenario)
                    .runOrThrow();
        }
    }

    public static void main(String[] args) throws InterruptedException {
        if (args[0].equals("events")) {
            removeParts();
        } else {
            flushLegacyTable();
        }
    }

    private static void removeParts() throws InterruptedException {
        run("ip link add one type veth peer name two");
        run("ip link set one up");
        run("ip address add 192.0.2.1/24 dev one");
        run("ip route add 198.51.100.0/24 dev one");
        run("ip neighbor add 192.0.2.2 lladdr 02:00:00:00:00:02 dev one");
        var calls = new Semaphore(0);
        try (var events = new NetworkEvents(calls::release)) {
            events.start();
            calls.acquire();
            for (String removal : new String[] {
                "neighbor delete 192.0.2.2 dev one",
                "route delete 198.51.100.0/24",
                "address flush dev one",
                "link delete one"
            }) {
                run("ip " + removal);
                System.out.println(
                        removal.split(" ")[0] + " " + calls.tryAcquire(DEADLINE.toSeconds(), TimeUnit.SECONDS));
            }
        }
    }

    private static void flushLegacyTable() {
        run("iptables-legacy -w -A FORWARD -j ACCEPT");
        String layout = LegacyFilterTable.layout(IpFamily.IPV4).orElseThrow();
        System.out.println(
                "same " + layout.equals(LegacyFilterTable.layout(IpFamily.IPV4).orElseThrow()));
        run("iptables-legacy -w -F");
        System.out.println("flushed "
                + layout.equals(LegacyFilterTable.layout(IpFamily.IPV4).orElseThrow()));
    }

    private static void run(String command) {
        Command.of(DEADLINE, command.split(" ")).runOrThrow();
    }
}
