package io.kvorum.status.workload;

import static io.kvorum.status.workload.ObjectFields.text;

import io.kvorum.client.volume.KeptVolumes;
import io.kvorum.client.volume.VolumeAnnotations;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import tools.jackson.databind.JsonNode;

/** The PersistentVolumeClaims and their volumes at one moment, and the way back to a deleted claim's data. A key is {@code NAMESPACE/NAME}. Immutable. */
final class Claims {
    private static final List<String> OWN_PROVISIONERS = List.of("rancher.io/local-path", "kvorum.io/replicated");
    private static final String LOCAL_NODE = "local.path.provisioner/selected-node";

    private final Map<String, Claim> claims = new HashMap<>();
    private final Map<String, Volume> volumes = new HashMap<>();
    private final Map<String, Volume> retainedByClaim = new HashMap<>();

    private record Claim(String key, String volume, boolean isTerminating, boolean isLost, boolean optsOut) {
        static Claim of(JsonNode claim) {
            return new Claim(
                    keyOf(claim.path("metadata")),
                    text(claim.at("/spec/volumeName")),
                    claim.path("metadata").hasNonNull("deletionTimestamp"),
                    text(claim.at("/status/phase")).equals("Lost"),
                    text(claim.at("/metadata/annotations").path(KeptVolumes.KEEP))
                            .equals("false"));
        }
    }

    /** The effect of a claim's deletion on its data. */
    private enum Fate {
        RETAINED,
        OWN,
        UNKNOWN
    }

    /**
     * @param node the only node that has its data; empty unless it is a {@code local-path} volume
     * @param isKept true if it is kept unless its claim opts out
     * @param isAlwaysKept true if its claim cannot opt out
     * @param isFilled true if a restore or migration has put data into it
     */
    private record Volume(
            String name, String claim, String node, Fate fate, boolean isKept, boolean isAlwaysKept, boolean isFilled) {
        static Volume of(JsonNode volume) {
            return new Volume(
                    text(volume.at("/metadata/name")),
                    keyOf(volume.at("/spec/claimRef")),
                    text(volume.at("/metadata/annotations").path(LOCAL_NODE)),
                    fateOf(volume),
                    KeptVolumes.isKept(volume, false),
                    KeptVolumes.isKept(volume, true),
                    volume.at("/metadata/annotations").has(VolumeAnnotations.DATA_ORIGIN));
        }

        private static Fate fateOf(JsonNode volume) {
            JsonNode annotations = volume.at("/metadata/annotations");
            if (text(volume.at("/spec/persistentVolumeReclaimPolicy")).equals("Retain")) {
                return Fate.RETAINED;
            }
            return OWN_PROVISIONERS.contains(text(annotations.path(VolumeAnnotations.PROVISIONED_BY)))
                    ? Fate.OWN
                    : Fate.UNKNOWN;
        }
    }

    private Claims(List<Claim> claims, List<Volume> volumes) {
        claims.forEach(claim -> this.claims.put(claim.key(), claim));
        for (Volume volume : volumes) {
            this.volumes.put(volume.name(), volume);
            if (volume.fate() == Fate.RETAINED) {
                retainedByClaim.put(volume.claim(), volume);
            }
        }
    }

    /** Returns a thread-safe function that reads the current objects. */
    static Callable<Claims> reader(ObjectSource source) {
        var claims = source.summaries("", "persistentvolumeclaims", "", Claim::of);
        var volumes = source.summaries("", "persistentvolumes", "", Volume::of);
        return () -> new Claims(claims.call(), volumes.call());
    }

    /** Returns the keys of the claims that a pod names. The API accepts any text there, but a message shows it in a command. */
    static List<String> usedBy(JsonNode pod) {
        return pod.at("/spec/volumes")
                .valueStream()
                .map(volume -> text(volume.at("/persistentVolumeClaim/claimName")))
                .filter(name -> name.matches("[a-z0-9][-a-z0-9.]*"))
                .map(name -> text(pod.at("/metadata/namespace")) + "/" + name)
                .toList();
    }

    boolean isTerminating(String key) {
        return claims.containsKey(key) && claims.get(key).isTerminating();
    }

    /** Returns the sentences that say what the end of a terminating claim's last pod will do to its data. */
    String consequence(String key) {
        Optional<Volume> volume = volumeOf(key);
        return switch (volume.map(Volume::fate).orElse(Fate.UNKNOWN)) {
            case RETAINED -> "The data stays; " + rebinding(volume.orElseThrow()) + ".";
            case OWN ->
                isKept(volume.orElseThrow())
                        ? "The data is then kept for up to seven days; restore it with " + restoreCommand(key) + "."
                        : "The data is then erased. Run `k3s backup save` now, and afterwards " + restoreCommand(key)
                                + ".";
            case UNKNOWN ->
                "Its storage driver may then erase the data. Set its PersistentVolume's reclaim policy to Retain now.";
        };
    }

    /** Returns a clause that describes the loss of the claim and its remedy; empty if the claim is not lost. */
    Optional<String> loss(String key) {
        Claim claim = claims.get(key);
        if (claim != null) {
            return claim.isLost()
                    ? Optional.of("the claim %s, which has lost its volume; delete the claim and the pod, and run %s"
                            .formatted(key, restoreCommand(key)))
                    : Optional.empty();
        }
        Volume retained = retainedByClaim.get(key);
        return Optional.of("the claim %s, which does not exist; %s"
                .formatted(
                        key,
                        retained == null
                                ? "if it was deleted, restore it with " + restoreCommand(key)
                                : rebinding(retained)));
    }

    /** Returns the node of the claim's {@code local-path} volume. */
    Optional<String> localNode(String key) {
        return volumeOf(key).map(Volume::node).filter(node -> node.matches("[a-z0-9][-a-z0-9.]*"));
    }

    /** Returns true if the claim has a volume that began empty. */
    boolean hasNewVolume(String key) {
        return !isTerminating(key)
                && volumeOf(key)
                        .filter(volume -> !volume.isFilled() && volume.fate() != Fate.UNKNOWN)
                        .isPresent();
    }

    /** A claim's owner can name any volume, so the volume must name the claim too. */
    private Optional<Volume> volumeOf(String key) {
        return Optional.ofNullable(claims.get(key))
                .map(claim -> volumes.get(claim.volume()))
                .filter(found -> found.claim().equals(key));
    }

    private boolean isKept(Volume volume) {
        Claim claim = claims.get(volume.claim());
        return (claim != null && claim.optsOut()) ? volume.isAlwaysKept() : volume.isKept();
    }

    private static String rebinding(Volume volume) {
        return "remove spec.claimRef.uid from the PersistentVolume %s, and create the claim again"
                .formatted(volume.name());
    }

    private static String restoreCommand(String key) {
        return "`k3s backup restore --claim " + key + "`";
    }

    private static String keyOf(JsonNode reference) {
        return text(reference.path("namespace")) + "/" + text(reference.path("name"));
    }
}
