package io.kvorum.engine.state;

import io.kvorum.files.ChecksummedFile;
import io.kvorum.raft.MemberDamaged;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The first damage that a running member found. It is also stored in a file, which prevents the next start. Thread-safe. */
public final class DamageRecord {
    private static final Logger log = LoggerFactory.getLogger(DamageRecord.class);

    private final Path file;
    private final AtomicReference<MemberDamaged> first = new AtomicReference<>();
    private boolean isSaveAttempted;

    private DamageRecord(Path file) {
        this.file = file;
    }

    /** @throws MemberDamaged if an earlier process recorded damage */
    public static DamageRecord open(Path dataDirectory) {
        Path file = dataDirectory.toAbsolutePath().resolve("damaged");
        if (!Files.exists(file)) {
            return new DamageRecord(file);
        }
        throw ChecksummedFile.read(file)
                .map(text -> text.split("\n", 2))
                .map(lines ->
                        new MemberDamaged(Path.of(lines[0]), "%s (recorded in %s)".formatted(lines[1].strip(), file)))
                .orElseGet(() -> new MemberDamaged(dataDirectory, "damage was recorded in " + file));
    }

    /** Returns true if this is the first damage. Does not block. */
    public boolean report(MemberDamaged damage) {
        return first.compareAndSet(null, damage);
    }

    public Optional<MemberDamaged> damage() {
        return Optional.ofNullable(first.get());
    }

    /** Stores the reported damage, if any, once. */
    public synchronized void save() {
        MemberDamaged damage = first.get();
        if (damage == null || isSaveAttempted) {
            return;
        }
        isSaveAttempted = true;
        try {
            ChecksummedFile.write(file, damage.file() + "\n" + damage.reason() + "\n");
        } catch (UncheckedIOException e) {
            log.atWarn().setCause(e).log("failed to record the damage; the next start verifies all files again");
        }
    }
}
