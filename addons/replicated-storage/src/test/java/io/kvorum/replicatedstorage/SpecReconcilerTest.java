package io.kvorum.replicatedstorage;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.kvorum.client.Clients;
import io.kvorum.client.MemoryApi;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.event.EventRecorder;
import io.kvorum.client.failover.FailoverRules;
import io.kvorum.client.informer.Informers;
import io.kvorum.client.volume.KeptVolumes;
import io.kvorum.replication.Copy;
import io.kvorum.replication.ReplicatedVolume;
import io.kvorum.replication.ReplicationJson;
import io.kvorum.replication.VolumeRecord;
import io.kvorum.replication.VolumeSpec;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SpecReconcilerTest {
    private static final ObjectKey VOLUME = ObjectKey.ofCluster("volume");

    private final MemoryApi server = new MemoryApi(InstantSource.system());
    private final ObjectApi api = new ObjectApi(Clients.inProcess(server, List.of()));
    private final Informers informers = new Informers(api.client());
    private final StorageContext context =
            StorageContext.of(api, new EventRecorder(api, "test", "test", InstantSource.system()), informers);

    @AfterEach
    void stop() {
        context.events().close();
        informers.close();
        api.client().close();
        server.shutDown();
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, true"})
    void theVolumeFollowsItsClaimsMetadataAndChoiceOfBeingKept(boolean atCreation, boolean later)
            throws InterruptedException {
        api.create(new NamespaceBuilder()
                .withNewMetadata()
                .withName("shop")
                .endMetadata()
                .build());
        PersistentVolumeClaim claim = api.create(claim(atCreation));
        var record = VolumeRecord.of(List.of(new Copy("a".repeat(16), "a", Copy.State.CURRENT, false)));
        var spec = new VolumeSpec(
                new VolumeSpec.Storage(17_000, "", 1), 32 << 20, VolumeSpec.Placement.NONE, 0, "", false);
        PersistentVolume volume = api.create(PersistentVolumes.forClaim("volume", claim, ClassSettings.standardClass())
                .editMetadata()
                .addToAnnotations(ReplicatedVolume.RECORD, ReplicationJson.write(record))
                .addToAnnotations(ReplicatedVolume.SPEC, ReplicationJson.write(spec))
                .endMetadata()
                .build());
        assertThat(KeptVolumes.isKept(volume, Optional.empty())).isEqualTo(atCreation);
        claim.getMetadata().setAnnotations(Map.of(KeptVolumes.KEEP, Boolean.toString(later), "owner", "shop"));
        claim.getMetadata().setLabels(Map.of("app", "till"));
        api.update(claim);
        assertThat(informers.start(Duration.ofSeconds(30))).isTrue();

        new SpecReconciler(
                        context,
                        () -> new CopyFailover(context, FailoverRules.of(List.of()), new Random(1), () -> 0),
                        InstantSource.system())
                .reconcile(VOLUME);

        PersistentVolume following = api.find(PersistentVolume.class, VOLUME).orElseThrow();
        assertThat(KeptVolumes.isKept(following, Optional.empty())).isEqualTo(later);
        assertThat(following.getMetadata().getAnnotations())
                .containsEntry(KeptVolumes.CLAIM_LABELS, "{\"app\":\"till\"}")
                .containsEntry(KeptVolumes.CLAIM_ANNOTATIONS, "{\"owner\":\"shop\"}");
        assertThat(KeptVolumes.following(following, claim)).isSameAs(following);
    }

    private static PersistentVolumeClaim claim(boolean isKept) {
        return new PersistentVolumeClaimBuilder()
                .withNewMetadata()
                .withNamespace("shop")
                .withName("data")
                .addToAnnotations(KeptVolumes.KEEP, Boolean.toString(isKept))
                .endMetadata()
                .withNewSpec()
                .withVolumeName("volume")
                .withNewResources()
                .addToRequests("storage", new Quantity("32Mi"))
                .endResources()
                .endSpec()
                .build();
    }
}
