package io.kvorum.controllers;

import static io.kvorum.client.Eventually.eventually;
import static io.kvorum.controllers.TestCluster.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpecBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.DaemonSetBuilder;
import io.fabric8.kubernetes.api.model.storage.VolumeAttributesClass;
import io.fabric8.kubernetes.api.model.storage.VolumeAttributesClassBuilder;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.objects.PodState;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProtectionTest {
    private static final ObjectKey VOLUME = ObjectKey.ofCluster("pv");

    @AutoClose
    private final TestCluster cluster = new TestCluster();

    private final ObjectApi api = cluster.api;

    @Test
    void claimIsProtectedWhileInUseAndVolumeWhileItsClaimExists() {
        api.create(volume());
        api.create(claim());
        Pod user = api.create(user());
        eventually(() -> assertThat(api.find(Pod.class, key("db")).filter(PodState::isScheduled))
                .isPresent());
        delete(PersistentVolumeClaim.class, key("data"));
        delete(PersistentVolume.class, VOLUME);
        Service service = api.create(balanced());
        api.delete(service, ObjectApi.Dependents.BACKGROUND);
        eventually(() -> assertThat(api.find(Service.class, key("web")))
                .isEmpty()); // a later event than theirs has been acted on
        assertThat(api.find(PersistentVolumeClaim.class, key("data"))).isPresent();
        assertThat(api.find(PersistentVolume.class, VOLUME)).isPresent();

        api.delete(user, ObjectApi.Dependents.BACKGROUND);

        eventually(() -> {
            assertThat(api.find(PersistentVolumeClaim.class, key("data"))).isEmpty();
            assertThat(api.find(PersistentVolume.class, VOLUME)).isEmpty();
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"data (migrating)", "data?x", "data#x", "data/status", "dat%61", ".."})
    void aReferenceThatNamesNoClaimDoesNotProtectTheVolume(String name) {
        PersistentVolumeClaim other = claim();
        other.getSpec().setVolumeName("other");
        api.create(other);
        PersistentVolume volume = volume();
        volume.getSpec().getClaimRef().setName(name);
        api.create(volume);

        delete(PersistentVolume.class, VOLUME);

        eventually(() -> assertThat(api.find(PersistentVolume.class, VOLUME)).isEmpty());
    }

    @Test
    void aDeletedAttributesClassStaysWhileAClaimNamesIt() {
        PersistentVolumeClaim claim = claim();
        claim.getSpec().setVolumeAttributesClassName("gold");
        api.create(claim);
        eventually(() ->
                assertThat(cluster.known(PersistentVolumeClaim.class).all()).hasSize(1));

        for (String name : List.of("gold", "unused")) {
            VolumeAttributesClass created = api.create(new VolumeAttributesClassBuilder()
                    .withNewMetadata()
                    .withName(name)
                    .withFinalizers("kubernetes.io/vac-protection")
                    .endMetadata()
                    .build());
            api.delete(created, ObjectApi.Dependents.BACKGROUND);
        }
        eventually(() -> assertThat(api.find(VolumeAttributesClass.class, ObjectKey.ofCluster("unused")))
                .isEmpty());
        assertThat(api.find(VolumeAttributesClass.class, ObjectKey.ofCluster("gold")))
                .isPresent();

        delete(PersistentVolumeClaim.class, key("data"));

        eventually(() -> assertThat(api.find(VolumeAttributesClass.class, ObjectKey.ofCluster("gold")))
                .isEmpty());
    }

    @Test
    void k3sLoadBalancerServiceIsDeletedAndFreesItsPorts() {
        cluster.namespace("kube-system");
        api.create(new DaemonSetBuilder()
                .withNewMetadata()
                .withNamespace("kube-system")
                .withName("svclb-web-1234abcd")
                .endMetadata()
                .withNewSpec()
                .withNewSelector()
                .addToMatchLabels("app", "svclb-web-1234abcd")
                .endSelector()
                .withTemplate(new PodTemplateSpecBuilder(cluster.template("svclb-web-1234abcd", "image:1"))
                        .editMetadata()
                        .addToLabels(Map.of(
                                "svccontroller.k3s.cattle.io/svcname", "web",
                                "svccontroller.k3s.cattle.io/svcnamespace", "default"))
                        .endMetadata()
                        .build())
                .endSpec()
                .build());
        api.create(balanced());
        delete(Service.class, key("web"));
        eventually(() -> {
            assertThat(api.find(Service.class, key("web"))).isEmpty();
            assertThat(api.find(DaemonSet.class, new ObjectKey("kube-system", "svclb-web-1234abcd")))
                    .isEmpty();
        });
    }

    private <T extends HasMetadata> void delete(Class<T> kind, ObjectKey key) {
        api.delete(api.find(kind, key).orElseThrow(), ObjectApi.Dependents.BACKGROUND);
    }

    private static Service balanced() {
        return new ServiceBuilder()
                .withNewMetadata()
                .withNamespace("default")
                .withName("web")
                .withFinalizers("service.kubernetes.io/load-balancer-cleanup")
                .endMetadata()
                .withNewSpec()
                .withType("LoadBalancer")
                .endSpec()
                .build();
    }

    private Pod user() {
        return new PodBuilder(cluster.pod("db", Map.of()))
                .editSpec()
                .addNewVolume()
                .withName("data")
                .withNewPersistentVolumeClaim("data", false)
                .endVolume()
                .endSpec()
                .build();
    }

    private static PersistentVolumeClaim claim() {
        return new PersistentVolumeClaimBuilder()
                .withNewMetadata()
                .withNamespace("default")
                .withName("data")
                .withFinalizers("kubernetes.io/pvc-protection")
                .endMetadata()
                .withNewSpec()
                .withAccessModes(List.of("ReadWriteOnce"))
                .withVolumeName("pv")
                .endSpec()
                .build();
    }

    private static PersistentVolume volume() {
        return new PersistentVolumeBuilder()
                .withNewMetadata()
                .withName("pv")
                .withFinalizers("kubernetes.io/pv-protection")
                .endMetadata()
                .withNewSpec()
                .withNewClaimRef()
                .withNamespace("default")
                .withName("data")
                .endClaimRef()
                .endSpec()
                .build();
    }
}
