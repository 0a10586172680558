package io.kvorum.kubelet.iscsi;

import io.kvorum.files.AtomicFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * Edits open-iscsi's target records, which only root can read. Passwords are written there directly, because command arguments are
 * visible in the process list. Not thread-safe.
 *
 * @param directories the possible locations, which depend on the Linux distribution
 */
record TargetSettings(List<Path> directories) {
    TargetSettings {
        directories = List.copyOf(directories);
    }

    /**
     * Updates the record of a target that iscsiadm knows.
     *
     * @param iscsiInterface the open-iscsi interface
     */
    void change(String iqn, Portal portal, String iscsiInterface, SortedMap<String, String> settings)
            throws IOException {
        List<Path> files = files(iqn, portal, iscsiInterface);
        if (files.isEmpty()) {
            throw new IscsiFailed("the open-iscsi record of target %s was not found in %s".formatted(iqn, directories));
        }
        for (Path file : files) {
            Stream<String> kept =
                    Files.readAllLines(file).stream().filter(line -> !settings.containsKey(line.split("[\\s=]", 2)[0]));
            Stream<String> changed = settings.entrySet().stream().map(TargetSettings::line);
            AtomicFile.write(
                    file, String.join("\n", Stream.concat(kept, changed).toList()) + "\n", "rw-------");
        }
    }

    private static String line(Map.Entry<String, String> setting) {
        String value = setting.getValue().strip();
        if (value.lines().count() > 1) { // the message omits the value, which may be secret
            throw new IscsiFailed("%s has more than one line".formatted(setting.getKey()));
        }
        return setting.getKey() + " = " + value;
    }

    /** One file named after the portal or, if its portal group is known, a directory with one file per interface. */
    private List<Path> files(String iqn, Portal portal, String iscsiInterface) throws IOException {
        String name = "%s,%d".formatted(portal.address(), portal.port());
        List<Path> files = new ArrayList<>();
        for (Path directory : directories) {
            if (Files.isDirectory(directory.resolve(iqn))) {
                try (Stream<Path> found = Files.list(directory.resolve(iqn))) {
                    found.filter(file -> (file.getFileName() + ",").startsWith(name + ","))
                            .map(file -> Files.isDirectory(file) ? file.resolve(iscsiInterface) : file)
                            .filter(Files::isRegularFile)
                            .forEach(files::add);
                }
            }
        }
        return files;
    }
}
