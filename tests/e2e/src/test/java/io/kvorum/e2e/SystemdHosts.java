package io.kvorum.e2e;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A JUnit extension, for a static field, with fresh lab hosts that boot systemd and have a user with sudo. The first host serves the
 * release over HTTP.
 */
final class SystemdHosts implements BeforeAllCallback, AfterEachCallback, AfterAllCallback {
    /** Time to download, unpack and start the binary on a busy host. */
    static final Duration INSTALL = Duration.ofMinutes(5);

    static final Duration COMMAND = Duration.ofMinutes(2);

    /** The version that the newer build is offered as. */
    static final String NEWER = "next";

    private static final int RELEASES_PORT = 8000;

    private final String suite;
    private final int hosts;
    private final Lab lab;
    private Path releases;

    /** @param suite and subnet are the suite's own, so that several can run at a time */
    SystemdHosts(String suite, String subnet, int hosts) {
        this.suite = suite;
        this.hosts = hosts;
        this.lab = new Lab(suite, subnet, hosts);
    }

    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        releases = ReleaseDirectory.servedAt("http://%s:%d".formatted(lab.address("h1"), RELEASES_PORT), suite);
        lab.bootFrom(
                rootFilesystem(), List.of(releases, Distribution.FOLDER, Path.of(System.getProperty("java.home"))));
        lab.beforeAll(context);
        prepare();
    }

    @Override
    public void afterEach(ExtensionContext context) {
        lab.afterEach(context);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        lab.afterAll(context);
    }

    /** The first caller creates it; the others wait. */
    private static synchronized Path rootFilesystem() {
        Path script = Lab.repository().resolve("tests/lab/rootfs");
        return Path.of(new Shell()
                .run(Duration.ofMinutes(10), List.of(script.toString()))
                .expectSuccess()
                .strip());
    }

    Path releases() {
        return releases;
    }

    private void prepare() throws IOException {
        lab.spawn(
                "h1",
                "releases",
                List.of(
                        "busybox",
                        "httpd",
                        "-f",
                        "-p",
                        lab.address("h1") + ":" + RELEASES_PORT,
                        "-h",
                        releases.toString()));
        for (int host = 1; host <= hosts; host++) {
            // there is no network to fetch packages from; what runbooks install is there
            root("h" + host, """
                useradd -m -s /bin/bash admin
                echo 'admin ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/admin
                rm -rf /etc/apt/sources.list /etc/apt/sources.list.d/*
                touch /etc/apt/sources.list
                """);
        }
        String ask = "curl -sf " + script();
        String options = System.getenv("KVORUM_JVM_OPTIONS");
        if (options != null && !options.isEmpty()) {
            for (int host = 1; host <= hosts; host++) {
                root("h" + host, "systemctl set-environment 'KVORUM_JVM_OPTIONS=%s'".formatted(options));
            }
        }
        Await.until(
                "the releases are served",
                COMMAND,
                () -> lab.exec("h" + hosts, COMMAND, "sh", "-c", ask).exitCode() == 0,
                () -> lab.log("h1", "releases"));
    }

    /** URL of the install script. */
    String script() {
        return "http://%s:%d/install.sh".formatted(lab.address("h1"), RELEASES_PORT);
    }

    /**
     * Saves each host the unpacking: links the unpacked files, or copies them across file systems. Without this call, a host unpacks as
     * in a real installation.
     */
    void provideUnpacked(String... hosts) throws IOException {
        Path unpacked = ReleaseDirectory.unpacked();
        String script = "cp -al \"$1\" \"$2\" 2>/dev/null || cp -a \"$1\" \"$2\"";
        for (String host : hosts) {
            Path folder = Files.createDirectories(lab.disk(host).resolve("data/rancher/k3s"));
            new Shell()
                    .run(COMMAND, List.of("sh", "-c", script, "unpacked", unpacked.toString(), folder.toString()))
                    .expectSuccess();
        }
    }

    /** Serves the same binary as a newer version, which unpacks into another directory. */
    void offerNewerBuild() {
        String script = """
            cd "$0/download"
            rm -rf next; mkdir next
            program=stable/k3s
            { sed '1,/^exit 1$/s/^hash=.*/hash=next/' "$program"; printf '' | gzip; } >next/k3s
            cd next && sha256sum k3s >sha256sum-amd64.txt
            """;
        new Shell()
                .with("LC_ALL", "C")
                .run(COMMAND, List.of("bash", "-ec", script, releases.toString()))
                .expectSuccess();
    }

    Lab lab() {
        return lab;
    }

    String address(String host) {
        return lab.address(host);
    }

    /** Runs a script as root and returns its output. The script must succeed. */
    String root(String host, String script) {
        return tryRoot(host, script).expectSuccess();
    }

    Shell.Outcome tryRoot(String host, String script) {
        return tryRoot(host, COMMAND, script);
    }

    Shell.Outcome tryRoot(String host, Duration limit, String script) {
        return lab.exec(host, limit, "bash", "-ec", script);
    }

    /** Runs a script as root, and retries once after a leader change, which happens on an overloaded host. */
    String patiently(String host, String script) {
        return Await.leader(INSTALL, () -> tryRoot(host, INSTALL, script), () -> journal(host))
                .expectSuccess();
    }

    /** Runs a script as a user with sudo rights. */
    Shell.Outcome asAdmin(String host, Duration limit, String script) {
        return lab.exec(
                host,
                limit,
                "runuser",
                "-u",
                "admin",
                "--",
                "env",
                "-i",
                "HOME=/home/admin",
                "USER=admin",
                "PATH=/usr/local/bin:/usr/bin:/bin",
                "bash",
                "-e",
                "-o",
                "pipefail",
                "-c",
                "cd; " + script);
    }

    String kubectl(String host, String arguments) {
        return patiently(host, "kubectl --request-timeout=20s " + arguments);
    }

    /** Waits until the node is Ready, and so many members of the store are healthy, as a server sees it. */
    void awaitWhole(String by, int members, String... nodes) {
        for (String node : nodes) {
            Await.until(
                    node + " is Ready",
                    INSTALL,
                    () -> tryRoot(by, "kubectl --request-timeout=20s get node " + node)
                            .out()
                            .contains(" Ready "),
                    () -> journal(node));
        }
        Await.until(
                members + " members are healthy",
                INSTALL,
                () -> {
                    Shell.Outcome health = tryRoot(by, "etcdctl endpoint health --cluster");
                    return health.exitCode() == 0
                            && (health.out() + health.err())
                                            .lines()
                                            .filter(line -> line.contains("is healthy"))
                                            .count()
                                    == members;
                },
                () -> root(by, "etcdctl member list; etcdctl endpoint health --cluster || true") + journal(by));
    }

    List<String> members(String host) {
        return root(host, "etcdctl member list").lines().toList();
    }

    String journal(String host) {
        return lab.exec(host, COMMAND, "sh", "-c", "journalctl --no-pager -n 40 -u 'k3s*'")
                .out();
    }

    /** The environment that the service's process has, a variable a line. */
    String environment(String host, String service) {
        return root(host, "tr '\\0' '\\n' </proc/$(systemctl show -p MainPID --value %s)/environ".formatted(service));
    }

    /** Runs them side by side and waits for all; fails as the first that failed does. */
    static void atOnce(Runnable... acts) {
        List<CompletableFuture<Void>> running = new ArrayList<>();
        for (Runnable act : acts) {
            running.add(CompletableFuture.runAsync(
                    act, task -> Thread.ofVirtual().name("machines-", 0).start(task)));
        }
        try {
            CompletableFuture.allOf(running.toArray(CompletableFuture[]::new)).join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e;
        }
    }

    void copy(String from, String to, String file) {
        try {
            Path there = lab().path(to, "/").resolve(file.substring(1));
            Files.createDirectories(there.getParent());
            Files.copy(lab().path(from, "/").resolve(file.substring(1)), there, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void awaitReady(String by, String kubectl, String node) {
        Await.until(
                node + " is Ready",
                INSTALL,
                () -> tryRoot(by, kubectl).out().lines().anyMatch(line -> line.matches(node + " +Ready .*")),
                () -> lab().log(node, "typed"));
    }

    String commandLine(String host) {
        return root(host, "tr '\\0' ' ' </proc/$(systemctl show -p MainPID --value k3s)/cmdline");
    }

    /** Starts a command that runs until it is killed. */
    void leaveRunning(String host, String command) {
        lab().spawn(host, "typed", List.of("bash", "-c", "cd %s; exec %s".formatted(Lab.repository(), command)));
    }
}
