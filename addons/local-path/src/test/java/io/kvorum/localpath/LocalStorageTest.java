package io.kvorum.localpath;

import static io.kvorum.client.Eventually.eventually;
import static io.kvorum.localpath.StorageCluster.claim;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class LocalStorageTest {
    @AutoClose
    private final StorageCluster cluster = new StorageCluster();

    private final ObjectApi api = cluster.api;

    @Test
    void aClaimGetsADirectoryOnItsPodsNodeThatIsDeletedWithTheClaim() {
        PersistentVolumeClaim claim = api.create(claim("data", "ReadWriteOnce"));
        String uid = claim.getMetadata().getUid();
        ObjectKey name = ObjectKey.ofCluster("pvc-" + uid);
        String directory = "pvc-%s_default_data".formatted(uid);

        eventually(() -> assertThat(api.find(PersistentVolume.class, name)).hasValueSatisfying(volume -> {
            assertThat(volume.getSpec().getLocal().getPath()).isEqualTo("/data/volumes/" + directory);
            assertThat(volume.getSpec().getClaimRef().getUid()).isEqualTo(uid);
            assertThat(volume.getSpec().getPersistentVolumeReclaimPolicy()).isEqualTo("Delete");
            assertThat(volume.getSpec()
                            .getNodeAffinity()
                            .getRequired()
                            .getNodeSelectorTerms()
                            .getFirst()
                            .getMatchExpressions()
                            .getFirst()
                            .getValues())
                    .containsExactly("box-a");
        }));
        assertThat(cluster.asked)
                .containsExactly("PUT /api/v1/nodes/a/proxy/localVolumes/%s in /data/volumes".formatted(directory));

        cluster.release(name);

        eventually(() -> assertThat(api.find(PersistentVolume.class, name)).isEmpty());
        assertThat(cluster.asked)
                .contains("DELETE /api/v1/nodes/a/proxy/keptVolumes/%s in /data/volumes".formatted(directory));
    }

    @Test
    void aVolumeDeletedBeforeItsClaimLosesItsDirectoryWhenTheClaimIsDeleted() {
        PersistentVolumeClaim claim = api.create(claim("data", "ReadWriteOnce"));
        ObjectKey name = cluster.volumeOf(claim);
        cluster.say(name, "Bound");

        api.delete(api.find(PersistentVolume.class, name).orElseThrow(), ObjectApi.Dependents.BACKGROUND);
        assertThat(api.find(PersistentVolume.class, name)).isPresent();
        assertThat(cluster.asked).noneMatch(call -> call.startsWith("DELETE"));
        api.delete(claim, ObjectApi.Dependents.BACKGROUND);
        cluster.release(name);

        eventually(() -> assertThat(api.find(PersistentVolume.class, name)).isEmpty());
        assertThat(cluster.asked).anyMatch(call -> call.startsWith("DELETE"));
    }

    @Test
    void aK3sVolumeHasAFinalizerUntilItsDirectoryIsDeletedUnlessRetained() {
        ObjectKey name = ObjectKey.ofCluster("pvc-of-k3s");
        api.create(new PersistentVolumeBuilder()
                .withNewMetadata()
                .withName(name.name())
                .addToAnnotations("pv.kubernetes.io/provisioned-by", "rancher.io/local-path")
                .endMetadata()
                .withNewSpec()
                .withPersistentVolumeReclaimPolicy("Delete")
                .withNewLocal(null, "/data/volumes/pvc-of-k3s_shop_data")
                .endSpec()
                .build());
        eventually(() -> assertThat(api.find(PersistentVolume.class, name)
                        .orElseThrow()
                        .getMetadata()
                        .getFinalizers())
                .containsExactly("external-provisioner.volume.kubernetes.io/finalizer"));

        change(
                name,
                volume -> volume.editSpec()
                        .withPersistentVolumeReclaimPolicy("Retain")
                        .endSpec());
        eventually(() -> assertThat(api.find(PersistentVolume.class, name)
                        .orElseThrow()
                        .getMetadata()
                        .getFinalizers())
                .isEmpty());
    }

    @Test
    void deletingANeverBoundVolumeFromABackupKeepsItsDirectory() {
        PersistentVolume back = api.create(new PersistentVolumeBuilder()
                .withNewMetadata()
                .withName("pvc-back")
                .addToAnnotations("pv.kubernetes.io/provisioned-by", "rancher.io/local-path")
                .addToFinalizers(VolumeDeleter.FINALIZER)
                .endMetadata()
                .withNewSpec()
                .withPersistentVolumeReclaimPolicy("Delete")
                .withNewLocal(null, "/data/volumes/pvc-back")
                .withNewClaimRef()
                .withNamespace("default")
                .withName("data")
                .withUid("before")
                .endClaimRef()
                .endSpec()
                .build());

        api.delete(back, ObjectApi.Dependents.BACKGROUND);

        eventually(() -> assertThat(api.find(PersistentVolume.class, ObjectKey.ofCluster("pvc-back")))
                .isEmpty());
        assertThat(cluster.asked).isEmpty();
    }

    private void change(ObjectKey name, UnaryOperator<PersistentVolumeBuilder> change) {
        api.change(
                PersistentVolume.class,
                name,
                volume -> change.apply(new PersistentVolumeBuilder(volume)).build());
    }

    @Test
    void expandingAClaimUpdatesTheClaimAndItsVolume() {
        PersistentVolumeClaim claim = api.create(claim("data", "ReadWriteOnce"));
        ObjectKey name = cluster.volumeOf(claim);
        ObjectKey key = new ObjectKey("default", "data");
        cluster.bind(key, name);
        api.changeStatus(
                PersistentVolumeClaim.class,
                key,
                live -> new PersistentVolumeClaimBuilder(live)
                        .withNewStatus()
                        .withPhase("Bound")
                        .addToCapacity("storage", new Quantity("1Gi"))
                        .endStatus()
                        .build());

        api.mergePatch(
                PersistentVolumeClaim.class, key, "{\"spec\":{\"resources\":{\"requests\":{\"storage\":\"5Gi\"}}}}");

        eventually(() -> assertThat(api.find(PersistentVolumeClaim.class, key)
                        .orElseThrow()
                        .getStatus()
                        .getCapacity())
                .containsEntry("storage", new Quantity("5Gi")));
        assertThat(api.find(PersistentVolume.class, name)
                        .orElseThrow()
                        .getSpec()
                        .getCapacity())
                .containsEntry("storage", new Quantity("5Gi"));
    }

    @Test
    void theDataOfAnExistingClaimIsNeverDeleted() {
        ObjectKey kept = cluster.volumeOf(api.create(claim("kept", "ReadWriteOnce")));
        ObjectKey other = cluster.volumeOf(api.create(claim("other", "ReadWriteOnce")));
        cluster.bind(new ObjectKey("default", "kept"), kept);

        cluster.release(kept);
        cluster.release(other);

        eventually(() -> assertThat(api.find(PersistentVolume.class, other)).isEmpty());
        assertThat(api.find(PersistentVolume.class, kept)).isPresent();
    }

    @Test
    void aDirectoryThatAnotherVolumeUsesIsKept() {
        ObjectKey old = cluster.volumeOf(api.create(claim("data", "ReadWriteOnce")));
        ObjectKey copy = ObjectKey.ofCluster("orders");
        api.create(new PersistentVolumeBuilder(
                        api.find(PersistentVolume.class, old).orElseThrow())
                .withNewMetadata()
                .withName(copy.name())
                .addToAnnotations("pv.kubernetes.io/provisioned-by", "rancher.io/local-path")
                .endMetadata()
                .build());
        eventually(() -> assertThat(api.find(PersistentVolume.class, copy)
                        .orElseThrow()
                        .getMetadata()
                        .getFinalizers())
                .contains(VolumeDeleter.FINALIZER));

        cluster.release(old);

        eventually(() -> assertThat(api.find(PersistentVolume.class, old)).isEmpty());
        assertThat(cluster.asked).noneMatch(call -> call.startsWith("DELETE"));
    }

    @Test
    void anUnsupportedClaimGetsAnEventAndItsPodIsRescheduled() {
        api.create(claim("shared", "ReadWriteMany"));

        cluster.awaitEvent("ProvisioningFailed", "not [ReadWriteMany]");
        cluster.awaitNoNode(new ObjectKey("default", "shared"));
        assertThat(cluster.asked).isEmpty();
    }
}
