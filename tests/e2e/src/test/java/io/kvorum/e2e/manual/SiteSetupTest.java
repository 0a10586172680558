package io.kvorum.e2e.manual;

import static io.kvorum.e2e.fixture.SystemdHosts.COMMAND;
import static io.kvorum.e2e.fixture.SystemdHosts.INSTALL;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.Shell;
import io.kvorum.e2e.fixture.SystemdHosts;
import io.kvorum.e2e.site.Receiver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Follows the guide "Setting up a site" on three hosts that boot systemd, with a signed release. */
@Tag("pages")
final class SiteSetupTest {
    static final String PAGE = "docs/operating/site-setup.md";
    static final String CREATE_KEY =
            "openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out ~/private.pem";
    static final String VERIFY_SCRIPT =
            "openssl dgst -sha256 -verify release-key.pem -signature install.sh.sig install.sh";

    @RegisterExtension
    private static final SystemdHosts hosts = new SystemdHosts("setup", "10.88.1", 3);

    private final Lab lab = hosts.lab();
    private final String virtualIp = lab.subnet() + ".100";
    private final DocumentedCommands page =
            DocumentedCommands.read(List.of(Lab.repository().resolve(PAGE)), "");
    private final ManualCommandRunner commands = new ManualCommandRunner(hosts, page);

    @Test
    void theSiteSavesBackupsSurvivesAPowerLossAndReportsIt(@TempDir Path home) throws IOException {
        signRelease(home);
        try (var receiver = new Receiver(lab)) {
            configure(receiver);
            install();
            runApplication();
            commands.run("h1", "k3s backup save");
            assertThat(commands.run("h1", "k3s backup verify")).contains("is intact");
            assertThat(commands.run("h1", "k3s notify test")).contains("heartbeat-url: delivered");
            commands.run("h1", "k3s status");
            failOver(receiver);
        }
        assertThat(page.unused()).isEmpty();
    }

    private static void signRelease(Path home) {
        String script = "cd \"$0\"; %s; \"$1\" ~/private.pem .; %s".formatted(CREATE_KEY, VERIFY_SCRIPT);
        new Shell()
                .with("HOME", home.toString())
                .run(
                        COMMAND,
                        List.of("sh", "-ec", script, hosts.releases().toString(), Lab.repository() + "/dist/sign"))
                .expectSuccess();
    }

    private void configure(Receiver receiver) throws IOException {
        String configuration = commands.file("site-name:")
                .replace("TOKEN", commands.run("h1", "openssl rand -hex 24").strip())
                .replace("VIRTUAL_IP", virtualIp)
                .replace("NOTIFY_URL", receiver.url())
                .replace("HEARTBEAT_URL", receiver.url());
        for (String host : List.of("h1", "h2", "h3")) {
            hosts.provideUnpacked(host);
            commands.run(host, "install -D -m 600 /dev/null /etc/rancher/k3s/config.yaml");
            Files.writeString(lab.path(host, "/etc/rancher/k3s/config.yaml"), configuration);
        }
        hosts.root("h1", "mkdir /mnt/usb; echo 'usb /mnt/usb tmpfs nofail' >>/etc/fstab; mount /mnt/usb");
    }

    private void install() {
        for (String host : List.of("h2", "h1", "h3")) {
            assertThat(commands.run(host, "curl -sfL http://ADDRESS/install.sh | sh -s - server"))
                    .contains("verified the signature");
        }
        Await.until(
                "three nodes",
                INSTALL,
                () -> hosts.tryRoot("h1", "kubectl get nodes -o name")
                                .out()
                                .lines()
                                .count()
                        == 3,
                () -> hosts.journal("h1"));
    }

    private void runApplication() throws IOException {
        Files.writeString(lab.path("h1", "/root").resolve("shop.yaml"), commands.file("apiVersion: apps/v1"));
        commands.run("h1", "kubectl wait node --all --for=condition=Ready --timeout=5m");
        commands.run("h1", "kubectl apply -f shop.yaml", "shop.yaml", "/root/shop.yaml");
        commands.run("h1", "kubectl expose deployment shop --type=LoadBalancer --port=8080 --target-port=80");
        commands.run("h1", "kubectl rollout status deployment shop");
        assertThat(hosts.kubectl("h1", "get pods --no-headers -o custom-columns=:spec.nodeName")
                        .lines())
                .hasSize(2)
                .doesNotHaveDuplicates();
        awaitApplication();
    }

    private void awaitApplication() {
        String request = commands.text("curl -f --max-time 2 http://VIRTUAL_IP:8080/", "VIRTUAL_IP", virtualIp);
        Await.until(
                "the application",
                COMMAND,
                () -> hosts.tryRoot("h2", request).out().contains("Welcome to nginx!"));
    }

    private void failOver(Receiver receiver) {
        lab.cut("h1");
        lab.powerOff("h1");
        awaitApplication();
        Await.until(
                "a notification of the unreachable server",
                Duration.ofMinutes(2),
                () -> receiver.notifications().stream()
                        .anyMatch(each -> each.event().equals("problem")
                                && each.problems().toString().contains("ServerUnreachable")));

        lab.powerOn("h1");
        Await.until(
                "a notification of the recovery",
                INSTALL,
                () -> receiver.notifications().stream()
                        .anyMatch(each -> each.event().equals("recovery")
                                && each.problems().isEmpty()),
                () -> hosts.tryRoot("h2", "k3s status").out());
    }
}
