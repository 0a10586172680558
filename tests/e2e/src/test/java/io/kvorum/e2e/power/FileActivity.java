package io.kvorum.e2e.power;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Records the distinct changes of files in a directory tree, so that many writes to one file count once. Not thread-safe. */
final class FileActivity implements AutoCloseable {
    private final WatchService watcher = FileSystems.getDefault().newWatchService();
    private final List<String> changes = new ArrayList<>();
    private final Path root;
    private final Pattern files;

    /** @param files found in the relative paths of the files to record */
    FileActivity(Path root, String files) throws IOException {
        this.root = root;
        this.files = Pattern.compile(files);
        watch(root);
    }

    /** Waits briefly for a change, and returns all changes so far. */
    List<String> poll() throws InterruptedException {
        WatchKey key = watcher.poll(20, TimeUnit.MILLISECONDS);
        if (key != null) {
            for (WatchEvent<?> event : key.pollEvents()) {
                if (event.context() instanceof Path name) {
                    record(event.kind(), ((Path) key.watchable()).resolve(name));
                }
            }
            key.reset();
        }
        return List.copyOf(changes);
    }

    private void record(WatchEvent.Kind<?> kind, Path file) {
        if (kind.equals(StandardWatchEventKinds.ENTRY_CREATE)) {
            watch(file);
        }
        String path = root.relativize(file).toString();
        String change = kind.name().replace("ENTRY_", "") + " " + path;
        if (files.matcher(path).find() && !changes.contains(change)) {
            changes.add(change);
        }
    }

    /** Omits the content of unpacked layers, which would outnumber all other changes. */
    private void watch(Path directory) {
        if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)
                || directory.getParent().endsWith("fs")) {
            return;
        }
        try (Stream<Path> children = Files.list(directory)) {
            directory.register(
                    watcher,
                    StandardWatchEventKinds.ENTRY_CREATE,
                    StandardWatchEventKinds.ENTRY_MODIFY,
                    StandardWatchEventKinds.ENTRY_DELETE);
            children.forEach(this::watch);
        } catch (NoSuchFileException deleted) {
            // A temporary directory.
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        watcher.close();
    }
}
