package io.kvorum.replicatedstorage;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.kvorum.client.Clients;
import io.kvorum.client.Json;
import io.kvorum.client.MemoryApi;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.event.EventRecorder;
import io.kvorum.client.informer.Informers;
import io.kvorum.replication.ReplicationJson;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Starts where the files are copied and the previous claim is gone. The test acts as the other controllers. */
class ClaimMigrationTest {
    private static final ObjectKey CLAIM = new ObjectKey("shop", "data");
    private static final ObjectKey OLD = ObjectKey.ofCluster("old");
    private static final ObjectKey NEW = ObjectKey.ofCluster("new");

    private final MemoryApi server = new MemoryApi(InstantSource.system());
    private final ObjectApi api = new ObjectApi(Clients.inProcess(server, List.of()));
    private final Informers informers = new Informers(api.client());
    private final StorageContext context =
            StorageContext.of(api, new EventRecorder(api, "test", "test", InstantSource.system()), informers);
    private final ClaimMigration migration = new ClaimMigration(context, InstantSource.system());

    @BeforeEach
    void copyFiles() {
        api.create(new NamespaceBuilder()
                .withNewMetadata()
                .withName("shop")
                .endMetadata()
                .build());
        PersistentVolumeClaim previous = fromTemplate();
        previous.getMetadata().setUid("previous");
        var progress = new ClaimMigration.Progress(Json.text(previous), "Delete", "new", "", null);
        api.create(PersistentVolumes.annotated(
                volume("old", "local-path"), "kvorum.io/migration", ReplicationJson.write(progress)));
        api.create(volume("new", "replicated"));
    }

    @AfterEach
    void stop() {
        context.events().close();
        informers.close();
        api.client().close();
        server.shutDown();
    }

    private static PersistentVolume volume(String name, String storageClass) {
        return new PersistentVolumeBuilder()
                .withNewMetadata()
                .withName(name)
                .endMetadata()
                .withNewSpec()
                .withStorageClassName(storageClass)
                .endSpec()
                .build();
    }

    private static PersistentVolumeClaim fromTemplate() {
        return new PersistentVolumeClaimBuilder()
                .withNewMetadata()
                .withNamespace(CLAIM.namespace())
                .withName(CLAIM.name())
                .endMetadata()
                .withNewSpec()
                .withStorageClassName("local-path")
                .endSpec()
                .build();
    }

    private PersistentVolumeClaim claim() {
        return api.find(PersistentVolumeClaim.class, CLAIM).orElseThrow();
    }

    private PersistentVolume volume(ObjectKey key) {
        return api.find(PersistentVolume.class, key).orElseThrow();
    }

    private void bind() {
        PersistentVolume volume = volume(NEW);
        volume.getSpec().getClaimRef().setUid(claim().getMetadata().getUid());
        api.update(volume);
        api.mergePatchStatus(PersistentVolume.class, NEW, "{\"status\":{\"phase\":\"Bound\"}}");
    }

    private void orphanDependents() {
        PersistentVolumeClaim claim = claim();
        if (claim.removeFinalizer("orphan")) {
            api.update(claim);
        }
    }

    @Test
    void aClaimThatAStatefulSetCreatedFirstIsReplacedWithoutReleasingTheData() {
        api.create(fromTemplate());
        migration.reconcile(OLD);
        bind();

        for (int step = 0; step < 4; step++) {
            migration.reconcile(OLD);
            orphanDependents();
            assertThat(volume(NEW).getSpec().getPersistentVolumeReclaimPolicy()).isEqualTo("Retain");
        }
        bind();
        migration.reconcile(OLD);

        assertThat(claim().getSpec().getStorageClassName()).isEqualTo("replicated");
        assertThat(claim().getSpec().getVolumeName()).isEqualTo("new");
        assertThat(volume(NEW).getSpec().getPersistentVolumeReclaimPolicy()).isEqualTo("Delete");
        assertThat(ClaimMigration.isRequested(volume(OLD))).isFalse();
    }
}
