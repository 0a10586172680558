package io.kvorum.site;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.kvorum.http.client.ServerJson;
import io.kvorum.model.OperatorError;
import io.kvorum.model.Sha256;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.pki.BackedUpFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import tools.jackson.core.JacksonException;

/**
 * The file {@code server/site-settings}, from which a server reads the site's settings before it has a datastore.
 *
 * @param inherited the values of the server through which this one has joined, or the address ranges of a new or restored cluster
 * @param explicit those of {@code k3s site set}, which override them; an empty list stands for the default
 * @param checksum of {@link SiteState#settings}; empty if there are none
 * @param restored the changes of a site restore, until the server has added them to the explicit ones in the datastore
 */
public record SiteSettingsFile(
        Map<String, List<String>> inherited,
        Map<String, List<String>> explicit,
        String checksum,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, List<String>> restored) {
    public static final SiteSettingsFile EMPTY = new SiteSettingsFile(Map.of(), Map.of(), "");

    public SiteSettingsFile(Map<String, List<String>> inherited, Map<String, List<String>> explicit, String checksum) {
        this(inherited, explicit, checksum, Map.of());
    }

    /** @throws OperatorError if the file is invalid, because the server must not start with other network or encryption settings */
    public static SiteSettingsFile read(Path serverDirectory) {
        try {
            return !Files.isReadable(serverDirectory)
                    ? EMPTY
                    : file(serverDirectory).read().map(SiteSettingsFile::parse).orElse(EMPTY);
        } catch (JacksonException | UncheckedIOException _) {
            throw new OperatorError("%s is unreadable or damaged; copy it from another server"
                    .formatted(NodeFile.SITE_SETTINGS.inServer(serverDirectory)));
        }
    }

    /** Replaces the explicit values with those of a backup's file, because the restored datastore has these. */
    public static void returnTo(Path serverDirectory, Optional<String> saved) {
        SiteSettingsFile stored = read(serverDirectory);
        SiteSettingsFile old = saved.map(SiteSettingsFile::parse).orElse(EMPTY);
        var next = new SiteSettingsFile(stored.inherited, old.explicit, old.checksum, old.restored);
        if (!next.equals(stored)) {
            next.write(serverDirectory);
        }
    }

    private static SiteSettingsFile parse(String text) {
        return ServerJson.read(text.getBytes(StandardCharsets.UTF_8), SiteSettingsFile.class);
    }

    /** Writes the file or its copy again if one of them is damaged. Backups read only the file. */
    public static void repair(Path serverDirectory) {
        file(serverDirectory).repair();
    }

    private static BackedUpFile file(Path serverDirectory) {
        return new BackedUpFile(NodeFile.SITE_SETTINGS.inServer(serverDirectory), "rw-------");
    }

    public void write(Path serverDirectory) {
        file(serverDirectory).write(new String(ServerJson.write(this), StandardCharsets.UTF_8) + "\n");
    }

    /** Stores values that apply unless the server's configuration or {@code k3s site set} has others. */
    public static void inherit(Path serverDirectory, Map<String, List<String>> values) {
        SiteSettingsFile stored = read(serverDirectory);
        Map<String, List<String>> inherited = new TreeMap<>(stored.inherited);
        inherited.putAll(values);
        if (!inherited.equals(stored.inherited)) {
            new SiteSettingsFile(inherited, stored.explicit, stored.checksum, stored.restored).write(serverDirectory);
        }
    }

    public static String checksumOf(String encrypted) {
        return encrypted.isEmpty() ? "" : Sha256.hex(encrypted);
    }

    public SiteSettingsFile with(Map<String, List<String>> values, String encrypted) {
        return new SiteSettingsFile(inherited, values, checksumOf(encrypted));
    }

    public SiteSettingsFile withRestored(Map<String, List<String>> changes) {
        Map<String, List<String>> all = new TreeMap<>(restored);
        all.putAll(changes);
        return new SiteSettingsFile(inherited, explicit, checksum, all);
    }

    public SortedMap<String, List<String>> values() {
        SortedMap<String, List<String>> values = new TreeMap<>(inherited);
        values.putAll(explicit);
        values.putAll(restored);
        values.values().removeIf(List::isEmpty);
        return values;
    }

    /** Hides the values. */
    @Override
    public String toString() {
        return values().keySet().toString();
    }
}
