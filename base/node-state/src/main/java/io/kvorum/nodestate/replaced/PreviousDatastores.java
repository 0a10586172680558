package io.kvorum.nodestate.replaced;

import io.kvorum.files.Directories;
import io.kvorum.nodestate.NodeFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Lists the datastores and keys that a server has set aside. They may be only copies, so they are outside {@link ReplacedData}. Stateless. */
public final class PreviousDatastores {
    /** A detail of their {@link Origin}: {@code true}, because only an administrator deletes them. */
    public static final String PERMANENT = "permanent";

    private static final String DATASTORE = "etcd-old-\\d+|state\\.db(\\.migrated|(\\.migrated)?\\.old-\\d+)";

    private PreviousDatastores() {}

    public static List<KeptItem> list(Path dataDirectory) throws IOException {
        Path db = NodeFile.DB.in(dataDirectory);
        List<KeptItem> items = new ArrayList<>(find(db, DATASTORE, Origin.Kind.DATASTORE));
        // A member that is a mount point is set aside within it.
        items.addAll(find(db.resolve("etcd"), DATASTORE, Origin.Kind.DATASTORE));
        items.addAll(find(NodeFile.SERVER.in(dataDirectory), "tls-\\d+", Origin.Kind.OTHER));
        return items;
    }

    private static List<KeptItem> find(Path directory, String pattern, Origin.Kind kind) throws IOException {
        List<KeptItem> items = new ArrayList<>();
        for (String name : Directories.names(directory)) {
            if (name.matches(pattern)) {
                Path path = directory.resolve(name);
                items.add(new KeptItem(
                        path.toString(),
                        new Origin(kind, name, Map.of(PERMANENT, "true")),
                        Files.getLastModifiedTime(path, LinkOption.NOFOLLOW_LINKS)
                                .toInstant(),
                        0,
                        EntryUsage.bytes(path)));
            }
        }
        return items;
    }
}
