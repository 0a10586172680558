package io.kvorum.server.store;

import io.kvorum.certificates.ServerCaStore;
import io.kvorum.certificates.TokenFiles;
import io.kvorum.membership.MemberIdentity;
import io.kvorum.model.argument.ArgumentValues;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.pki.ServerToken;
import io.kvorum.pki.ServerTokenFile;
import io.kvorum.secretsencryption.ProviderArguments;
import io.kvorum.secretsencryption.SecretsEncryption;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.server.host.ClockCheck;
import io.kvorum.supervisor.BootstrapFiles;
import java.nio.file.Files;
import java.time.Duration;
import java.time.InstantSource;

/**
 * The files that a server needs before it opens its datastore: keys, certificates, tokens and its member identity.
 *
 * @param names the subject alternative names of its certificates
 */
public record ServerFiles(
        ServerCertificates certificates,
        ServerToken token,
        SecretsEncryption.OnDisk secretsKeys,
        MemberIdentity member,
        ServerCertificates.Names names) {
    private static final Duration CLOCK_TIMEOUT = Duration.ofMinutes(5);
    /**
     * Reads the existing files, repairs the damaged ones and creates the missing ones. The service account key may still be generated in
     * the background.
     *
     * @param isNewCluster true if the datastore has never been written to
     */
    static ServerFiles ensure(ServerConfig config, MemberIdentity member, boolean isNewCluster, InstantSource clock) {
        if (isNewCluster) { // credentials that were deleted with the previous cluster must not return
            new BootstrapFiles(config.serverDirectory()).discardBackup();
            ServerTokenFile.in(config.serverDirectory()).acceptDeletion();
        } else {
            if (config.tokens().token() == null) {
                TokenFiles.require(config.serverDirectory());
            }
            ServerCaStore.repair(config.serverDirectory());
        }
        if (!Files.exists(NodeFile.SERVER_CA.inServer(config.serverDirectory()))) {
            ClockCheck.await(clock, CLOCK_TIMEOUT);
        }
        var certificates = ServerCertificates.begin(NodeFile.TLS.inServer(config.serverDirectory()), clock);
        ServerToken token =
                TokenFiles.ensure(config.serverDirectory(), config.tokens().token(), certificates.serverCaPem());
        TokenFiles.showForAgents(config.serverDirectory(), config.tokens().agentToken(), token);
        SecretsEncryption.OnDisk secretsKeys = SecretsEncryption.read(
                config.serverDirectory(),
                config.cluster().secretsEncryption(),
                providerArguments(config),
                isNewCluster);
        return new ServerFiles(certificates, token, secretsKeys, member, SubjectAltNames.of(config, member));
    }

    static ProviderArguments providerArguments(ServerConfig config) {
        return ProviderArguments.of(
                ArgumentValues.ofApiServer(config.controlPlane().arguments().apiServer()));
    }
}
