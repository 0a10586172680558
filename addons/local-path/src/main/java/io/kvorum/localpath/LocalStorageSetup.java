package io.kvorum.localpath;

import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.fabric8.kubernetes.api.model.storage.StorageClassBuilder;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.volume.VolumeAnnotations;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Creates the StorageClass and the ConfigMap if they are missing, and removes K3s's own provisioner. Not thread-safe. */
final class LocalStorageSetup {
    static final ObjectKey DEPLOYMENT = new ObjectKey("kube-system", "local-path-provisioner");
    private static final String ADDON = "/apis/k3s.cattle.io/v1/namespaces/kube-system/addons/local-storage";
    private static final String OWNER = "objectset.rio.cattle.io/owner-name";
    /** The field manager that applies the files in {@code server/manifests}. */
    private static final String MANIFESTS = "k3s-manifests";

    private final ObjectApi api;
    private final StoragePaths paths;

    LocalStorageSetup(ObjectApi api, StoragePaths paths) {
        this.api = api;
        this.paths = paths;
    }

    void settle() {
        if (!api.createIfAbsent(LocalPathClass.make())) {
            api.change(StorageClass.class, ObjectKey.ofCluster(LocalPathClass.NAME), LocalStorageSetup::growing);
        }
        api.createIfAbsent(paths.first());
        api.find(Deployment.class, DEPLOYMENT)
                .filter(LocalStorageSetup::isOfK3s)
                .ifPresent(this::replace);
    }

    /** Returns true if K3s's manifest created it: its owner annotation decides, or without one its field manager. */
    private static boolean isOfK3s(Deployment found) {
        return VolumeAnnotations.of(found, OWNER)
                .map(LocalStorage.NAME::equals)
                .orElseGet(() -> Optional.ofNullable(found.getMetadata().getManagedFields()).orElse(List.of()).stream()
                        .anyMatch(fields -> MANIFESTS.equals(fields.getManager())));
    }

    /**
     * Returns the StorageClass with volume expansion allowed, because K3s's class does not set allowVolumeExpansion. An explicit false
     * is kept.
     */
    private static StorageClass growing(StorageClass found) {
        return found.getAllowVolumeExpansion() == null && LocalPathClass.PROVISIONER.equals(found.getProvisioner())
                ? new StorageClassBuilder(found).withAllowVolumeExpansion(true).build()
                : found;
    }

    /**
     * Removes K3s's provisioner, which came from a snapshot and would create and delete each volume a second time. Also deletes the
     * provisioner's Addon, so that K3s recreates the Addon and the provisioner if the cluster is migrated back.
     */
    private void replace(Deployment ofK3s) {
        api.deleteAt(ADDON, new HashMap<>(Map.of("kind", "DeleteOptions", "apiVersion", "v1")));
        api.delete(ofK3s, ObjectApi.Dependents.BACKGROUND);
    }
}
