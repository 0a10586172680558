package io.kvorum.drbd;

import io.kvorum.files.AtomicFile;
import io.kvorum.files.Directories;
import io.kvorum.process.CommandFailed;
import io.kvorum.replication.DeviceState;
import io.kvorum.replication.VolumePaths;
import io.kvorum.replication.VolumeSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The DRBD device of one copy. Its state is in the kernel and in /run, so it outlasts this process. Every method can be repeated after an
 * interruption. The methods that use the storage run on one thread at a time.
 */
final class DrbdDevice {
    /** The generation of an all-zero device. The first two copies start with it, so only written blocks are synchronized. */
    private static final long BLANK_GENERATION = 0x4B564F52554D0000L;

    private static final long NO_GENERATION = 4;
    private static final int UP_TO_DATE = 0x11;
    /** Keeps the generations, clears the flags consistent and up to date, and sets full sync, which drbdmeta's invalidate does not. */
    private static final String NEEDS_FULL_SYNC = "::::0:0:::1";

    private static final long DATA_BYTES_PER_BITMAP_BYTE = 32_768;

    /** The default of LVM. */
    private static final long EXTENT_BYTES = 4 << 20;

    private final HostPrograms programs;
    private final CopyDirectory copy;
    private final VolumeSpec.Storage settings;
    private final BackingStorage storage;
    private final int minor;
    private final String resource;
    private final Path runtime;

    DrbdDevice(HostPrograms programs, CopyDirectory copy, VolumeSpec.Storage settings) {
        this.programs = programs;
        this.copy = copy;
        this.settings = settings;
        this.storage = settings.volumeGroup().isEmpty()
                ? new BackingFiles(copy.path())
                : new LogicalVolumes(settings.volumeGroup(), copy.key());
        this.minor = settings.number();
        this.resource = "kvorum-" + minor;
        this.runtime = VolumePaths.RUN.resolve("devices/" + minor);
    }

    int minor() {
        return minor;
    }

    Path path() {
        return Path.of("/dev/drbd" + minor);
    }

    /** After a restore, the number may still belong to a copy of another volume. */
    boolean isReserved() {
        return Files.exists(runtime.resolve(copy.key()));
    }

    Optional<DeviceStatus> status() throws IOException {
        return isReserved() ? Optional.ofNullable(DeviceStatus.read().get(minor)) : Optional.empty();
    }

    boolean hasStorage() throws IOException {
        return storage.exists(BackingStorage.METADATA) && storage.exists(BackingStorage.DATA);
    }

    boolean isZeroed() {
        return storage.isZeroed();
    }

    void create(long sizeBytes, boolean isOwner, boolean isInitial) throws IOException {
        storage.allocate(BackingStorage.DATA, sizeBytes);
        storage.deleteMetadata();
        storage.allocate(BackingStorage.NEW_METADATA, metadataBytes(sizeBytes));
        Path metadata = storage.open(BackingStorage.NEW_METADATA);
        boolean isBlank = isInitial && isZeroed();
        Path dump = Files.writeString(
                VolumePaths.RUN.resolve(copy.key()),
                metadataDump(
                        isOwner || isBlank ? BLANK_GENERATION : NO_GENERATION,
                        isOwner ? UP_TO_DATE : 0,
                        isBlank ? sizeBytes / 512 : 0));
        programs.drbdmeta("--force", "-", "v08", metadata, "flex-external", "restore-md", dump);
        Files.delete(dump);
        storage.rename(BackingStorage.NEW_METADATA, BackingStorage.METADATA);
    }

    /** @param isOnlyCopy true if the arbiter has no other copy that could replace this one's data */
    void attach(boolean isOnlyCopy) throws IOException {
        reserve();
        Path data = storage.open(BackingStorage.DATA);
        Path metadata = storage.open(BackingStorage.METADATA);
        AtomicFile.link(runtime.resolve("data"), data);
        AtomicFile.link(runtime.resolve("directory"), copy.path().toAbsolutePath());
        programs.drbdmeta("-", "v08", metadata, "flex-external", "apply-al");
        if (!isOnlyCopy && !Files.notExists(unflushedMarker())) {
            // The source does not send acknowledged blocks again, and a power loss may have dropped any of them.
            programs.drbdmeta("--force", "-", "v08", metadata, "flex-external", "set-gi", NEEDS_FULL_SYNC);
        }
        programs.drbdsetup("new-resource", resource, "--on-no-data-accessible=suspend-io");
        programs.drbdsetup("new-minor", resource, minor, 0);
        long rate = settings.resyncBytesPerSecond() >> 10;
        programs.drbdsetup(
                "attach",
                minor,
                data,
                metadata,
                "flexible",
                "--fencing=resource-and-stonith",
                "--on-io-error=detach",
                "--c-plan-ahead=0",
                "--resync-rate=" + rate,
                "--c-min-rate=" + rate / 4,
                "--al-extents=257");
        // Some kernels do not set this, and the copies then differ if a page changes during its write.
        Path stableWrites = Path.of("/sys/block/drbd" + minor, "queue/stable_writes");
        if (Files.exists(stableWrites)) {
            Files.writeString(stableWrites, "1", StandardOpenOption.WRITE);
        }
    }

    private void reserve() throws IOException {
        if (isReserved()) {
            return;
        }
        if (Files.exists(runtime) || Files.exists(Path.of("/sys/block/drbd" + minor))) {
            throw new IOException(path() + " is in use by another copy or program");
        }
        Path staged = Files.createDirectories(runtime.resolveSibling("." + copy.key()));
        for (String name : List.of(copy.key(), "resynchronizations", "noted", "link")) {
            Files.writeString(staged.resolve(name), "");
        }
        Files.move(staged, runtime, StandardCopyOption.ATOMIC_MOVE);
    }

    void connect(ReplicationLink link, boolean discardsData) throws IOException {
        Files.writeString(runtime.resolve("link"), link.description());
        link.connect(resource, discardsData);
    }

    boolean uses(ReplicationLink link) throws IOException {
        return Files.readString(runtime.resolve("link")).equals(link.description());
    }

    /** Disconnects without the peer's agreement. */
    void disconnect() throws IOException {
        Optional<DeviceState> state =
                status().map(DeviceStatus::state).filter(now -> now.link() != DeviceState.Link.STANDALONE);
        if (state.isEmpty()) {
            return;
        }
        List<String> link = Files.readAllLines(runtime.resolve("link"));
        try (var silence = new LinkSilence(minor)) {
            if (state.get().isConnected()
                    && (state.get().primary() || state.get().peerPrimary())) {
                silence.keepWhile(
                        () -> status().filter(now -> now.state().isConnected()).isPresent());
            }
            programs.drbdsetup("disconnect", link.get(0), link.get(1), "--force");
        }
    }

    /** Avoids a freeze if the peer responds, because DRBD never completes a flush that is in flight when a freeze begins. */
    void closeLink() throws IOException {
        List<String> link = Files.readAllLines(runtime.resolve("link"));
        try {
            programs.drbdsetup("disconnect", link.get(0), link.get(1));
        } catch (CommandFailed _) {
            disconnect();
        }
    }

    /** @param isOutdated true for a copy that an administrator has selected */
    void promote(boolean isOutdated) {
        programs.drbdsetup("primary", minor, "--force=" + (isOutdated ? "yes" : "no"));
    }

    void demote() {
        programs.drbdsetup("secondary", minor);
    }

    void resume() {
        programs.drbdsetup("resume-io", minor);
    }

    /** A primary does not wait for its peer's flushes, so a secondary may have acknowledged writes only in its disk's cache. */
    void flush() throws IOException {
        HostPrograms.run("sync", storage.open(BackingStorage.DATA));
    }

    /** Completes the helper's work after a resynchronization, so that a copy with later writes is never invalidated. For a primary only. */
    void flushResynchronization() throws IOException {
        if (!Files.notExists(unflushedMarker())) {
            flush();
            Files.deleteIfExists(unflushedMarker());
        }
        if (Files.isDirectory(copy.path())) {
            Directories.sync(copy.path());
        }
    }

    /** The helper creates this file before a resynchronization to this copy, and deletes it when all blocks are flushed. */
    private Path unflushedMarker() {
        return copy.path().resolve("unflushed-resync");
    }

    /** Returns the number of resynchronizations to this copy that the helper has counted. */
    long resynchronizations() throws IOException {
        return Files.size(runtime.resolve("resynchronizations"));
    }

    /** Returns true if the helper has seen this device freeze after the loss of its link. */
    boolean hasLostLink() {
        return Files.exists(runtime.resolve("lost-link"));
    }

    void forgetLostLink() throws IOException {
        Files.deleteIfExists(runtime.resolve("lost-link"));
    }

    boolean isNoted(long count) throws IOException {
        return count == 0 || Files.readString(runtime.resolve("noted")).equals(Long.toString(count));
    }

    void note(long count) throws IOException {
        Files.writeString(runtime.resolve("noted"), Long.toString(count));
    }

    void verify() {
        programs.drbdsetup("verify", minor, "--start=0");
    }

    void enlargeStorage(long sizeBytes) throws IOException {
        storage.allocate(BackingStorage.METADATA, metadataBytes(sizeBytes));
        storage.allocate(BackingStorage.DATA, sizeBytes);
    }

    /** Grows to the smaller storage of the two copies. */
    void resize() {
        programs.drbdsetup("resize", minor, "--assume-clean=" + (isZeroed() ? "yes" : "no"));
    }

    long sizeBytes() throws IOException {
        return 512
                * Long.parseLong(Files.readString(Path.of("/sys/block/drbd" + minor, "size"))
                        .strip());
    }

    /** Makes all further I/O fail. DRBD reports the frozen writes as successful, so their processes must have been killed. */
    void failAllWrites() throws IOException {
        disconnect();
        // The kernel panics if a disk completes a request that a forced detach has aborted.
        if (!HungDisk.responds(disks(), Duration.ofSeconds(10))) {
            throw new IOException("the disk of %s does not complete its requests".formatted(path()));
        }
        programs.drbdsetup("detach", minor, "--force");
        resume();
    }

    void remove() throws IOException {
        programs.drbdsetup("down", resource);
        storage.close(BackingStorage.DATA);
        storage.close(BackingStorage.METADATA);
        Path removed = runtime.resolveSibling("." + copy.key());
        Directories.delete(removed);
        Directories.delete(Files.move(runtime, removed, StandardCopyOption.ATOMIC_MOVE));
    }

    BackingStorage storage() {
        return storage;
    }

    /** Returns the block devices below this one. */
    List<Path> disks() throws IOException {
        return Stream.concat(storage.find(BackingStorage.DATA).stream(), storage.find(BackingStorage.METADATA).stream())
                .toList();
    }

    /** Returns the space that the storage needs to reach this size. */
    long missingBytes(long sizeBytes) throws IOException {
        long metadata = Math.max(0, metadataBytes(sizeBytes) - storage.sizeBytes(BackingStorage.METADATA));
        return Math.max(0, sizeBytes - storage.sizeBytes(BackingStorage.DATA))
                + Math.ceilDiv(metadata, EXTENT_BYTES) * EXTENT_BYTES;
    }

    DifferingBlocks differingBlocks(long markedBytes) throws IOException {
        Path data = storage.open(BackingStorage.DATA);
        Path metadata = storage.open(BackingStorage.METADATA);
        // DRBD's writes bypass the page cache of these devices.
        HostPrograms.run("blockdev", "--flushbufs", data, metadata);
        return DifferingBlocks.read(data, metadata, sizeBytes(), markedBytes);
    }

    /** DRBD marks all blocks beyond the known size as out of sync. */
    private static String metadataDump(long generation, int flags, long knownSectors) {
        return """
                version "v08";
                uuid { 0x%016X; 0x0000000000000000; 0x0000000000000000; 0x0000000000000000; flags 0x%08X; }
                la-size-sect %s;
                bm-byte-per-bit 4096;
                device-uuid 0x0000000000000000;
                la-peer-max-bio-size 0;
                al-stripes 1;
                al-stripe-size-4k 8;
                bm { }
                """.formatted(generation, flags, knownSectors);
    }

    private static long metadataBytes(long sizeBytes) {
        return (((sizeBytes / DATA_BYTES_PER_BITMAP_BYTE) >> 20) + 2) << 20;
    }
}
