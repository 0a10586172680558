package io.kvorum.backend;

import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds damage that leaves the structure of an LMDB file valid but changes its meaning: in a transaction number, a table name or the length
 * of the applied index. Reads four pages, and leaves structural damage to {@link FileCheck}. Not thread-safe.
 */
public final class RootPageCheck {
    private static final int META_BYTES = 152;
    private static final int META_PAGE_SIZE = 40;
    private static final int META_TABLES_ROOT = 128;
    private static final int META_TRANSACTION = 144;
    private static final int MAX_PAGE_BYTES = 65536;
    private static final int PAGE_LOWER = 12;
    private static final int PAGE_HEADER = 16;
    private static final int NODE_KEY_SIZE = 6;
    private static final int NODE_HEADER = 8;
    private static final int TREE_ROOT = 40;
    private static final long NO_PAGE = -1;
    private static final String OWN_TABLE = "backend";

    private final BackendConfig config;
    private final RandomAccessFile file;

    private RootPageCheck(BackendConfig config, RandomAccessFile file) {
        this.config = config;
        this.file = file;
    }

    /** @throws BackendException.Corrupt if the file is damaged; a missing or empty file is valid */
    public static void check(BackendConfig config) {
        File path = config.directory().resolve(Environment.DATA_FILE).toFile();
        if (path.length() == 0) {
            return;
        }
        try (var file = new RandomAccessFile(path, "r")) {
            new RootPageCheck(config, file).checkMetaPages();
        } catch (IndexOutOfBoundsException e) {
            throw new BackendException.Corrupt(config.directory(), "a root page has an invalid offset");
        } catch (IOException e) {
            throw new BackendException.Unusable(config.directory(), "it cannot be read: " + e);
        }
    }

    /** LMDB alternates between its two meta pages, and selects one by the parity of the transaction number. */
    private void checkMetaPages() throws IOException {
        ByteBuffer first = page(0, META_BYTES);
        int pageBytes = first.getInt(META_PAGE_SIZE);
        require(pageBytes >= META_BYTES && pageBytes <= MAX_PAGE_BYTES, "invalid page size of " + pageBytes + " bytes");
        ByteBuffer second = page(1, pageBytes);
        long even = first.getLong(META_TRANSACTION);
        long odd = second.getLong(META_TRANSACTION);
        require(
                (even == 0 && odd == 0) || (even % 2 == 0 && Math.abs(even - odd) == 1),
                "the meta pages have transactions %d and %d".formatted(even, odd));
        long root = (even >= odd ? first : second).getLong(META_TABLES_ROOT);
        if (root != NO_PAGE) {
            checkTables(page(root, pageBytes));
        }
    }

    /** A table with a damaged name would be created again, empty. The names of all tables fit into one page. */
    private void checkTables(ByteBuffer page) throws IOException {
        List<String> missing = new ArrayList<>(config.tables());
        missing.add(OWN_TABLE);
        boolean hasUnknown = false;
        for (int slot = PAGE_HEADER; slot < page.getChar(PAGE_LOWER); slot += Character.BYTES) {
            int node = page.getChar(slot);
            int keyBytes = page.getChar(node + NODE_KEY_SIZE);
            String name = StandardCharsets.UTF_8
                    .decode(page.slice(node + NODE_HEADER, keyBytes))
                    .toString();
            hasUnknown |= !missing.remove(name);
            long root = page.getLong(node + NODE_HEADER + keyBytes + TREE_ROOT);
            if (name.equals(OWN_TABLE) && root != NO_PAGE) {
                checkAppliedIndex(page(root, page.limit()));
            }
        }
        require(!hasUnknown || missing.isEmpty(), "it has an unknown table instead of " + missing);
    }

    /** The length of this value decides whether checksums are verified. A page's only entry ends with the page, apart from padding. */
    private void checkAppliedIndex(ByteBuffer page) {
        if (page.getChar(PAGE_LOWER) == PAGE_HEADER + Character.BYTES) {
            int node = page.getChar(PAGE_HEADER);
            int end = node + NODE_HEADER + page.getChar(node + NODE_KEY_SIZE) + page.getInt(node);
            require(end + end % 2 == page.limit(), "the applied index has an invalid length");
        }
    }

    private ByteBuffer page(long number, int bytes) throws IOException {
        require(number >= 0 && number < file.length() / bytes, "the file ends before page " + number);
        byte[] content = new byte[bytes];
        file.seek(number * bytes);
        file.readFully(content);
        return ByteBuffer.wrap(content).order(ByteOrder.nativeOrder());
    }

    private void require(boolean isValid, String reason) {
        if (!isValid) {
            throw new BackendException.Corrupt(config.directory(), reason);
        }
    }
}
