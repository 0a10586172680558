package io.kvorum.controllers;

import static io.kvorum.client.Eventually.eventually;
import static io.kvorum.controllers.TestCluster.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimConsumerReference;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimTemplate;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimTemplateBuilder;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.objects.PodResourceClaims;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class ResourceClaimTest {
    @AutoClose
    private final TestCluster cluster = new TestCluster();

    private final ObjectApi api = cluster.api;

    @Test
    void claimIsCreatedFromTheTemplateAndNamedInThePodStatus() {
        api.create(template());
        Pod pod = api.create(claiming("train", "image:1"));

        eventually(() -> assertThat(names(pod()))
                .containsExactly(claims().getFirst().getMetadata().getName()));
        ResourceClaim claim = claims().getFirst();
        assertThat(claims()).hasSize(1);
        assertThat(claim.getMetadata().getName()).startsWith("train-gpu-");
        assertThat(claim.getMetadata().getAnnotations()).containsEntry("resource.kubernetes.io/pod-claim-name", "gpu");
        assertThat(claim.getMetadata().getLabels()).containsEntry("team", "vision");
        assertThat(Owners.isControlledBy(claim, pod)).isTrue();
        assertThat(claim.getSpec().getDevices().getRequests()).hasSize(1);
    }

    @Test
    void podReportsAMissingTemplateAndProceedsWhenItExists() {
        api.create(claiming("train", "image:1"));
        eventually(() -> assertThat(cluster.client
                        .v1()
                        .events()
                        .inNamespace("default")
                        .list()
                        .getItems())
                .extracting(Event::getMessage)
                .contains("PodResourceClaim gpu: resourceclaimtemplate.resource.k8s.io \"cards\" not found"));

        api.create(template());

        eventually(() -> assertThat(names(pod())).hasSize(1));
    }

    @Test
    void claimOfAFinishedPodIsDeallocatedAndDeleted() {
        api.create(template());
        api.create(claiming("train", "image:1"));
        eventually(() -> assertThat(names(pod())).hasSize(1));
        allocate(claims().getFirst(), List.of());
        eventually(() -> assertThat(PodResourceClaims.isReservedFor(pod(), claims().getFirst()))
                .isTrue());

        api.changeStatus(
                Pod.class,
                key("train"),
                live -> new PodBuilder(live)
                        .editStatus()
                        .withPhase("Succeeded")
                        .endStatus()
                        .build());

        eventually(() -> assertThat(claims()).isEmpty());
    }

    @Test
    void standaloneClaimIsDeallocatedAfterItsLastPod() {
        ResourceClaim claim = api.create(new ResourceClaimBuilder()
                .withNewMetadata()
                .withNamespace("default")
                .withName("card")
                .endMetadata()
                .withNewSpec()
                .endSpec()
                .build());
        allocate(
                claim,
                List.of(
                        new ResourceClaimConsumerReference(null, "gone", "pods", "1"),
                        new ResourceClaimConsumerReference("example.com", "job", "jobs", "2")));

        eventually(() -> assertThat(PodResourceClaims.consumers(claims().getFirst()))
                .extracting(ResourceClaimConsumerReference::getName)
                .containsExactly("job"));
        assertThat(PodResourceClaims.isAllocated(claims().getFirst())).isTrue();

        allocate(claims().getFirst(), List.of(new ResourceClaimConsumerReference(null, "gone", "pods", "1")));

        eventually(() -> {
            ResourceClaim free = claims().getFirst();
            assertThat(PodResourceClaims.isAllocated(free)).isFalse();
            assertThat(free.getMetadata().getFinalizers()).isEmpty();
        });
    }

    private void allocate(ResourceClaim claim, List<ResourceClaimConsumerReference> consumers) {
        api.change(
                ResourceClaim.class,
                key(claim.getMetadata().getName()),
                live -> new ResourceClaimBuilder(live)
                        .editMetadata()
                        .withFinalizers(PodResourceClaims.FINALIZER)
                        .endMetadata()
                        .build());
        api.changeStatus(
                ResourceClaim.class,
                key(claim.getMetadata().getName()),
                live -> new ResourceClaimBuilder(live)
                        .withNewStatus()
                        .withNewAllocation()
                        .endAllocation()
                        .withReservedFor(consumers)
                        .endStatus()
                        .build());
    }

    private Pod pod() {
        return api.find(Pod.class, key("train")).orElseThrow();
    }

    private static List<String> names(Pod pod) {
        return pod.getStatus().getResourceClaimStatuses().stream()
                .map(each -> each.getResourceClaimName())
                .toList();
    }

    private List<ResourceClaim> claims() {
        return cluster.client
                .resources(ResourceClaim.class)
                .inNamespace("default")
                .list()
                .getItems();
    }

    private Pod claiming(String name, String image) {
        return new PodBuilder(cluster.pod(name, Map.of()))
                .editSpec()
                .editFirstContainer()
                .withImage(image)
                .endContainer()
                .addNewResourceClaim()
                .withName("gpu")
                .withResourceClaimTemplateName("cards")
                .endResourceClaim()
                .endSpec()
                .build();
    }

    private static ResourceClaimTemplate template() {
        return new ResourceClaimTemplateBuilder()
                .withNewMetadata()
                .withNamespace("default")
                .withName("cards")
                .endMetadata()
                .withNewSpec()
                .withNewMetadata()
                .addToLabels("team", "vision")
                .endMetadata()
                .withNewSpec()
                .withNewDevices()
                .addNewRequest()
                .withName("card")
                .withNewExactly()
                .withDeviceClassName("gpu.example.com")
                .endExactly()
                .endRequest()
                .endDevices()
                .endSpec()
                .endSpec()
                .build();
    }
}
