package io.kvorum.backups.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.backups.kept.KeptVolume;
import io.kvorum.backups.node.LocalVolume;
import io.kvorum.nodestate.replaced.KeptItem;
import io.kvorum.nodestate.replaced.Origin;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.supervisor.ClusterApi;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class VolumeObjectsTest {
    private static final String CLAIM = "shop/db";

    private final List<JsonNode> created = new CopyOnWriteArrayList<>();

    @TempDir
    private Path directory;

    @Test
    void aMissingNamespaceIsCreatedWithTheClaimAndNotByThePlan() throws IOException {
        VolumeObjects objects = withoutNamespaces();
        LocalVolume volume = VolumeObjects.newVolume(kept(Map.of()), CLAIM, Optional.empty());

        objects.checkClaimCreation(volume, CLAIM);
        assertThat(created).isEmpty();

        objects.createClaim(volume);
        assertThat(created)
                .extracting(each -> each.path("kind").asString())
                .containsExactly("Namespace", "PersistentVolumeClaim");
    }

    @Test
    void aCopyNeedsAnExistingNamespace() {
        LocalVolume copy = VolumeObjects.newVolume(kept(Map.of()), "shpo/db", Optional.empty());

        assertThatThrownBy(() -> withoutNamespaces().checkClaimCreation(copy, CLAIM))
                .hasMessageContaining("the namespace shpo does not exist; create it first");
    }

    private static LocalVolume kept(Map<String, String> details) {
        var origin = new Origin(Origin.Kind.DELETED_VOLUME, CLAIM, details);
        return KeptVolume.of("h1", true, new KeptItem("/storage/.replaced/db", origin, Instant.EPOCH, 0, 1))
                .source();
    }

    private VolumeObjects withoutNamespaces() {
        return new VolumeObjects(new ClusterApi(
                exchange -> {
                    boolean isCreation = exchange.method().equals("POST");
                    if (isCreation) {
                        created.add(JsonMapper.shared().readTree(exchange.body().readAllBytes()));
                    }
                    exchange.respond(isCreation ? 201 : 404, "application/json", "{}".getBytes(StandardCharsets.UTF_8));
                },
                ServerCertificates.open(directory, InstantSource.fixed(Instant.EPOCH))
                        .supervisor()));
    }
}
