package io.kvorum.e2e.backup;

import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ScriptedCluster;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The commands and workloads of the backup tests, which run on one server of a lab. Not thread-safe. */
final class BackupSite extends ScriptedCluster {
    /** Writes one counter to a file in each of two volumes. At any one time, the first is equal to the second or one ahead. */
    static final String COUNTER =
            "[ -e /data/count ] && exec sleep 99999; i=0; while usleep 10000; do i=$((i+1)); echo $i >>/data/count; echo $i >>/log/count; done";

    BackupSite(Lab lab) {
        super(lab);
    }

    /** Starts a pod that prefers a node, with the claim NAME-DIRECTORY at each of the directories. */
    void startPod(String name, String node, String image, String script, String... directories) {
        List<String> mounts = new ArrayList<>();
        List<String> volumes = new ArrayList<>();
        var claims = new StringBuilder();
        for (String directory : directories) {
            mounts.add("{name: %1$s, mountPath: /%1$s}".formatted(directory));
            volumes.add("{name: %1$s, persistentVolumeClaim: {claimName: %2$s-%1$s}}".formatted(directory, name));
            claims.append("""
                    apiVersion: v1
                    kind: PersistentVolumeClaim
                    metadata: {name: %s-%s, annotations: {volume.kubernetes.io/selected-node: %s}}
                    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 20Gi}}}
                    ---
                    """.formatted(name, directory, node));
        }
        cluster.apply(
                server,
                claims + """
                apiVersion: v1
                kind: Pod
                metadata: {name: %s}
                spec:
                  terminationGracePeriodSeconds: 1
                  containers: [{name: main, image: "%s", imagePullPolicy: IfNotPresent, command: [sh, -c, %s], volumeMounts: %s}]
                  volumes: %s
                """.formatted(name, image, JsonMapper.shared().writeValueAsString(script), mounts, volumes));
        awaitOutput("kubectl exec " + name + " -- echo running", "running");
    }

    String directory(String claim) {
        return DATA + "/storage/pvc-*_default_" + claim;
    }

    static JsonNode volume(JsonNode result, String claim) {
        return result.findParents("claim").stream()
                .filter(each -> each.path("claim").asString().equals("default/" + claim))
                .findFirst()
                .orElseThrow();
    }

    /** Leaves hosts that have nothing of the cluster. */
    void destroy(List<String> hosts) {
        hosts.forEach(lab::powerOff);
        hosts.forEach(cluster::reinstall);
    }
}
