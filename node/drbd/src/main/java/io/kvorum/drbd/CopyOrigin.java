package io.kvorum.drbd;

import io.kvorum.client.volume.KeptVolumes;
import io.kvorum.nodestate.replaced.Origin;
import io.kvorum.replication.ReplicatedVolume;
import io.kvorum.replication.ReplicationJson;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Describes the kept data of a copy. Immutable.
 *
 * @param description see {@link io.kvorum.replication.Arbiter.Response#description}
 */
record CopyOrigin(String volume, @Nullable String description) {
    /** Returns {@code NAMESPACE/NAME}, or the volume's name if it has no claim. */
    String claim() {
        return object().map(object -> object.at("/spec/claimRef"))
                .filter(JsonNode::isObject)
                .map(claim -> claim.path("namespace").asString("") + "/"
                        + claim.path("name").asString("").replace(ReplicatedVolume.MIGRATING, ""))
                .orElse(volume);
    }

    /** Returns true if the volume's owner has asked that it is erased when it is deleted. */
    boolean isNeverKept() {
        return !object().map(KeptVolumes::isKept).orElse(true);
    }

    /** @param isComplete true for the copy of a deleted volume that has all its writes */
    Origin ofCopy(boolean isComplete) {
        Map<String, String> details = new TreeMap<>(Map.of(Origin.IMAGE, BackingStorage.DATA));
        if (description != null) {
            details.put(Origin.VOLUME, description);
        }
        if (!isComplete) {
            details.put(Origin.OUTDATED, "true");
        }
        return new Origin(Origin.Kind.REPLICATED_COPY, claim(), details);
    }

    Origin ofBlocks() {
        return Origin.of(Origin.Kind.OVERWRITTEN_BLOCKS, claim());
    }

    private Optional<JsonNode> object() {
        return ReplicationJson.read(description, JsonNode.class);
    }
}
