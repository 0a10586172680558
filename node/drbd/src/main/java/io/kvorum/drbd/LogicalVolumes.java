package io.kvorum.drbd;

import io.kvorum.files.AtomicFile;
import io.kvorum.files.Directories;
import io.kvorum.nodestate.replaced.Erasure;
import io.kvorum.nodestate.replaced.Grounds;
import io.kvorum.process.Lvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Logical volumes in an LVM volume group, managed with the host's {@code lvm}. One thread at a time. */
record LogicalVolumes(String group, String copyKey) implements BackingStorage {
    /** Returns the free bytes of each volume group. */
    static Map<String, Long> freeBytes() {
        return HostPrograms.isInstalled("lvm") ? Lvm.freeBytes() : Map.of();
    }

    @Override
    public boolean exists(String part) {
        return Files.exists(device(part)) || sizeBytes(part) > 0;
    }

    @Override
    public void allocate(String part, long bytes) {
        long size = sizeBytes(part);
        if (size == 0) {
            Lvm.run("lvcreate", "--yes", "--size", bytes + "b", "--name", name(part), group);
        } else if (size < bytes) {
            Lvm.run("lvextend", "--size", bytes + "b", device(part));
        }
    }

    @Override
    public Path open(String part) {
        if (!Files.exists(device(part))) {
            Lvm.run("lvchange", "--activate=y", device(part));
        }
        return device(part);
    }

    @Override
    public void close(String part) {}

    @Override
    public void rename(String part, String name) {
        Lvm.run("lvrename", group, name(part), name(name));
    }

    @Override
    public Optional<Path> find(String part) {
        return Optional.of(device(part)).filter(Files::exists);
    }

    @Override
    public long sizeBytes(String part) {
        return Lvm.volumeBytes(group, name(part));
    }

    @Override
    public void deleteMetadata() {
        Stream.of(METADATA, NEW_METADATA).filter(this::exists).forEach(this::remove);
    }

    @Override
    public void eraseData(Grounds grounds) {
        Erasure.erase(device(DATA).toString(), grounds, () -> remove(DATA));
    }

    /** A copy in logical volumes can outlast its directory. */
    @Override
    public void prepareImage(Path copy) throws IOException {
        Directories.createPrivate(copy);
        AtomicFile.link(copy.resolve(DATA), device(DATA));
        Directories.sync(copy);
    }

    @Override
    public boolean isZeroed() {
        return false;
    }

    private void remove(String part) {
        Lvm.run("lvremove", "--yes", device(part));
    }

    Path device(String part) {
        return Path.of("/dev", group, name(part));
    }

    private String name(String part) {
        return "kvorum_" + copyKey + "_" + part;
    }
}
