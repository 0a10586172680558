package io.kvorum.sql.table;

import java.sql.SQLException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * A change that a server has seen. A database that no longer contains it was restored from a backup or failed over to a lagging standby.
 */
public record SeenChange(long revision, int checksum) {
    private static final Pattern TEXT = Pattern.compile("(\\d{1,18}) ([0-9a-f]{8})");

    public static SeenChange of(Row row) {
        CRC32C checksum = new CRC32C();
        checksum.update(row.key().bytes().asReadOnlyBuffer());
        checksum.update(row.value().asReadOnlyBuffer());
        return new SeenChange(row.id(), (int) checksum.getValue());
    }

    /** Returns empty if the text is not in the format of {@link #toString}. */
    public static Optional<SeenChange> parse(String text) {
        Matcher found = TEXT.matcher(text);
        return found.matches()
                ? Optional.of(new SeenChange(Long.parseLong(found.group(1)), HexFormat.fromHexDigits(found.group(2))))
                : Optional.empty();
    }

    /** Returns true if the table lacks this change. A compacted change may legitimately be absent, so it does not count as missing. */
    public boolean isMissing(KineTable table, long compacted) throws SQLException {
        if (revision <= compacted) {
            return false;
        }
        List<Row> rows = table.changes(revision - 1, revision, 1).rows();
        return rows.isEmpty() || !equals(of(rows.getFirst()));
    }

    @Override
    public String toString() {
        return revision + " " + HexFormat.of().toHexDigits(checksum);
    }
}
