package io.kvorum.controllers;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.LabelSelectorRequirement;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.objects.LabelSelectors;
import io.kvorum.client.objects.PodState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LabelIndexesTest {
    private final Map<ObjectKey, Pod> pods = new TreeMap<>();
    private int lookups;
    private final LabelIndex<Pod> labels = new LabelIndex<>(
            key -> {
                lookups++;
                return Optional.ofNullable(pods.get(key));
            },
            LabelIndexesTest::isIncluded);
    private final SelectorIndex selectors = new SelectorIndex();

    @Test
    void bothIndexesAgreeWithAScan() {
        Random random = new Random(33);
        Map<ObjectKey, LabelSelector> known = new TreeMap<>();
        for (int step = 0; step < 2000; step++) {
            ObjectKey key = new ObjectKey("ns" + random.nextInt(2), "o" + random.nextInt(12));
            Pod pod = pod(key, randomLabels(random));
            pod.getMetadata().setDeletionTimestamp(random.nextInt(4) == 0 ? "2026-01-01T00:00:00Z" : null);
            LabelSelector selector = randomSelector(random);
            if (random.nextInt(5) == 0) {
                labels.changed(pods.remove(key), null);
                known.remove(key);
                selectors.put(key, null);
            } else {
                labels.changed(pods.put(key, pod), pod);
                known.put(key, selector);
                selectors.put(key, selector);
            }

            assertThat(labels.selectedBy(key.namespace(), selector))
                    .as("seed 33, step %d", step)
                    .isEqualTo(pods.values().stream()
                            .filter(each -> isIncluded(each) && selects(key, selector, each))
                            .toList());
            assertThat(selectors.selecting(pod).stream().sorted().toList())
                    .as("seed 33, step %d", step)
                    .isEqualTo(known.keySet().stream()
                            .filter(each -> selects(each, known.get(each), pod))
                            .toList());
        }
    }

    @Test
    void labelSharedByAllObjectsDoesNotCauseAFullScan() {
        for (int number = 0; number < 1000; number++) {
            ObjectKey key = new ObjectKey("default", "o" + number);
            Pod pod = pod(key, shared(number));
            labels.changed(pods.put(key, pod), pod);
            selectors.put(key, new LabelSelector(List.of(), shared(number)));
        }

        assertThat(labels.selectedBy("default", new LabelSelector(List.of(), shared(7))))
                .hasSize(1);
        assertThat(lookups).isEqualTo(1);
        assertThat(selectors.candidates(pod(new ObjectKey("default", "new"), shared(7))))
                .hasSizeBetween(1, 2);
    }

    private static Map<String, String> shared(int number) {
        return new TreeMap<>(Map.of("instance", "all", "name", "app" + number));
    }

    private static boolean isIncluded(Pod pod) {
        return !PodState.isDeleting(pod);
    }

    private static boolean selects(ObjectKey owner, @Nullable LabelSelector selector, Pod pod) {
        return owner.namespace().equals(pod.getMetadata().getNamespace())
                && LabelSelectors.matches(selector, pod.getMetadata().getLabels());
    }

    private static Map<String, String> randomLabels(Random random) {
        Map<String, String> chosen = new TreeMap<>();
        for (int count = random.nextInt(3); count > 0; count--) {
            chosen.put("k" + random.nextInt(3), "v" + random.nextInt(2));
        }
        return chosen;
    }

    private static LabelSelector randomSelector(Random random) {
        String operator = List.of("In", "NotIn", "Exists", "DoesNotExist").get(random.nextInt(4));
        var requirement = new LabelSelectorRequirement(
                "k" + random.nextInt(3), operator, List.of("v" + random.nextInt(3), "v" + random.nextInt(3)));
        return new LabelSelector(random.nextBoolean() ? List.of(requirement) : List.of(), randomLabels(random));
    }

    private static Pod pod(ObjectKey key, Map<String, String> podLabels) {
        Pod pod = new Pod();
        pod.setMetadata(new ObjectMeta());
        pod.getMetadata().setNamespace(key.namespace());
        pod.getMetadata().setName(key.name());
        pod.getMetadata().setLabels(podLabels);
        return pod;
    }
}
