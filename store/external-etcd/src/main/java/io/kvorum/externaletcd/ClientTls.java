package io.kvorum.externaletcd;

import io.grpc.ChannelCredentials;
import io.grpc.TlsChannelCredentials;
import io.kvorum.model.OperatorError;
import io.kvorum.pki.Identity;
import io.kvorum.pki.Pem;
import io.kvorum.pki.PkiException;
import io.kvorum.pki.ReloadableKeyManager;
import io.kvorum.pki.Trust;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Builds the client TLS configuration from the operator's files. Stateless. */
final class ClientTls {
    private ClientTls() {}

    /** @throws OperatorError if a file is missing or has invalid content */
    static ChannelCredentials credentials(ExternalEtcdConfig.TlsFiles files) {
        TlsChannelCredentials.Builder built = TlsChannelCredentials.newBuilder();
        try {
            Path authority = files.authority();
            if (authority != null) {
                built.trustManager(Trust.in(Pem.certificates(authority)));
            }
            Path certificate = files.certificate();
            Path key = files.key();
            if (certificate != null && key != null) {
                // the key's permissions are not checked: other programs may use it too
                Identity identity =
                        new Identity(Pem.keyPairIn(Files.readString(key)).getPrivate(), Pem.certificates(certificate));
                built.keyManager(new ReloadableKeyManager(identity));
            }
        } catch (PkiException | IOException e) {
            throw new OperatorError("failed to load the TLS files for the external etcd: " + e.getMessage(), e);
        }
        return built.build();
    }
}
