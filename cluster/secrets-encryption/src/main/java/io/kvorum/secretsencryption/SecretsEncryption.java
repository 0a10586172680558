package io.kvorum.secretsencryption;

import io.kvorum.engine.ClusterMember;
import io.kvorum.model.OperatorError;
import io.kvorum.registry.ValueSeal;
import io.kvorum.store.Store;
import io.kvorum.supervisor.Route;
import io.kvorum.supervisor.ServerPart;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** The encryption of Secrets on one server: the seal for what it writes, and the routes to see and change the keys. */
public final class SecretsEncryption implements ServerPart {
    /** Where servers tell how Secrets stand. */
    static final String STATUS = "/v1-k3s/encrypt/status";
    /** Where keys are changed. */
    static final String CONFIG = "/v1-k3s/encrypt/config";

    /** For a server to take over other keys, which takes it half a second when it runs. */
    private static final Duration PATIENCE = Duration.ofSeconds(15);

    private final SecretsAtRest secrets;
    private final ServerReports servers;
    private final KeyRotation changes;
    private final EncryptionEndpoint endpoint;

    private SecretsEncryption(SecretsAtRest secrets, ServerReports servers, KeyRotation changes) {
        this.secrets = secrets;
        this.servers = servers;
        this.changes = changes;
        this.endpoint = new EncryptionEndpoint(secrets, servers, changes);
    }

    /** What this server's disk has of keys, before its store is open. */
    public static final class OnDisk {
        private final EncryptionFiles files;
        private final EncryptionState state;
        private final Optional<String> wanted;

        private OnDisk(EncryptionFiles files, EncryptionState state, Optional<String> wanted) {
            this.files = files;
            this.state = state;
            this.wanted = wanted;
        }
    }

    /**
     * Reads the keys on this server's disk; a new cluster makes its own when it is to encrypt.
     *
     * @param wanted aescbc or secretbox; empty for none
     * @param isNewCluster whether nothing was ever written
     * @throws OperatorError when Secrets are to be encrypted and cannot be
     */
    public static OnDisk read(Path serverFolder, Optional<String> wanted, boolean isNewCluster) {
        var files = new EncryptionFiles(serverFolder);
        return new OnDisk(files, files.open(wanted.orElse(null), isNewCluster, new SecureRandom()), wanted);
    }

    /**
     * Takes over what the cluster agreed on while this server was off, and follows it from now on.
     *
     * @param password of the server token
     * @param members all servers, which must agree on the keys
     * @param self this server's id among them
     * @throws OperatorError when the cluster has keys that this server cannot open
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
        var secrets = new SecretsAtRest(store, disk.files, disk.state, password, clock, random);
        secrets.catchUp();
        var servers = new ServerReports(store, secrets, new ServerReports.Self(self, node), members);
        var changes = new KeyRotation(
                store, secrets, servers, disk.wanted.map(EncryptionFiles::provider), PATIENCE, clock, random);
        servers.start();
        return new SecretsEncryption(secrets, servers, changes);
    }

    /** Of what this server writes. */
    public ValueSeal seal() {
        return secrets;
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
        changes.close();
        servers.close();
    }
}
