package io.kvorum.network.virtualip;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.process.Command;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node and its neighbour, each in a network namespace. */
@Tag("slow")
class VirtualAddressesTest {
    private static final Duration DEADLINE = Duration.ofSeconds(20);
    private static final String IPV4 = "192.0.2.100";
    private static final String IPV6 = "2001:db8::100";

    private final String prefix = "va" + ProcessHandle.current().pid() + "-";
    private Process driver;

    @BeforeEach
    void connect() throws IOException {
        Assumptions.assumeTrue(isPossible(), "this takes root and network namespaces");
        run("ip", "netns", "add", prefix + "node");
        run("ip", "netns", "add", prefix + "near");
        in("node", "ip", "link", "add", "eth0", "type", "veth", "peer", "name", "eth0", "netns", prefix + "near");
        in("node", "ip", "address", "add", "192.0.2.11/24", "dev", "eth0");
        in("near", "ip", "address", "add", "192.0.2.12/24", "dev", "eth0");
        in("near", "ip", "address", "add", "2001:db8::12/64", "dev", "eth0", "nodad");
        in("node", "ip", "link", "set", "eth0", "up");
        in("near", "ip", "link", "set", "eth0", "up");
        List<String> command = new ArrayList<>(List.of("ip", "netns", "exec", prefix + "node"));
        command.addAll(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                AddressDriver.class.getName(),
                "192.0.2.11"));
        driver = new ProcessBuilder(command)
                .redirectOutput(ProcessBuilder.Redirect.INHERIT)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    private static boolean isPossible() {
        try {
            return Command.of(DEADLINE, "unshare", "--net", "true").run().succeeded();
        } catch (RuntimeException missing) {
            return false;
        }
    }

    @AfterEach
    void remove() {
        if (driver != null) {
            driver.destroyForcibly();
            for (String each : List.of("node", "near")) {
                Command.of(DEADLINE, "ip", "netns", "delete", prefix + each).run();
            }
        }
    }

    @Test
    void aMovedAddressIsAnnouncedImmediately() throws IOException {
        for (String address : List.of(IPV4, IPV6)) {
            in("near", "ip", "neigh", "add", address, "lladdr", "02:00:00:00:00:99", "dev", "eth0", "nud", "stale");
        }

        due(IPV4 + " " + IPV6);

        String hardware = in("node", "cat", "/sys/class/net/eth0/address").strip();
        await(() -> in("near", "ip", "neigh", "show", IPV4).contains(hardware));
        await(() -> in("near", "ip", "neigh", "show", IPV6).contains(hardware));
    }

    @Test
    void onlyTheAddressThatIsNoLongerAssignedIsReleased() throws IOException {
        due(IPV4 + " " + IPV6);
        await(() -> has(IPV4) && has(IPV6));

        due(IPV6);

        await(() -> !has(IPV4));
        assertThat(has(IPV6)).isTrue();
    }

    @Test
    void anAddressStaysWhileAssignedAndExpiresWhenItsProcessIsKilled() throws IOException {
        due(IPV4 + " " + IPV6);
        await(() -> has(IPV4) && has(IPV6));
        long begun = System.nanoTime();
        while (System.nanoTime() - begun < Duration.ofSeconds(3).toNanos()) {
            assertThat(has(IPV4) && has(IPV6)).isTrue();
        }

        driver.destroyForcibly();

        await(() -> !has(IPV4) && !has(IPV6));
    }

    @Test
    void addressesOfAnotherHostAreTakenOnlyAfterItReleasesThem() throws IOException {
        String free = "192.0.2.101";
        in("near", "ip", "address", "add", IPV4 + "/32", "dev", "eth0");
        in("near", "ip", "address", "add", IPV6 + "/128", "dev", "eth0", "nodad");

        due(IPV4 + " " + IPV6 + " " + free);

        await(() -> has(free) && !has(IPV4) && !has(IPV6));
        in("near", "ip", "address", "delete", IPV4 + "/32", "dev", "eth0");
        in("near", "ip", "address", "delete", IPV6 + "/128", "dev", "eth0");
        await(() -> has(IPV4) && has(IPV6));
    }

    @Test
    void anInterfaceWithoutACarrierHoldsNoAddress() throws IOException {
        due(IPV4);
        await(() -> has(IPV4));

        in("near", "ip", "link", "set", "eth0", "down");
        await(() -> !has(IPV4));

        in("near", "ip", "link", "set", "eth0", "up");
        await(() -> has(IPV4));
    }

    private void due(String addresses) throws IOException {
        driver.getOutputStream().write((addresses + "\n").getBytes(StandardCharsets.UTF_8));
        driver.getOutputStream().flush();
    }

    private boolean has(String address) {
        return in("node", "ip", "-o", "address", "show", "dev", "eth0").contains(" " + address + "/");
    }

    private static void await(BooleanSupplier condition) {
        long end = System.nanoTime() + DEADLINE.toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime()).as("in time").isLessThan(end);
        }
    }

    private String in(String host, String... words) {
        List<String> command = new ArrayList<>(List.of("ip", "netns", "exec", prefix + host));
        command.addAll(List.of(words));
        return new Command(command, "", DEADLINE).runOrThrow();
    }

    private static void run(String... words) {
        Command.of(DEADLINE, words).runOrThrow();
    }
}
