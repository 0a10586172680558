package io.kvorum.snapshots;

import io.kvorum.engine.state.RestoredKeys;
import io.kvorum.files.FileDamage;
import io.kvorum.model.Bytes;
import io.kvorum.model.Revision;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.pki.BootstrapCipher;
import io.kvorum.pki.ServerToken;
import io.kvorum.pki.ServerTokenFile;
import io.kvorum.secretsencryption.SnapshotSecrets;
import io.kvorum.snapshot.catalogue.Inspection;
import io.kvorum.snapshot.catalogue.PlainSnapshot;
import io.kvorum.snapshot.restore.SnapshotRestore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Runs the steps of a real restore in a scratch directory, and reads the result. Never modifies the server's own files. Stateless. */
final class TrialRestore {
    private TrialRestore() {}

    /**
     * @param scratch an empty directory, which the caller must delete
     * @return a summary of the restored data
     * @throws RuntimeException if a restore of this snapshot with the server's token would fail or lose data
     */
    static String run(Path snapshot, Path scratch, Path serverDirectory) {
        Path state = scratch.resolve("state");
        Inspection seen;
        String password;
        try (PlainSnapshot plain = PlainSnapshot.of(snapshot, scratch)) {
            seen = Inspection.of(plain.file());
            password = matchingPassword(seen, serverDirectory);
            SnapshotRestore.into(state, plain.file(), Revision.RESTORE_JUMP);
        }
        SnapshotSecrets secrets = SnapshotSecrets.of(seen.bootstrap().values(), password, serverDirectory);
        long keys = RestoredKeys.read(state, item -> {
            if (secrets.open(item.key(), item.value()).isEmpty()) {
                throw new SnapshotOperationFailed("the encryption keys in the snapshot do not decrypt %s"
                        .formatted(item.key().bytes().utf8()));
            }
        });
        long expected = seen.objectCount() + seen.otherKeys();
        if (seen.isComplete() && keys != expected) {
            throw new SnapshotOperationFailed(
                    "the restored datastore has %d keys, but the snapshot has %d".formatted(keys, expected));
        }
        return "restored and read %d keys at revision %d"
                .formatted(keys, seen.status().revision().value());
    }

    /** Reads the token from its file, because that is the file that operators keep for a restore. */
    private static String matchingPassword(Inspection seen, Path serverDirectory) {
        if (seen.bootstrap().isEmpty()) {
            throw new SnapshotOperationFailed("the snapshot does not contain the cluster's CAs and keys");
        }
        Path file = NodeFile.TOKEN.inServer(serverDirectory);
        if (!ServerTokenFile.in(serverDirectory).read().equals(FileDamage.text(file))) {
            throw new SnapshotOperationFailed(
                    "%s is missing or damaged; restart the server to restore it from token.backup, then check your copies of it"
                            .formatted(file));
        }
        String password = passwordIn(file);
        String key = BootstrapCipher.storageKey(password);
        Bytes encrypted = seen.bootstrap().get(key.substring(key.lastIndexOf('/') + 1));
        if (encrypted == null
                || BootstrapCipher.decrypt(password, encrypted.utf8()).isEmpty()) {
            throw new SnapshotOperationFailed(
                    "the token in %s does not decrypt the snapshot's CAs and keys; if the token was rotated, save a new snapshot"
                            .formatted(file));
        }
        return password;
    }

    private static String passwordIn(Path file) {
        try {
            return ServerToken.parse(Files.readString(file)).password();
        } catch (IOException e) {
            throw new SnapshotOperationFailed("cannot read the server token: " + e, e);
        }
    }
}
