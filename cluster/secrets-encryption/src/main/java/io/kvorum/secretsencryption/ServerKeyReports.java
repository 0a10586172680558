package io.kvorum.secretsencryption;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.engine.member.ClusterMember;
import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.mvcc.Operation;
import io.kvorum.store.Consistency;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Publishes and reads each server's report of the encryption keys on its disk, so that a rotation can wait for all servers. Polls the
 * encryption state in the background. Thread-safe.
 */
final class ServerKeyReports implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ServerKeyReports.class);
    /**
     * The prefix of the report keys, which is followed by the member's ID. Each value looks like {@code {"node": "h1", "revision": 17,
     * "hash": ..., "providerKeys": [fingerprint, ...]}}.
     */
    private static final String PREFIX = "/kvorum/secrets-encryption-servers/";

    private static final String PROVIDER_KEYS = "providerKeys";
    /** The time that a server of an external datastore may need to discover the other servers. */
    private static final Duration DISCOVERY = Duration.ofSeconds(30);

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    private static final Duration ASK_EVERY = Duration.ofMillis(50);

    private final Store store;
    private final SecretsAtRest secrets;
    private final Self self;
    private final Supplier<List<ClusterMember>> members;
    private final BackgroundTask task;
    private final long startNanos = System.nanoTime();
    private volatile List<String> providerKeys = List.of();
    private volatile @Nullable Report published;
    /** Used only by the task. */
    private boolean isSealed;

    /**
     * This server.
     *
     * @param member its member ID
     */
    record Self(String member, String node) {}

    private record Report(EncryptionState onDisk, List<String> providerKeys) {
        String json(String node) {
            return JsonMapper.shared()
                    .createObjectNode()
                    .put("node", node)
                    .put("revision", onDisk.revision().value())
                    .put("hash", onDisk.hash())
                    .set(PROVIDER_KEYS, JsonMapper.shared().valueToTree(providerKeys))
                    .toString();
        }
    }

    ServerKeyReports(Store store, SecretsAtRest secrets, Self self, Supplier<List<ClusterMember>> members) {
        this.store = store;
        this.secrets = secrets;
        this.self = self;
        this.members = members;
        this.task = BackgroundTask.named("secrets-encryption-keys")
                .every(POLL_INTERVAL)
                .backoff(POLL_INTERVAL, POLL_INTERVAL)
                .expecting(StoreException.class, KeyChangeRejected.class)
                .uninterruptible()
                .build(this::poll);
    }

    ServerKeyReports start() {
        task.start();
        return this;
    }

    String node() {
        return self.node();
    }

    private void poll() {
        boolean wasSealed = isSealed;
        isSealed = look() == SecretsAtRest.Look.SEALED;
        if (isSealed && !wasSealed) {
            LOG.atError()
                    .log("this server's token cannot decrypt the new secrets encryption keys; copy server/token from "
                            + "another server and restart");
        }
    }

    /** Adopts the cluster's state and publishes this server's report. */
    SecretsAtRest.Look look() {
        SecretsAtRest.Look found = secrets.look(Consistency.SERIALIZABLE);
        secrets.catchUpOnDisk();
        var report = new Report(secrets.stateOnDisk(), providerKeys);
        if (!report.equals(published)) {
            store.txn(new Operation.Txn(
                    List.of(),
                    List.of(new Operation.Put(Key.of(PREFIX + self.member()), Bytes.utf8(report.json(self.node())))),
                    List.of()));
            published = report;
        }
        return found;
    }

    /**
     * Waits until every server has the keys on its disk.
     *
     * @throws KeyChangeRejected with the names of the servers that do not
     */
    void await(EncryptionState state, Duration timeout) {
        List<String> missing = missing(state, timeout);
        if (!missing.isEmpty()) {
            throw new KeyChangeRejected(("%s has not loaded the current encryption keys after %d s; it may be down. "
                            + "Start it, or remove it from the cluster (kubectl delete node), then run the command "
                            + "again. No data is lost")
                    .formatted(String.join(", ", missing), timeout.toSeconds()));
        }
    }

    /** Waits for all servers after a completed change, so that the status then shows matching hashes. */
    void settle(EncryptionState state, Duration timeout) {
        try {
            List<String> missing = missing(state, timeout);
            if (!missing.isEmpty()) {
                LOG.atWarn()
                        .addKeyValue("servers", missing)
                        .log("waiting for servers to load the secrets encryption keys");
            }
        } catch (StoreException e) {
            LOG.atDebug()
                    .addKeyValue("reason", e.getMessage())
                    .log("failed to read the encryption key status of the servers");
        }
    }

    private List<String> missing(EncryptionState state, Duration timeout) {
        long end = System.nanoTime() + timeout.toNanos();
        look();
        List<String> missing = behind(state.revision());
        try {
            while (!missing.isEmpty() && System.nanoTime() < end) {
                Thread.sleep(ASK_EVERY);
                if (task.isClosed()) {
                    throw new KeyChangeRejected("this server is shutting down");
                }
                missing = behind(state.revision());
            }
            return missing;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new KeyChangeRejected("this server is shutting down");
        }
    }

    /** The servers that have not reported the state of this revision. */
    List<String> behind(Revision revision) {
        Map<String, JsonNode> reports = reports();
        List<String> behind = new ArrayList<>();
        for (ClusterMember member : members.get()) {
            JsonNode report = reports.get(member.id().toString());
            if (report == null || report.path("revision").asLong(-1) < revision.value()) {
                behind.add(name(member, report));
            }
        }
        return behind;
    }

    /** K3s's message about servers whose keys differ from this one's; empty if none do. */
    Optional<String> mismatch() {
        Map<String, JsonNode> reports = reports();
        for (ClusterMember member : members.get()) {
            JsonNode report = reports.get(member.id().toString());
            if (report == null) {
                return Optional.of("%s has not reported its hash".formatted(name(member, null)));
            }
            if (!report.path("hash").asString("").equals(secrets.state().hash())) {
                return Optional.of(
                        "hash does not match between %s and %s".formatted(self.node(), name(member, report)));
            }
        }
        return Optional.empty();
    }

    void reportProviderKeys(List<String> fingerprints) {
        providerKeys = fingerprints;
    }

    /** Returns the other servers that have not reported this key of {@code encryption-provider-config}. */
    List<String> without(String fingerprint) {
        return otherReports().stream()
                .filter(report -> !Tree.texts(report, PROVIDER_KEYS).contains(fingerprint))
                .map(report -> Tree.text(report, "node"))
                .toList();
    }

    /** Returns true if servers have run on this data, and none reports a key of {@code encryption-provider-config}. */
    boolean haveRunWithoutProviderKeys() {
        Collection<JsonNode> all = reports().values();
        return !all.isEmpty()
                && all.stream().allMatch(report -> report.path(PROVIDER_KEYS).isEmpty());
    }

    /** Returns a report for each other server. It has only the node's name if the server has published none. */
    private Collection<JsonNode> otherReports() {
        Map<String, JsonNode> reports = reports();
        List<ClusterMember> known = members.get();
        boolean isEtcd = known.stream().anyMatch(member -> !member.peerUrls().isEmpty());
        if (isEtcd || System.nanoTime() - startNanos > DISCOVERY.toNanos()) {
            reports.keySet()
                    .retainAll(
                            known.stream().map(member -> member.id().toString()).toList());
        }
        known.forEach(member ->
                reports.putIfAbsent(member.id().toString(), Tree.object().put("node", name(member, null))));
        reports.remove(self.member());
        return reports.values();
    }

    private static String name(ClusterMember member, @Nullable JsonNode report) {
        if (report != null) {
            return report.path("node").asString("");
        }
        if (!member.name().isEmpty()) {
            return member.name();
        }
        return member.peerUrls().stream()
                .findFirst()
                .map(url -> URI.create(url).getHost())
                .orElse(member.id().toString());
    }

    private Map<String, JsonNode> reports() {
        var range = new Operation.Range(KeyRange.prefix(Key.of(PREFIX)));
        Map<String, JsonNode> reports = new TreeMap<>();
        for (KeyValue item :
                store.range(range, Consistency.SERIALIZABLE).answer().items()) {
            reports.put(
                    item.key().bytes().utf8().substring(PREFIX.length()),
                    JsonMapper.shared().readTree(item.value().toByteArray()));
        }
        return reports;
    }

    @Override
    public void close() {
        task.cancel();
    }
}
