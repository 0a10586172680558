package io.kvorum.server;

import io.kvorum.certificates.TokenFiles;
import io.kvorum.membership.MemberIdentity;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.pki.ServerToken;
import io.kvorum.secretsencryption.SecretsEncryption;
import io.kvorum.server.config.ServerConfig;
import java.nio.file.Files;
import java.time.Duration;
import java.time.InstantSource;

/**
 * What a server has on its disk before its store is open: keys, certificates and tokens, and which member of the store it is.
 *
 * @param names that its certificates speak for
 */
record ServerFiles(
        ServerCertificates certificates,
        ServerToken token,
        SecretsEncryption.OnDisk secretsKeys,
        MemberIdentity member,
        ServerCertificates.Names names) {
    private static final Duration CLOCK_TIMEOUT = Duration.ofMinutes(5);
    /**
     * Reads what is there, and makes what is missing; the key of service accounts may be in the making still.
     *
     * @param isNewCluster whether nothing was ever written
     */
    static ServerFiles ensure(ServerConfig config, MemberIdentity member, boolean isNewCluster, InstantSource clock) {
        if (!Files.exists(config.serverFolder().resolve("tls/server-ca.crt"))) {
            PlausibleClock.await(clock, CLOCK_TIMEOUT);
        }
        var certificates = ServerCertificates.begin(config.serverFolder().resolve("tls"), clock);
        ServerToken token =
                TokenFiles.ensure(config.serverFolder(), config.admission().token(), certificates.serverCaPem());
        TokenFiles.showForAgents(config.serverFolder(), config.admission().agentToken(), token);
        SecretsEncryption.OnDisk secretsKeys =
                SecretsEncryption.read(config.serverFolder(), config.cluster().secretsEncryption(), isNewCluster);
        return new ServerFiles(certificates, token, secretsKeys, member, ServingNames.of(config, member));
    }
}
