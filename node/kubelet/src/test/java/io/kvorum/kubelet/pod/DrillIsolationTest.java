package io.kvorum.kubelet.pod;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DrillIsolationTest {
    private static final KubernetesSerialization YAML = new KubernetesSerialization();
    private static final String PROVISIONED = "annotations: {pv.kubernetes.io/provisioned-by: rancher.io/local-path}";
    private static final Map<String, String> VOLUMES = Map.of(
            "local",
                    "metadata: {" + PROVISIONED
                            + "}\nspec: {local: {path: /storage/a}, nodeAffinity: {required: {nodeSelectorTerms: [{}]}}}",
            "static", "metadata: {}\nspec: {hostPath: {path: /srv}}",
            "shared", "metadata: {" + PROVISIONED + "}\nspec: {hostPath: {path: /share/a}}",
            "mounted", "metadata: {}\nspec: {local: {path: /nas/a}}",
            "nfs", "metadata: {}\nspec: {nfs: {server: nas, path: /a}}",
            "csi", "metadata: {}\nspec: {csi: {driver: example.com, volumeHandle: a}}",
            "till-data", "metadata: {}\nspec: {iscsi: {targetPortal: san, iqn: a, lun: 0}}");

    private final DrillIsolation isolation = new DrillIsolation(
            claim -> Optional.ofNullable(VOLUMES.get(claim)).map(text -> YAML.unmarshal(text, PersistentVolume.class)),
            path -> path.startsWith("/nas"));

    @ParameterizedTest
    @ValueSource(
            strings = {
                "nfs: {server: nas, path: /a}",
                "iscsi: {targetPortal: san, iqn: a, lun: 0}",
                "fc: {wwids: [a]}",
                "csi: {driver: example.com}",
                "hostPath: {path: /nas/a}",
                "ephemeral: {}",
                "persistentVolumeClaim: {claimName: shared}",
                "persistentVolumeClaim: {claimName: mounted}",
                "persistentVolumeClaim: {claimName: nfs}",
                "persistentVolumeClaim: {claimName: csi}"
            })
    void aNetworkVolumeIsNotMounted(String source) {
        assertThatThrownBy(() -> isolation.check(withVolume(source)))
                .hasMessageContaining("a restore drill does not mount volume \"data\"");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "emptyDir: {}",
                "secret: {secretName: a}",
                "hostPath: {path: /srv}",
                "persistentVolumeClaim: {claimName: local}",
                "persistentVolumeClaim: {claimName: static}"
            })
    void aLocalVolumeIsMounted(String source) {
        assertThatCode(() -> isolation.check(withVolume(source))).doesNotThrowAnyException();
    }

    @Test
    void aClaimWhoseVolumeIsUnknownIsNotMounted() {
        assertThatThrownBy(() -> isolation.check(withVolume("persistentVolumeClaim: {claimName: other}")))
                .hasMessageContaining("is not bound");
    }

    @Test
    void aPodWithAMultusNetworkDoesNotStart() {
        Pod pod = YAML.unmarshal("metadata: {annotations: {k8s.v1.cni.cncf.io/networks: lan}}\nspec: {}", Pod.class);

        assertThatThrownBy(() -> isolation.check(pod)).hasMessageContaining("Multus");
    }

    @Test
    void theCopyHasNeitherTheHostsNetworkNorOtherHostsAndTheCachedPodIsUnchanged() {
        Pod pod = YAML.unmarshal("""
                spec:
                  hostNetwork: true
                  initContainers: [{name: a, startupProbe: {tcpSocket: {host: bank, port: 80}}}]
                  containers:
                    - name: b
                      livenessProbe: {httpGet: {host: bank, port: 80}}
                      lifecycle: {postStart: {httpGet: {host: bank, port: 80, path: /pay}}}
                """, Pod.class);
        String before = YAML.asJson(pod);

        assertThat(YAML.asJson(DrillIsolation.confine(pod)))
                .contains("\"hostNetwork\":false", "/pay")
                .doesNotContain("bank");
        assertThat(YAML.asJson(pod)).isEqualTo(before);
    }

    private static Pod withVolume(String source) {
        return YAML.unmarshal(
                "metadata: {name: till}\nspec: {volumes: [{name: data, %s}]}".formatted(source), Pod.class);
    }
}
