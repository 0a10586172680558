package io.kvorum.e2e.volume;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ScriptedCluster;
import io.kvorum.e2e.fixture.Shell;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A cluster whose first server runs on the lab host h1, and whose other nodes are guests with DRBD. Not thread-safe. */
final class GuestSite extends ScriptedCluster {
    static final String CLAIM = "default/data-db-0";
    static final String COPIES = DATA + "/replicated";
    static final String SERVER_FLAGS = "--token secret --disable traefik,metrics-server ";

    private final String kernel = build("guest-kernel");
    private final String image = build("postgres-image");
    private final Map<String, String> commands = new TreeMap<>();
    private String flags = "";

    GuestSite(Lab lab) {
        super(lab);
    }

    private static String build(String script) {
        return new Shell()
                .run(Duration.ofHours(1), List.of(script(script)))
                .expectSuccess()
                .strip();
    }

    private static String script(String name) {
        return Lab.repository().resolve("tests/lab").resolve(name).toString();
    }

    /** Starts the server, and agents on h2 and h3. */
    void begin(String serverFlags) {
        flags = serverFlags;
        startServer();
        List.of("h2", "h3").forEach(this::addAgent);
        awaitNodes();
    }

    void startServer() {
        start(
                "h1",
                ("server --cluster-init --disable-agent " + SERVER_FLAGS + flags)
                        .strip()
                        .split(" "));
    }

    void addAgent(String host) {
        addAgent(host, "true");
    }

    /** @param preparation a script that runs in the guest before the agent's first start */
    void addAgent(String host, String preparation) {
        add(host, "agent --token secret --server " + lab.url("h1"), preparation);
    }

    void add(String host, String command) {
        add(host, command, "true");
    }

    private void add(String host, String command, String preparation) {
        commands.put(host, command);
        boot(host);
        on(host, preparation);
        on(
                host,
                "mkdir -p %1$s/agent/images; ln -s %2$s %3$s %4$s %1$s/agent/images/"
                        .formatted(DATA, image, Distribution.testImage("busybox"), Distribution.testImage("nginx")));
        writeStartScript(host);
        startKvorum(host);
    }

    private void writeStartScript(String host) {
        // A guest has one slow CPU, so its JVM omits the optimizing compiler.
        on(host, """
                cat >/var/start <<'END'
                %s
                mv /var/log/kvorum /var/log/kvorum.1
                KVORUM_JVM_OPTIONS=-XX:TieredStopAtLevel=1 setsid kvorum %s --prefer-bundled-bin >/var/log/kvorum 2>&1 &
                END
                sync
                """.formatted(variables(), commands.get(host)));
    }

    private String variables() {
        return "export JAVA_HOME=%s PATH=%2$s/bin:$PATH:%2$s/programs/bin"
                .formatted(System.getProperty("java.home"), distribution);
    }

    /** Restarts a guest's node, or a server of {@link #cluster}, with the present distribution. */
    void restart(String host) {
        if (commands.containsKey(host)) {
            on(host, "pkill -TERM -x java; while pgrep -x java; do sleep 0.1; done");
            writeStartScript(host);
            startKvorum(host);
            awaitNodes();
        } else {
            cluster.stop(host);
            cluster.startAgain(host);
        }
    }

    void awaitNodes() {
        for (String host : commands.keySet()) {
            if (lab.isOn(host)) {
                Await.until(
                        "the start of the kubelet on " + host,
                        LIMIT,
                        () -> attempt(host, "grep -q 'the kubelet is running pods' /var/log/kvorum")
                                        .exitCode()
                                == 0,
                        () -> guestEvidence(host));
            }
        }
    }

    /** Starts a guest, and Kvorum if it was added to that guest. */
    void boot(String host) {
        commands.putIfAbsent(host, "");
        lab.spawn(host, "guest", List.of(script("guest"), "boot", kernel));
        await(host, "true");
    }

    void powerOn(String host) {
        lab.powerOn(host);
        boot(host);
    }

    /** The guest runs the script at each boot too. */
    void startKvorum(String host) {
        on(host, "sh /var/start");
    }

    String bootId(String host) {
        return on(host, "cat /proc/sys/kernel/random/boot_id");
    }

    void killKvorum(String host) {
        on(host, "pkill -KILL -x java; while pgrep -x java; do sleep 0.1; done");
    }

    @Override
    public Shell.Outcome attempt(String host, String script) {
        return commands.containsKey(host)
                ? lab.exec(host, LIMIT, script("guest"), "exec", variables() + "\n" + script)
                : super.attempt(host, script);
    }

    void apply(String yaml) {
        run("kubectl apply -f - <<'END'\n" + yaml + "\nEND");
    }

    void deployDatabase(String storageClass) {
        await(
                server,
                "sed 's/storageClassName: .*/storageClassName: %s/' %s | kubectl apply -f -"
                        .formatted(
                                storageClass,
                                Lab.repository().resolve("tests/e2e/src/test/resources/volumes/postgres.yaml")));
    }

    static String claim(String name, String storageClass, String size) {
        return "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: %s}, spec: {storageClassName: %s, accessModes: [ReadWriteOnce], resources: {requests: {storage: %s}}}}"
                .formatted(name, storageClass, size);
    }

    void addClass(String name, String fields) {
        apply(
                "{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: %s}, provisioner: kvorum.io/replicated, allowVolumeExpansion: true, %s}"
                        .formatted(name, fields));
    }

    /** Returns the output of {@code k3s volume list -o json}, without starting a JVM for each poll. */
    JsonNode volumes() {
        Shell.Outcome outcome = attempt(
                server,
                "cd %s/server/tls; curl -sf -m 10 -X POST --cacert server-ca.crt --cert client-admin.crt --key client-admin.key https://127.0.0.1:6443/v1-k3s/volumes?operation=list"
                        .formatted(DATA));
        return JsonMapper.shared().readTree(outcome.exitCode() == 0 ? outcome.out() : "[]");
    }

    JsonNode volume(String claim) {
        return volumes()
                .valueStream()
                .filter(volume -> volume.path("claim").asString().equals(claim))
                .findFirst()
                .orElse(JsonMapper.shared().missingNode());
    }

    String owner() {
        return volume(CLAIM).at("/copies/0/node").asString("");
    }

    String peer() {
        return volume(CLAIM).at("/copies/1/node").asString("");
    }

    /** Runs a script in the volume's directory on its owner's node. */
    String inVolume(String claim, String script) {
        JsonNode volume = volume(claim);
        return on(
                volume.at("/copies/0/node").asString(),
                "cd /run/kvorum-volumes/by-name/%s/data; %s"
                        .formatted(volume.path("name").asString(), script));
    }

    void awaitState(String claim, String state) {
        until(
                claim + " in the state " + state,
                () -> volume(claim).path("state").asString("").equals(state));
    }

    /** Also asks the kernels, because the record lags behind a fault. */
    void awaitHealthy() {
        until("two current copies", () -> {
            JsonNode volume = volume(CLAIM);
            return volume.path("state").asString("").equals("Healthy")
                    && volume.path("copies")
                            .valueStream()
                            .allMatch(copy -> deviceHas(
                                    copy.path("node").asString(), "cs:Connected .*Primary.* ds:UpToDate/UpToDate"));
        });
    }

    boolean deviceHas(String host, String pattern) {
        return attempt(host, "grep -q '" + pattern + "' /proc/drbd").exitCode() == 0;
    }

    /** Compares the files below DRBD, with the file system frozen. */
    void assertCopiesEqual() {
        String name = volume(CLAIM).path("name").asString();
        String checksum = "dd if=$(echo %s/%s_*/data) bs=4M iflag=direct status=none | cksum".formatted(COPIES, name);
        inVolume(CLAIM, "fsfreeze --freeze ..");
        List<String> sums = List.of(on(owner(), checksum), on(peer(), checksum));
        inVolume(CLAIM, "fsfreeze --unfreeze ..");
        assertThat(sums.getFirst())
                .as("the owner's checksum")
                .matches("\\d+ \\d{9}")
                .isEqualTo(sums.getLast());
    }

    void until(String what, BooleanSupplier condition) {
        Await.until(what, LIMIT, condition, this::evidence);
    }

    String evidence() {
        var text = new StringBuilder(volumes() + "\n"
                + attempt(
                                server,
                                "kubectl get pods -o wide; kubectl get events --sort-by lastTimestamp | tail -n 6; kubectl logs db-0 --tail 4")
                        .out());
        commands.keySet().stream()
                .filter(lab::isOn)
                .forEach(host -> text.append("\n").append(host).append(": ").append(guestEvidence(host)));
        return text.toString();
    }

    /** Ends with the JVM's platform threads and the virtual threads that they carry. */
    private String guestEvidence(String host) {
        return attempt(host, """
                        head -n 12 /proc/drbd; ip -s link show vec0; dmesg | tail -n 12; tail -n 10 /var/log/kvorum
                        pkill -QUIT -x java && timeout 10 sh -c 'until grep -q "^JNI global" /var/log/kvorum; do sleep 0.2; done'
                        sed -n '/^Full thread dump/,/^JNI global/p' /var/log/kvorum | grep -A 12 '^"' | head -n 400
                        """).out();
    }
}
