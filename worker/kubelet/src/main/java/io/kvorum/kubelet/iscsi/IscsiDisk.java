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
 * One disk of a target, as a volume describes it.
 *
 * @param portals each is a way to the same disk
 * @param initiatorName as whom the node logs in, if not as it always does
 * @param secret where user and password are that the target wants
 */
public record IscsiDisk(
        List<Portal> portals,
        String iqn,
        int lun,
        Optional<String> initiatorName,
        Optional<SecretName> secret,
        FileSystem fileSystem) {
    /** open-iscsi makes folders of such names. */
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9.:_-]*");

    /** A Secret that is there when the volume is. */
    public record SecretName(String namespace, String name) {}

    public IscsiDisk {
        portals = List.copyOf(portals);
        Stream.concat(Stream.of(iqn), initiatorName.stream())
                .filter(name -> !NAME.matcher(name).matches())
                .findFirst()
                .ifPresent(name -> {
                    throw new SetupFailed("FailedMount", "\"%s\" is no name of an iSCSI disk's source".formatted(name));
                });
    }

    /** @throws SetupFailed if the volume needs discovery or an interface other than the default one */
    public static void checkSupport(ISCSIVolumeSource source) {
        if (Boolean.TRUE.equals(source.getChapAuthDiscovery())) {
            throw new SetupFailed(
                    "FailedMount",
                    "chapAuthDiscovery is not supported, because the kubelet logs in without discovery; remove the field");
        }
        if (!text(source.getIscsiInterface()).orElse("default").equals("default")) {
            throw new SetupFailed(
                    "FailedMount",
                    "iscsiInterface \"%s\" is not supported; use \"default\" or a CSI driver"
                            .formatted(source.getIscsiInterface()));
        }
    }

    /** @param namespace the pod's */
    public static IscsiDisk of(ISCSIVolumeSource source, String namespace) {
        return new IscsiDisk(
                portals(source.getTargetPortal(), source.getPortals()),
                source.getIqn(),
                source.getLun(),
                text(source.getInitiatorName()),
                Optional.ofNullable(source.getSecretRef())
                        .filter(_ -> Boolean.TRUE.equals(source.getChapAuthSession()))
                        .map(secret -> new SecretName(namespace, secret.getName())),
                FileSystem.of(source.getFsType(), source.getReadOnly(), List.of()));
    }

    /** @param namespace the pod's, where the Secret is unless the volume says otherwise */
    public static IscsiDisk of(ISCSIPersistentVolumeSource source, List<String> mountOptions, String namespace) {
        return new IscsiDisk(
                portals(source.getTargetPortal(), source.getPortals()),
                source.getIqn(),
                source.getLun(),
                text(source.getInitiatorName()),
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
