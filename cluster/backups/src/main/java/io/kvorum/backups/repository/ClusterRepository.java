package io.kvorum.backups.repository;

import io.kvorum.backups.storage.Location;
import io.kvorum.backups.storage.OpenTarget;
import io.kvorum.http.client.ServerJson;
import io.kvorum.model.Sha256;
import io.kvorum.restic.BackupFailed;
import io.kvorum.restic.RepositoryFiles;
import io.kvorum.restic.Restic;
import io.kvorum.restic.ResticCommand;
import io.kvorum.restic.ResticFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The repository {@code cluster} of one location, with one snapshot for each backup. A cluster has two restic keys: its token, for restores,
 * and the cluster's backup key, with which a server replaces the other after a token rotation. Thread-safe.
 */
public record ClusterRepository(OpenTarget target, Location location, BackupKeys keys) {
    public static final String NAME = "cluster";
    /** The directory of a backup's files, in the scratch directory and in the snapshot. */
    public static final String CONTENT = "site";

    public static final String SNAPSHOT = "snapshot.db";
    public static final String BUNDLE = "bundle.json";

    private static final String MANIFEST = "manifest.json";
    private static final int MAX_MANIFEST_CHARS = 8 << 20;

    /** Creates the repository and this key if they are missing. Returns the token keys that existed before. */
    TokenKeys prepare(RepositorySetup setup, TokenKeys.Key current) throws IOException, InterruptedException {
        setup.prepare(restic(keys.key()));
        Map<String, TokenKeys.Key> existing = tokenKeys();
        if (!existing.containsValue(current)) {
            try {
                addTokenKey(current);
            } catch (ResticFailed e) {
                if (e.exitCode() != ResticFailed.WRONG_PASSWORD) {
                    throw e;
                }
                // Another cluster has created it, or this one before a restore.
                run(
                        command -> command.withInput(keys.key()),
                        "key",
                        "add",
                        "--new-password-file=/dev/stdin",
                        "--user=cluster");
                addTokenKey(current);
            }
        }
        return new TokenKeys(existing);
    }

    /** Saves the directory {@link #CONTENT} with this manifest, and returns the ID of the snapshot. */
    String save(BackupManifest manifest) throws IOException, InterruptedException {
        String text = JsonMapper.shared().writeValueAsString(manifest);
        if (text.length() > MAX_MANIFEST_CHARS) {
            throw new BackupFailed("the cluster has too many volumes for one backup");
        }
        Files.writeString(target.scratch().resolve(CONTENT).resolve(MANIFEST), text + "\n");
        return lastMessage("backup", CONTENT, "--quiet", "--force", "--tag=" + manifest.name())
                .path("snapshot_id")
                .asString();
    }

    BackupManifest read(String snapshot) throws IOException, InterruptedException {
        JsonNode json = lastMessage("dump", snapshot, "/" + CONTENT + "/" + MANIFEST, "--no-lock");
        if (json.path("format").asInt(0) != BackupManifest.FORMAT) {
            throw new IOException("a later release has written it");
        }
        return ServerJson.read(json, BackupManifest.class);
    }

    /** Downloads a backup's files, and returns their directory. */
    Path extract(String snapshot) throws IOException, InterruptedException {
        run(UnaryOperator.identity(), "restore", snapshot, "--target=.", "--no-lock");
        return target.scratch().resolve(CONTENT);
    }

    RepositoryFiles files() {
        return location.repository(NAME);
    }

    /** Returns true if neither the token nor the backup key opens it. Runs restic only if the token has no key there. */
    public boolean isForeign() throws IOException, InterruptedException {
        return tokenKeys().values().stream().noneMatch(key -> key.mark().equals(keys.mark()))
                && !runIfOpened(UnaryOperator.identity(), "cat", "config", "--no-lock");
    }

    /** Returns true if it has a backup, and one of the keys opens it. */
    public boolean hasBackupsToOpen() throws IOException, InterruptedException {
        return !files().list("snapshots").isEmpty()
                && runIfOpened(UnaryOperator.identity(), "cat", "config", "--no-lock");
    }

    /** Runs restic with the token, or with the backup key if the token was rotated since the last backup. */
    void run(UnaryOperator<ResticCommand> options, String... arguments) throws IOException, InterruptedException {
        if (!runIfOpened(options, arguments)) {
            throw new BackupFailed(
                    "the token does not open the backups in %s; they need the token that their cluster had at its last backup to this target. If they are those of another cluster, give this one its own directory or prefix"
                            .formatted(target.target()));
        }
    }

    private boolean runIfOpened(UnaryOperator<ResticCommand> options, String... arguments)
            throws IOException, InterruptedException {
        Stream<String> hint = tokenKeys().entrySet().stream()
                .sorted(Comparator.comparing(
                        each -> keys.key().isEmpty() || !each.getValue().mark().equals(keys.mark())))
                .limit(1)
                .map(each -> "--key-hint=" + each.getKey());
        String[] all = Stream.concat(Stream.of(arguments), hint).toArray(String[]::new);
        for (String password : keys.key().isEmpty() ? List.of(keys.token()) : List.of(keys.token(), keys.key())) {
            try {
                options.apply(restic(password).command(all)).run();
                return true;
            } catch (ResticFailed e) {
                if (e.exitCode() != ResticFailed.WRONG_PASSWORD) {
                    throw e;
                }
            }
        }
        return false;
    }

    private JsonNode lastMessage(String... arguments) throws IOException, InterruptedException {
        var last = new AtomicReference<JsonNode>();
        run(command -> command.onMessage(last::set), arguments);
        return Optional.ofNullable(last.get()).orElseThrow(() -> new IOException("restic printed no result"));
    }

    private void addTokenKey(TokenKeys.Key key) throws IOException, InterruptedException {
        restic(keys.key())
                .command("key", "add", "--new-password-file=/dev/stdin", "--user=" + key.mark(), "--host=" + key.host())
                .withInput(keys.token())
                .run();
    }

    /** Returns the keys for a token, by their IDs. A key's user and host names are not encrypted. */
    private Map<String, TokenKeys.Key> tokenKeys() throws IOException {
        Map<String, TokenKeys.Key> found = new TreeMap<>();
        for (RepositoryFiles.Entry key : files().list("keys")) {
            files().read("keys/" + key.name(), new RepositoryFiles.Span(0, 4096), (length, content) -> {
                byte[] bytes = content.readNBytes((int) length);
                if (Sha256.hex(bytes).equals(key.name())) {
                    JsonNode json = JsonMapper.shared().readTree(bytes);
                    found.put(
                            key.name(),
                            TokenKeys.Key.parse(
                                    json.path("username").asString(""),
                                    json.path("hostname").asString("")));
                }
            });
        }
        found.values().removeIf(key -> !key.mark().startsWith("token-"));
        return found;
    }

    private Restic restic(String password) {
        return target.restic(location, NAME, password);
    }
}
