package io.kvorum.pki;

import io.kvorum.files.AtomicFile;
import io.kvorum.files.ChecksummedFile;
import io.kvorum.files.FileDamage;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A credential file that cannot be generated again, with a checksummed copy in {@code <name>.backup}. The copy replaces a file that is
 * missing or {@linkplain FileDamage damaged}; any other change is an edit and replaces the copy. Written by one thread at a time.
 */
public final class BackedUpFile {
    private static final Logger LOG = LoggerFactory.getLogger(BackedUpFile.class);

    private final Path file;
    private final Path backup;
    private final String mode;

    /** @param mode the file's permissions, such as {@code rw-------} */
    public BackedUpFile(Path file, String mode) {
        this.file = file;
        this.backup = file.resolveSibling(file.getFileName() + ".backup");
        this.mode = mode;
    }

    /** Returns the text without changing any file; empty if neither the file nor its copy has any. */
    public Optional<String> read() {
        byte[] content = FileDamage.read(file);
        return replacementFor(content).or(() -> FileDamage.text(content));
    }

    private Optional<String> replacementFor(byte[] content) {
        return ChecksummedFile.read(backup).filter(original -> FileDamage.isDamagedCopy(content, original));
    }

    /** Like {@link #read}, but also repairs the file or its copy. */
    public Optional<String> repair() {
        byte[] content = FileDamage.read(file);
        Optional<String> replacement = replacementFor(content);
        if (replacement.isPresent()) {
            AtomicFile.write(file, replacement.get(), mode);
            LOG.atWarn()
                    .addKeyValue("file", file)
                    .addKeyValue("remedy", "if the change was deliberate, delete %s and repeat it".formatted(backup))
                    .log("restored a missing or damaged file from its backup");
            return replacement;
        }
        Optional<String> text = FileDamage.text(content);
        text.ifPresent(this::backUp);
        return text;
    }

    /** Deletes the copy if the file is missing, for files that administrators delete to get a new one. */
    public BackedUpFile acceptDeletion() {
        if (Files.notExists(file)) {
            AtomicFile.delete(backup);
        }
        return this;
    }

    public void write(String text) {
        if (replacementFor(text.getBytes(StandardCharsets.UTF_8)).isPresent()) {
            AtomicFile.delete(backup); // after a crash, it would undo this write
        }
        AtomicFile.write(file, text, mode);
        backUp(text);
    }

    /** A full disk must not prevent a start. The next start writes the copy. */
    private void backUp(String text) {
        try {
            ChecksummedFile.write(backup, text);
        } catch (UncheckedIOException e) {
            LOG.atWarn()
                    .addKeyValue("file", backup)
                    .addKeyValue("reason", String.valueOf(e.getCause()))
                    .log("failed to write a backup file");
        }
    }

    public void delete() {
        AtomicFile.delete(file);
        AtomicFile.delete(backup);
    }
}
