package io.kvorum.controllers.garbagecollector;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.kvorum.client.ApiResource;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.ObjectMetadata;
import java.util.List;
import org.junit.jupiter.api.Test;

class OwnerGraphTest {
    private static final ApiResource RESOURCE = ApiResource.of(ConfigMap.class);
    private static final List<ObjectMetadata.Owner> OWNED =
            List.of(new ObjectMetadata.Owner("v1", "ConfigMap", "o", "o", true));

    private final OwnerGraph graph = new OwnerGraph();

    private void put(String uid, boolean isDeleting, List<ObjectMetadata.Owner> owners) {
        var key = new ObjectKey("default", uid);
        graph.put(
                RESOURCE, new ObjectMetadata(key, uid, "1", isDeleting, List.of(GarbageCollector.FOREGROUND), owners));
    }

    @Test
    void objectWithoutOwnersIsKnownOnlyByItsUidUntilItIsDeleted() {
        put("o", false, List.of());
        assertThat(graph.isSolid("o")).isTrue();
        assertThat(graph.find("o")).isEmpty();

        put("o", true, List.of());
        assertThat(graph.isSolid("o")).isFalse();
        assertThat(graph.find("o")).isPresent();
    }

    @Test
    void orphanedObjectIsNoLongerADependent() {
        put("d", false, OWNED);
        assertThat(graph.dependentsOf("o")).hasSize(1);

        put("d", false, List.of());
        assertThat(graph.dependentsOf("o")).isEmpty();
        assertThat(graph.isSolid("d")).isTrue();

        graph.remove("d");
        assertThat(graph.isSolid("d")).isFalse();
    }
}
