package io.kvorum.kinds.pod;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.kinds.pod.volume.SourceRules;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Validates the list of a pod's volumes. Stateless. */
final class VolumeRules {
    private static final int MAX_ISCSI_INTERFACE_CHARS = 64;

    private VolumeRules() {}

    /** Returns the valid volumes by name; containers cannot mount the others. */
    static Map<String, Field> check(Field volumes) {
        Map<String, Field> valid = new HashMap<>();
        Set<String> names = new HashSet<>();
        for (Field volume : volumes.items()) {
            int known = volume.problems().count();
            Field name = volume.get("name");
            SourceRules.volume(volume);
            name.requireAndCheck(Names::dns1123Label);
            if (names.contains(name.text())) {
                name.duplicate();
            }
            String portal = volume.get("iscsi", "targetPortal").text();
            if (volume.get("iscsi", "initiatorName").isPresent()
                    && name.text().length() + 1 + portal.length() > MAX_ISCSI_INTERFACE_CHARS) {
                name.invalid(
                        "Total length of <volume name>:<iscsi.targetPortal> must be under 64 characters if iscsi.initiatorName is specified.");
            }
            if (volume.problems().count() == known) {
                names.add(name.text());
                valid.put(name.text(), volume);
            }
        }
        return valid;
    }

    /**
     * Validates the volume rules that apply only to Pods. Templates are exempt, because they have no pod name yet and may be completed
     * by admission.
     */
    static void checkOfPod(Field volumes, String podName) {
        Set<String> createdClaims = new HashSet<>();
        for (Field volume : volumes.items()) {
            volume.get("image").ifPresent(image -> image.get("reference").require());
            if (volume.get("ephemeral").isPresent()
                    && !podName.isEmpty()
                    && !volume.get("name").isEmpty()) {
                String claim = podName + "-" + volume.get("name").text();
                createdClaims.add(claim);
                Names.dns1123Subdomain(claim)
                        .forEach(why -> volume.get("name").invalid("PVC name \"%s\": %s".formatted(claim, why)));
            }
        }
        for (Field volume : volumes.items()) {
            Field claim = volume.get("persistentVolumeClaim", "claimName");
            if (createdClaims.contains(claim.text())) {
                claim.invalid("must not reference a PVC that gets created for an ephemeral volume");
            }
        }
    }
}
