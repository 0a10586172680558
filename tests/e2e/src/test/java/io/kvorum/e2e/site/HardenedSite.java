package io.kvorum.e2e.site;

import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ScriptedCluster;
import java.util.List;

/** A site of two servers and a witness, with the settings of K3s's hardening guide and frequent backups. */
record HardenedSite(Lab lab, Site site) {
    /** Omits protect-kernel-defaults, because lab hosts share the local host's kernel. */
    private static final String CONFIGURE = """
            cd '%s/tests/e2e/src/test/resources/hardening'
            server=/var/lib/rancher/k3s/server
            mkdir -p /etc/rancher/k3s $server/manifests $server/logs
            cp admission.yaml audit.yaml $server
            cp policies.yaml $server/manifests
            cat >$server/manifests/application.yaml <<END
            apiVersion: networking.k8s.io/v1
            kind: NetworkPolicy
            metadata: {name: application, namespace: default}
            spec: {podSelector: {}, ingress: [{ports: [{port: 80}]}]}
            END
            grep -v protect-kernel-defaults config.yaml >/etc/rancher/k3s/config.yaml
            cat >>/etc/rancher/k3s/config.yaml <<END
            backup-target: [peers]
            backup-schedule-cron: '*/5 * * * *'
            END
            sync -f /etc/rancher
            """.formatted(Lab.repository());

    void start() {
        List.of("h1", "h2").forEach(host -> site.run(host, CONFIGURE));
        site.startWithWitness();
        // The application's nginx runs as root.
        site.retry("label", "namespace", "default", "--overwrite", "pod-security.kubernetes.io/enforce=baseline");
    }

    /** Retries, because a scheduled backup may be running. */
    void checkBackups() {
        for (String action : List.of("save", "verify")) {
            new ScriptedCluster(lab).await("h1", "k3s backup " + action);
        }
    }
}
