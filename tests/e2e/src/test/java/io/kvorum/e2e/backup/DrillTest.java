package io.kvorum.e2e.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Lab;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Restores the site h1 on the spare host h2. A counter on h1 stands for the payment service, the name server and the file server. */
class DrillTest {
    private static final String USB = "/var/lib/usb";
    private static final String RESTORE = "k3s backup restore --backup-target " + USB + " --token example";
    private static final String PACKETS = "nft list table ip outside | grep -o 'packets [0-9]*'";

    @RegisterExtension
    private final Lab lab = new Lab("bkdril", "10.94.76", 2);

    private final BackupSite site = new BackupSite(lab);

    @TempDir
    Path images;

    @Test
    void theApplicationsOfADrillReachNoOtherHostUntilARealRestoreRestartsThem() {
        String outside = lab.address("h1");
        saveSite(outside);
        site.run(
                "nft 'table ip outside { chain in { type filter hook input priority 0; ip saddr != { 127.0.0.0/8, %s, 10.42.0.0/24 } th dport { 53, 111, 2049, 8000 } counter; }; }'"
                        .formatted(outside));
        site.server = "h2";
        site.run("echo nameserver %s >/etc/resolv.conf".formatted(outside));
        mountDisk();
        site.run(RESTORE + " --drill");
        start();

        for (String name : List.of("pod-network", "host-network")) {
            site.awaitOutput(
                    "kubectl exec deployment/%s -- grep -c . /tmp/rounds | grep -v '^[01]$' | sed s/.*/ran/"
                            .formatted(name),
                    "ran");
        }
        site.awaitOutput("kubectl get events", "a restore drill does not mount volume \"share\"");
        assertThat(site.on("h1", PACKETS)).isEqualTo("packets 0");
        String pod =
                site.run("kubectl get pods -l app=pod-network --field-selector spec.nodeName=h2 -o jsonpath={..podIP}");
        assertThat(site.run("kubectl exec deployment/host-network -- wget -qO- http://%s:8080/rounds".formatted(pod)))
                .contains("done");

        site.cluster.stop("h1");
        site.cluster.stop("h2");
        String drillContainers = "pgrep -fx 'httpd -p 8080 -h /tmp'";
        List<String> before = site.run(drillContainers).lines().toList();
        site.run(RESTORE);
        start();
        site.await("h1", PACKETS + " | grep -v 'packets 0'");
        assertThat(site.attempt("h2", drillContainers).out().lines()).doesNotContainAnyElementsOf(before);
    }

    private void saveSite(String outside) {
        mountDisk();
        site.configure("h1", "token: example\nbackup-target: [%s]\nbackup-disable-schedule: true".formatted(USB));
        start();
        String container = """
                name: main, image: "busybox:1",
                        livenessProbe: {httpGet: {host: %1$s, port: 8000}, periodSeconds: 1, failureThreshold: 9999},
                        command: [sh, -c, "httpd -p 8080 -h /tmp; while sleep 1; do wget -T1 -qO- http://%1$s:8000/pay; timeout 1 nslookup bank$$RANDOM.example; echo done >>/tmp/rounds; done"]""".formatted(outside);
        site.cluster.apply(
                "h1",
                deployment("pod-network", "", container)
                        + deployment("host-network", "hostNetwork: true", container)
                        + deployment(
                                "nfs",
                                "volumes: [{name: share, nfs: {server: %s, path: /share}}]".formatted(outside),
                                container));
        site.run("k3s backup save; umount " + USB);
    }

    private static String deployment(String name, String field, String container) {
        return """
                ---
                apiVersion: apps/v1
                kind: Deployment
                metadata: {name: %1$s}
                spec:
                  selector: {matchLabels: {app: %1$s}}
                  template:
                    metadata: {labels: {app: %1$s}}
                    spec:
                      terminationGracePeriodSeconds: 1
                      nodeSelector: {kubernetes.io/hostname: h2}
                      %2$s
                      containers: [{%3$s}]
                """.formatted(name, field, container);
    }

    private void mountDisk() {
        site.run("[ -e %1$s ] || mkfs.ext4 -q -m0 %1$s 100M; mkdir -p %2$s; mount -o loop %1$s %2$s"
                .formatted(images.resolve("usb.img"), USB));
    }

    private void start() {
        site.cluster.start(site.server, List.of());
        site.cluster.awaitReady(site.server);
    }
}
