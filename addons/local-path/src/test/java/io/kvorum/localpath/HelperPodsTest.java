package io.kvorum.localpath;

import static io.kvorum.client.Eventually.eventually;
import static io.kvorum.localpath.StorageCluster.claim;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.objects.PodState;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class HelperPodsTest {
    @AutoClose
    private final StorageCluster cluster = new StorageCluster();

    private final ObjectApi api = cluster.api;

    private void script(String key, String text) {
        eventually(
                () -> assertThat(api.find(ConfigMap.class, StoragePaths.CONFIG)).isPresent());
        api.change(
                ConfigMap.class,
                StoragePaths.CONFIG,
                config -> new ConfigMapBuilder(config).addToData(key, text).build());
    }

    private Pod finishTeardown(ObjectKey volume, String phase) {
        var key = new ObjectKey("kube-system", "helper-pod-delete-" + volume.name());
        eventually(() ->
                assertThat(api.find(Pod.class, key).filter(PodState::isActive)).isPresent());
        return api.changeStatus(
                        Pod.class,
                        key,
                        pod -> new PodBuilder(pod)
                                .editOrNewStatus()
                                .withPhase(phase)
                                .endStatus()
                                .build())
                .orElseThrow();
    }

    @Test
    void aTeardownScriptReplacesTheDeletionAndIsRetriedUntilItSucceeds() {
        ObjectKey volume = cluster.volumeOf(api.create(claim("data", "ReadWriteOnce")));
        script("teardown", "#!/bin/sh\nmv \"$VOL_DIR\" \"$VOL_DIR.archived\"\n");
        cluster.release(volume);

        finishTeardown(volume, "Failed");
        assertThat(api.find(PersistentVolume.class, volume)).isPresent();
        Pod pod = finishTeardown(volume, "Succeeded");
        assertThat(Path.of("../../dist/images/build"))
                .as("the recipe of the bundled images")
                .content()
                .contains("--name " + pod.getSpec().getContainers().getFirst().getImage() + " ");

        eventually(() -> assertThat(api.find(PersistentVolume.class, volume)).isEmpty());
        assertThat(pod.getSpec().getNodeName()).isEqualTo("a");
        assertThat(pod.getSpec().getContainers().getFirst().getEnv().getFirst().getValue())
                .isEqualTo("/data/volumes/" + volume.name() + "_default_data");
        assertThat(cluster.asked)
                .filteredOn(request -> request.startsWith("DELETE"))
                .allMatch(request -> request.contains("/keptVolumes/"));
        assertThat(cluster.queries.getLast().first("leave")).contains("true");
    }

    @Test
    void aSetupScriptDoesNotCreateTheRootOfAShare() {
        cluster.configure("{'sharedFileSystemPath': '/mnt/share/volumes'}");
        script("setup", "mkdir -m 0700 $VOL_DIR");

        String uid = api.create(claim("data", "ReadWriteMany")).getMetadata().getUid();

        eventually(() -> assertThat(api.find(Pod.class, new ObjectKey("kube-system", "helper-pod-create-pvc-" + uid)))
                .map(pod -> pod.getSpec().getVolumes().getFirst().getHostPath().getType())
                .hasValue("Directory"));
    }

    @Test
    void aTeardownThatDoesNotFinishDoesNotDelayAnother() {
        ObjectKey stuck = cluster.volumeOf(api.create(claim("stuck", "ReadWriteOnce")));
        ObjectKey other = cluster.volumeOf(api.create(claim("other", "ReadWriteOnce")));
        script("teardown", "rm -r $VOL_DIR");
        cluster.release(stuck);
        eventually(
                () -> assertThat(cluster.client.pods().inAnyNamespace().list().getItems())
                        .hasSize(1));

        cluster.release(other);
        finishTeardown(other, "Succeeded");

        eventually(() -> assertThat(api.find(PersistentVolume.class, other)).isEmpty());
    }

    @Test
    void theScriptsOfK3sNeedNoPod() {
        assertThat(HelperPods.Script.TEARDOWN.isCustom("#!/bin/sh\nset -eu\nrm -rf \"${VOL_DIR}\"\n"))
                .isFalse();
        assertThat(HelperPods.Script.SETUP.isCustom("#!/bin/sh\nset -eu\nmkdir -m 0777 -p \"${VOL_DIR}\""))
                .isFalse();
        assertThat(HelperPods.Script.SETUP.isCustom("mkdir -m 0700 -p $VOL_DIR"))
                .isTrue();
    }

    @Test
    void aTeardownWithoutCommandsKeepsTheData() {
        assertThat(HelperPods.Script.TEARDOWN.isCustom("#!/bin/sh\n# rm -rf $VOL_DIR\n"))
                .isTrue();
    }
}
