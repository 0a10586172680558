package io.kvorum.e2e.ha;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ServerCluster;
import java.time.Duration;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * A pod that exits when it cannot read its own object, as a database's primary does. It uses the server on its own host, which stays
 * reachable in a partition, and sets no timeout, so only that server's response can stop it. Not thread-safe.
 */
final class FencedPod {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final Pattern FENCED = Pattern.compile("fenced between (\\S+) and (\\S+)");

    private final ServerCluster cluster;
    private final String host;
    private final String name;

    FencedPod(Lab lab, ServerCluster cluster, String host) {
        this.cluster = cluster;
        this.host = host;
        this.name = "fenced-" + host;
        cluster.apply(host, """
                apiVersion: rbac.authorization.k8s.io/v1
                kind: RoleBinding
                metadata: {name: %1$s}
                roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view}
                subjects: [{kind: ServiceAccount, name: %1$s}]
                ---
                apiVersion: v1
                kind: ServiceAccount
                metadata: {name: %1$s}
                ---
                apiVersion: v1
                kind: Pod
                metadata: {name: %1$s}
                spec:
                  nodeName: %2$s
                  serviceAccountName: %1$s
                  restartPolicy: Never
                  containers:
                  - name: primary
                    image: nginx
                    command: [sh, -c]
                    args:
                    - |
                      cd /var/run/secrets/kubernetes.io/serviceaccount
                      get() {
                        curl -s --fail-with-body --cacert ca.crt -H "Authorization: Bearer $(cat token)" -o /tmp/response \\
                          https://%3$s:6443/api/v1/namespaces/default/pods/%1$s
                      }
                      until get; do sleep 1; done
                      while read asked _ </proc/uptime; get; do served=$asked; echo serving; sleep 1; done
                      read now _ </proc/uptime
                      echo "fenced between $served and $now"
                      cat /tmp/response
                """.formatted(name, host, lab.address(host)));
    }

    void awaitServing() {
        Await.until("reads by " + name, LIMIT, () -> log().contains("serving"), this::log);
    }

    void assertServing() {
        assertThat(log().strip()).endsWith("serving");
    }

    /**
     * Waits until the pod has stopped. The administrator can still read its log on the host.
     *
     * @return the time since its last successful request began, which was before the partition
     */
    Duration awaitFenced() {
        Await.until("the end of " + name, LIMIT, () -> log().contains("kvorum.io/allow-stale-reads"), this::log);
        MatchResult uptimes = FENCED.matcher(log()).results().findFirst().orElseThrow();
        double seconds = Double.parseDouble(uptimes.group(2)) - Double.parseDouble(uptimes.group(1));
        return Duration.ofMillis(Math.round(1000 * seconds));
    }

    private String log() {
        return cluster.tryKubectl(host, "logs", name).out();
    }
}
