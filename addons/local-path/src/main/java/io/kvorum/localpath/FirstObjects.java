package io.kvorum.localpath;

import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.fabric8.kubernetes.api.model.storage.StorageClassBuilder;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.VolumeAnnotations;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What has to be there before claims can be served, and what must not: K3s's own provisioner. One thread. */
final class FirstObjects {
    static final ObjectKey DEPLOYMENT = new ObjectKey("kube-system", "local-path-provisioner");
    private static final String ADDON = "/apis/k3s.cattle.io/v1/namespaces/kube-system/addons/local-storage";
    private static final String OWNER = "objectset.rio.cattle.io/owner-name";
    /** Who applies the files of {@code server/manifests}. */
    private static final String MANIFESTS = "k3s-manifests";

    private final ObjectApi api;
    private final StoragePaths paths;

    FirstObjects(ObjectApi api, StoragePaths paths) {
        this.api = api;
        this.paths = paths;
    }

    void settle() {
        if (!api.createIfAbsent(LocalPathClass.make())) {
            api.change(StorageClass.class, ObjectKey.ofCluster(LocalPathClass.NAME), FirstObjects::growing);
        }
        api.createIfAbsent(paths.first());
        api.find(Deployment.class, DEPLOYMENT).filter(FirstObjects::isOfK3s).ifPresent(this::replace);
    }

    /** An earlier version applied K3s's file at each start, and did not note which file it was. */
    private static boolean isOfK3s(Deployment found) {
        return VolumeAnnotations.of(found, OWNER)
                .map(LocalStorage.NAME::equals)
                .orElseGet(() -> Optional.ofNullable(found.getMetadata().getManagedFields()).orElse(List.of()).stream()
                        .anyMatch(fields -> MANIFESTS.equals(fields.getManager())));
    }

    /** K3s's class says nothing of growth; who does not want it says so. */
    private static StorageClass growing(StorageClass found) {
        return found.getAllowVolumeExpansion() == null && LocalPathClass.PROVISIONER.equals(found.getProvisioner())
                ? new StorageClassBuilder(found).withAllowVolumeExpansion(true).build()
                : found;
    }

    /**
     * It came with a snapshot, and would make and remove each volume a second time. Without the Addon K3s makes both anew, should
     * the cluster go back to it.
     */
    private void replace(Deployment ofK3s) {
        api.deleteAt(ADDON, new HashMap<>(Map.of("kind", "DeleteOptions", "apiVersion", "v1")));
        api.delete(ofK3s, ObjectApi.Dependents.BACKGROUND);
    }
}
