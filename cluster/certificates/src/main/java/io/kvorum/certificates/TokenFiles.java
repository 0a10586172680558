package io.kvorum.certificates;

import io.kvorum.files.AtomicFile;
import io.kvorum.files.FileDamage;
import io.kvorum.model.OperatorError;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.pki.Pem;
import io.kvorum.pki.PkiException;
import io.kvorum.pki.SecretFile;
import io.kvorum.pki.ServerToken;
import io.kvorum.pki.ServerTokenFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A server's token file, and the links that K3s creates next to it. */
public final class TokenFiles {
    private static final Logger LOG = LoggerFactory.getLogger(TokenFiles.class);

    private static final String OTHER_CLUSTER =
            ". To join another cluster, first run k3s-uninstall.sh, which deletes this host's cluster and sets its volumes aside";

    private TokenFiles() {}

    /**
     * Reads the token, or creates it from the given value or at random.
     *
     * @param given a password or a full token; null for none
     * @throws OperatorError if the cluster has a different token and never had this one
     */
    public static ServerToken ensure(Path serverDirectory, @Nullable String given, String serverCaPem) {
        Path file = NodeFile.TOKEN.inServer(serverDirectory);
        ServerToken wanted = given == null ? null : ServerToken.parse(given);
        String hash = ServerToken.hash(serverCaPem);
        if (wanted != null && wanted.caHash() != null && !isPinned(wanted.caHash(), serverCaPem)) {
            throw new OperatorError(
                    "the token's CA hash belongs to another cluster; this server's CA hash is " + hash + OTHER_CLUSTER);
        }
        ServerToken present = present(serverDirectory, wanted);
        if (present != null && wanted != null && !present.hasPassword(wanted.password())) {
            if (!new FormerTokens(serverDirectory).contains(wanted.password())) {
                throw new OperatorError("this cluster was created with a different token; start with the token in "
                        + file + OTHER_CLUSTER);
            }
            LOG.atWarn()
                    .addKeyValue("remedy", "replace it with the token in %s".formatted(file))
                    .log("ignoring an outdated server token in the flags, the environment or the configuration file; "
                            + "using the rotated token");
        }
        String password =
                present != null ? present.password() : wanted != null ? wanted.password() : ServerToken.newPassword();
        var token = new ServerToken(hash, "server", password);
        if (token.equals(present)) {
            ServerTokenFile.in(serverDirectory).repair();
        } else {
            ServerTokenFile.write(serverDirectory, token);
        }
        linkToToken(NodeFile.NODE_TOKEN.inServer(serverDirectory));
        return token;
    }

    /** Returns true if this server has had the token before a rotation. An invalid token is not outdated. */
    public static boolean isOutdated(Path serverDirectory, String token) {
        try {
            return new FormerTokens(serverDirectory)
                            .contains(ServerToken.parse(token).password())
                    && ServerTokenFile.read(serverDirectory).isPresent();
        } catch (PkiException _) {
            return false;
        }
    }

    /**
     * Provides the token file for agents: a separate agent token, or else the server token.
     *
     * @param given a password or a full token; null for none
     */
    public static void showForAgents(Path serverDirectory, @Nullable String given, ServerToken token) {
        Path file = NodeFile.AGENT_TOKEN.inServer(serverDirectory);
        if (given == null) {
            linkToToken(file);
        } else {
            var own = new ServerToken(
                    token.caHash(), "node", ServerToken.parse(given).password());
            AtomicFile.write(file, own.secureForm() + "\n", "rw-------");
        }
    }

    /** Returns true if the hash is that of the current server CA, or of a previous CA that cross-signed the current one. */
    private static boolean isPinned(String hash, String serverCaPem) {
        return hash.equalsIgnoreCase(ServerToken.hash(serverCaPem))
                || Pem.certificatesIn(serverCaPem).stream()
                        .anyMatch(one -> hash.equalsIgnoreCase(ServerToken.hash(Pem.encode(List.of(one)))));
    }

    /** Returns the stored token; null if there is none, or if the file was deleted in favour of a newly configured token. */
    private static @Nullable ServerToken present(Path serverDirectory, @Nullable ServerToken wanted) {
        Path file = NodeFile.TOKEN.inServer(serverDirectory);
        if (!Files.exists(file)) {
            return ServerTokenFile.read(serverDirectory)
                    .filter(backup -> wanted == null
                            || backup.hasPassword(wanted.password())
                            || new FormerTokens(serverDirectory).contains(wanted.password()))
                    .orElse(null);
        }
        SecretFile.rejectIfReadableByOthers(file);
        if (wanted == null) {
            return require(serverDirectory);
        }
        // The configuration confirms an edit that resembles damage.
        boolean isConfirmed = FileDamage.text(file)
                .filter(text -> text.strip().endsWith("::server:" + wanted.password()))
                .isPresent();
        return ServerTokenFile.read(serverDirectory)
                .filter(stored -> !isConfirmed || stored.hasPassword(wanted.password()))
                .orElse(null);
    }

    /** @throws OperatorError if neither the token file nor its backup has a token */
    public static ServerToken require(Path serverDirectory) {
        return ServerTokenFile.read(serverDirectory)
                .orElseThrow(() -> new OperatorError(
                        "%s is missing or damaged; write the cluster's token into it, or start with --token"
                                .formatted(NodeFile.TOKEN.inServer(serverDirectory))));
    }

    /** The link is relative, so that the data directory can be moved. The server itself does not read it. */
    private static void linkToToken(Path link) {
        try {
            AtomicFile.link(link, Path.of("token"));
        } catch (IOException e) {
            LOG.atWarn().addKeyValue("file", link).setCause(e).log("failed to link the server token");
        }
    }
}
