package io.kvorum.backups.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

class HostPathsTest {
    @Test
    void aWritableDirectoryIsNamedWithItsWorkload() {
        assertThat(HostPaths.of(pod("ReplicaSet", "/srv//till/"))).containsExactly("shop/till (hostPath /srv/till)");
        assertThat(HostPaths.of(pod("DaemonSet", "/var/lib/sales"))).hasSize(1);
        assertThat(HostPaths.of(pod("ReplicaSet", "/device-data"))).hasSize(1);
    }

    @Test
    void socketsAndDevicesHaveNoData() {
        assertThat(List.of("/dev/ttyUSB0", "/run/dbus", "/opt/scale.sock", "/etc/localtime"))
                .allMatch(path -> HostPaths.of(pod("ReplicaSet", path)).isEmpty());
        ObjectNode pod = pod("ReplicaSet", "/srv/scale");
        pod.withObject("/spec/volumes/0/hostPath").put("type", "Socket");
        assertThat(HostPaths.of(pod)).isEmpty();
    }

    @Test
    void onlyNodeAgentsHaveNoDataInSystemDirectories() {
        assertThat(HostPaths.of(pod("DaemonSet", "/var/log"))).isEmpty();
        assertThat(HostPaths.of(pod("ReplicaSet", "/usr/local/sales"))).hasSize(1);
    }

    @Test
    void aReadOnlyMountAndAnExcludedPodDoNotCount() {
        ObjectNode readOnly = pod("ReplicaSet", "/srv/till");
        readOnly.withObject("/spec/containers/0/volumeMounts/0").put("readOnly", true);
        ObjectNode excluded = pod("ReplicaSet", "/srv/till");
        excluded.withObject("/metadata/annotations").put(LocalVolume.BACKUP, "false");

        assertThat(HostPaths.of(readOnly)).isEmpty();
        assertThat(HostPaths.of(excluded)).isEmpty();
    }

    private static ObjectNode pod(String owner, String path) {
        return (ObjectNode) JsonMapper.shared().readTree("""
                {"metadata": {"namespace": "shop", "name": "till-5f7-x", "labels": {"pod-template-hash": "5f7"},
                  "ownerReferences": [{"kind": "%s", "name": "till-5f7"}]},
                 "spec": {"containers": [{"volumeMounts": [{"name": "data"}]}],
                  "volumes": [{"name": "data", "hostPath": {"path": "%s"}}]}}
                """.formatted(owner, path));
    }
}
