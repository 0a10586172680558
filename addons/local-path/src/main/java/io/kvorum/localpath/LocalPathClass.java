package io.kvorum.localpath;

import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.fabric8.kubernetes.api.model.storage.StorageClassBuilder;

/** The StorageClass {@code local-path}. It matches K3s's, except that it allows volume expansion. */
final class LocalPathClass {
    static final String NAME = "local-path";
    static final String PROVISIONER = "rancher.io/local-path";
    /**
     * The StorageClass annotation that selects {@code local} or {@code hostPath} volumes, unless the claim selects a volume type itself.
     */
    static final String VOLUME_TYPE = "defaultVolumeType";

    private LocalPathClass() {}

    static StorageClass make() {
        return new StorageClassBuilder()
                .withNewMetadata()
                .withName(NAME)
                .addToAnnotations("storageclass.kubernetes.io/is-default-class", "true")
                .addToAnnotations(VOLUME_TYPE, "local")
                .endMetadata()
                .withProvisioner(PROVISIONER)
                .withReclaimPolicy("Delete")
                .withVolumeBindingMode("WaitForFirstConsumer")
                .withAllowVolumeExpansion(true)
                .build();
    }
}
