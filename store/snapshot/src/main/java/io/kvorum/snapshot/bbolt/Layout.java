package io.kvorum.snapshot.bbolt;

/**
 * Constants of the file format, which is little-endian. A page has a header (id u64, flags u16, count u16, overflow u32) and spans
 * {@code overflow} additional pages. The header is followed by {@code count} elements of 16 bytes, then by the keys and values, whose
 * offsets are relative to their element. Stateless.
 */
final class Layout {
    static final int HEADER = 16;
    static final int FLAGS_AT = 8;
    static final int COUNT_AT = 10;
    static final int OVERFLOW_AT = 12;
    static final int ELEMENT = 16;
    static final int BUCKET = 16;

    static final int BRANCH = 0x01;
    static final int LEAF = 0x02;
    static final int META = 0x04;
    static final int FREELIST = 0x10;

    /** Marks a leaf element whose value is a bucket. */
    static final int IS_BUCKET = 0x01;

    /** A freelist with this many entries or more stores its count in its first word. */
    static final int LONG_COUNT = 0xFFFF;

    /** The freelist page ID of a file without a freelist. A writer rebuilds the list when it opens the file. */
    static final long NO_FREELIST = -1L;

    static final int FIRST_DATA_PAGE = 2;
    static final int LEAST_PAGE_SIZE = 512;
    static final int MAX_PAGE_SIZE = 65_536;
    static final int MAX_KEY_BYTES = 32_768;

    /**
     * The maximum size of a page with its overflow pages. It is far larger than a page with etcd's largest request, but small enough for
     * the heap.
     */
    static final long MAX_NODE_BYTES = 64L << 20;

    /** The maximum height of a tree. A tree of this height would have more leaves than a file has bytes. */
    static final int MAX_LEVELS = 40;

    private Layout() {}
}
