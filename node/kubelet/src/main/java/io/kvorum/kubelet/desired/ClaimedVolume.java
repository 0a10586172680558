package io.kvorum.kubelet.desired;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;

/** A claim and the volume that its spec names. */
public record ClaimedVolume(PersistentVolumeClaim claim, PersistentVolume volume) {}
