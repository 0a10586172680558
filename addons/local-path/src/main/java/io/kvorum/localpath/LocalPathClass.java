package io.kvorum.localpath;

import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.fabric8.kubernetes.api.model.storage.StorageClassBuilder;

/** The StorageClass {@code local-path}, as K3s has it, but that claims can grow. */
final class LocalPathClass {
    static final String NAME = "local-path";
    static final String PROVISIONER = "rancher.io/local-path";
    /** On a class: whether volumes are {@code local} or {@code hostPath} ones where a claim does not say. */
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
