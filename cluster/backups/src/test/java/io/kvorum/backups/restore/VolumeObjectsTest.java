package io.kvorum.backups.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.backups.kept.KeptVolume;
import io.kvorum.backups.node.LocalVolume;
import io.kvorum.http.client.ServerJson;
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
import tools.jackson.databind.node.ObjectNode;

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

    @Test
    void onlyAClaimWithItsOwnNameGetsTheAnnotationsOfItsOwner() throws IOException {
        LocalVolume saved = kept(Map.of(Origin.CLAIM_ANNOTATIONS, """
                {"meta.helm.sh/release-name": "shop", "example.com/owner": "db", "kvorum.io/migrate-to": "replicated",
                 "pv.kubernetes.io/bind-completed": "yes", "volume.kubernetes.io/selected-node": "h2"}"""));
        LocalVolume read = ServerJson.read(ServerJson.write(saved), LocalVolume.class);

        assertThat(createdAnnotations(read, CLAIM).propertyNames())
                .containsExactly("example.com/owner", "meta.helm.sh/release-name");
        assertThat(createdAnnotations(read, "shop/copy")).isEmpty();
    }

    @Test
    void largeAnnotationsDoNotDisplaceThoseOfHelm() throws IOException {
        ObjectNode annotations = JsonMapper.shared().createObjectNode().put("meta.helm.sh/release-name", "shop");
        for (int i = 0; i < 1000; i++) {
            annotations.put("key" + i, "");
        }

        JsonNode restored = createdAnnotations(kept(Map.of(Origin.CLAIM_ANNOTATIONS, annotations.toString())), CLAIM);

        assertThat(restored.path("meta.helm.sh/release-name").asString()).isEqualTo("shop");
        assertThat(restored.toString()).hasSizeLessThanOrEqualTo(1500);
    }

    @Test
    void aVolumeThatWasStoredWithoutAnnotationsIsRestored() throws IOException {
        ObjectNode stored = JsonMapper.shared().valueToTree(kept(Map.of()));
        assertThat(stored.remove("claimAnnotations")).isNotNull();

        assertThat(createdAnnotations(JsonMapper.shared().treeToValue(stored, LocalVolume.class), CLAIM))
                .isEmpty();
    }

    private JsonNode createdAnnotations(LocalVolume saved, String claim) throws IOException {
        withoutNamespaces().createClaim(VolumeObjects.newVolume(saved, claim, Optional.empty()));
        return created.getLast().at("/metadata/annotations");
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
