package io.kvorum.kubelet.containerd;

import io.kvorum.process.Command;
import io.kvorum.process.CommandFailed;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The version of a containerd binary. */
public record ContainerdVersion(int major, int minor) {
    private static final Pattern NUMBER = Pattern.compile("\\sv?(\\d{1,4})\\.(\\d{1,4})\\.");
    /** The deadline of the version query, long enough for the first read of the binary from an SD card. */
    private static final Duration DEADLINE = Duration.ofMinutes(1);

    /** Returns the binary's version; empty if the binary does not run on this host. */
    static Optional<ContainerdVersion> of(List<String> program) {
        try {
            return parse(new Command(
                            Stream.concat(program.stream(), Stream.of("--version"))
                                    .toList(),
                            "",
                            DEADLINE)
                    .runOrThrow());
        } catch (CommandFailed failure) {
            return Optional.empty();
        }
    }

    static Optional<ContainerdVersion> parse(String output) {
        Matcher number = NUMBER.matcher(output);
        return number.find()
                ? Optional.of(
                        new ContainerdVersion(Integer.parseInt(number.group(1)), Integer.parseInt(number.group(2))))
                : Optional.empty();
    }

    /**
     * Returns true from containerd 2.0 on, where imports and pulls use the transfer service by default. That service unpacks images only
     * for the default snapshotter.
     */
    boolean hasTransferService() {
        return major >= 2;
    }

    /** Returns true for the versions that containerd's maintainers no longer support for this Kubernetes version. */
    public boolean isOutdated() {
        return major < 2;
    }

    /** Returns true from containerd 1.6 on, which introduced version 1 of the CRI. */
    boolean isSupported() {
        return major > 1 || (major == 1 && minor >= 6);
    }
}
