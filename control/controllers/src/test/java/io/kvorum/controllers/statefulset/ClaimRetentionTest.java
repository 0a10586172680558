package io.kvorum.controllers.statefulset;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClaimRetentionTest {
    private static final Optional<Pod> POD = Optional.of(new PodBuilder()
            .withNewMetadata()
            .withName("db-1")
            .withUid("pod")
            .endMetadata()
            .build());

    @ParameterizedTest
    @CsvSource({
        "Retain, Retain, true,  ''",
        "Retain, Retain, false, ''",
        "Delete, Retain, true,  set",
        "Delete, Retain, false, set",
        "Retain, Delete, true,  ''",
        "Retain, Delete, false, pod",
        "Delete, Delete, true,  set",
        "Delete, Delete, false, pod"
    })
    void claimOwnerFollowsTheRetentionPolicy(String whenDeleted, String whenScaled, boolean isWanted, String owner) {
        StatefulSet set = set(whenDeleted, whenScaled);
        PersistentVolumeClaim fresh = new PersistentVolumeClaimBuilder()
                .withNewMetadata()
                .withName("data-db-1")
                .endMetadata()
                .build();
        PersistentVolumeClaim owned = new PersistentVolumeClaimBuilder(fresh)
                .editMetadata()
                .withOwnerReferences(ClaimRetention.owners(set("Delete", "Retain"), fresh, true, POD))
                .endMetadata()
                .build();
        for (PersistentVolumeClaim claim : new PersistentVolumeClaim[] {fresh, owned}) {
            assertThat(ClaimRetention.owners(set, claim, isWanted, POD).stream()
                            .map(OwnerReference::getUid)
                            .reduce("", String::concat))
                    .isEqualTo(owner);
        }
    }

    @Test
    void foreignOwnerReferencesAreKept() {
        OwnerReference shop = new OwnerReference("v1", null, null, "ConfigMap", "shop", "shop");
        OwnerReference operator = new OwnerReference("example.org/v1", null, true, "Database", "db", "operator");

        assertThat(ClaimRetention.owners(set("Delete", "Retain"), claimOf(shop), true, POD))
                .extracting(OwnerReference::getUid, OwnerReference::getController)
                .containsExactly(tuple("shop", null), tuple("set", true));
        assertThat(ClaimRetention.owners(set("Delete", "Retain"), claimOf(operator), true, POD))
                .containsExactly(operator);
    }

    @Test
    void claimOfAnEarlierStatefulSetIsDeletedOnlyIfAPodOfTheCurrentSetUsedIt() {
        StatefulSet set = set("Delete", "Retain");

        assertThat(ClaimRetention.owners(set, claimOf(), false, Optional.empty()))
                .isEmpty();

        PersistentVolumeClaim had =
                claimOf(ClaimRetention.owners(set, claimOf(), true, POD).getFirst());
        assertThat(ClaimRetention.owners(set, had, false, Optional.empty()))
                .isEqualTo(had.getMetadata().getOwnerReferences());
        assertThat(ClaimRetention.owners(set("Retain", "Retain"), had, false, Optional.empty()))
                .isEmpty();
    }

    @Test
    void anotherControllerOfAClaimOverridesOnlyTheDeleteRetentionPolicy() {
        PersistentVolumeClaim claim =
                claimOf(new OwnerReference("v1", true, true, "ConfigMap", "operator", "other-uid"));
        assertThat(ClaimRetention.isOverruled(set("Delete", "Retain"), claim)).isTrue();
        assertThat(ClaimRetention.isOverruled(set("Retain", "Retain"), claim)).isFalse();
    }

    private static PersistentVolumeClaim claimOf(OwnerReference... owners) {
        return new PersistentVolumeClaimBuilder()
                .withNewMetadata()
                .withName("data-db-1")
                .withOwnerReferences(owners)
                .endMetadata()
                .build();
    }

    private static StatefulSet set(String whenDeleted, String whenScaled) {
        return new StatefulSetBuilder()
                .withNewMetadata()
                .withName("db")
                .withUid("set")
                .endMetadata()
                .withNewSpec()
                .withNewPersistentVolumeClaimRetentionPolicy(whenDeleted, whenScaled)
                .endSpec()
                .build();
    }
}
