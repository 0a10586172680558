package io.kvorum.nodestate.replaced;

import io.kvorum.files.Directories;
import io.kvorum.model.release.RemoveAfter;
import io.kvorum.nodestate.NodeFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Predicate;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * The index of release 1.1, which has one file for each replaced volume. A file stays as long as its data, so that the data still expires
 * after a rollback. Stateless.
 */
@RemoveAfter("1.2")
final class LegacyIndex {
    private LegacyIndex() {}

    static Path in(Path dataDirectory) {
        return NodeFile.AGENT_BACKUP.in(dataDirectory).resolve("replaced");
    }

    /** Registers the directories of its entries, and removes the entries whose data is gone. */
    static void adopt(ReplacedData store, Predicate<Path> scope) throws IOException {
        Path index = in(store.dataDirectory());
        for (String name : Directories.names(index)) {
            String data = directory(index.resolve(name));
            Optional<Path> root = Optional.of(data)
                    .filter(path -> path.matches("/.*\\.replaced/[^/]+"))
                    .map(path -> Path.of(path).resolve("../..").normalize());
            if (root.filter(scope.negate()).isPresent()) {
                continue;
            }
            if (root.isPresent() && Files.exists(Path.of(data))) {
                store.register(root.get());
            } else {
                Files.deleteIfExists(index.resolve(name));
            }
        }
        if (Files.isDirectory(index) && Directories.isEmpty(index)) {
            Files.deleteIfExists(index);
        }
    }

    private static String directory(Path file) throws IOException {
        try {
            return JsonMapper.shared()
                    .readTree(Files.readAllBytes(file))
                    .path("directory")
                    .asString("");
        } catch (JacksonException _) {
            return "";
        }
    }
}
