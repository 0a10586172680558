package io.kvorum.e2e.forecast;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** The node labels, disks and workloads that a seed selects for three hosts with at least two cores. Immutable. */
final class RandomSite {
    static final List<String> HOSTS = List.of("h1", "h2", "h3");

    private static final int WORKLOADS = 7;
    private static final String HOST_NAME = "kubernetes.io/hostname";

    final long seed;
    /** The host that loses power. */
    final String victim;
    /** A host that is cordoned after the pods have started; empty for none. */
    final String cordoned;

    final Map<String, Map<String, String>> labels = new TreeMap<>();
    /** The free space of each full disk. With 12%, a node takes no copies of images, and with 3% it has disk pressure. */
    final Map<String, Integer> freePercent = new TreeMap<>();

    final List<String> workloads = new ArrayList<>();
    final List<String> manifests = new ArrayList<>();

    private final SplittableRandom random;

    /** @param millicores the allocatable CPU of a node */
    RandomSite(long seed, List<String> images, long millicores) {
        this.seed = seed;
        this.random = new SplittableRandom(seed);
        this.victim = oneOf(HOSTS);
        this.cordoned = chance(12) ? oneOf(HOSTS) : "";
        for (String host : HOSTS) {
            labels.put(host, Map.of("group", chance(65) ? "a" : "b", "zone", oneOf(List.of("east", "west"))));
            if (chance(20)) {
                freePercent.put(host, chance(20) ? 3 : 12);
            }
        }
        for (int i = 0; i < WORKLOADS; i++) {
            workloads.add("s%d-w%d".formatted(seed, i));
            add(workloads.getLast(), oneOf(images), millicores * oneOf(List.of(0, 0, 5, 15, 25, 40, 55)) / 100);
        }
    }

    private void add(String name, String image, long millicores) {
        List<String> container = new ArrayList<>(List.of("name: main", "image: '" + image + "'"));
        container.add("resources: {requests: {cpu: %dm}}".formatted(millicores));
        container.add("imagePullPolicy: " + (chance(30) ? "Always" : "IfNotPresent"));
        if (chance(10)) {
            container.add("ports: [{containerPort: 80, hostPort: 8080}]");
        }
        List<String> spec = new ArrayList<>(constraints(name));
        if (chance(30)) {
            container.add("volumeMounts: [{name: data, mountPath: /data, readOnly: %s}]".formatted(chance(30)));
            spec.add("volumes: [{name: data, %s}]".formatted(volume(name)));
        }
        spec.add("terminationGracePeriodSeconds: 1");
        spec.add("containers: [{%s}]".formatted(String.join(", ", container)));
        String kind = chance(80) ? "Deployment" : oneOf(List.of("StatefulSet", "StatefulSet", "DaemonSet"));
        manifests.add("""
                apiVersion: apps/v1
                kind: %s
                metadata: {name: %2$s}
                spec: {%3$s selector: {matchLabels: {app: %2$s}}, template: {metadata: {labels: {app: %2$s}}, spec: {%4$s}}}
                """.formatted(
                        kind,
                        name,
                        kind.equals("DaemonSet") ? "" : "replicas: %d,".formatted(chance(25) ? 2 : 1),
                        String.join(", ", spec)));
    }

    private List<String> constraints(String name) {
        List<String> spec = new ArrayList<>();
        if (chance(25)) {
            spec.add("nodeSelector: {group: %s}".formatted(chance(75) ? "a" : "b"));
        }
        if (chance(35)) {
            spec.add("affinity: {%s: {requiredDuringSchedulingIgnoredDuringExecution: [{%s}]}}"
                    .formatted(chance(65) ? "podAntiAffinity" : "podAffinity", term(oneOf(workloads))));
        }
        if (chance(15)) {
            spec.add("topologySpreadConstraints: [{maxSkew: 1, whenUnsatisfiable: DoNotSchedule, %s}]"
                    .formatted(term(chance(50) ? name : oneOf(workloads))));
        }
        if (chance(12)) {
            spec.add("priorityClassName: important");
        }
        if (chance(6)) {
            spec.add(
                    "tolerations: [{key: node.kubernetes.io/unreachable, operator: Exists, tolerationSeconds: 600, effect: NoExecute}]");
        }
        return spec;
    }

    private String term(String app) {
        return "topologyKey: %s, labelSelector: {matchLabels: {app: %s}}"
                .formatted(chance(70) ? HOST_NAME : "zone", app);
    }

    private String volume(String name) {
        if (chance(60)) {
            return chance(50) ? "emptyDir: {}" : "hostPath: {path: /var/lib/rancher/data, type: DirectoryOrCreate}";
        }
        manifests.add("""
                apiVersion: v1
                kind: PersistentVolumeClaim
                metadata: {name: %s}
                spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
                """.formatted(name));
        return "persistentVolumeClaim: {claimName: %s}".formatted(name);
    }

    private boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }

    private <T> T oneOf(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}
