package io.kvorum.client.volume;

import io.fabric8.kubernetes.api.model.FCVolumeSource;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The names of Fibre Channel disks, which are the same on each node and are the suffixes of udev's links. Pure functions.
 *
 * <p>A disk has a name such as {@code fc-0x50060e801049cfd1-lun-1} for each target port, or {@code
 * scsi-3600508b400105e210000900000490000} for each WWID.
 */
public final class FibreChannelNames {
    private static final Pattern BLANKS = Pattern.compile("\\s+");

    private FibreChannelNames() {}

    /** Returns the disk names that a volume source specifies, without validating them. */
    public static List<String> of(FCVolumeSource source) {
        List<String> identifiers = Optional.ofNullable(source.getWwids()).orElse(List.of());
        if (!identifiers.isEmpty()) {
            return identifiers.stream()
                    .map(each -> "scsi-" + BLANKS.matcher(each.strip()).replaceAll("_"))
                    .distinct()
                    .toList();
        }
        return Optional.ofNullable(source.getTargetWWNs()).orElse(List.of()).stream()
                .map(port -> port.toLowerCase(Locale.ROOT))
                .map(port -> "fc-%s-lun-%s".formatted(port.startsWith("0x") ? port : "0x" + port, source.getLun()))
                .distinct()
                .toList();
    }
}
