package io.kvorum.kubelet.fibrechannel;

import io.fabric8.kubernetes.api.model.FCVolumeSource;
import io.kvorum.client.volume.FibreChannelNames;
import io.kvorum.kubelet.desired.SetupFailed;
import io.kvorum.kubelet.disk.FileSystem;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A Fibre Channel disk as a volume specifies it.
 *
 * @param names at least one of {@link FibreChannelNames}; each identifies the disk
 */
public record FibreChannelDisk(List<String> names, FileSystem fileSystem) {
    /** Matches udev's link names. For a LUN above 255, the LUN format in the name depends on the storage's addressing method. */
    private static final Pattern NAME =
            Pattern.compile("fc-0x[0-9a-f]{16}-lun-(?:\\d{1,2}|1\\d\\d|2[0-4]\\d|25[0-5])|scsi-[A-Za-z0-9#+.:=@_-]+");

    public FibreChannelDisk {
        names = List.copyOf(names);
        if (names.isEmpty()) {
            throw rejected("specifies no disk");
        }
        names.stream().filter(name -> !NAME.matcher(name).matches()).findFirst().ifPresent(name -> {
            throw rejected("specifies the invalid disk \"%s\"".formatted(name));
        });
    }

    private static SetupFailed rejected(String what) {
        return new SetupFailed(
                "FailedMount",
                "fc %s; set wwids, or targetWWNs of 16 hexadecimal digits each and a lun from 0 to 255"
                        .formatted(what));
    }

    public static FibreChannelDisk of(FCVolumeSource source, List<String> mountOptions) {
        return new FibreChannelDisk(
                FibreChannelNames.of(source), FileSystem.of(source.getFsType(), source.getReadOnly(), mountOptions));
    }
}
