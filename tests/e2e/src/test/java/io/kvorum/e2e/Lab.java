package io.kvorum.e2e;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.opentest4j.TestAbortedException;

/**
 * A JUnit extension for lab hosts from tests/lab/lab. In a static field the hosts last for the class, otherwise for one test. After a
 * failure their logs are kept in target/lab-logs.
 */
final class Lab implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
    /** On a busy host, booting and stopping lab hosts is slow. */
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private final Path root = repository();
    private final String subnet;
    private final int hosts;
    private final Shell shell;
    /** The root file system to boot; empty for hosts without an init system. */
    private String rootFilesystem = "";
    /** The class or test that the hosts belong to; empty while there are none. */
    private String owner = "";

    private boolean hasFailed;

    /** @param name and subnet are the suite's own, unless the environment names others, for another lab's sake */
    Lab(String name, String subnet, int hosts) {
        this.subnet = environment("LAB_SUBNET", subnet);
        this.hosts = hosts;
        this.shell = new Shell().with("LAB_NAME", environment("LAB_NAME", name)).with("LAB_SUBNET", this.subnet);
    }

    static String environment(String variable, String otherwise) {
        String set = System.getenv(variable);
        return set == null ? otherwise : set;
    }

    /**
     * Makes the hosts boot the systemd of a root file system.
     *
     * @param shared local directories that the hosts see at the same paths
     */
    void bootFrom(Path rootFilesystem, List<Path> shared) {
        this.rootFilesystem = rootFilesystem.toString();
        shell.with("LAB_SHARE", shared.stream().map(Path::toString).collect(joining(" ")));
    }

    @Override
    public void beforeAll(ExtensionContext suite) {
        begin(suite);
    }

    @Override
    public void beforeEach(ExtensionContext test) {
        if (owner.isEmpty()) {
            begin(test);
        }
    }

    /** Skips the tests with the reason if lab hosts cannot run here. */
    private void begin(ExtensionContext context) {
        Shell.Outcome check = lab("check");
        assumeTrue(check.exitCode() != 77, () -> check.err().strip());
        check.expectSuccess();
        lab("down");
        owner = context.getUniqueId();
        hasFailed = false;
        lab("up", Integer.toString(hosts), rootFilesystem).expectSuccess();
    }

    @Override
    public void afterEach(ExtensionContext test) {
        end(test);
    }

    @Override
    public void afterAll(ExtensionContext suite) {
        end(suite);
    }

    private void end(ExtensionContext context) {
        hasFailed |= context.getExecutionException()
                .filter(e -> !(e instanceof TestAbortedException))
                .isPresent();
        if (!owner.equals(context.getUniqueId())) {
            return;
        }
        if (hasFailed) {
            keepLogs(context);
        }
        lab("down");
        owner = "";
    }

    private void keepLogs(ExtensionContext context) {
        String suite = context.getRequiredTestClass().getSimpleName();
        String name = context.getTestMethod()
                .map(test -> suite + "." + test.getName())
                .orElse(suite);
        Path folder = root.resolve("tests/e2e/target/lab-logs").resolve(name);
        Shell.Outcome kept = lab("logs", folder.toString());
        System.out.println(
                kept.exitCode() == 0
                        ? "the hosts' logs are in " + folder
                        : "the hosts' logs are not kept: " + kept.err().strip());
    }

    /** The checkout that this test runs in. */
    static Path repository() {
        Path folder = Path.of("").toAbsolutePath();
        while (folder != null && !Files.exists(folder.resolve("tests/lab/lab"))) {
            folder = folder.getParent();
        }
        if (folder == null) {
            throw new IllegalStateException(
                    "not inside a checkout: " + Path.of("").toAbsolutePath());
        }
        return folder;
    }

    String address(String host) {
        return subnet + "." + (10 + Integer.parseInt(host.substring(1)));
    }

    /** The local path of a file on a running host. */
    Path path(String host, String path) {
        return Path.of(lab("path", host, path).expectSuccess().strip());
    }

    /** The local directory that holds a host's disks. */
    Path disk(String host) {
        return Path.of(lab("disk", host).expectSuccess().strip());
    }

    void spawn(String host, String service, List<String> command) {
        List<String> arguments = new ArrayList<>(List.of("spawn", host, service));
        arguments.addAll(command);
        lab(arguments.toArray(String[]::new)).expectSuccess();
    }

    void kill(String host, String service, String signal) {
        lab("kill", host, service, signal).expectSuccess();
    }

    /** Kills all processes of the host at once and keeps its disk. */
    void powerOff(String host) {
        lab("poweroff", host).expectSuccess();
    }

    boolean isOn(String host) {
        return lab("pid", host).exitCode() == 0;
    }

    void powerOn(String host) {
        lab("poweron", host).expectSuccess();
    }

    /** Drops all traffic between the host and the others, or all its traffic if none are given. */
    void cut(String host, String... others) {
        change("cut", host, others);
    }

    /** Drops what the host sends to those others, but not what they send to it. */
    void mute(String host, String... others) {
        change("mute", host, others);
    }

    /** Adds delay and packet loss in both directions. */
    void slow(String host, int millis, int lossPercent) {
        change("slow", host, Integer.toString(millis), Integer.toString(lossPercent));
    }

    /** Undoes cut, mute and slow. */
    void heal(String host) {
        change("heal", host);
    }

    private void change(String command, String host, String... arguments) {
        List<String> words = new ArrayList<>(List.of(command, host));
        words.addAll(List.of(arguments));
        lab(words.toArray(String[]::new)).expectSuccess();
    }

    /** Changes a running host's address, as a new DHCP lease does. */
    void renumber(String host, String from, String to) {
        exec(
                        host,
                        Duration.ofSeconds(10),
                        "sh",
                        "-c",
                        "ip addr del %s/24 dev eth0 && ip addr add %s/24 dev eth0 && ip route replace default via %s.254"
                                .formatted(from, to, subnet))
                .expectSuccess();
    }

    String subnet() {
        return subnet;
    }

    /** Returns true if the service's main process exists. */
    boolean isRunning(String host, String service) {
        return exec(host, Duration.ofSeconds(10), "sh", "-c", "kill -0 $(cat /run/lab/" + service + ".pid)")
                        .exitCode()
                == 0;
    }

    String log(String host, String service) {
        try {
            return Files.readString(
                    Path.of(lab("log", host, service).expectSuccess().strip()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    Shell.Outcome exec(String host, Duration limit, String... command) {
        return exec(host, limit, List.of(command));
    }

    Shell.Outcome exec(String host, Duration limit, List<String> command) {
        List<String> arguments =
                new ArrayList<>(List.of(root.resolve("tests/lab/lab").toString(), "exec", host));
        arguments.addAll(command);
        return shell.run(limit, arguments);
    }

    private Shell.Outcome lab(String... arguments) {
        List<String> command =
                new ArrayList<>(List.of(root.resolve("tests/lab/lab").toString()));
        command.addAll(List.of(arguments));
        return shell.run(LIMIT, command);
    }
}
