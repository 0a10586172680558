package io.kvorum.kubelet.iscsi;

import io.fabric8.kubernetes.api.model.ISCSIPersistentVolumeSource;
import io.fabric8.kubernetes.api.model.ISCSIVolumeSource;
import io.kvorum.kubelet.desired.SetupFailed;
import io.kvorum.kubelet.disk.FileSystem;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An iSCSI disk as a volume specifies it.
 *
 * @param portals alternative paths to the same disk
 * @param initiatorName overrides the node's initiator name
 * @param interfaceName the open-iscsi interface to log in through; an initiator name takes precedence
 * @param secret holds the CHAP credentials
 */
public record IscsiDisk(
        List<Portal> portals,
        String iqn,
        int lun,
        Optional<String> initiatorName,
        Optional<String> interfaceName,
        Optional<SecretName> secret,
        FileSystem fileSystem) {
    /** open-iscsi uses these names as directory names. */
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9.:_-]*");

    /** A reference to a Secret. */
    public record SecretName(String namespace, String name) {}

    public IscsiDisk {
        portals = List.copyOf(portals);
        Stream.of(Optional.of(iqn), initiatorName, interfaceName)
                .flatMap(Optional::stream)
                .filter(name -> !NAME.matcher(name).matches())
                .findFirst()
                .ifPresent(name -> {
                    throw new SetupFailed("FailedMount", "\"%s\" is not a valid iSCSI name".formatted(name));
                });
    }

    /** @param namespace the pod's namespace */
    public static IscsiDisk of(ISCSIVolumeSource source, String namespace) {
        return new IscsiDisk(
                portals(source.getTargetPortal(), source.getPortals()),
                source.getIqn(),
                source.getLun(),
                text(source.getInitiatorName()),
                text(source.getIscsiInterface()),
                Optional.ofNullable(source.getSecretRef())
                        .filter(_ -> Boolean.TRUE.equals(source.getChapAuthSession()))
                        .map(secret -> new SecretName(namespace, secret.getName())),
                FileSystem.of(source.getFsType(), source.getReadOnly(), List.of()));
    }

    /** @param namespace the pod's namespace, which is the default for the Secret */
    public static IscsiDisk of(ISCSIPersistentVolumeSource source, List<String> mountOptions, String namespace) {
        return new IscsiDisk(
                portals(source.getTargetPortal(), source.getPortals()),
                source.getIqn(),
                source.getLun(),
                text(source.getInitiatorName()),
                text(source.getIscsiInterface()),
                Optional.ofNullable(source.getSecretRef())
                        .filter(_ -> Boolean.TRUE.equals(source.getChapAuthSession()))
                        .map(secret ->
                                new SecretName(text(secret.getNamespace()).orElse(namespace), secret.getName())),
                FileSystem.of(source.getFsType(), source.getReadOnly(), mountOptions));
    }

    private static Optional<String> text(@Nullable String text) {
        return Optional.ofNullable(text).filter(each -> !each.isEmpty());
    }

    private static List<Portal> portals(String first, @Nullable List<String> others) {
        return Stream.concat(Stream.of(first), Optional.ofNullable(others).orElse(List.of()).stream())
                .map(Portal::parse)
                .distinct()
                .toList();
    }
}
