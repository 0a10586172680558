package io.kvorum.e2e.unattended;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.Shell;
import io.kvorum.e2e.fixture.SystemdHosts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Hosts from one image, with the same name and configuration. Not thread-safe. */
public final class UnattendedSite {
    public static final String TOKEN = "6f1c0b7a94d25e38c7a1f04b9d62e85307ac1f4e9b82d635";
    public static final Duration LIMIT = Duration.ofMinutes(12);
    static final Duration REPLACE_AFTER = Duration.ofSeconds(45);

    final SystemdHosts hosts;
    final Lab lab;
    final String virtualIp;

    /** The hosts that are servers of the site. */
    final List<String> servers = new ArrayList<>(List.of("h1", "h2", "h3"));

    public UnattendedSite(SystemdHosts hosts) {
        this.hosts = hosts;
        this.lab = hosts.lab();
        this.virtualIp = lab.subnet() + ".100";
    }

    /** Installs the host as a depot does, without starting the server. */
    public void install(String host, ReleaseServer releases) {
        hosts.root(host, """
            mkdir -p /etc/rancher/k3s
            cat >/etc/rancher/k3s/config.yaml <<END
            token: %s
            virtual-ip: %s
            bootstrap-expect: 3
            replace-server-after: %ds
            upgrade-health-period: 15s
            END
            """.formatted(TOKEN, virtualIp, REPLACE_AFTER.toSeconds()));
        installWithoutConfiguration(host, releases);
    }

    public void installWithoutConfiguration(String host, ReleaseServer releases) {
        Distribution.provideImages(lab, host);
        try {
            hosts.provideUnpacked(host);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        hosts.root(host, """
            echo shop >/etc/hostname
            printf 'KVORUM_ROLLBACK_SECONDS=150\\nKVORUM_JVM_OPTIONS=%s\\n' >/etc/default/k3s
            GITHUB_URL=%s INSTALL_K3S_SKIP_START=true sh %s/install.sh server
            """.formatted(
                        System.getenv().getOrDefault("KVORUM_JVM_OPTIONS", ""), releases.url(), hosts.releases()));
    }

    public void uninstall(String host) {
        attempt(host, "systemctl stop k3s; k3s-uninstall.sh; rm -rf /etc/rancher /var/lib/rancher/*")
                .expectSuccess();
    }

    String run(String command) {
        return attempt(servers.getFirst(), command).expectSuccess();
    }

    Shell.Outcome attempt(String host, String command) {
        return hosts.tryRoot(host, LIMIT, command);
    }

    /** Waits until the output of a command, which may fail, contains the text. */
    public void await(String host, String command, String text) {
        Await.until(
                "\"%s\" from %s on %s".formatted(text, command, host),
                LIMIT,
                () -> attempt(host, command).out().contains(text),
                () -> attempt(host, command) + hosts.journal(host));
    }

    void awaitHealthy() {
        servers.forEach(host -> await(
                host,
                "k3s status -o json | tr -d ' \\n' | grep '\"health\":\"healthy\".*\"reachableVoters\":3,'",
                "\"voters\":3"));
    }

    /** Returns the hash of each server's installed binary, and that of its running release. */
    public Set<String> releases() {
        return servers.stream().flatMap(host -> hosts.root(host, """
            sed -n '/^hash=/{s///p;q;}' /usr/local/bin/k3s
            tr '\\0' '\\n' </proc/$(systemctl show -p MainPID --value k3s)/environ | sed -n 's|^KVORUM_HOME=.*/||p'
            """).lines()).collect(Collectors.toSet());
    }

    String nodeOf(String host) {
        return "shop-" + hosts.root(host, "cat /etc/rancher/node/id").strip();
    }

    /** Runs an application with two pods behind the virtual IP. */
    void deploy() {
        run("""
            kubectl create deployment shop --image=nginx --replicas=2
            kubectl expose deployment shop --type=LoadBalancer --port=8080 --target-port=80
            kubectl rollout status deployment shop
            """);
        await(servers.getFirst(), "curl -s -m 2 http://%s:8080".formatted(virtualIp), "nginx");
    }

    /** Sends five requests a second to the application during the action, and returns their failures. */
    List<String> failuresDuring(Runnable action) {
        return failuresDuring("/", action);
    }

    List<String> failuresDuring(String path, Runnable action) {
        List<String> failures = new CopyOnWriteArrayList<>();
        try (ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor()) {
            var _ = timer.scheduleWithFixedDelay(
                    () -> request(path).ifPresent(failures::add), 0, 200, TimeUnit.MILLISECONDS);
            action.run();
        }
        return failures;
    }

    private Optional<String> request(String path) {
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(virtualIp, 8080), 5000);
            socket.setSoTimeout(5000);
            socket.getOutputStream()
                    .write("GET %s HTTP/1.0\r\n\r\n".formatted(path).getBytes(StandardCharsets.US_ASCII));
            return Optional.of(new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII))
                    .filter(response -> !response.contains("200 OK"));
        } catch (IOException e) {
            return Optional.of(InstantSource.system().instant() + " " + e);
        }
    }
}
