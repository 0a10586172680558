package io.kvorum.kubelet.disk;

import io.kvorum.kubelet.desired.SetupFailed;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** What is on a volume's disk, or made there if it is blank. */
public record FileSystem(String type, boolean readOnly, List<String> mountOptions) {
    /** It becomes a part of a program's name. */
    private static final Pattern TYPE = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]*");

    public FileSystem {
        mountOptions = List.copyOf(mountOptions);
        if (!TYPE.matcher(type).matches()) {
            throw new SetupFailed("FailedMount", "\"%s\" is not a valid file system type".formatted(type));
        }
    }

    /** As volumes say it, which need say nothing. */
    public static FileSystem of(@Nullable String type, @Nullable Boolean readOnly, List<String> mountOptions) {
        return new FileSystem(
                type == null || type.isEmpty() ? "ext4" : type, Boolean.TRUE.equals(readOnly), mountOptions);
    }
}
