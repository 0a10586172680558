package io.kvorum.jraft.log;

/**
 * The sizes of the log files.
 *
 * @param segmentBytes the size at which a segment accepts no further batch; only whole segments can be deleted
 * @param preallocateBytes the number of zero bytes written in advance, so that most syncs need not update the file's size and block list
 */
public record LogSizes(int segmentBytes, int preallocateBytes) {
    /** 8 MiB: about one snapshot interval of typical objects, so that truncating the log frees disk space. */
    public static final LogSizes DEFAULT = new LogSizes(8 << 20, 1 << 20);

    public LogSizes {
        if (segmentBytes < 64 || preallocateBytes < 0) {
            throw new IllegalArgumentException("invalid segment size of %d bytes or growth step of %d bytes"
                    .formatted(segmentBytes, preallocateBytes));
        }
    }
}
