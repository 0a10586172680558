package io.kvorum.e2e.site;

import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ScriptedCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A site of two servers and a witness, with the settings of K3s's hardening guide and frequent backups. */
record HardenedSite(Lab lab, Site site) {
    private static final List<String> FILES = List.of("admission.yaml", "audit.yaml", "policies.yaml", "config.yaml");

    /** Omits protect-kernel-defaults, because lab hosts share the local host's kernel. */
    private static final String CONFIGURE = """
            cd /var/lib/rancher/k3s/server
            mkdir -p /etc/rancher/k3s/config.yaml.d manifests logs
            mv policies.yaml manifests
            cat >manifests/application.yaml <<END
            apiVersion: networking.k8s.io/v1
            kind: NetworkPolicy
            metadata: {name: application, namespace: default}
            spec: {podSelector: {}, ingress: [{ports: [{port: 80}, {port: 5514, protocol: UDP}]}]}
            END
            { grep -v protect-kernel-defaults config.yaml; cat <<END; } >/etc/rancher/k3s/config.yaml.d/hardening.yaml
            backup-target: [peers]
            backup-schedule-cron: '*/5 * * * *'
            END
            rm config.yaml
            sync -f .
            """;

    void start() {
        List.of("h1", "h2").forEach(this::configure);
        site.startWithWitness();
        admitApplication();
    }

    void configure(String host) {
        Path resources = Lab.repository().resolve("tests/e2e/src/test/resources/hardening");
        try {
            Path server = Files.createDirectories(lab.path(host, "/var/lib/rancher/k3s/server"));
            for (String name : FILES) {
                Files.copy(resources.resolve(name), server.resolve(name));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        site.run(host, CONFIGURE);
    }

    /** The application's nginx runs as root. */
    void admitApplication() {
        site.retry("label", "namespace", "default", "--overwrite", "pod-security.kubernetes.io/enforce=baseline");
    }

    /** Retries, because a scheduled backup may be running. */
    void checkBackups() {
        for (String action : List.of("save", "verify")) {
            new ScriptedCluster(lab).await("h1", "k3s backup " + action);
        }
    }
}
