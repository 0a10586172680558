package io.kvorum.certificates;

import io.kvorum.http.client.ServerRequest;
import io.kvorum.http.client.ServerRequestFailed;
import io.kvorum.membership.TrustedCluster;
import io.kvorum.model.OperatorError;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.pki.CertificateAuthority;
import io.kvorum.pki.Pem;
import io.kvorum.pki.PkiException;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.security.NoSuchAlgorithmException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Asks the local server to rotate the cluster's CAs, to those in a directory or to generated ones. Not thread-safe. */
public final class CaRotationClient {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final Path serverDirectory;
    private final URI server;
    private final InstantSource clock;

    /** @param serverDirectory {@code <data-dir>/server} of a local server */
    public CaRotationClient(Path serverDirectory, URI server, InstantSource clock) {
        this.serverDirectory = serverDirectory;
        this.server = server;
        this.clock = clock;
    }

    /**
     * Rotates to the files in {@code <directory>/tls}, named as in a server's directory. CAs without a file are unchanged.
     *
     * @param isForced true to accept CAs that no current CA has signed
     * @throws OperatorError if there are no files, or the server rejects them
     */
    public void rotate(Path directory, boolean isForced) {
        ObjectNode document = JsonMapper.shared().createObjectNode();
        try {
            for (CaFiles files : CaFiles.ALL) {
                put(document, files.name(), directory.resolve("tls/" + files.file() + ".crt"));
                put(document, files.keyName(), directory.resolve("tls/" + files.file() + ".key"));
            }
            put(document, CaFiles.SERVICE_KEY, directory.resolve("tls/" + CaFiles.SERVICE_KEY_FILE));
        } catch (IOException e) {
            throw new OperatorError("cannot read the CA files in " + directory, e);
        }
        if (document.isEmpty()) {
            throw new OperatorError(
                    "no CA files found in %s; expected files such as server-ca.crt and server-ca.key, or service.key"
                            .formatted(directory.resolve("tls")));
        }
        send(document, isForced);
    }

    private static void put(ObjectNode document, String name, Path file) throws IOException {
        if (Files.exists(file)) {
            put(document, name, Files.readString(file));
        }
    }

    private static void put(ObjectNode document, String name, String text) {
        document.putObject(name)
                .put("Content", Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8)));
    }

    /** Generates new CAs, each cross-signed by the current one. */
    public void rotate() {
        send(generate(true), false);
    }

    /** Generates new CAs and a new service account key. Nothing that the current ones have signed stays valid. */
    public void replaceAll() {
        ObjectNode document = generate(false);
        try {
            var generator = KeyPairGenerator.getInstance("RSA");
            generator.initialize(2048);
            put(
                    document,
                    CaFiles.SERVICE_KEY,
                    Pem.encode(generator.generateKeyPair().getPrivate()));
        } catch (NoSuchAlgorithmException e) {
            throw new PkiException("this JVM does not support RSA", e);
        }
        send(document, true);
    }

    private ObjectNode generate(boolean isCrossSigned) {
        ObjectNode document = JsonMapper.shared().createObjectNode();
        for (CaFiles files : CaFiles.ALL) {
            Path certificates = serverDirectory.resolve("tls/" + files.file() + ".crt");
            if (!Files.isReadable(certificates)) {
                throw new OperatorError(
                        ("cannot read %s: run this command as root on a server, with --data-dir if the data directory is "
                                        + "not the default")
                                .formatted(certificates));
            }
            CertificateAuthority.Successor successor = CertificateAuthority.openOrCreate(
                            NodeFile.TLS.inServer(serverDirectory), files.file(), files.label(), clock)
                    .successor(files.label());
            List<X509Certificate> bundle = Pem.certificatesIn(successor.certificatesPem());
            put(document, files.name(), Pem.encode(isCrossSigned ? bundle : List.of(bundle.getLast())));
            put(document, files.keyName(), successor.keyPem());
        }
        return document;
    }

    private void send(ObjectNode document, boolean isForced) {
        try {
            TrustedCluster.find(server, TokenFiles.require(serverDirectory))
                    .client()
                    .send(ServerRequest.put(CaRotation.PATH + (isForced ? "?force=true" : ""), document)
                            .within(LIMIT));
        } catch (ServerRequestFailed e) {
            throw new OperatorError("failed to rotate the CA certificates: " + e.getMessage(), e);
        }
    }
}
