package io.kvorum.apiserver.authn;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apiserver.cluster.Fields;
import io.kvorum.apiserver.cluster.KnownResources;
import io.kvorum.model.task.Threads;
import io.kvorum.registry.Registry;
import io.kvorum.registry.request.ObjectPath;
import io.kvorum.registry.request.WriteOptions;
import io.kvorum.registry.request.WriteScope;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Labels a token Secret with the date of its token's last use. Writes in the background, so that authentication needs no
 * quorum. Thread-safe.
 */
public final class TokenSecretUsage {
    private static final Logger log = LoggerFactory.getLogger(TokenSecretUsage.class);
    private static final String LAST_USED = "kubernetes.io/legacy-token-last-used";
    /** The maximum number of pending writes. At this limit, a token's use is not recorded until the next request with that token. */
    private static final int MAX_PENDING = 64;

    private final Registry registry;
    private final InstantSource clock;
    private final Set<String> pendingUids = ConcurrentHashMap.newKeySet();

    public TokenSecretUsage(Registry registry, InstantSource clock) {
        this.registry = registry;
        this.clock = clock;
    }

    public void record(ObjectNode secret) {
        String today = LocalDate.ofInstant(clock.instant(), ZoneOffset.UTC).toString();
        boolean isDue = !today.equals(Tree.text(secret, "metadata", "labels", LAST_USED));
        if (isDue && pendingUids.size() < MAX_PENDING && pendingUids.add(Fields.uid(secret))) {
            Threads.start("token-usage", () -> label(secret, today));
        }
    }

    private void label(ObjectNode secret, String date) {
        String uid = Fields.uid(secret);
        try {
            ObjectPath path = new ObjectPath(
                    registry.type(KnownResources.SECRETS), Fields.namespace(secret), Fields.name(secret));
            registry.update(
                    path,
                    WriteScope.OBJECT,
                    current -> {
                        if (Fields.uid(current).equals(uid)) {
                            current.withObjectProperty("metadata")
                                    .withObjectProperty("labels")
                                    .put(LAST_USED, date);
                        }
                        return current;
                    },
                    WriteOptions.PLAIN);
        } catch (ApiException e) {
            log.atDebug().addKeyValue("reason", e.getMessage()).log("failed to label a token Secret");
        } finally {
            pendingUids.remove(uid);
        }
    }
}
