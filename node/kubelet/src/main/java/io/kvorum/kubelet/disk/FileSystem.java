package io.kvorum.kubelet.disk;

import io.kvorum.kubelet.desired.SetupFailed;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The file system of a volume's disk, which is created if the disk is unformatted. */
public record FileSystem(String type, boolean readOnly, List<String> mountOptions) {
    /** The type becomes part of a command name. */
    private static final Pattern TYPE = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]*");

    public FileSystem {
        mountOptions = List.copyOf(mountOptions);
        if (!TYPE.matcher(type).matches()) {
            throw new SetupFailed("FailedMount", "\"%s\" is not a valid file system type".formatted(type));
        }
    }

    /** From a volume's fields, which are optional. */
    public static FileSystem of(@Nullable String type, @Nullable Boolean readOnly, List<String> mountOptions) {
        return new FileSystem(
                type == null || type.isEmpty() ? "ext4" : type, Boolean.TRUE.equals(readOnly), mountOptions);
    }
}
