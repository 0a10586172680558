package io.kvorum.drbd;

import io.kvorum.files.AtomicFile;
import io.kvorum.files.Directories;
import io.kvorum.replication.VolumePaths;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Loads the kernel's DRBD and installs its event helper, of which a host has only one. Stateless. */
final class DrbdModule {
    private static final Path PARAMETER = Path.of("/sys/module/drbd/parameters/usermode_helper");
    /** A link, because /run may forbid execution, and the parameter has at most 79 characters. */
    private static final Path HELPER = VolumePaths.RUN.resolve("helper");

    private static final Pattern CORE = Pattern.compile("\\bcore: *([^\\s)]*)");

    private DrbdModule() {}

    /**
     * Returns the real version of a module that only presents itself as 8.4. The meaning of its counters and the layout of its metadata
     * are unknown, so nothing may be derived from them.
     */
    static Optional<String> untestedVersion() throws IOException {
        return untestedVersion(DeviceStatus.text());
    }

    static Optional<String> untestedVersion(String status) {
        return CORE.matcher(status).results().findFirst().map(core -> core.group(1));
    }

    /** Returns the reason why this host cannot store copies; empty if it can. */
    static String prepare(Path directory) throws IOException {
        if (!Files.exists(DeviceStatus.FILE) && HostPrograms.isInstalled("modprobe")) {
            var _ = HostPrograms.quick("modprobe", "drbd").run();
        }
        if (!Files.exists(DeviceStatus.FILE)) {
            return "the kernel module drbd is missing; install linux-image-generic or linux-modules-extra-FLAVOUR on Ubuntu, linux-image-amd64 or linux-image-arm64 on Debian, or ELRepo's kmod-drbd84 on RHEL";
        }
        if (!Files.readString(DeviceStatus.FILE).startsWith("version: 8.4.")) {
            return "the loaded module drbd is not version 8.4; remove the DRBD 9 package to use the kernel's own module";
        }
        if (!Stream.of("mkfs.ext4", "e2fsck", "resize2fs", "losetup", "fallocate")
                .allMatch(HostPrograms::isInstalled)) {
            return "programs are missing; install the packages e2fsprogs and util-linux";
        }
        String helper = Files.readString(PARAMETER).strip();
        if (!helper.equals(HELPER.toString()) && !helper.endsWith("/drbdadm")) {
            return "another program manages DRBD: the module parameter usermode_helper is " + helper;
        }
        installHelper(directory.resolve("helper"));
        return Files.isExecutable(HELPER)
                ? ""
                : directory + " is mounted with noexec, so the kernel cannot run the DRBD helper";
    }

    private static void installHelper(Path file) throws IOException {
        Directories.createPrivate(VolumePaths.RUN);
        Files.createDirectories(VolumePaths.LINKS);
        Directories.createPrivate(file.resolveSibling(""));
        try (InputStream resource = Objects.requireNonNull(DrbdModule.class.getResourceAsStream("helper.sh"))) {
            byte[] script = resource.readAllBytes();
            if (!Files.isExecutable(file) || !Arrays.equals(script, Files.readAllBytes(file))) {
                AtomicFile.write(file, new String(script, StandardCharsets.UTF_8), "rwx------");
            }
        }
        AtomicFile.link(HELPER, file.toAbsolutePath());
        Files.writeString(PARAMETER, HELPER.toString(), StandardOpenOption.WRITE);
    }
}
