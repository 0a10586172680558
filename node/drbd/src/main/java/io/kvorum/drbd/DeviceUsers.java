package io.kvorum.drbd;

import io.kvorum.files.Directories;
import io.kvorum.kubelet.volume.PodVolumes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Finds the mounts of a DRBD device and the containers that have them, without I/O on the device, which may be frozen. Thread-safe. */
record DeviceUsers(int minor) {
    private static final Path PROCESSES = Path.of("/proc");
    private static final int DRBD_MAJOR = 147;
    private static final int MAX_ROUNDS = 100;

    /** @param root the mounted directory of the file system */
    record Mount(String root, String point) {
        /** A container with a hostPath such as / also has the host's mounts, without using the volume. */
        boolean isContainerVolume() {
            return !root.equals("/") && !point.contains("/" + PodVolumes.PARTS + "/");
        }
    }

    List<Mount> hostMounts() throws IOException {
        return parse(read("self", "mountinfo"));
    }

    List<Long> processes() throws IOException {
        List<Long> users = new ArrayList<>();
        for (String name : Directories.names(PROCESSES)) {
            if (Character.isDigit(name.charAt(0)) && isUser(name)) {
                users.add(Long.valueOf(name));
            }
        }
        return users;
    }

    /** Returns when no user can run another instruction. A process that waits for frozen I/O exits only after that has ended. */
    int kill() throws IOException {
        Set<Long> killed = new HashSet<>();
        for (int round = 0; round < MAX_ROUNDS; round++) {
            List<Long> found = processes().stream().filter(killed::add).toList();
            if (found.isEmpty()) {
                return killed.size();
            }
            found.forEach(pid -> ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly));
        }
        throw new IOException("processes that use /dev/drbd%d keep starting".formatted(minor));
    }

    private boolean isUser(String pid) throws IOException {
        try {
            return read(pid, "cgroup").contains("kubepods")
                    && parse(read(pid, "mountinfo")).stream().anyMatch(Mount::isContainerVolume);
        } catch (IOException failure) {
            if (Files.exists(PROCESSES.resolve(pid).resolve("ns/mnt"))) {
                throw failure;
            }
            return false; // It has exited.
        }
    }

    List<Mount> parse(String table) {
        String device = DRBD_MAJOR + ":" + minor;
        return table.lines()
                .filter(line -> line.contains(device))
                .map(line -> line.split(" ", 6))
                .filter(fields -> fields.length == 6 && fields[2].equals(device))
                .map(fields -> new Mount(fields[3], fields[4].replace("\\040", " ")))
                .toList();
    }

    private static String read(String pid, String file) throws IOException {
        return new String(Files.readAllBytes(PROCESSES.resolve(pid).resolve(file)), StandardCharsets.UTF_8);
    }
}
