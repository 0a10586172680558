package io.kvorum.e2e.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ScriptedCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The parts of replicated volumes that need no guest: a host without the module, the servers' side of a failover, and a claim that is deleted in use. */
class WithoutDrbdTest {
    @RegisterExtension
    final Lab lab = new Lab("nodrbd", "10.89.155", 1);

    private final ScriptedCluster site = new ScriptedCluster(lab);

    @Test
    void aClaimNamesTheMissingPackageAndTheArbiterServesOnlyTheNodeWithTheCopy() {
        assumeFalse(
                site.attempt("h1", "test -e /proc/drbd || modprobe -nq drbd").exitCode() == 0, "the kernel has DRBD");
        site.start("h1", "server", "--disable", "traefik,metrics-server");
        site.await("h1", "kubectl get storageclass replicated; kubectl wait --for condition=Ready node/h1");
        assertThat(site.run("kubectl get node h1 -o yaml; ls /run " + ScriptedCluster.DATA))
                .doesNotContain("replicated", "kvorum-volumes");

        site.run("echo '%s' | kubectl create -f -".formatted(GuestSite.claim("data", "replicated", "1Gi")));

        site.awaitOutput(
                "kubectl describe pvc data", "h1: the kernel module drbd is missing; install linux-image-generic");
        site.await("h1", "kubectl get serviceaccount default");
        site.run("""
                kubectl create -f - <<END
                ---
                {apiVersion: v1, kind: Pod, metadata: {name: user}, spec: {nodeName: h1, containers: [{name: main, image: 'busybox:1'}],
                  volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]}}
                END
                kubectl delete pvc data --wait=false
                """);
        site.run("kubectl create -f "
                + Lab.repository().resolve("tests/e2e/src/test/resources/volumes/lost-owner.yaml"));
        assertThat(request("a", 1, "EXCLUDE")).contains("\"accepted\":false", "\"volume\":null");
        assertThat(request("b", 1, "TAKE_OVER")).contains("\"accepted\":true");
        assertThat(request("b", 1, "CONFIRM")).contains("\"accepted\":false");
        assertThat(site.run("k3s volume list")).contains("h1 (unknown), gone (stale, unknown)");

        site.run("""
                kubectl get pv lost -o yaml >/run/pv
                kubectl delete pv lost
                kubectl create -f /run/pv
                """);
        assertThat(request("b", 2, "CONFIRM")).contains("\"accepted\":false");
        assertThat(site.failure("k3s volume promote lost --node h1"))
                .contains("since the restored snapshot", "--accept-data-loss");
        site.awaitOutput("k3s status || true", "The claim default/data was deleted, but pod user still uses it");
    }

    private String request(String copy, long epoch, String transition) {
        return site.run("""
                cd %s; curl -sf --cacert server/tls/server-ca.crt --cert agent/client-kubelet.crt --key agent/client-kubelet.key \
                -d '{"volume": "lost", "copy": "%s", "epoch": %d, "transition": "%s"}' https://127.0.0.1:6443/v1-k3s/volume-copies
                """.formatted(ScriptedCluster.DATA, copy.repeat(16), epoch, transition));
    }
}
