package io.kvorum.kubelet.eviction;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.kvorum.kubelet.config.EvictionSettings;
import io.kvorum.kubelet.config.EvictionSignal;
import io.kvorum.kubelet.config.Threshold;
import io.kvorum.kubelet.config.ThresholdValue;
import io.kvorum.kubelet.eviction.Pressure.Level;
import io.kvorum.kubelet.eviction.Pressure.Shortage;
import io.kvorum.kubelet.meter.Counters;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class NodePressureEvictionTest {
    private static final Instant START = Instant.parse("2026-01-02T03:04:05Z");
    private static final long MEBIBYTE = 1 << 20;

    private final List<Pod> pods = new ArrayList<>();
    private final Map<String, Long> used = new HashMap<>();
    private final List<String> acts = new ArrayList<>();
    private Pressure pressure = Pressure.NONE;
    private final Counters evictions = new Counters();
    private Runnable images = () -> {};
    private Runnable onMeasurement = () -> {};

    private final NodePressureEviction eviction = new NodePressureEviction(
            new EvictionSettings(List.of(), Duration.ofMinutes(5), Duration.ofSeconds(20)),
            new NodePressureEviction.Parts(
                    () -> pressure,
                    () -> {
                        acts.add("images");
                        images.run();
                    },
                    () -> List.copyOf(pods),
                    (signal, measured) -> measured.stream()
                            .map(this::measure)
                            .map(pod -> PodUsage.of(
                                    pod, signal, used.get(pod.getMetadata().getUid())))
                            .toList(),
                    (pod, grace, message) ->
                            acts.add(pod.getMetadata().getUid() + " " + grace.toSeconds() + " " + message),
                    (reason, message) -> {},
                    evictions,
                    (_, _) -> {}));

    @Test
    void podsAboveTheirRequestAreEvictedFirstThenByPriority() {
        pod("within", 0, 500, 400);
        pod("important", 1000, 100, 900);
        pod("small", 0, 100, 200);
        pod("large", 0, 100, 300);
        assertThat(pods.stream()
                        .map(pod -> PodUsage.of(
                                pod,
                                EvictionSignal.MEMORY,
                                used.get(pod.getMetadata().getUid())))
                        .sorted(PodUsage.FIRST_TO_GO)
                        .map(usage -> usage.pod().getMetadata().getUid()))
                .containsExactly("large", "small", "important", "within");
    }

    @Test
    void criticalAndTerminatedPodsAreNotEvicted() {
        pod("critical", 2_000_000_000, 0, 900);
        pod("over", 0, 0, 900);
        pods.set(1, ended(pods.get(1)));
        pressure = shortOf(EvictionSignal.MEMORY, Optional.empty());

        eviction.step(START);

        assertThat(acts).isEmpty();
    }

    @Test
    void aHardMemoryThresholdEvictsImmediatelyWithAMessage() {
        pod("a", 0, 64, 230);
        pressure = shortOf(EvictionSignal.MEMORY, Optional.empty());

        eviction.step(START);

        assertThat(acts)
                .containsExactly(
                        "a 0 The node was low on resource: memory. Threshold quantity: 102400Ki, available: 51200Ki."
                                + " The pod was using 235520Ki, its request is 65536Ki.");
    }

    @Test
    void noPodIsEvictedIfTheKernelEndsTheShortageDuringTheMeasurement() {
        pod("bystander", 0, 0, 5);
        pressure = shortOf(EvictionSignal.MEMORY, Optional.empty());
        onMeasurement = () -> pressure = Pressure.NONE;

        eviction.step(START);

        assertThat(acts).isEmpty();
    }

    private Pod measure(Pod pod) {
        onMeasurement.run();
        return pod;
    }

    @Test
    void evictionsAreCountedBySignal() {
        pod("a", 0, 64, 230);
        pressure = shortOf(EvictionSignal.MEMORY, Optional.empty());

        eviction.step(START);
        eviction.step(START.plusSeconds(10));

        assertThat(evictions.values()).containsEntry("memory.available", 1L).containsEntry("nodefs.available", 0L);
    }

    @Test
    void noNeighbourIsEvictedWhileTheEvictedPodStillHoldsTheMissingMemory() {
        pod("cache", 0, 0, 1200);
        pod("till", 0, 0, 60);
        pressure = shortOf(EvictionSignal.MEMORY, Optional.empty());
        eviction.step(START);
        pods.set(0, ended(pods.getFirst()));
        eviction.step(START.plusSeconds(120));
        assertThat(acts).singleElement().asString().startsWith("cache ");

        used.put("cache", 0L);
        eviction.step(START.plusSeconds(130));
        assertThat(acts).last().asString().startsWith("till ");
    }

    @Test
    void aSoftThresholdGrantsAGracePeriod() {
        pod("a", 0, 64, 230);
        pressure = shortOf(EvictionSignal.MEMORY, Optional.of(Duration.ofMinutes(1)));
        eviction.step(START);
        assertThat(acts).singleElement().asString().startsWith("a 20 ");
    }

    @Test
    void theNextEvictionWaitsForThePreviousPodToTerminate() {
        pod("a", 0, 0, 300);
        pod("b", 0, 0, 200);
        pressure = shortOf(EvictionSignal.MEMORY, Optional.empty());

        eviction.step(START);
        eviction.step(START.plusSeconds(10));
        assertThat(acts).hasSize(1);

        pods.set(0, ended(pods.get(0)));
        used.put("a", 0L);
        eviction.step(START.plusSeconds(20));
        assertThat(acts).hasSize(2).last().asString().startsWith("b ");
    }

    @Test
    void diskPressureRemovesImagesBeforeEvictingPods() {
        pod("a", 0, 0, 300);
        pressure = shortOf(EvictionSignal.IMAGE_DISK, Optional.empty());
        Pressure full = pressure;
        images = () -> pressure = Pressure.NONE;

        eviction.step(START);
        assertThat(acts).containsExactly("images");

        pressure = full;
        images = () -> {};
        eviction.step(START.plusSeconds(10));
        assertThat(acts).hasSize(3).last().asString().startsWith("a ");
    }

    @Test
    void podThatUsesNoSpaceOnTheFullDiskIsNotEvicted() {
        pod("a", 0, 0, 0);
        pressure = shortOf(EvictionSignal.NODE_DISK, Optional.empty());
        eviction.step(START);
        assertThat(acts).containsExactly("images");
    }

    @Test
    void podsThatCannotEndTheDiskPressureAreNotEvicted() {
        pod("till", 0, 0, 3);
        pod("labels", 0, 0, 2);
        pressure = shortOf(EvictionSignal.NODE_DISK, Optional.empty());

        eviction.step(START);

        assertThat(acts).containsExactly("images");
    }

    @Test
    void aSmallPodIsSparedForALargeOneWithAHigherPriority() {
        pod("till", 0, 0, 2);
        pod("recorder", 1000, 0, 300);
        pressure = shortOf(EvictionSignal.NODE_DISK, Optional.empty());

        eviction.step(START);

        assertThat(acts).last().asString().startsWith("recorder ");
    }

    @Test
    void thePodWithTheMostProcessesIsEvicted() {
        pod("till", 0, 0, 10);
        pod("leak", 0, 0, 300);
        pressure = shortOf(EvictionSignal.PIDS, Optional.empty());

        eviction.step(START);

        assertThat(acts).singleElement().asString().startsWith("leak 0 The node was low on resource: pids");
    }

    private void pod(String uid, int priority, long requestedMebibytes, long usedMebibytes) {
        pods.add(new PodBuilder()
                .withNewMetadata()
                .withNamespace("default")
                .withName(uid)
                .withUid(uid)
                .endMetadata()
                .withNewSpec()
                .withPriority(priority)
                .addNewContainer()
                .withNewResources()
                .addToRequests("memory", new Quantity(Long.toString(requestedMebibytes * MEBIBYTE)))
                .endResources()
                .endContainer()
                .endSpec()
                .build());
        used.put(uid, usedMebibytes * MEBIBYTE);
    }

    private static Pod ended(Pod pod) {
        return new PodBuilder(pod)
                .withNewStatus()
                .withPhase("Failed")
                .endStatus()
                .build();
    }

    private static Pressure shortOf(EvictionSignal signal, Optional<Duration> grace) {
        Threshold threshold = new Threshold(signal, ThresholdValue.of(100 * MEBIBYTE), ThresholdValue.NONE, grace);
        return new Pressure(
                Set.of(signal.condition()), List.of(new Shortage(threshold, new Level(50 * MEBIBYTE, 1 << 30))));
    }
}
