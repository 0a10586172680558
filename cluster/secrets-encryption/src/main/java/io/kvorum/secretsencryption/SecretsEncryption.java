package io.kvorum.secretsencryption;

import io.kvorum.engine.member.ClusterMember;
import io.kvorum.model.OperatorError;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.registry.request.ValueEncryption;
import io.kvorum.store.Consistency;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import io.kvorum.supervisor.Route;
import io.kvorum.supervisor.ServerComponent;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Secrets encryption on one server: the transformer for stored values, and the routes that show and change the keys. */
public final class SecretsEncryption implements ServerComponent {
    /** The path of the encryption status. */
    static final String STATUS = "/v1-k3s/encrypt/status";
    /** The path for changing the keys. */
    static final String CONFIG = "/v1-k3s/encrypt/config";

    /** The timeout for a server to adopt new keys. A running server needs half a second. */
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private static final Duration PROVIDER_INTERVAL = Duration.ofSeconds(5);

    private final ProviderEncryption providers;
    private final List<BackgroundTask> tasks = new ArrayList<>();
    private final ServerKeyReports servers;
    private final KeyRotation changes;
    private final EncryptionEndpoint endpoint;

    private SecretsEncryption(
            SecretsAtRest secrets, ServerKeyReports servers, KeyRotation changes, ProviderEncryption providers) {
        this.providers = providers;
        this.servers = servers;
        this.changes = changes;
        this.endpoint = new EncryptionEndpoint(secrets, servers, changes, providers);
    }

    /** The keys on this server's disk. */
    public static final class OnDisk {
        private final EncryptionFiles files;
        private final Supplier<EncryptionState> state;
        private final Optional<String> wanted;
        private final ProviderArguments arguments;

        private OnDisk(
                EncryptionFiles files,
                Supplier<EncryptionState> state,
                Optional<String> wanted,
                ProviderArguments arguments) {
            this.arguments = arguments;
            this.files = files;
            this.state = state;
            this.wanted = wanted;
        }
    }

    /**
     * Generates the keys of a new cluster with encryption enabled. Existing keys are read by {@link #start}, which can repair them.
     *
     * @param wanted aescbc or secretbox; empty for none
     * @param isNewCluster true if nothing was ever stored
     * @throws OperatorError if encryption is requested but cannot be enabled
     */
    public static OnDisk read(
            Path serverDirectory, Optional<String> wanted, ProviderArguments arguments, boolean isNewCluster) {
        var files = new EncryptionFiles(serverDirectory);
        if (!isNewCluster) {
            return new OnDisk(
                    files, () -> files.open(wanted.orElse(null), false, new SecureRandom()), wanted, arguments);
        }
        EncryptionState first = files.open(wanted.orElse(null), true, new SecureRandom());
        if (arguments.namesGeneratedFile() && first.text().isEmpty()) {
            throw new OperatorError(
                    "--kube-apiserver-arg encryption-provider-config names the file that --secrets-encryption generates; set that flag too");
        }
        return new OnDisk(files, () -> first, wanted, arguments);
    }

    /**
     * Adopts the changes made while this server was down, and follows the cluster's state from now on.
     *
     * @param password the server token's password
     * @param members all servers, which must agree on the keys
     * @param self this server's ID among them
     * @throws OperatorError if this server cannot decrypt the cluster's keys
     */
    public static SecretsEncryption start(
            OnDisk disk,
            Store store,
            Supplier<String> password,
            Supplier<List<ClusterMember>> members,
            String self,
            String node,
            InstantSource clock) {
        var random = new SecureRandom();
        BootstrapData.read(store, password.get(), Consistency.SERIALIZABLE).ifPresent(disk.files::repair);
        var secrets = new SecretsAtRest(store, disk.files, disk.state.get(), password, clock, random);
        secrets.catchUp();
        var servers = new ServerKeyReports(store, secrets, new ServerKeyReports.Self(self, node), members);
        var changes = new KeyRotation(
                store, secrets, servers, disk.wanted.map(EncryptionFiles::provider), TIMEOUT, clock, random);
        var providers = new ProviderEncryption(store, secrets, servers, disk.arguments.ownFile());
        providers.verify(disk.files.areProviderKeysLost());
        servers.start();
        var encryption = new SecretsEncryption(secrets, servers, changes, providers);
        encryption.startProviderTasks(disk, secrets);
        return encryption;
    }

    private void startProviderTasks(OnDisk disk, SecretsAtRest secrets) {
        Optional<Path> file = disk.arguments.ownFile();
        if (providers.isUsed()
                || disk.arguments.namesGeneratedFile()
                || disk.files.providerFile().isPresent()) {
            startTask("encryption-provider-config", () -> {
                disk.files.recordProviderFile(file);
                providers.reconcile();
                disk.files.clearProviderKeysLost();
                if (disk.arguments.namesGeneratedFile()
                        && secrets.state().text().isEmpty()) {
                    throw new OperatorError(
                            "the file of encryption-provider-config has no keys; run k3s secrets-encrypt enable");
                }
            });
        }
        if (file.isPresent() && disk.arguments.reloads()) {
            startTask("encryption-provider-config-reload", providers::reload);
        }
    }

    private void startTask(String name, BackgroundTask.Step step) {
        tasks.add(BackgroundTask.named(name)
                .every(PROVIDER_INTERVAL)
                .backoff(PROVIDER_INTERVAL, Duration.ofSeconds(30))
                .expecting(StoreException.class, OperatorError.class, UncheckedIOException.class)
                .uninterruptible()
                .start(step));
    }

    /** The transformer for the values that this server stores. */
    public ValueEncryption seal() {
        return providers;
    }

    @Override
    public String name() {
        return "secrets encryption";
    }

    @Override
    public List<Route> routes() {
        return endpoint.routes();
    }

    @Override
    public void close() {
        tasks.forEach(BackgroundTask::cancel);
        changes.close();
        servers.close();
    }
}
