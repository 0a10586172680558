package io.kvorum.e2e.backup;

import java.util.Locale;

/** The applications of {@link BackupSequenceTest}, each with one claim at /data. */
enum Application {
    /** Applied with kubectl. It runs on the agent if there is one. */
    TILL("deployment", "till"),
    /** A file in server/manifests. */
    STOCK("deployment", "stock"),
    /** A HelmChart that generates a key, without which its data is useless. */
    DB("statefulset", "data-db-0");

    private static final String POD = """
              selector: {matchLabels: {app: %1$s}}
              template:
                metadata: {labels: {app: %1$s}}
                spec:
                  terminationGracePeriodSeconds: 1
                  nodeSelector: {%2$s}
                  containers:
                    - {name: main, image: "busybox:1", command: [sleep, 9d], volumeMounts: [{name: data, mountPath: /data}]}
            """;
    private static final String ON_SERVER = "node-role.kubernetes.io/control-plane: \"true\"";

    private final String kind;
    final String claim;

    Application(String kind, String claim) {
        this.kind = kind;
        this.claim = claim;
    }

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    String exec(String script) {
        return "kubectl exec %s/%s -- sh -c '%s'".formatted(kind, label(), script);
    }

    /** Returns a ConfigMap with the mark, the Deployment and the claim. */
    String manifest(String mark, String agent) {
        return """
                apiVersion: v1
                kind: ConfigMap
                metadata: {name: %1$s}
                data: {mark: %2$s}
                ---
                apiVersion: apps/v1
                kind: Deployment
                metadata: {name: %1$s}
                spec:
                %3$s      volumes: [{name: data, persistentVolumeClaim: {claimName: %1$s}}]
                ---
                apiVersion: v1
                kind: PersistentVolumeClaim
                metadata: {name: %1$s}
                spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
                """.formatted(
                        label(),
                        mark,
                        POD.formatted(label(), agent.isEmpty() ? ON_SERVER : "kubernetes.io/hostname: " + agent));
    }

    /** Returns a script that applies the HelmChart. Kubernetes rejects a change of the size. */
    static String helmScript(String size) {
        return """
                cd "$(mktemp -d)"; mkdir -p db/templates
                printf 'apiVersion: v2\\nname: db\\nversion: 1.0.0\\n' >db/Chart.yaml
                cat >db/templates/all.yaml <<'END'
                apiVersion: v1
                kind: Secret
                metadata: {name: db}
                data:
                  key: {{ dig "data" "key" (randAlphaNum 12 | b64enc) (lookup "v1" "Secret" .Release.Namespace "db") }}
                ---
                apiVersion: apps/v1
                kind: StatefulSet
                metadata: {name: db}
                spec:
                %s  volumeClaimTemplates:
                    - metadata: {name: data}
                      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: %s}}}
                END
                kubectl apply -f - <<END
                apiVersion: helm.cattle.io/v1
                kind: HelmChart
                metadata: {name: db, namespace: kube-system}
                spec: {targetNamespace: default, chartContent: "$(tar -cz db | base64 -w0)"}
                END
                rm -r "$PWD"
                """.formatted(POD.formatted("db", ON_SERVER), size);
    }
}
