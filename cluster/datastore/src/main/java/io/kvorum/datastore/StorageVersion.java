package io.kvorum.datastore;

import io.kvorum.model.OperatorError;
import io.kvorum.model.Version;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.nodestate.NodeRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The file {@code db/version}: the format of the data directory, and the release that last started on it. Releases of formats 1 and 2
 * wrote no such file. Used under the data directory's lock.
 *
 * @param serverDirectory {@code <data-dir>/server}
 */
public record StorageVersion(Path serverDirectory) {
    private static final int SUPPORTED = 3;
    private static final Pattern LINE = Pattern.compile("(\\d{1,9}) (.*)");

    /** @throws OperatorError if a newer release has changed the format */
    public void rejectNewer() {
        String line = read();
        if (line.isEmpty()) {
            return;
        }
        Matcher found = LINE.matcher(line);
        if (!found.matches()) {
            throw new OperatorError(
                    "%s is corrupt; delete it if no newer release has run on this host".formatted(file()));
        }
        if (Integer.parseInt(found.group(1)) > SUPPORTED) {
            throw new OperatorError(
                    ("%s wrote the data in %s with storage version %s, and this release supports up to %d."
                                    + " Install that release again, or roll back with --cluster-reset --cluster-reset-restore-path")
                            .formatted(found.group(2), serverDirectory, found.group(1), SUPPORTED));
        }
    }

    public boolean isOfThisRelease() {
        return read().equals(ownLine());
    }

    public void write() {
        if (!isOfThisRelease()) {
            NodeRecord.inServer(serverDirectory, NodeFile.STORAGE_VERSION).write(ownLine() + "\n");
        }
    }

    private static String ownLine() {
        return SUPPORTED + " " + Version.CURRENT.kubernetes();
    }

    /** Reads the version file, to which later formats may add lines. */
    private String read() {
        try {
            return Files.readString(file(), StandardCharsets.ISO_8859_1)
                    .lines()
                    .findFirst()
                    .orElse("");
        } catch (NoSuchFileException _) {
            return "";
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file(), e);
        }
    }

    private Path file() {
        return NodeFile.STORAGE_VERSION.inServer(serverDirectory);
    }
}
