package io.kvorum.localpath;

import static io.kvorum.client.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.storage.StorageClassBuilder;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.volume.KeptVolumes;
import io.kvorum.http.QueryParameters;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class KeptVolumesTest {
    private final StorageCluster cluster = new StorageCluster();
    private final ObjectApi api = cluster.api;

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static PersistentVolumeClaim claim(Map<String, String> annotations) {
        return new PersistentVolumeClaimBuilder(StorageCluster.claim("data", "ReadWriteOnce"))
                .editMetadata()
                .addToLabels("app", "till")
                .addToAnnotations(annotations)
                .endMetadata()
                .build();
    }

    private QueryParameters delete(PersistentVolumeClaim claim) {
        ObjectKey volume = cluster.volumeOf(claim);
        api.delete(claim, ObjectApi.Dependents.BACKGROUND);
        cluster.release(volume);
        eventually(() -> assertThat(api.find(PersistentVolume.class, volume)).isEmpty());
        return cluster.queries.getLast();
    }

    @Test
    void theNodeGetsWhatARestoreNeeds() {
        QueryParameters query = delete(api.create(claim(Map.of("meta.helm.sh/release-name", "shop"))));

        assertThat(query.first("annotations")).contains("{\"meta.helm.sh/release-name\":\"shop\"}");
        assertThat(query.first("erase")).isEmpty();
        assertThat(query.first("claim")).contains("default/data");
        assertThat(query.first("labels")).contains("{\"app\":\"till\"}");
        assertThat(query.first("volume").orElseThrow()).contains("\"1Gi\"", "\"local-path\"", "nodeAffinity");
    }

    @Test
    void aClaimCanOptOut() {
        assertThat(delete(api.create(claim(Map.of(KeptVolumes.KEEP, "false")))).first("erase"))
                .contains("true");
    }

    @Test
    void anAdministratorOverridesTheClaim() {
        PersistentVolumeClaim claim = api.create(claim(Map.of(KeptVolumes.KEEP, "false")));
        api.change(
                PersistentVolume.class,
                cluster.volumeOf(claim),
                volume -> new PersistentVolumeBuilder(volume)
                        .editMetadata()
                        .addToAnnotations(KeptVolumes.KEEP, "true")
                        .endMetadata()
                        .build());

        assertThat(delete(claim).first("erase")).isEmpty();
    }

    @Test
    void aClassCanOptOut() {
        api.create(new StorageClassBuilder(LocalPathClass.make())
                .withNewMetadata()
                .withName("scratch")
                .endMetadata()
                .addToParameters(KeptVolumes.PARAMETER, "false")
                .build());
        PersistentVolumeClaim claim = claim(Map.of());
        claim.getSpec().setStorageClassName("scratch");

        assertThat(delete(api.create(claim)).first("erase")).contains("true");
    }

    @Test
    void anEphemeralVolumeOptsOutButNotTheClaimOfAScaledDownStatefulSet() {
        PersistentVolumeClaim claim = claim(Map.of());
        claim.getMetadata().setOwnerReferences(List.of(new OwnerReference("v1", true, true, "Pod", "db-0", "1")));

        claim.getMetadata().setName("db-0-scratch");
        assertThat(KeptVolumes.optsOut(claim)).isTrue();
        claim.getMetadata().setName("data-db-0");
        assertThat(KeptVolumes.optsOut(claim)).isFalse();
    }

    @Test
    void theDeletionWaitsForANodeThatWouldEraseTheData() {
        cluster.keeps.set(false);
        PersistentVolumeClaim claim = api.create(claim(Map.of()));
        ObjectKey volume = cluster.volumeOf(claim);
        api.delete(claim, ObjectApi.Dependents.BACKGROUND);
        cluster.release(volume);

        cluster.awaitEvent("VolumeFailedDelete", "cannot keep a deleted volume");
        assertThat(cluster.asked).noneMatch(request -> request.startsWith("DELETE"));

        cluster.keeps.set(true);
        eventually(() -> assertThat(api.find(PersistentVolume.class, volume)).isEmpty());
    }
}
