package io.kvorum.localpath;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.event.EventRecorder;
import io.kvorum.client.informer.Informers;
import io.kvorum.client.reconcile.ControlLoop;
import io.kvorum.client.reconcile.Result;
import io.kvorum.client.volume.VolumeMatch;
import java.time.InstantSource;

/**
 * The local-path provisioner. One instance per leader term, created before the informers start. Reads claims, StorageClasses, volumes,
 * nodes and its ConfigMap; writes volumes and their directories, and creates the StorageClass and the ConfigMap if they are missing.
 */
public final class LocalStorage implements AutoCloseable {
    /** The name for {@code --disable}. */
    public static final String NAME = "local-storage";

    private static final int WORKERS = 4;

    private final EventRecorder events;
    private final ControlLoop firstObjects;
    private final ControlLoop makers;
    private final ControlLoop removers;
    private final ControlLoop growers;

    /**
     * @param client authorized to call kubelets
     * @param directory the storage path of nodes that the ConfigMap does not list
     * @param host the leading server's node
     */
    public LocalStorage(
            KubernetesClient client, Informers informers, String directory, String host, InstantSource clock) {
        var api = new ObjectApi(client);
        var paths = new StoragePaths(api, directory);
        var directories = new NodeDirectories(client, paths);
        events = new EventRecorder(api, LocalPathClass.PROVISIONER, host, clock);
        var maker = new VolumeProvisioner(api, informers, paths, directories, events);
        var remover = new VolumeDeleter(api, informers, directories, events, clock);
        makers = new ControlLoop("local-path-provisioner", WORKERS, maker::make);
        removers = new ControlLoop("local-path-remover", WORKERS, remover::remove);
        growers =
                new ControlLoop("local-path-resizer", 1, new VolumeResizer(api, informers, directories, events)::grow);
        firstObjects = new ControlLoop("local-path-objects", 1, key -> {
            new LocalStorageSetup(api, paths).settle();
            api.change(ConfigMap.class, StoragePaths.CONFIG, new MovedStoragePath(host, directory)::update);
            return Result.done();
        });
        informers.of(PersistentVolumeClaim.class).onChange((before, after) -> {
            if (after != null && VolumeProvisioner.isAsked(after)) {
                makers.enqueue(ObjectKey.of(after));
            } else if (after != null && VolumeMatch.wantsToGrow(after)) {
                growers.enqueue(ObjectKey.of(after));
            }
        });
        informers.of(PersistentVolume.class).onChange((before, after) -> {
            if (after != null && VolumeDeleter.concerns(after, before == null)) {
                removers.enqueue(ObjectKey.of(after));
            }
        });
    }

    /** Returns true if the cluster already has the StorageClass and the ConfigMap, and no third-party provisioner. */
    public static boolean isThere(KubernetesClient client) {
        var api = new ObjectApi(client);
        return api.find(StorageClass.class, ObjectKey.ofCluster(LocalPathClass.NAME))
                        .isPresent()
                && api.find(ConfigMap.class, StoragePaths.CONFIG).isPresent()
                && api.find(Deployment.class, LocalStorageSetup.DEPLOYMENT).isEmpty();
    }

    public void start() {
        firstObjects.start();
        firstObjects.enqueue(ObjectKey.ofCluster(LocalPathClass.NAME));
        makers.start();
        removers.start();
        growers.start();
    }

    @Override
    public void close() {
        growers.close();
        removers.close();
        makers.close();
        firstObjects.close();
        events.close();
    }
}
