package io.kvorum.localpath;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.volume.ClaimMetadata;
import io.kvorum.client.volume.KeptVolumes;
import io.kvorum.client.volume.VolumeMatch;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;

/** Remembers the last state of deleted claims until their volumes are deleted. Beyond its limit, it forgets the oldest. Thread-safe. */
final class DeletedClaims {
    private static final int MAX_CLAIMS = 1000;

    /** The labels and annotations are JSON objects. */
    record LastState(boolean optsOut, String labels, String annotations) {
        static LastState of(PersistentVolumeClaim claim) {
            return new LastState(
                    KeptVolumes.optsOut(claim),
                    ClaimMetadata.labelsAsJson(claim),
                    ClaimMetadata.annotationsAsJson(claim));
        }
    }

    private final Informer<PersistentVolumeClaim> claims;
    private final SequencedMap<String, LastState> byUid = new LinkedHashMap<>();

    DeletedClaims(Informer<PersistentVolumeClaim> claims) {
        this.claims = claims;
        claims.onChange((before, after) -> {
            if (before != null
                    && (after == null
                            || !after.getMetadata()
                                    .getUid()
                                    .equals(before.getMetadata().getUid()))) {
                remember(before);
            }
        });
    }

    private synchronized void remember(PersistentVolumeClaim claim) {
        byUid.put(claim.getMetadata().getUid(), LastState.of(claim));
        if (byUid.size() > MAX_CLAIMS) {
            byUid.pollFirstEntry();
        }
    }

    /** The volume's release may arrive before the claim's deletion, so the cache may still have the claim. */
    Optional<LastState> of(PersistentVolume volume) {
        String uid = volume.getSpec().getClaimRef().getUid();
        return VolumeMatch.claimKey(volume)
                .flatMap(claims::find)
                .filter(claim -> claim.getMetadata().getUid().equals(uid))
                .map(LastState::of)
                .or(() -> remembered(uid));
    }

    private synchronized Optional<LastState> remembered(String uid) {
        return Optional.ofNullable(byUid.get(uid));
    }
}
