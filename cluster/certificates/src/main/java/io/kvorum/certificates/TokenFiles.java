package io.kvorum.certificates;

import io.kvorum.files.AtomicFile;
import io.kvorum.model.OperatorError;
import io.kvorum.pki.Pem;
import io.kvorum.pki.SecretFile;
import io.kvorum.pki.ServerToken;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A server's token file, and the links that K3s creates next to it. */
public final class TokenFiles {
    private static final Logger LOG = LoggerFactory.getLogger(TokenFiles.class);

    private TokenFiles() {}

    /**
     * Reads the token, or creates it from the given value or at random.
     *
     * @param given a password or a full token; null for none
     * @throws OperatorError if the cluster has a different token and never had this one
     */
    public static ServerToken ensure(Path serverDirectory, @Nullable String given, String serverCaPem) {
        Path file = serverDirectory.resolve("token");
        ServerToken wanted = given == null ? null : ServerToken.parse(given);
        String hash = ServerToken.hash(serverCaPem);
        if (wanted != null && wanted.caHash() != null && !isPinned(wanted.caHash(), serverCaPem)) {
            throw new OperatorError("the token's CA hash belongs to another cluster; this server's CA hash is " + hash);
        }
        ServerToken present = present(file, wanted != null);
        if (present != null && wanted != null && !isSame(present, wanted)) {
            if (!new FormerTokens(serverDirectory).contains(wanted.password())) {
                throw new OperatorError(
                        "this cluster was created with a different token; start with the token in %s".formatted(file));
            }
            LOG.atWarn()
                    .addKeyValue("remedy", "replace it with the token in %s".formatted(file))
                    .log("ignoring an outdated server token in the flags, the environment or the configuration file; "
                            + "using the rotated token");
        }
        String password =
                present != null ? present.password() : wanted != null ? wanted.password() : ServerToken.newPassword();
        var token = new ServerToken(hash, "server", password);
        if (present == null || !token.equals(present)) {
            AtomicFile.write(file, token.secureForm() + "\n", "rw-------");
        }
        link(serverDirectory.resolve("node-token"), file);
        return token;
    }

    /**
     * Provides the token file for agents: a separate agent token, or else the server token.
     *
     * @param given a password or a full token; null for none
     */
    public static void showForAgents(Path serverDirectory, @Nullable String given, ServerToken token) {
        Path file = serverDirectory.resolve("agent-token");
        try {
            if (given == null) {
                if (!Files.isSymbolicLink(file)) {
                    Files.deleteIfExists(file);
                }
                link(file, serverDirectory.resolve("token"));
            } else {
                Files.deleteIfExists(file); // remove the link, or the write would overwrite the server token
                var own = new ServerToken(
                        token.caHash(), "node", ServerToken.parse(given).password());
                AtomicFile.write(file, own.secureForm() + "\n", "rw-------");
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file, e);
        }
    }

    /**
     * Returns true if the tokens have the same password, or if the present password is the number that YAML parsed from the wanted one;
     * {@link NumericTokenCorrection} corrects such a password.
     */
    private static boolean isSame(ServerToken present, ServerToken wanted) {
        return present.hasPassword(wanted.password())
                || NumericTokenCorrection.numberIn(wanted.password())
                        .filter(present::hasPassword)
                        .isPresent();
    }

    /** Returns true if the hash is that of the current server CA, or of a previous CA that cross-signed the current one. */
    private static boolean isPinned(String hash, String serverCaPem) {
        return hash.equalsIgnoreCase(ServerToken.hash(serverCaPem))
                || Pem.certificatesIn(serverCaPem).stream()
                        .anyMatch(one -> hash.equalsIgnoreCase(ServerToken.hash(Pem.encode(List.of(one)))));
    }

    /** @param isGiven true if the token is configured, so that a file emptied by a power failure can be rewritten */
    private static @Nullable ServerToken present(Path file, boolean isGiven) {
        try {
            if (!Files.exists(file)) {
                return null;
            }
            SecretFile.rejectIfReadableByOthers(file);
            String text = Files.readString(file);
            if (!text.isBlank()) {
                return ServerToken.parse(text);
            }
            if (isGiven) {
                return null;
            }
            throw new OperatorError(
                    "%s is empty; write the cluster's token into it, or start with --token".formatted(file));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        }
    }

    private static void link(Path link, Path target) {
        try {
            if (!Files.exists(link)) {
                Files.createSymbolicLink(link, target);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot link " + link, e);
        }
    }
}
