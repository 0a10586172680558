package io.kvorum.kubelet.desired;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;

/** A PersistentVolumeClaim and the PersistentVolume that it is bound to. */
public record ClaimedVolume(PersistentVolumeClaim claim, PersistentVolume volume) {}
