package io.kvorum.secretsencryption;

import io.kvorum.model.task.Threads;
import io.kvorum.secretsencryption.EncryptionConfiguration.NamedKey;
import io.kvorum.store.Consistency;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rotates the secrets encryption keys, in an order that keeps every Secret readable after a crash at any point:
 *
 * <pre>
 *  start
 *  prepare             the new key decrypts; waits until all servers have it
 *  rotate              the new key encrypts; waits until all servers use it
 *  reencrypt_active    every Secret is re-encrypted
 *  reencrypt_finished  the old key is removed
 * </pre>
 *
 * Each step is one transaction, so a command can resume an interrupted rotation. Thread-safe. Runs one change at a time
 * on this server, and detects concurrent changes on others.
 */
final class KeyRotation implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(KeyRotation.class);
    private static final Set<RotationStage> MAY_REENCRYPT =
            EnumSet.of(RotationStage.ROTATE, RotationStage.REENCRYPT_REQUEST, RotationStage.REENCRYPT_ACTIVE);

    private final Store store;
    private final SecretsAtRest secrets;
    private final ServerKeyReports servers;
    private final Optional<EncryptionConfiguration.Provider> wanted;
    private final Duration timeout;
    private final InstantSource clock;
    private final RandomGenerator random;
    private final Semaphore turn = new Semaphore(1);
    private volatile boolean isClosed;

    /**
     * @param wanted the provider for new keys; empty for that of the current key
     * @param timeout the time to wait for all servers to receive a change
     */
    KeyRotation(
            Store store,
            SecretsAtRest secrets,
            ServerKeyReports servers,
            Optional<EncryptionConfiguration.Provider> wanted,
            Duration timeout,
            InstantSource clock,
            RandomGenerator random) {
        this.store = store;
        this.secrets = secrets;
        this.servers = servers;
        this.wanted = wanted;
        this.timeout = timeout;
        this.clock = clock;
        this.random = random;
    }

    /** Adds a key that only decrypts. */
    void prepare(boolean isForced) {
        inTurn(() -> {
            EncryptionState now = encrypting();
            if (!isForced && !now.stage().isAtRest()) {
                throw wrongStage(now);
            }
            addKey(now, isForced);
        });
    }

    /** Makes the newest key the active one. */
    void rotate(boolean isForced) {
        inTurn(() -> {
            EncryptionState now = encrypting();
            if (!isForced && now.stage() != RotationStage.PREPARE) {
                throw wrongStage(now);
            }
            turnKeys(now, isForced);
        });
    }

    /**
     * Starts re-encrypting every Secret in the background.
     *
     * @param keepsKeys true to keep the other keys and the stage
     */
    void reencrypt(boolean isForced, boolean keepsKeys) {
        takeTurn();
        boolean isBegun = false;
        try {
            EncryptionState now = current();
            requireKeys(now);
            if (!isForced && !MAY_REENCRYPT.contains(now.stage())) {
                throw wrongStage(now);
            }
            EncryptionState active = beginRewriting(now, isForced);
            Threads.start("secrets-reencryption", () -> finishInBackground(active, keepsKeys));
            isBegun = true;
        } finally {
            if (!isBegun) {
                turn.release();
            }
        }
    }

    private void finishInBackground(EncryptionState active, boolean keepsKeys) {
        try {
            finish(active, keepsKeys || !active.configuration().isOn());
            servers.settle(secrets.state(), timeout);
        } catch (KeyChangeRejected | StoreException e) {
            LOG.atError()
                    .addKeyValue("reason", e.getMessage())
                    .log("not all Secrets were re-encrypted; run secrets-encrypt reencrypt again");
        } finally {
            turn.release();
        }
    }

    /** Runs all remaining stages of a rotation. */
    void rotateKeys() {
        inTurn(() -> {
            EncryptionState now = encrypting();
            if (now.stage() == RotationStage.REENCRYPT_ACTIVE && now.before().isAtRest()) {
                now = secrets.change(now, now.configuration(), now.before(), now.before());
            }
            if (now.stage().isAtRest()) {
                now = addKey(now, false);
            }
            if (now.stage() == RotationStage.PREPARE) {
                now = turnKeys(now, false);
            }
            finish(beginRewriting(now, false), false);
        });
    }

    /** Enables encryption and encrypts the existing Secrets. Generates the first key if there is none. */
    void enable() {
        inTurn(() -> {
            EncryptionState now = notRotating();
            if (now.configuration().keys().isEmpty()) {
                EncryptionConfiguration first =
                        EncryptionConfiguration.first(wanted.orElse(EncryptionConfiguration.Provider.AESCBC), random);
                now = secrets.change(now, first.writingPlain(true), now.stage(), now.before());
            }
            switchTo(now, false);
        });
    }

    /** Disables encryption and decrypts the existing Secrets. The keys remain. */
    void disable() {
        inTurn(() -> {
            EncryptionState now = notRotating();
            requireKeys(now);
            switchTo(now, true);
        });
    }

    private void switchTo(EncryptionState now, boolean writesPlain) {
        servers.await(now, timeout);
        EncryptionState active = secrets.change(
                now, now.configuration().writingPlain(writesPlain), RotationStage.REENCRYPT_ACTIVE, now.before());
        finish(active, true);
    }

    private EncryptionState addKey(EncryptionState now, boolean isForced) {
        awaitServers(now, isForced);
        NamedKey present = now.configuration().keys().getFirst();
        EncryptionConfiguration more =
                now.configuration().prepared(wanted.orElse(present.provider()), clock.instant(), random);
        return secrets.change(now, more, RotationStage.PREPARE, RotationStage.PREPARE);
    }

    private EncryptionState turnKeys(EncryptionState now, boolean isForced) {
        awaitServers(now, isForced);
        return secrets.change(now, now.configuration().rotated(), RotationStage.ROTATE, RotationStage.ROTATE);
    }

    private EncryptionState beginRewriting(EncryptionState now, boolean isForced) {
        awaitServers(now, isForced);
        return secrets.change(now, now.configuration(), RotationStage.REENCRYPT_ACTIVE, now.before());
    }

    private void finish(EncryptionState active, boolean keepsKeys) {
        new SecretsReencryption(store, secrets, () -> isClosed).run(active);
        if (keepsKeys) {
            secrets.change(active, active.configuration(), active.before(), active.before());
        } else {
            RotationStage end = RotationStage.REENCRYPT_FINISHED;
            secrets.change(active, active.configuration().withoutOthers(), end, end);
        }
    }

    private void awaitServers(EncryptionState now, boolean isForced) {
        if (!isForced) {
            servers.await(now, timeout);
        }
    }

    private EncryptionState current() {
        if (secrets.look(Consistency.LINEARIZABLE) == SecretsAtRest.Look.SEALED) {
            throw new KeyChangeRejected(
                    "this server's token cannot decrypt the cluster's encryption keys; copy server/token from "
                            + "another server and restart this one");
        }
        return secrets.state();
    }

    private EncryptionState encrypting() {
        EncryptionState now = current();
        requireKeys(now);
        if (!now.configuration().isOn()) {
            throw new KeyChangeRejected("secrets encryption is disabled; run secrets-encrypt enable first");
        }
        return now;
    }

    private EncryptionState notRotating() {
        EncryptionState now = current();
        if (!now.before().isAtRest()) {
            throw new KeyChangeRejected(
                    ("a key rotation is in progress (stage %s); finish it with secrets-encrypt rotate-keys, then run "
                                    + "the command again")
                            .formatted(now.stage().word()));
        }
        return now;
    }

    private static void requireKeys(EncryptionState now) {
        if (now.configuration().keys().isEmpty()) {
            throw new KeyChangeRejected("this cluster has no secrets encryption key; run secrets-encrypt enable first");
        }
    }

    /** Returns the error for a request in the wrong rotation stage, in K3s's wording. */
    private KeyChangeRejected wrongStage(EncryptionState now) {
        return new KeyChangeRejected(
                "incorrect stage: %s found on node %s".formatted(now.stage().word(), servers.node()));
    }

    private void inTurn(Runnable change) {
        takeTurn();
        try {
            change.run();
            servers.settle(secrets.state(), timeout);
        } finally {
            turn.release();
        }
    }

    private void takeTurn() {
        if (isClosed || !turn.tryAcquire()) {
            throw new KeyChangeRejected(
                    "another secrets encryption change is in progress on this server; see secrets-encrypt status");
        }
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
