package io.kvorum.controllers.daemonset;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.controllers.daemonset.RollingUpdate.Place;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RollingUpdateTest {
    private static final Pod OLD = new Pod();

    @Test
    void surgeCreatesNewPodsFirstOnAtMostMaxSurgeNodes() {
        List<Place> places = List.of(old("a"), old("b"), old("c"));
        assertThat(RollingUpdate.surging(places, 2)).isEqualTo(new RollingUpdate(List.of(), List.of("a", "b")));
    }

    @Test
    void oldPodIsDeletedWhenTheNewOneIsAvailableAndTheNextNodeWaits() {
        Place starting = new Place("a", Optional.of(OLD), true, true, false);
        assertThat(RollingUpdate.surging(List.of(starting, old("b")), 1))
                .isEqualTo(new RollingUpdate(List.of(), List.of()));
        Place serving = new Place("a", Optional.of(OLD), true, true, true);
        assertThat(RollingUpdate.surging(List.of(serving, old("b")), 1))
                .isEqualTo(new RollingUpdate(List.of(OLD), List.of("b")));
    }

    @Test
    void unavailableOldPodIsReplacedRegardlessOfMaxSurge() {
        Place broken = new Place("b", Optional.of(OLD), false, false, false);
        assertThat(RollingUpdate.surging(List.of(old("a"), broken), 1).surging())
                .containsExactlyInAnyOrder("a", "b");
    }

    private static Place old(String node) {
        return new Place(node, Optional.of(OLD), true, false, false);
    }
}
