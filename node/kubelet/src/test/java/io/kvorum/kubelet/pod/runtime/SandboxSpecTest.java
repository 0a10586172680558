package io.kvorum.kubelet.pod.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.cri.runtime.PodSandboxConfig;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.kubelet.desired.SetupFailed;
import io.kvorum.kubelet.pod.state.PodFixture;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SandboxSpecTest {
    private final Pod pod = new PodFixture().main("main").pod();

    private PodSandboxConfig config() {
        return new SandboxSpec(pod)
                .config(
                        0,
                        NodePaths.under(Path.of("/data")),
                        new DnsSettings(List.of(), List.of(), List.of()),
                        "cluster.local");
    }

    @Test
    void theRuntimeIsGivenThePodsAnnotations() {
        assertThat(config().getAnnotationsMap()).containsExactly(Map.entry("kubernetes.io/config.source", "api"));

        pod.getMetadata()
                .setAnnotations(Map.of("kubernetes.io/egress-bandwidth", "10M", "kubernetes.io/config.source", "file"));
        assertThat(config().getAnnotationsMap())
                .containsOnly(
                        Map.entry("kubernetes.io/egress-bandwidth", "10M"),
                        Map.entry("kubernetes.io/config.source", "file"));
    }

    @Test
    void podCanUseItsFqdnAsHostname() {
        pod.getSpec().setHostname("till-1");
        pod.getSpec().setSubdomain("tills");
        assertThat(config().getHostname()).isEqualTo("till-1");

        pod.getSpec().setSetHostnameAsFQDN(true);
        assertThat(config().getHostname()).isEqualTo("till-1.tills.default.svc.cluster.local");

        pod.getSpec().setSubdomain("tills-of-the-shop-at-the-harbour");
        assertThatThrownBy(this::config)
                .isInstanceOf(SetupFailed.class)
                .hasMessageContaining("is too long (64 characters is the max, 65 characters requested)");
    }

    @Test
    void aHostnameOverrideIsUsedVerbatim() {
        pod.getSpec().setHostname("till-1");
        pod.getSpec().setSubdomain("tills");
        pod.getSpec().setHostnameOverride("till.shop.example");

        assertThat(config().getHostname()).isEqualTo("till.shop.example");
        assertThat(new SandboxSpec(pod).domainName("cluster.local")).isEmpty();
    }

    @Test
    void aPodCannotSetTheKeysOfTheKubeletOrOfContainerd() {
        Map<String, String> entries = Map.of(
                "app",
                "x",
                "io.kubernetes.pod.uid",
                "x",
                "io.kubernetes.container.name",
                "x",
                "io.kubernetes.cri.sandbox-id",
                "x",
                "io.cri-containerd.kind",
                "x",
                "containerd.io/restart.status",
                "x",
                "io.kubernetes.cri.untrusted-workload",
                "x");
        pod.getMetadata().setLabels(entries);
        pod.getMetadata().setAnnotations(entries);

        for (Map<String, String> passed : List.of(config().getLabelsMap(), config().getAnnotationsMap())) {
            assertThat(passed.keySet())
                    .filteredOn(key -> "x".equals(passed.get(key)))
                    .containsOnly("app", "io.kubernetes.cri.untrusted-workload");
        }
    }
}
