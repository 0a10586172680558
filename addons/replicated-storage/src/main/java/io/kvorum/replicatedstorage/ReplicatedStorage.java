package io.kvorum.replicatedstorage;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.storage.CSIStorageCapacity;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.event.EventRecorder;
import io.kvorum.client.failover.FailoverRules;
import io.kvorum.client.informer.Informers;
import io.kvorum.client.objects.HostOutage;
import io.kvorum.client.objects.NodeState;
import io.kvorum.client.reconcile.ControlLoop;
import io.kvorum.client.volume.PodClaims;
import io.kvorum.client.volume.VolumeAnnotations;
import io.kvorum.client.volume.VolumeMatch;
import io.kvorum.replication.NodeStorage;
import io.kvorum.replication.ReplicatedVolume;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Wires the controllers of replicated volumes. One instance per leader term, created before the informers start. */
public final class ReplicatedStorage implements AutoCloseable {
    /** The name for {@code --disable}, which only keeps the StorageClass from being created. */
    public static final String NAME = "replicated-storage";

    private static final ObjectKey ALL_NODES = ObjectKey.ofCluster("nodes");
    private static final ObjectKey CLASS = ObjectKey.ofCluster(ReplicatedVolume.CLASS);
    /** Combines the changes of many volumes into one write per Node. */
    private static final Duration PUBLISH_DELAY = Duration.ofMillis(150);
    /** Lets the nodes report their storage before the first claim gets a warning. */
    private static final Duration REPORT_DELAY = Duration.ofSeconds(5);

    private final StorageContext context;
    private final ControlLoop provisioning;
    private final ControlLoop specs;
    private final ControlLoop migrations;
    private final ControlLoop publishing;

    public ReplicatedStorage(
            KubernetesClient client,
            Informers informers,
            FailoverRules rules,
            String host,
            RandomGenerator random,
            InstantSource clock) {
        var api = new ObjectApi(client);
        var shared =
                StorageContext.of(api, new EventRecorder(api, ReplicatedVolume.PROVISIONER, host, clock), informers);
        var publisher = new NodePublisher(shared, informers.of(CSIStorageCapacity.class));
        context = shared;
        provisioning = new ControlLoop("replicated-provisioner", 1, new CopyProvisioner(shared, random)::reconcile);
        specs = new ControlLoop(
                "replicated-volumes",
                1,
                new SpecReconciler(shared, () -> new CopyFailover(shared, rules, random, System::nanoTime), clock)
                        ::reconcile);
        migrations = new ControlLoop("replicated-migrations", 1, new ClaimMigration(shared, clock)::reconcile);
        publishing = new ControlLoop("replicated-nodes", 1, key -> {
            if (key.equals(CLASS)) {
                api.createIfAbsent(ClassSettings.standardClass());
            }
            return publisher.publish();
        });
        context.volumes().onChange((before, after) -> volumeChanged(newest(before, after)));
        context.claims().onChange((before, after) -> claimChanged(newest(before, after)));
        context.pods()
                .onChange((before, after) -> PodClaims.of(newest(before, after))
                        .forEach(key -> context.claims().find(key).ifPresent(this::enqueueVolume)));
        context.classes().onChange((_, _) -> enqueueAll());
        context.nodes().onChange((before, after) -> {
            if (!essence(before).equals(essence(after))) {
                enqueueAll();
            }
        });
    }

    public void start(boolean createsClass) {
        loops().forEach(ControlLoop::start);
        if (createsClass) {
            publishing.enqueue(CLASS);
        }
    }

    private void volumeChanged(PersistentVolume volume) {
        ObjectKey key = ObjectKey.of(volume);
        if (ClaimMigration.isRequested(volume)) {
            migrations.enqueue(key);
        }
        if (PersistentVolumes.isReplicated(volume)) {
            specs.enqueue(key);
            provisioning.enqueue(key);
            publishing.enqueueAfter(ALL_NODES, PUBLISH_DELAY);
        }
    }

    private void claimChanged(PersistentVolumeClaim claim) {
        enqueueVolume(claim);
        if (context.replicatedClass(VolumeMatch.className(claim)).isPresent()) {
            provisioning.enqueueAfter(
                    ObjectKey.of(claim),
                    VolumeAnnotations.of(claim, VolumeAnnotations.PROVISIONER).isPresent()
                            ? Duration.ZERO
                            : REPORT_DELAY);
            publishing.enqueueAfter(ALL_NODES, PUBLISH_DELAY);
        }
    }

    private void enqueueVolume(PersistentVolumeClaim claim) {
        Optional.ofNullable(claim.getSpec().getVolumeName())
                .map(ObjectKey::ofCluster)
                .filter(key -> context.volumes()
                        .find(key)
                        .filter(PersistentVolumes::isReplicated)
                        .isPresent())
                .ifPresent(specs::enqueue);
    }

    private void enqueueAll() {
        context.replicated().forEach(this::volumeChanged);
        context.pendingClaims().forEach(this::claimChanged);
    }

    private static List<Object> essence(@Nullable Node node) {
        return node == null
                ? List.of()
                : List.of(
                        NodeState.isReady(node),
                        HostOutage.isUnknown(node),
                        node.getMetadata().getLabels(),
                        VolumeAnnotations.of(node, NodeStorage.ANNOTATION));
    }

    private static <T> T newest(@Nullable T before, @Nullable T after) {
        return after != null ? after : Objects.requireNonNull(before);
    }

    private List<ControlLoop> loops() {
        return List.of(provisioning, specs, migrations, publishing);
    }

    @Override
    public void close() {
        loops().forEach(ControlLoop::close);
        context.events().close();
    }
}
