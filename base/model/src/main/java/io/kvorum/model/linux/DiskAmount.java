package io.kvorum.model.linux;

/** An amount of disk space and inodes. */
public record DiskAmount(long bytes, long inodes) {
    public static final DiskAmount NONE = new DiskAmount(0, 0);

    public static DiskAmount percentOf(FileSystemUsage disk, int percent) {
        return new DiskAmount(disk.totalBytes() / 100 * percent, disk.totalInodes() * percent / 100);
    }
}
