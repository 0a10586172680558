package io.kvorum.scheduler;

import static io.kvorum.client.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodResourceClaimBuilder;
import io.fabric8.kubernetes.api.model.PodSchedulingGate;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraintBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.Clients;
import io.kvorum.client.MemoryApi;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informers;
import io.kvorum.client.objects.NodeState;
import io.kvorum.client.objects.PodResourceClaims;
import io.kvorum.client.objects.PodState;
import io.kvorum.client.volume.VolumeAnnotations;
import io.kvorum.scheduler.placement.ResourceScoring;
import io.kvorum.scheduler.placement.Scoring;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SchedulerTest {
    private static final Scoring PACKING = new Scoring(
            Map.of(Scoring.RESOURCES_FIT, 1),
            new ResourceScoring(ResourceScoring.DEFAULT.resources(), ResourceScoring.MOST_ALLOCATED));

    private final MemoryApi server = new MemoryApi(InstantSource.system());
    private final KubernetesClient client = Clients.inProcess(server, List.of());
    private final ObjectApi api = new ObjectApi(client);
    private final Informers informers = new Informers(client);
    private final RecordingObserver observer = new RecordingObserver();
    private final Scheduler scheduler = new Scheduler(
            client,
            informers,
            new SchedulerConfig(
                    Map.of(
                            SchedulerConfig.DEFAULT_NAME,
                            SchedulerProfile.DEFAULT,
                            "packing",
                            new SchedulerProfile(PACKING, null),
                            "spreading",
                            new SchedulerProfile(
                                    PACKING,
                                    List.of(new TopologySpreadConstraintBuilder()
                                            .withMaxSkew(1)
                                            .withTopologyKey("kubernetes.io/hostname")
                                            .withWhenUnsatisfiable("DoNotSchedule")
                                            .build()))),
                    new Random(7),
                    "test",
                    (expression, _, device) -> device.getName().startsWith(expression)),
            observer,
            InstantSource.system());

    /** Counts the node and Service events that the scheduler, whose listeners run first, has received. */
    private final AtomicInteger delivered = new AtomicInteger();

    @BeforeEach
    void start() throws InterruptedException {
        informers.of(Node.class).onChange((_, _) -> delivered.incrementAndGet());
        informers.of(Service.class).onChange((_, _) -> delivered.incrementAndGet());
        scheduler.start();
    }

    @AfterEach
    void close() {
        scheduler.close();
        informers.close();
        client.close();
        server.shutDown();
    }

    @ParameterizedTest
    @CsvSource({"packing, 4", "spreading, 2"})
    void podsFollowTheProfileThatTheyName(String profile, int podsPerNode) {
        api.create(Sample.node("a", "2", "8Gi"));
        api.create(Sample.node("b", "2", "8Gi"));
        api.create(new ServiceBuilder()
                .withNewMetadata()
                .withNamespace("default")
                .withName("web")
                .endMetadata()
                .withNewSpec()
                .addToSelector("app", "web")
                .endSpec()
                .build());
        eventually(() -> assertThat(delivered).hasValue(3));
        for (int number = 0; number < 4; number++) {
            Pod pod = Sample.pod("p" + number, "200m");
            pod.getMetadata().setLabels(Map.of("app", "web"));
            pod.getSpec().setSchedulerName(profile);
            api.create(pod);
        }

        eventually(() -> assertThat(bound()).hasSize(4));
        assertThat(bound().stream()
                        .collect(Collectors.groupingBy(pod -> pod.getSpec().getNodeName())))
                .allSatisfy((_, pods) -> assertThat(pods).hasSize(podsPerNode));
    }

    @Test
    void onlyTheReplacementOfAFailedNodesPodMustGoToTheNodeWithItsImage() {
        api.create(Sample.withImage(Sample.node("small", "2", "1Gi"), "image:1"));
        api.create(Sample.node("large", "64", "64Gi"));
        eventually(() -> assertThat(delivered).hasValue(2));
        List<Pod> pods = Stream.of("lost", "replacement", "further")
                .map(name -> Sample.pod(name, "900m")
                        .edit()
                        .editMetadata()
                        .addNewOwnerReference()
                        .withKind("Shop")
                        .withUid("shop")
                        .withController(true)
                        .endOwnerReference()
                        .endMetadata()
                        .build())
                .toList();
        pods.getFirst().getSpec().setNodeName("failed");
        api.delete(api.create(pods.getFirst()), ObjectApi.Dependents.BACKGROUND);

        api.create(pods.get(1));
        eventually(() -> assertThat(bound()).hasSize(2));
        api.create(pods.get(2));

        eventually(() -> assertThat(bound())
                .map(pod -> pod.getMetadata().getName() + " " + pod.getSpec().getNodeName())
                .contains("replacement small", "further large"));
    }

    @Test
    void podsAreSpreadAndNoNodeIsOvercommitted() {
        api.create(Sample.node("a", "2", "8Gi"));
        api.create(Sample.node("b", "2", "8Gi"));
        for (int number = 0; number < 5; number++) {
            api.create(Sample.pod("p" + number, "900m"));
        }
        eventually(() -> {
            assertThat(bound().stream()
                            .collect(Collectors.groupingBy(pod -> pod.getSpec().getNodeName())))
                    .hasSize(2)
                    .allSatisfy((node, pods) -> assertThat(pods).hasSize(2));
            assertThat(waiting()).hasSize(1);
            Pod left = waiting().getFirst();
            assertThat(PodState.condition(left, "PodScheduled")).hasValueSatisfying(condition -> {
                assertThat(condition.getReason()).isEqualTo("Unschedulable");
                assertThat(condition.getMessage())
                        .isEqualTo(
                                "0/2 nodes are available: 2 Insufficient cpu. no new claims to deallocate, preemption: 0/2 nodes are available: 2 No preemption victims found for incoming pod.");
            });
        });
        eventually(() -> assertThat(
                        client.v1().events().inNamespace("default").list().getItems())
                .extracting(Event::getReason)
                .contains("Scheduled", "FailedScheduling"));
    }

    @Test
    void nodeThatIsMissingSinceARestoreIsNoTopologyDomainUntilItReturns() {
        for (String name : List.of("lost", "new")) {
            api.create(Sample.node(name, "2", "8Gi")
                    .edit()
                    .editMetadata()
                    .addToLabels("rack", name)
                    .endMetadata()
                    .editStatus()
                    .withConditions(List.of())
                    .addNewCondition()
                    .withType("Ready")
                    .withStatus(name.equals("lost") ? "Unknown" : "True")
                    .withReason(NodeState.RESTORED)
                    .endCondition()
                    .endStatus()
                    .build());
        }
        for (String name : List.of("p1", "p2", "p3")) {
            api.create(Sample.pod(name, "1")
                    .edit()
                    .editMetadata()
                    .addToLabels("app", "web")
                    .endMetadata()
                    .editSpec()
                    .addNewTopologySpreadConstraint()
                    .withMaxSkew(1)
                    .withTopologyKey("rack")
                    .withWhenUnsatisfiable("DoNotSchedule")
                    .withNewLabelSelector()
                    .addToMatchLabels("app", "web")
                    .endLabelSelector()
                    .endTopologySpreadConstraint()
                    .endSpec()
                    .build());
        }
        eventually(() -> assertThat(bound()).extracting("spec.nodeName").containsExactly("new", "new"));

        api.mergePatchStatus(Node.class, ObjectKey.ofCluster("lost"), "{\"status\":{\"conditions\":null}}");

        eventually(() -> assertThat(bound()).extracting("spec.nodeName").contains("lost"));
    }

    @Test
    void pendingPodIsScheduledWhenCapacityIsFreed() {
        api.create(Sample.pod("p", "1"));
        eventually(
                () -> assertThat(PodState.condition(pod("p"), "PodScheduled")).isPresent());
        api.create(Sample.node("late", "2", "8Gi"));
        eventually(() -> assertThat(pod("p").getSpec().getNodeName()).isEqualTo("late"));
    }

    @Test
    void observerSeesAttemptsAndPendingPods() {
        api.create(Sample.node("a", "1", "8Gi"));
        api.create(Sample.pod("small", "1"));
        eventually(() -> assertThat(observer.events).contains("scheduled"));
        Pod gated = Sample.pod("gated", "1");
        gated.getSpec().setSchedulingGates(List.of(new PodSchedulingGate("example.com/gate")));
        api.create(gated);
        api.create(Sample.pod("large", "2"));
        eventually(() -> assertThat(observer.pending.get()).isEqualTo(new PendingPods(0, 0, 1, 1)));
        assertThat(observer.events).contains("unschedulable");
    }

    @Test
    void observerSeesPreemptions() {
        api.create(Sample.node("a", "1", "8Gi"));
        api.create(Sample.pod("victim", "1"));
        eventually(() -> assertThat(bound()).hasSize(1));
        Pod important = Sample.pod("important", "1");
        important.getSpec().setPriority(10);

        api.create(important);

        eventually(() -> assertThat(observer.events).contains("victims: 1"));
    }

    @Test
    void finishedPodFreesItsResources() {
        api.create(Sample.node("a", "1", "8Gi"));
        api.create(Sample.pod("first", "1"));
        eventually(() -> assertThat(bound()).hasSize(1));
        api.create(Sample.pod("second", "1"));
        eventually(() ->
                assertThat(PodState.condition(pod("second"), "PodScheduled")).isPresent());
        api.deleteNow(pod("first"));
        eventually(() -> assertThat(pod("second").getSpec().getNodeName()).isEqualTo("a"));
    }

    @Test
    void podIsScheduledWhenItsClaimIsBound() {
        api.create(Sample.node("a", "2", "8Gi"));
        api.create(VolumePlacementTest.volumeOn("pv", "a"));
        api.create(VolumePlacementTest.using("data"));
        eventually(() -> assertThat(PodState.condition(pod("db"), "PodScheduled"))
                .hasValueSatisfying(condition -> assertThat(condition.getMessage())
                        .isEqualTo("0/1 nodes are available: persistentvolumeclaim \"data\" not found. not found")));
        api.create(VolumePlacementTest.claim("data", "pv", "ReadWriteOnce"));
        eventually(() -> assertThat(pod("db").getSpec().getNodeName()).isEqualTo("a"));
    }

    @Test
    void podIsScheduledWhenItsResourceClaimExists() {
        api.create(Sample.node("a", "2", "8Gi"));
        api.create(ResourceClaimPlacementTest.claiming(new PodResourceClaimBuilder()
                .withName("gpu")
                .withResourceClaimName("card")
                .build()));
        eventually(() -> assertThat(PodState.condition(pod("p"), "PodScheduled"))
                .hasValueSatisfying(condition -> assertThat(condition.getMessage())
                        .startsWith("0/1 nodes are available: resourceclaim.resource.k8s.io \"card\" not found.")));
        api.create(ResourceClaimPlacementTest.allocated("card", "a"));
        eventually(() -> assertThat(pod("p").getSpec().getNodeName()).isEqualTo("a"));
    }

    @Test
    void eachDeviceIsAllocatedOnceAndFreedWithItsPod() {
        api.create(Sample.node("a", "8", "8Gi"));
        api.create(ResourceClaimPlacementTest.deviceClass("gpu"));
        api.create(ResourceClaimPlacementTest.slice("a", "gpu-0", "gpu-1", "disk-0"));
        for (String name : List.of("one", "two", "three")) {
            api.create(ResourceClaimPlacementTest.wanting(name, "gpu", 1));
            api.create(ResourceClaimPlacementTest.claiming(name));
        }

        eventually(() -> assertThat(bound()).hasSize(2));
        eventually(() -> assertThat(PodState.condition(waiting().getFirst(), "PodScheduled"))
                .hasValueSatisfying(condition -> assertThat(condition.getMessage())
                        .startsWith("0/1 nodes are available: 1 cannot allocate all claims.")));
        assertThat(bound().stream().map(this::deviceOf)).containsExactlyInAnyOrder("gpu-0", "gpu-1");
        Pod first = bound().getFirst();
        String freed = deviceOf(first);

        api.deleteNow(first);
        api.deleteNow(api.find(
                        ResourceClaim.class,
                        new ObjectKey("default", first.getMetadata().getName()))
                .map(claim -> claim.edit()
                        .editMetadata()
                        .withFinalizers(List.of())
                        .endMetadata()
                        .build())
                .map(api::update)
                .orElseThrow());

        eventually(() -> assertThat(bound()).hasSize(2));
        assertThat(bound().stream().map(this::deviceOf)).contains(freed);
    }

    @Test
    void podReportsWhyAllocationFailedAndAnotherGetsTheDevices() {
        server.rejectOnce("PUT /apis/resource.k8s.io/v1/namespaces/default/resourceclaims/one/status");
        api.create(Sample.node("a", "8", "8Gi"));
        api.create(ResourceClaimPlacementTest.deviceClass("gpu"));
        api.create(ResourceClaimPlacementTest.slice("a", "gpu-0"));
        api.create(ResourceClaimPlacementTest.wanting("one", "gpu", 1));
        api.create(ResourceClaimPlacementTest.claiming("one"));
        eventually(() -> assertThat(PodState.condition(pod("one"), "PodScheduled"))
                .hasValueSatisfying(condition -> assertThat(condition.getMessage())
                        .isEqualTo("binding rejected: a webhook denied the request")));

        api.create(ResourceClaimPlacementTest.wanting("two", "gpu", 1));
        api.create(ResourceClaimPlacementTest.claiming("two"));
        eventually(() -> assertThat(pod("two").getSpec().getNodeName()).isEqualTo("a"));
    }

    private String deviceOf(Pod pod) {
        ResourceClaim claim = api.find(
                        ResourceClaim.class,
                        new ObjectKey("default", pod.getMetadata().getName()))
                .orElseThrow();
        assertThat(PodResourceClaims.isReservedFor(pod, claim)).isTrue();
        return claim.getStatus()
                .getAllocation()
                .getDevices()
                .getResults()
                .getFirst()
                .getDevice();
    }

    @Test
    void podIsBoundOnceItsWaitForFirstConsumerClaimHasAVolume() {
        api.create(VolumePlacementTest.storageClass("made", "example.org/maker"));
        api.create(Sample.node("a", "2", "8Gi"));
        api.create(VolumePlacementTest.claim("data", "made"));
        api.create(VolumePlacementTest.using("data"));
        eventually(() -> assertThat(VolumeAnnotations.of(claim(), VolumeAnnotations.SELECTED_NODE))
                .contains("a"));
        assertThat(pod("db").getSpec().getNodeName()).isNull();

        api.create(VolumePlacementTest.volumeOn("pv", "a"));
        changeClaim(claim -> claim.editSpec().withVolumeName("pv").endSpec());

        eventually(() -> assertThat(pod("db").getSpec().getNodeName()).isEqualTo("a"));
    }

    @Test
    void podIsRescheduledWhenProvisioningFails() {
        api.create(VolumePlacementTest.storageClass("made", "example.org/maker"));
        api.create(Sample.node("a", "2", "8Gi"));
        api.create(VolumePlacementTest.claim("data", "made"));
        api.create(VolumePlacementTest.using("data"));
        eventually(() -> assertThat(VolumeAnnotations.of(claim(), VolumeAnnotations.SELECTED_NODE))
                .isPresent());

        changeClaim(claim -> claim.editMetadata()
                .removeFromAnnotations(VolumeAnnotations.SELECTED_NODE)
                .endMetadata());

        eventually(() -> assertThat(PodState.condition(pod("db"), "PodScheduled"))
                .hasValueSatisfying(condition -> assertThat(condition.getMessage())
                        .isEqualTo("running PreBind plugin \"VolumeBinding\": binding volumes: provisioning failed for"
                                + " PVC \"data\"")));
        eventually(() -> assertThat(VolumeAnnotations.of(claim(), VolumeAnnotations.SELECTED_NODE))
                .isPresent());
    }

    @Test
    void podsThatWaitForVolumesDoNotBlockOtherBindings() {
        api.create(VolumePlacementTest.storageClass("made", "example.org/maker"));
        api.create(Sample.node("a", "100", "8Gi"));
        for (int number = 0; number <= Binder.MAX_IN_FLIGHT; number++) {
            api.create(VolumePlacementTest.claim("data-" + number, "made"));
            Pod pod = VolumePlacementTest.using("data-" + number);
            pod.getMetadata().setName("db-" + number);
            pod.getMetadata().setUid("uid-" + number);
            api.create(pod);
        }
        eventually(() -> assertThat(informers.of(PersistentVolumeClaim.class).all())
                .filteredOn(claim -> VolumeAnnotations.of(claim, VolumeAnnotations.SELECTED_NODE)
                        .isPresent())
                .hasSize(Binder.MAX_IN_FLIGHT + 1));

        api.create(Sample.pod("plain", "1"));

        eventually(() -> assertThat(pod("plain").getSpec().getNodeName()).isEqualTo("a"));
    }

    private PersistentVolumeClaim claim() {
        return api.find(PersistentVolumeClaim.class, new ObjectKey("default", "data"))
                .orElseThrow();
    }

    private void changeClaim(UnaryOperator<PersistentVolumeClaimBuilder> change) {
        api.change(
                PersistentVolumeClaim.class,
                new ObjectKey("default", "data"),
                claim -> change.apply(new PersistentVolumeClaimBuilder(claim)).build());
    }

    private Pod pod(String name) {
        return api.find(Pod.class, new ObjectKey("default", name)).orElseThrow();
    }

    private List<Pod> bound() {
        return all().stream().filter(PodState::isScheduled).toList();
    }

    private List<Pod> waiting() {
        return all().stream().filter(pod -> !PodState.isScheduled(pod)).toList();
    }

    private List<Pod> all() {
        return client.pods().inNamespace("default").list().getItems();
    }

    private static final class RecordingObserver implements SchedulerObserver {
        private final Set<String> events = ConcurrentHashMap.newKeySet();
        private volatile Supplier<PendingPods> pending = () -> PendingPods.NONE;

        @Override
        public void started(Supplier<PendingPods> source) {
            pending = source;
        }

        @Override
        public void scheduled(SchedulingAttempt attempt) {
            events.add("scheduled");
        }

        @Override
        public void unschedulable(SchedulingAttempt attempt) {
            events.add("unschedulable");
        }

        @Override
        public void preemptionTried(int victims) {
            events.add("victims: " + victims);
        }
    }
}
