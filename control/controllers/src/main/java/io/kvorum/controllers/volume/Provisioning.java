package io.kvorum.controllers.volume;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.event.EventRecorder;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.volume.VolumeAnnotations;
import io.kvorum.client.volume.VolumeMatch;
import java.util.Comparator;
import java.util.Optional;

/** Requests a volume from the provisioner of a claim's class by annotating the claim. Thread-safe. */
final class Provisioning {
    private static final String DEFAULT_CLASS = "storageclass.kubernetes.io/is-default-class";

    private final Informer<StorageClass> classes;
    private final ObjectApi api;
    private final EventRecorder events;

    Provisioning(Informer<StorageClass> classes, ObjectApi api, EventRecorder events) {
        this.classes = classes;
        this.api = api;
        this.events = events;
    }

    void askFor(PersistentVolumeClaim claim, Optional<StorageClass> storageClass) {
        String name = VolumeMatch.className(claim);
        if (name.isEmpty()) {
            giveDefaultClass(claim);
        } else if (storageClass.isEmpty()) {
            fail(claim, "storageclass.storage.k8s.io \"%s\" not found".formatted(name));
        } else if (!VolumeMatch.hasProvisioner(storageClass.get())) {
            fail(claim, "no volume plugin matched name: " + storageClass.get().getProvisioner());
        } else {
            ask(claim, storageClass.get().getProvisioner());
        }
    }

    /** Removing the selected node from the claim makes the scheduler choose again, because other nodes may have volumes. */
    private void fail(PersistentVolumeClaim claim, String why) {
        events.warning(claim, "ProvisioningFailed", why);
        if (VolumeAnnotations.of(claim, VolumeAnnotations.SELECTED_NODE).isPresent()) {
            api.change(
                    claim,
                    live -> new PersistentVolumeClaimBuilder(live)
                            .editMetadata()
                            .removeFromAnnotations(VolumeAnnotations.SELECTED_NODE)
                            .endMetadata()
                            .build());
        }
    }

    private void ask(PersistentVolumeClaim claim, String provisioner) {
        boolean isAsked = VolumeAnnotations.of(claim, VolumeAnnotations.PROVISIONER)
                .filter(provisioner::equals)
                .isPresent();
        if (!isAsked) {
            api.change(
                    claim,
                    live -> new PersistentVolumeClaimBuilder(live)
                            .editMetadata()
                            .addToAnnotations(VolumeAnnotations.PROVISIONER, provisioner)
                            .addToAnnotations(VolumeAnnotations.OLD_PROVISIONER, provisioner)
                            .endMetadata()
                            .build());
        }
        events.normal(
                claim,
                "ExternalProvisioning",
                "Waiting for a volume to be created either by the external provisioner '%s' or manually by the system administrator. If volume creation is delayed, please verify that the provisioner is running and correctly registered."
                        .formatted(provisioner));
    }

    /** Assigns the default StorageClass to a claim that was created before there was a default class. */
    private void giveDefaultClass(PersistentVolumeClaim claim) {
        Optional<String> preset = VolumeMatch.isWithoutClass(claim) ? defaultClass() : Optional.empty();
        if (preset.isEmpty()) {
            events.normal(
                    claim,
                    "FailedBinding",
                    "no persistent volumes available for this claim and no storage class is set");
            return;
        }
        api.change(
                claim,
                live -> VolumeMatch.isWithoutClass(live)
                        ? new PersistentVolumeClaimBuilder(live)
                                .editSpec()
                                .withStorageClassName(preset.get())
                                .endSpec()
                                .build()
                        : live);
    }

    /** Returns the default class; the newest one if there are several. */
    private Optional<String> defaultClass() {
        return classes.all().stream()
                .filter(each -> VolumeAnnotations.of(each, DEFAULT_CLASS)
                        .filter("true"::equals)
                        .isPresent())
                .max(Comparator.comparing(each -> each.getMetadata().getCreationTimestamp()))
                .map(each -> each.getMetadata().getName());
    }
}
