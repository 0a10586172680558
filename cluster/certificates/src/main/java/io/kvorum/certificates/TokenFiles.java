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

/** The token file of a server, and the links that K3s puts beside it. */
public final class TokenFiles {
    private static final Logger LOG = LoggerFactory.getLogger(TokenFiles.class);

    private TokenFiles() {}

    /**
     * Reads the token, or makes it: from what the operator gave, else from chance.
     *
     * @param given a password or a whole token; null for none
     * @throws OperatorError when the cluster has another token and never had this one
     */
    public static ServerToken ensure(Path serverFolder, @Nullable String given, String serverCaPem) {
        Path file = serverFolder.resolve("token");
        ServerToken wanted = given == null ? null : ServerToken.parse(given);
        String hash = ServerToken.hash(serverCaPem);
        if (wanted != null && wanted.caHash() != null && !isPinned(wanted.caHash(), serverCaPem)) {
            throw new OperatorError("the token's CA hash belongs to another cluster; this server's CA hash is " + hash);
        }
        ServerToken present = present(file, wanted != null);
        if (present != null && wanted != null && !isSame(present, wanted)) {
            if (!new FormerTokens(serverFolder).contains(wanted.password())) {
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
        link(serverFolder.resolve("node-token"), file);
        return token;
    }

    /**
     * Shows the token that agents may be given: one of their own, or else the server's.
     *
     * @param given a password or a whole token; null for none
     */
    public static void showForAgents(Path serverFolder, @Nullable String given, ServerToken token) {
        Path file = serverFolder.resolve("agent-token");
        try {
            if (given == null) {
                if (!Files.isSymbolicLink(file)) {
                    Files.deleteIfExists(file);
                }
                link(file, serverFolder.resolve("token"));
            } else {
                Files.deleteIfExists(file); // the link, through which the server's token would be overwritten
                var own = new ServerToken(
                        token.caHash(), "node", ServerToken.parse(given).password());
                AtomicFile.write(file, own.secureForm() + "\n", "rw-------");
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file, e);
        }
    }

    /** {@link NumericTokenCorrection} ends the difference where the cluster has the number that was read from the text. */
    private static boolean isSame(ServerToken present, ServerToken wanted) {
        return present.hasPassword(wanted.password())
                || NumericTokenCorrection.numberIn(wanted.password())
                        .filter(present::hasPassword)
                        .isPresent();
    }

    /** Also by a token from before the authority was exchanged for one that it vouches for. */
    private static boolean isPinned(String hash, String serverCaPem) {
        return hash.equalsIgnoreCase(ServerToken.hash(serverCaPem))
                || Pem.certificatesIn(serverCaPem).stream()
                        .anyMatch(one -> hash.equalsIgnoreCase(ServerToken.hash(Pem.encode(List.of(one)))));
    }

    /** @param isGiven whether the operator says the token, so that a file which a power cut left empty can be written anew */
    private static @Nullable ServerToken present(Path file, boolean isGiven) {
        try {
            if (!Files.exists(file)) {
                return null;
            }
            SecretFile.refuseIfReadableByOthers(file);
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
