package io.kvorum.controllers.protection;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ModifyVolumeStatus;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimStatus;
import io.fabric8.kubernetes.api.model.storage.VolumeAttributesClass;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.reconcile.Result;
import io.kvorum.controllers.ControllerContext;
import io.kvorum.controllers.Finalizers;
import io.kvorum.controllers.KeyedController;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Removes the finalizer {@code kubernetes.io/vac-protection} from a deleted VolumeAttributesClass once no volume or claim uses it. Reads
 * classes, volumes and claims; writes classes.
 */
public final class AttributesClassProtectionController extends KeyedController {
    private static final String FINALIZER = "kubernetes.io/vac-protection";
    private static final String BY_CLASS = "attributes-class";

    private final ControllerContext context;
    private final Informer<VolumeAttributesClass> classes;
    private final Informer<PersistentVolume> volumes;
    private final Informer<PersistentVolumeClaim> claims;

    public AttributesClassProtectionController(ControllerContext context) {
        super("vac-protection", 1);
        this.context = context;
        this.classes = context.informers().of(VolumeAttributesClass.class);
        this.volumes = context.informers().of(PersistentVolume.class);
        this.claims = context.informers().of(PersistentVolumeClaim.class);
        follow(classes);
        followUsers(
                volumes,
                volume -> Stream.ofNullable(volume.getSpec().getVolumeAttributesClassName())
                        .toList());
        followUsers(claims, AttributesClassProtectionController::classesOf);
    }

    private <T extends HasMetadata> void followUsers(Informer<T> users, Function<T, List<String>> classesOf) {
        users.addIndex(BY_CLASS, classesOf);
        users.onChange((before, _) -> {
            if (before != null) {
                classesOf.apply(before).forEach(name -> enqueue(ObjectKey.ofCluster(name)));
            }
        });
    }

    private static List<String> classesOf(PersistentVolumeClaim claim) {
        Optional<PersistentVolumeClaimStatus> status = Optional.ofNullable(claim.getStatus());
        return Stream.of(
                        Optional.ofNullable(claim.getSpec().getVolumeAttributesClassName()),
                        status.map(PersistentVolumeClaimStatus::getCurrentVolumeAttributesClassName),
                        status.map(PersistentVolumeClaimStatus::getModifyVolumeStatus)
                                .map(ModifyVolumeStatus::getTargetVolumeAttributesClassName))
                .flatMap(Optional::stream)
                .toList();
    }

    @Override
    protected Result reconcile(ObjectKey key) {
        boolean isUsed = !volumes.byIndex(BY_CLASS, key.name()).isEmpty()
                || !claims.byIndex(BY_CLASS, key.name()).isEmpty();
        classes.find(key)
                .filter(found -> !isUsed && Finalizers.isHeldBy(found, FINALIZER))
                .ifPresent(found -> Finalizers.remove(context.api(), found, FINALIZER));
        return Result.done();
    }
}
