package io.kvorum.controllers;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Adopts objects that match an owner's selector and have no controller, and releases owned objects that no longer match. One thread per
 * owner.
 */
public final class ControllerRefManager {
    private final ObjectApi api;
    private final List<String> finalizers;

    /** @param finalizers added to an object when it is adopted, and removed when it is released */
    public ControllerRefManager(ObjectApi api, String... finalizers) {
        this.api = api;
        this.finalizers = List.of(finalizers);
    }

    /** Returns the candidates that the owner controls after adoption and release. */
    public <T extends HasMetadata> List<T> settle(HasMetadata owner, List<T> candidates, Predicate<T> matches) {
        List<T> mine = new ArrayList<>();
        Optional<Boolean> mayAdopt = Optional.empty();
        for (T candidate : candidates) {
            boolean fits = matches.test(candidate);
            Optional<OwnerReference> controller = Owners.controllerOf(candidate);
            if (controller.isPresent()) {
                if (controller.get().getUid().equals(owner.getMetadata().getUid())) {
                    if (fits) {
                        mine.add(candidate);
                    } else if (owner.getMetadata().getDeletionTimestamp() == null) {
                        release(owner, candidate);
                    }
                }
            } else if (fits && candidate.getMetadata().getDeletionTimestamp() == null) {
                if (mayAdopt.isEmpty()) {
                    mayAdopt = Optional.of(isStillWanted(owner));
                }
                if (mayAdopt.get() && adopt(owner, candidate)) {
                    mine.add(candidate);
                }
            }
        }
        return mine;
    }

    /**
     * Returns true if the owner still exists and is not terminating. A stale cache must not cause adoption by a deleted or terminating
     * owner.
     */
    public boolean isStillWanted(HasMetadata owner) {
        return api.find(owner.getClass(), ObjectKey.of(owner))
                .filter(live ->
                        live.getMetadata().getUid().equals(owner.getMetadata().getUid()))
                .filter(live -> live.getMetadata().getDeletionTimestamp() == null)
                .isPresent();
    }

    private boolean adopt(HasMetadata owner, HasMetadata orphan) {
        List<OwnerReference> owners = new ArrayList<>(orphan.getMetadata().getOwnerReferences());
        owners.removeIf(
                reference -> reference.getUid().equals(owner.getMetadata().getUid()));
        owners.add(Owners.controllerReference(owner));
        return patch(orphan, owners, finalizers);
    }

    private void release(HasMetadata owner, HasMetadata stranger) {
        List<OwnerReference> owners = new ArrayList<>(stranger.getMetadata().getOwnerReferences());
        owners.removeIf(
                reference -> reference.getUid().equals(owner.getMetadata().getUid()));
        patch(stranger, owners, List.of());
    }

    private boolean patch(HasMetadata object, List<OwnerReference> owners, List<String> ownFinalizers) {
        List<String> all = new ArrayList<>(object.getMetadata().getFinalizers());
        all.removeAll(finalizers);
        all.addAll(ownFinalizers);
        return MetadataPatch.replace(api, object, Map.of("ownerReferences", owners, "finalizers", all));
    }
}
