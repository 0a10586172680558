package io.kvorum.e2e.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.SystemdHosts;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;

/** Runs the manual's storage procedures: a shared file system, and a StatefulSet whose node is lost. Not thread-safe. */
final class StorageProcedures {
    private static final String CLAIM = """
        ---
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: {name: orders}
        spec: {storageClassName: share, accessModes: [ReadWriteMany], resources: {requests: {storage: 1Gi}}}
        """;

    private static final String SET = """
        apiVersion: apps/v1
        kind: StatefulSet
        metadata: {name: ledger}
        spec:
          serviceName: ledger
          selector: {matchLabels: {app: ledger}}
          template:
            metadata: {labels: {app: ledger}}
            spec:
              terminationGracePeriodSeconds: 1
              containers:
                - {name: main, image: nginx, imagePullPolicy: IfNotPresent, volumeMounts: [{name: data, mountPath: /data}]}
          volumeClaimTemplates:
            - metadata: {name: data}
              spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
        """;

    /** Runs a command of the manual on host h1, with placeholders replaced. */
    interface CommandRunner {
        void run(String command, String... replaced);
    }

    private final SystemdHosts machines;

    StorageProcedures(SystemdHosts machines) {
        this.machines = machines;
    }

    /** @param storage the StorageClass and its ConfigMap from the manual */
    void useShare(String storage) throws IOException {
        machines.awaitWhole("h1", 2, "h3");
        for (String host : List.of("h1", "h2", "h3")) {
            machines.root(host, "mkdir -p /mnt/share/volumes");
        }
        Files.writeString(machines.lab().path("h1", "/root").resolve("share.yaml"), storage + CLAIM);
        machines.kubectl("h1", "apply -f /root/share.yaml");
        machines.kubectl("h1", "wait --for=jsonpath={.status.phase}=Bound pvc/orders --timeout=60s");
        machines.kubectl("h1", "delete pvc orders");
    }

    /** With servers h1 and h2, loses the agent h3 while it has the StatefulSet's only pod and its data. */
    void loseNode(CommandRunner page) throws IOException {
        Files.writeString(machines.lab().path("h1", "/root").resolve("ledger.yaml"), SET);
        machines.kubectl("h1", "cordon h1 h2");
        machines.kubectl("h1", "apply -f /root/ledger.yaml");
        machines.kubectl("h1", "rollout status statefulset/ledger --timeout=100s");
        machines.kubectl("h1", "uncordon h1 h2");
        assertThat(node()).isEqualTo("h3");
        machines.root("h3", "systemctl stop k3s-agent");

        page.run("kubectl taint node NAME node.kubernetes.io/out-of-service=nodeshutdown:NoExecute", "NAME", "h3");
        Await.until(
                "a pod that names the node of its data",
                SystemdHosts.COMMAND,
                () -> machines.tryRoot("h1", "kubectl describe pod --selector=app=ledger")
                        .out()
                        .contains("is only on h3"));
        page.run("kubectl delete pvc CLAIM --wait=false", "CLAIM", "data-ledger-0");
        machines.kubectl("h1", "rollout status statefulset/ledger --timeout=100s");
        assertThat(node()).isNotEqualTo("h3");

        page.run("kubectl delete node NAME", "NAME", "h3");
        machines.kubectl("h1", "delete statefulset ledger");
        machines.kubectl("h1", "delete pvc data-ledger-0");
        Await.until(
                "both volumes are deleted",
                SystemdHosts.COMMAND,
                () -> machines.kubectl("h1", "get pv -o name").isEmpty());
    }

    private String node() {
        return machines.kubectl("h1", "get pod ledger-0 -o jsonpath={.spec.nodeName}");
    }
}
