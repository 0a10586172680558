package io.kvorum.e2e.isolation;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ScriptedCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The servers h1 and h2 and the witness h3, with backups, a bystander on h1, and one further node name. Not thread-safe. */
final class HolderSite extends ScriptedCluster {
    static final String NAME = "office";
    static final String AGENT_TOKEN = "for-agents";
    static final String BYSTANDER_MARKER = "marker-bystander";
    private static final String TARGET = "/var/lib/usb";

    /** Stands for Traefik, which runs on every server and reads all Secrets. */
    private static final String READER = """
            apiVersion: apps/v1
            kind: DaemonSet
            metadata: {name: reader}
            spec:
              selector: {matchLabels: {app: reader}}
              template:
                metadata: {labels: {app: reader}}
                spec:
                  serviceAccountName: reader
                  terminationGracePeriodSeconds: 0
                  nodeSelector: {node-role.kubernetes.io/control-plane: 'true'}
                  containers: [{name: main, image: 'busybox:1', imagePullPolicy: IfNotPresent, command: [sleep, '99999']}]
            """;

    HolderSite(Lab lab) {
        super(lab);
    }

    void start() {
        cluster.addFlag("--agent-token=" + AGENT_TOKEN);
        mountDisk("h1", TARGET, 300);
        configure("h1", "token: for-servers\nbackup-target: [%s]\nbackup-disable-schedule: true".formatted(TARGET));
        cluster.form(List.of("h1", "h2"));
        cluster.start("h3", List.of("--witness", "--server", lab.url("h1"), "--token", cluster.token("h1")));
        run(
                "kubectl create serviceaccount reader; kubectl create clusterrolebinding reader --clusterrole=edit --serviceaccount=default:reader");
        cluster.apply("h1", READER);
        deploy("bystander", "h1", BYSTANDER_MARKER);
        Await.until("three voting members", LIMIT, () -> cluster.voters("h1") == 3, () -> cluster.log("h3"));
    }

    static String marker(int holder) {
        return "marker-holder-%d-end".formatted(holder);
    }

    void join(String host, boolean isServer) {
        startHolder(host, isServer);
        awaitHolder(host);
    }

    void startHolder(String host, boolean isServer) {
        if (isServer) {
            cluster.start(
                    host, List.of("--node-name", NAME, "--server", lab.url("h1"), "--token", cluster.token("h1")));
        } else {
            start(host, "agent", "--node-name", NAME, "--server", lab.url("h1"), "--token", AGENT_TOKEN);
        }
    }

    void awaitHolder(String host) {
        Await.until(
                "the start on " + host,
                LIMIT,
                () -> cluster.log(host).matches("(?s).*the (node|server) is ready.*"),
                () -> cluster.log(host));
        awaitOutput("kubectl get node %s -o wide --no-headers | grep -w Ready".formatted(NAME), lab.address(host));
    }

    /** A reinstalled host has lost the volume's directory. */
    void storeMarker(String host, int holder) {
        String name = "holder-" + holder;
        String directory = attempt(
                        "h1",
                        "kubectl get pv -o jsonpath='{.items[?(@.spec.claimRef.name==\"%s\")].spec.local.path}'"
                                .formatted(name))
                .out()
                .strip();
        if (!directory.isEmpty()) {
            on(host, "mkdir -p " + directory);
        }
        deploy(name, NAME, marker(holder));
    }

    /** Starts a pod with a Secret and a volume, which both have the marker. */
    private void deploy(String name, String node, String marker) {
        await("h1", "kubectl apply -f - <<'END'\n%sEND".formatted("""
            {apiVersion: v1, kind: Secret, metadata: {name: %1$s}, stringData: {marker: %3$s}}
            ---
            apiVersion: v1
            kind: PersistentVolumeClaim
            metadata: {name: %1$s, annotations: {volume.kubernetes.io/selected-node: %2$s}}
            spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
            ---
            apiVersion: v1
            kind: Pod
            metadata: {name: %1$s}
            spec:
              nodeName: %2$s
              terminationGracePeriodSeconds: 0
              containers:
                - {name: main, image: 'busybox:1', imagePullPolicy: IfNotPresent, command: [httpd, -f, -h, /data], volumeMounts: [{name: data, mountPath: /data}, {name: secret, mountPath: /secret}]}
              volumes: [{name: data, persistentVolumeClaim: {claimName: %1$s}}, {name: secret, secret: {secretName: %1$s}}]
            """.formatted(name, node, marker)));
        await("h1", "kubectl exec %s -- sh -c 'cp /secret/marker /data/%s'".formatted(name, marker));
    }

    /** Saves a backup, and checks the bystander and the repositories that the current holder gets. */
    List<String> violations(int holder, boolean holderRuns) {
        List<String> found = new ArrayList<>();
        attempt("h1", "k3s backup save");
        JsonNode manifest =
                JsonMapper.shared().readTree(restic("for-servers", "cluster", "dump latest /site/manifest.json"));
        for (JsonNode volume : manifest.path("volumes")) {
            String claim = volume.at("/source/volume/claim").asString();
            String error = volume.at("/result/error").asString();
            if (claim.equals("bystander") || (holderRuns && claim.equals("holder-" + holder))) {
                Optional.of(error)
                        .filter(text -> !text.isEmpty())
                        .ifPresent(text -> found.add("%s is not saved: %s".formatted(claim, text)));
            } else if (holderRuns
                    && restic(
                                    volume.path("password").asString(),
                                    volume.path("repository").asString(),
                                    "find 'marker-*'")
                            .contains("marker-")) {
                found.add("the holder gets the repository with the marker of " + claim);
            }
        }
        run("kubectl exec bystander -- rm /data/%s; k3s backup restore --claim default/bystander --replace"
                .formatted(BYSTANDER_MARKER));
        await(
                "h2",
                "curl -sf -m 3 http://$(kubectl get pod bystander -o jsonpath={.status.podIP})/" + BYSTANDER_MARKER);
        return found;
    }

    private String restic(String password, String repository, String arguments) {
        return attempt(
                        "h1",
                        "RESTIC_PASSWORD=%s k3s restic --no-cache --no-lock -r %s/%s %s"
                                .formatted(password, TARGET, repository, arguments))
                .out();
    }
}
