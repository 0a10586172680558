package io.kvorum.client.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.kvorum.client.failover.StayReason.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FailoverRulesTest {
    private static final KubernetesSerialization YAML = new KubernetesSerialization();
    private static final String CLAIM = "persistentVolumeClaim: {claimName: data}";
    private static final String HOST_PATH = "hostPath: {path: /data}";
    private static final String ON_NODES =
            "nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: host, operator: In, values: %s}]}]}}";

    private final List<HasMetadata> objects = new ArrayList<>();

    @BeforeEach
    void addNodesAndDrivers() {
        add(Node.class, "metadata: {name: a, labels: {host: a, os: linux}}");
        add(Node.class, "metadata: {name: b, labels: {host: b, os: linux}}");
        add(CSIDriver.class, "metadata: {name: unattached}\nspec: {attachRequired: false}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            hostPath: {path: /var/lib/till}                  | false | HOST_PATH
            hostPath: {path: /var/lib/till}                  | true  |
            hostPath: {path: /}                              | false | HOST_PATH
            hostPath: {path: /etc/till.db, type: File}       | false | HOST_PATH
            hostPath: {path: /run/media/usb}                 | false | HOST_PATH
            hostPath: {path: /processing}                    | false | HOST_PATH
            hostPath: {path: /dev/ttyUSB0}                   | true  | HOST_PATH
            hostPath: {path: /opt/disk, type: BlockDevice}   | false | HOST_PATH
            hostPath: {path: /dev/net/tun, type: CharDevice} | false |
            hostPath: {path: /opt/agent, type: Socket}       | false |
            hostPath: {path: /var/run/docker.sock}           | false |
            hostPath: {path: /etc//localtime/}               | false |
            iscsi: {iqn: a}                                  | true  | UNFENCED_VOLUME
            iscsi: {iqn: a, readOnly: true}                  | true  |
            fc: {lun: 1}                                     | false | UNFENCED_VOLUME
            nfs: {server: a, path: /}                        | false |
            csi: {driver: secrets}                           | false |
            emptyDir: {}                                     | false |
            persistentVolumeClaim: {claimName: missing}      | false |
            """)
    void inlineVolume(String source, boolean isReadOnly, Kind expected) {
        Pod pod = pod("ReplicaSet", source);
        pod.getSpec().getContainers().getFirst().getVolumeMounts().getFirst().setReadOnly(isReadOnly);

        assertThat(kind(pod)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            hostPath: {path: /data}   | ReadWriteOnce    | manual                |        | HOST_PATH
            hostPath: {path: /data}   | ReadWriteMany    | manual                |        | HOST_PATH
            local: {path: /data}      | ReadWriteOnce    | manual                | [a, b] | HOST_PATH
            local: {path: /data}      | ReadWriteOnce    | rancher.io/local-path | [a]    | LOCAL_VOLUME
            hostPath: {path: /nfs}    | ReadWriteOnce    | rancher.io/local-path |        | UNFENCED_VOLUME
            hostPath: {path: /nfs}    | ReadWriteMany    | rancher.io/local-path |        |
            local: {path: /data}      | ReadWriteOnce    | kvorum.io/replicated  | [a, b] |
            nfs: {server: a}          | ReadWriteOncePod | manual                |        | UNFENCED_VOLUME
            nfs: {server: a}          | ReadWriteMany    | manual                |        |
            nfs: {server: a}          | ReadOnlyMany     | manual                |        |
            iscsi: {iqn: a}           | ReadWriteMany    | manual                |        | UNFENCED_VOLUME
            csi: {driver: attached}   | ReadWriteOnce    | attached              |        | ATTACHED_VOLUME
            csi: {driver: attached}   | ReadWriteMany    | attached              |        |
            csi: {driver: unattached} | ReadWriteOnce    | unattached            |        | UNFENCED_VOLUME
            csi: {driver: unattached} | ReadWriteMany    | unattached            |        |
            """)
    void claimedVolume(String source, String mode, String provisioner, String nodes, Kind expected) {
        bind("data", source + (nodes == null ? "" : ", " + ON_NODES.formatted(nodes)), mode, provisioner);

        assertThat(kind(pod("ReplicaSet", CLAIM))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"ReplicaSet,", "Job,", "Shop,", "StatefulSet,STATEFUL_SET", "DaemonSet,NODE_AGENT", "Node,NODE_AGENT"})
    void controller(String controller, Kind expected) {
        Pod pod = pod(controller, "emptyDir: {}");

        assertThat(kind(pod)).isEqualTo(expected);
        assertThat(rules().isEvictedEarly(pod)).isEqualTo(expected == null);
    }

    @Test
    void podWithoutAControllerStays() {
        Pod pod = pod("ReplicaSet", "emptyDir: {}");
        pod.getMetadata().getOwnerReferences().clear();

        assertThat(kind(pod)).isEqualTo(Kind.NO_CONTROLLER);
    }

    @Test
    void replacementGetsANewEphemeralVolume() {
        bind("till-data", "local: {path: /data}, " + ON_NODES.formatted("[a]"), "ReadWriteOnce", "manual");

        assertThat(kind(pod("ReplicaSet", "ephemeral: {}"))).isNull();
    }

    @Test
    void initContainerCountsAsAWriter() {
        Pod pod = pod("ReplicaSet", HOST_PATH);
        pod.getSpec().setInitContainers(pod.getSpec().getContainers());
        pod.getSpec().setContainers(List.of());

        assertThat(kind(pod)).isEqualTo(Kind.HOST_PATH);
    }

    @Test
    void statefulSetPodMovesWithItsReplicatedVolumeAndNotByAnEviction() {
        bind("data", "local: {path: /data}", "ReadWriteOnce", "kvorum.io/replicated");
        Pod pod = pod("StatefulSet", CLAIM);

        assertThat(kind(pod)).isNull();
        assertThat(rules().isEvictedEarly(pod)).isFalse();
    }

    @Test
    void hostPathKeepsAPodWithAReplicatedVolumeUnlessTolerationsExpire() {
        bind("data", "local: {path: /data}", "ReadWriteOnce", "kvorum.io/replicated");
        Pod pod = pod("StatefulSet", CLAIM + "}, {name: logs, " + HOST_PATH);
        pod.getSpec().getContainers().getFirst().getVolumeMounts().getFirst().setName("logs");

        assertThat(kind(pod)).isEqualTo(Kind.HOST_PATH);
        assertThat(rules().withDefaultSeconds(Set.of()).reasonToStay(pod)).isEmpty();
    }

    @Test
    void podThatNoOtherNodeMatchesStays() {
        Pod pod = pod("ReplicaSet", "emptyDir: {}");
        pod.getSpec().getNodeSelector().put("os", "linux");
        assertThat(kind(pod)).isNull();

        pod.getSpec().getNodeSelector().put("host", "a");
        assertThat(kind(pod)).isEqualTo(Kind.PINNED);
    }

    @Test
    void podWhoseTemplateNamesItsNodeStays() {
        add(ReplicaSet.class, "metadata: {name: till, namespace: shop}\nspec: {template: {spec: {nodeName: a}}}");

        assertThat(kind(pod("ReplicaSet", "emptyDir: {}"))).isEqualTo(Kind.PINNED);
    }

    @ParameterizedTest
    @CsvSource({"300,HOST_PATH,true", ",HOST_PATH,true", "60,TOLERATION,false", "5,,false", "0,,false"})
    void ownTolerationReleasesAPodWithAHostPath(Long seconds, Kind expected, boolean isHeld) {
        Pod pod = pod("ReplicaSet", HOST_PATH);
        pod.getSpec().getTolerations().getFirst().setTolerationSeconds(seconds);

        assertThat(kind(pod)).isEqualTo(expected);
        assertThat(rules().reasonToHold(pod, FailoverRules.UNREACHABLE).isPresent())
                .isEqualTo(isHeld);
        assertThat(rules().volumeReason(pod)).map(StayReason::cause).contains("it writes to the hostPath /data");
    }

    @Test
    void shorterDefaultTolerationOfTheClusterReleasesNoPod() {
        Pod pod = pod("StatefulSet", HOST_PATH);
        pod.getSpec().getTolerations().getFirst().setTolerationSeconds(20L);

        assertThat(rules().withDefaultSeconds(Set.of(20L)).reasonToHold(pod, FailoverRules.UNREACHABLE))
                .isPresent();
    }

    private FailoverRules rules() {
        return FailoverRules.of(objects);
    }

    private Kind kind(Pod pod) {
        return rules().reasonToStay(pod).map(StayReason::kind).orElse(null);
    }

    private void bind(String claim, String source, String mode, String provisioner) {
        add(PersistentVolume.class, """
                metadata: {name: disk, annotations: {pv.kubernetes.io/provisioned-by: %s}}
                spec: {accessModes: [%s], %s}
                """.formatted(provisioner, mode, source));
        add(PersistentVolumeClaim.class, """
                metadata: {name: %s, namespace: shop}
                spec: {accessModes: [%s], volumeName: disk}
                """.formatted(claim, mode));
    }

    private void add(Class<? extends HasMetadata> kind, String yaml) {
        objects.add(YAML.unmarshal(yaml, kind));
    }

    private static Pod pod(String controller, String source) {
        return YAML.unmarshal("""
                metadata: {name: till, namespace: shop, ownerReferences: [{kind: %s, name: till, controller: true}]}
                spec:
                  nodeName: a
                  containers: [{name: main, volumeMounts: [{name: data}]}]
                  tolerations: [{key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 300}]
                  volumes: [{name: data, %s}]
                """.formatted(controller, source), Pod.class);
    }
}
