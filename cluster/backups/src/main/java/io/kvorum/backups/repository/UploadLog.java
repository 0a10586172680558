package io.kvorum.backups.repository;

import io.kvorum.restic.RepositoryFiles;
import io.kvorum.restic.Restic;
import io.kvorum.restic.ResticFailed;
import io.kvorum.restic.Subtree;
import java.io.IOException;
import java.io.InputStream;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Records which backup has added each index file of a volume's repository. Restic reads all of them, so a false one would also damage the
 * earlier backups. Those are therefore restored without the later index files, until a prune has checked them. Thread-safe.
 */
public record UploadLog(RepositoryFiles files) {
    static final String DIRECTORY = "uploads";

    /** An entry's name is the backup's sequence number, followed by the start of the index file's ID. */
    private static final int SEQUENCE_DIGITS = 16;

    private static final int ID_DIGITS = 48;

    /** Returns the files for a node that saves the backup with this number. */
    public RepositoryFiles recording(long sequence) {
        return new Subtree(files, "") {
            @Override
            public void write(String name, long length, InputStream content) throws IOException {
                // An entry for an existing file would hide it from the earlier backups.
                if (name.startsWith("index/") && super.size(name).isEmpty()) {
                    super.write(
                            "%s/%016x%.48s".formatted(DIRECTORY, sequence, name.substring("index/".length())),
                            0,
                            InputStream.nullInputStream());
                }
                super.write(name, length, content);
            }
        };
    }

    /** Returns the files as they were after the backup with this number, with only its snapshot. */
    public RepositoryFiles asOf(long sequence, String snapshot) {
        return new Subtree(files, "") {
            @Override
            public List<RepositoryFiles.Entry> list(String directory) throws IOException {
                List<RepositoryFiles.Entry> all = super.list(directory);
                Predicate<String> isHidden = switch (directory) {
                    case "index" -> addedAfter(sequence);
                    case "snapshots" -> id -> !id.equals(snapshot);
                    default -> _ -> false;
                };
                return all.stream()
                        .filter(entry -> !isHidden.test(entry.name()))
                        .toList();
            }
        };
    }

    /** Deletes the index files of this backup and later ones if restic cannot read them, so that the next backup can succeed. */
    public void discardIfUnreadable(long sequence, Restic restic) throws IOException, InterruptedException {
        Predicate<String> isNew = addedAfter(sequence - 1);
        List<String> added = files.list("index").stream()
                .map(RepositoryFiles.Entry::name)
                .filter(isNew)
                .toList();
        try {
            if (!added.isEmpty()) {
                restic.command("list", "blobs", "--no-lock").run();
            }
        } catch (ResticFailed e) {
            for (String id : e.isAboutRepository() ? added : List.<String>of()) {
                files.delete("index/" + id);
            }
        }
    }

    /**
     * Checks the recorded index files, and then forgets them. A prune keeps one of two entries for the same data without reading either, so
     * such entries need a check of all data.
     *
     * @throws ResticFailed if the repository must not be pruned
     */
    void check(Restic restic) throws IOException, InterruptedException {
        List<RepositoryFiles.Entry> entries = files.list(DIRECTORY);
        if (!entries.isEmpty() && hasDuplicates(restic)) {
            restic.command("check", "--read-data", "--no-lock").run();
        }
        for (RepositoryFiles.Entry entry : entries) {
            files.delete(DIRECTORY + "/" + entry.name());
        }
    }

    private static boolean hasDuplicates(Restic restic) throws IOException, InterruptedException {
        var blobs = new BlobIds();
        restic.command("list", "blobs", "--no-lock").onLine(blobs::add).run();
        return blobs.mayHaveDuplicates();
    }

    private Predicate<String> addedAfter(long sequence) throws IOException {
        Set<String> ids = files.list(DIRECTORY).stream()
                .map(RepositoryFiles.Entry::name)
                .filter(name -> HexFormat.fromHexDigitsToLong(name, 0, SEQUENCE_DIGITS) > sequence)
                .map(name -> name.substring(SEQUENCE_DIGITS))
                .collect(Collectors.toSet());
        return id -> ids.contains(id.substring(0, ID_DIGITS));
    }

    /** The first 64 bits of each ID in the output of {@code restic list blobs}. */
    private static final class BlobIds {
        /** Needs 16 MB, and covers about 2 TB of large files. */
        private static final int MAX_IDS = 2_000_000;

        private static final Pattern LINE = Pattern.compile("(data|tree) (\\p{XDigit}{16})\\p{XDigit}{48}");

        private final LongStream.Builder ids = LongStream.builder();
        private long count;

        synchronized void add(String line) {
            Matcher blob = LINE.matcher(line);
            if (blob.matches() && ++count <= MAX_IDS) {
                ids.add(HexFormat.fromHexDigitsToLong(blob.group(2)));
            }
        }

        synchronized boolean mayHaveDuplicates() {
            long[] sorted = ids.build().sorted().toArray();
            return count > MAX_IDS || IntStream.range(1, sorted.length).anyMatch(i -> sorted[i] == sorted[i - 1]);
        }
    }
}
