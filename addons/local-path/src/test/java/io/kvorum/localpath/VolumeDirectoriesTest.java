package io.kvorum.localpath;

import static io.kvorum.client.Eventually.eventually;
import static io.kvorum.localpath.StorageCluster.claim;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.TopologySelectorLabelRequirement;
import io.fabric8.kubernetes.api.model.TopologySelectorTerm;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.fabric8.kubernetes.api.model.storage.StorageClassBuilder;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.volume.VolumeAnnotations;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The location of volume directories, depending on the ConfigMap and the StorageClass. */
@Timeout(60)
class VolumeDirectoriesTest {
    @AutoClose
    private final StorageCluster cluster = new StorageCluster();

    private final ObjectApi api = cluster.api;

    @Test
    void theConfigMapSetsTheStoragePathOfANode() {
        cluster.configure("{'nodePathMap':[{'node':'a','paths':['/ssd/']}]}");

        api.create(claim("data", "ReadWriteOnce"));

        eventually(() -> assertThat(cluster.asked).hasSize(1).first().asString().endsWith(" in /ssd"));
    }

    @Test
    void aClaimOnASharedFileSystemIsAvailableOnAllNodes() {
        cluster.configure("{'nodePathMap':[],'sharedFileSystemPath':'/mnt/share'}");

        ObjectKey name = cluster.volumeOf(api.create(claim("data", "ReadWriteMany")));

        PersistentVolume volume = api.find(PersistentVolume.class, name).orElseThrow();
        assertThat(volume.getSpec().getHostPath().getPath()).startsWith("/mnt/share/pvc-");
        assertThat(volume.getSpec().getNodeAffinity()).isNull();
        cluster.release(name);
        eventually(() -> assertThat(api.find(PersistentVolume.class, name)).isEmpty());
        assertThat(cluster.asked).hasSize(2).allMatch(call -> call.endsWith(" in /mnt/share"));
    }

    @Test
    void shareIsFoundForEveryNotationOfItsSetting() {
        cluster.configure("{'nodepathmap':[],'sharedFilesystemPath':'/mnt/share'}");

        assertThat(new StoragePaths(api, "/data/volumes").shared(LocalPathClass.make()))
                .hasValue("/mnt/share");
    }

    @Test
    void aClaimWithoutAWaitingPodIsRetried() {
        cluster.configure("{'nodePathMap':[],'sharedFileSystemPath':'/mnt/share'}");
        api.create(new StorageClassBuilder(LocalPathClass.make())
                .editMetadata()
                .withName("share")
                .endMetadata()
                .withVolumeBindingMode("Immediate")
                .build());
        cluster.failures.set(1);

        ObjectKey name = cluster.volumeOf(api.create(new PersistentVolumeClaimBuilder(claim("data", "ReadWriteMany"))
                .editMetadata()
                .removeFromAnnotations(VolumeAnnotations.SELECTED_NODE)
                .endMetadata()
                .editSpec()
                .withStorageClassName("share")
                .endSpec()
                .build()));

        assertThat(api.find(PersistentVolume.class, name)).isPresent();
        assertThat(cluster.failures).hasNonPositiveValue();
    }

    @ParameterizedTest
    @CsvSource({"/ssd, /ssd", "/hdd/, /hdd", "/other, requires the path /other"})
    void aClassCanSelectOneOfANodesStoragePaths(String wanted, String answer) {
        cluster.configure(
                "{'nodePathMap':[],'storageClassConfigs':{'disks':{'nodePathMap':[{'node':'a','paths':['/ssd','/hdd/']}]}}}");
        StorageClass disks = new StorageClassBuilder(LocalPathClass.make())
                .editMetadata()
                .withName("disks")
                .endMetadata()
                .addToParameters("nodePath", wanted)
                .build();

        String output;
        try {
            output = new StoragePaths(api, "/data/volumes").of("a", "pvc-1", disks);
        } catch (IllegalStateException rejected) {
            output = rejected.getMessage();
        }

        assertThat(output).contains(answer);
    }

    @Test
    void patternDirectoriesAreNamedAfterAndDeletedWithTheirClaims() {
        cluster.configure("{'nodePathMap':[{'node':'a','paths':['/ssd']}]}");
        patterned("{{ .PVC.Namespace }}/{{ .PVC.Name }}");

        ObjectKey name = cluster.volumeOf(api.create(claimOf("named")));

        assertThat(api.find(PersistentVolume.class, name)
                        .orElseThrow()
                        .getSpec()
                        .getLocal()
                        .getPath())
                .isEqualTo("/ssd/default/data");
        cluster.release(name);
        eventually(() -> assertThat(api.find(PersistentVolume.class, name)).isEmpty());
        assertThat(cluster.asked).containsExactly("PUT default/data below /ssd", "DELETE default/data below /ssd");
    }

    @Test
    void aRecreatedClaimWaitsUntilThePreviousDirectoryIsDeleted() {
        patterned("{{ .PVC.Namespace }}/{{ .PVC.Name }}");
        PersistentVolumeClaim before = api.create(claimOf("named"));
        ObjectKey volumeBefore = cluster.volumeOf(before);
        cluster.say(volumeBefore, "Bound");
        api.delete(before, ObjectApi.Dependents.BACKGROUND);

        PersistentVolumeClaim again = api.create(claimOf("named"));

        cluster.awaitEvent("ProvisioningFailed", "to be deleted with the volume " + volumeBefore.name() + " before");
        cluster.awaitNoNode(ObjectKey.of(again));
        cluster.release(volumeBefore);
        eventually(
                () -> assertThat(api.find(PersistentVolume.class, volumeBefore)).isEmpty());
        // as the scheduler does when it retries
        api.mergePatch(
                PersistentVolumeClaim.class,
                ObjectKey.of(again),
                "{\"metadata\":{\"annotations\":{\"%s\":\"a\"}}}".formatted(VolumeAnnotations.SELECTED_NODE));
        cluster.volumeOf(again);
        assertThat(cluster.asked)
                .containsExactly(
                        "PUT default/data below /data/volumes",
                        "DELETE default/data below /data/volumes",
                        "PUT default/data below /data/volumes");
    }

    @Test
    void aPatternThatEscapesTheStoragePathIsRejectedWithAnEvent() {
        patterned("{{ .PVC.Namespace }}/{{ .PVC.Name }}/../../../etc");

        api.create(claimOf("named"));

        cluster.awaitEvent("ProvisioningFailed", "is not a subdirectory of the storage path");
        assertThat(cluster.asked).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "rancher.io/local-path, box-a, ProvisioningSucceeded, on node a",
        "rancher.io/local-path, box-b, ProvisioningFailed, allowedTopologies",
        "example.com/other, box-a, ProvisioningFailed, its provisioner is example.com/other"
    })
    void aClaimsAnnotationsCannotOverrideItsClass(String provisioner, String host, String reason, String message) {
        api.create(new StorageClassBuilder(LocalPathClass.make())
                .editMetadata()
                .withName("limited")
                .endMetadata()
                .withProvisioner(provisioner)
                .withAllowedTopologies(new TopologySelectorTerm(
                        List.of(new TopologySelectorLabelRequirement("kubernetes.io/hostname", List.of(host)))))
                .build());
        PersistentVolumeClaim claim = claim("data", "ReadWriteOnce");
        claim.getSpec().setStorageClassName("limited");

        api.create(claim);

        cluster.awaitEvent(reason, message);
        assertThat(cluster.asked.isEmpty()).isEqualTo(reason.equals("ProvisioningFailed"));
    }

    @Test
    void anUnlistedDefaultPathIsPublishedForKubelets() {
        cluster.configure("{'nodePathMap':[]}");

        cluster.volumeOf(api.create(claim("data", "ReadWriteOnce")));

        assertThat(api.find(ConfigMap.class, StoragePaths.CONFIG)
                        .orElseThrow()
                        .getMetadata()
                        .getAnnotations())
                .containsEntry("kvorum.io/default-storage-path", "/data/volumes");
    }

    @Test
    void anOversizedResponseOfAKubeletFailsItsClaim() {
        cluster.padding.set(1 << 20);

        api.create(claim("data", "ReadWriteOnce"));

        cluster.awaitEvent("ProvisioningFailed", "the response is longer than");
    }

    private void patterned(String pattern) {
        api.create(new StorageClassBuilder(LocalPathClass.make())
                .editMetadata()
                .withName("named")
                .endMetadata()
                .addToParameters("pathPattern", pattern)
                .build());
    }

    private static PersistentVolumeClaim claimOf(String storageClass) {
        return new PersistentVolumeClaimBuilder(claim("data", "ReadWriteOnce"))
                .editSpec()
                .withStorageClassName(storageClass)
                .endSpec()
                .build();
    }
}
