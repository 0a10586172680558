package io.kvorum.snapshots.restore;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Finds the files that a configuration names by an absolute path, such as an audit policy or a registry's CA. Stateless. */
final class ReferencedFiles {
    private static final long MAX_FILE_BYTES = 1L << 20;

    /** The new host's package manager provides them. */
    private static final List<String> SYSTEM_TRUST_STORES = List.of("ca-certificates.crt", "ca-bundle.crt");

    /** The keys of input files in config.yaml, component arguments, registries.yaml, admission configurations and kubeconfigs. */
    private static final Pattern REFERENCE = Pattern.compile("""
            (?<![\\w-])(?!log-file|token-file|write-kubeconfig)
            (?:[\\w-]{0,60}(?:file|File|config|-ca)|path|private-registry|certificate-authority|client-certificate|client-key)
            ["']?[:=]\\ *["']?(/[\\w./@+-]{1,1000})
            """, Pattern.COMMENTS);

    /** Returns the content of a file, or empty to omit it. */
    interface Source {
        Optional<String> read(Path file) throws IOException;
    }

    private ReferencedFiles() {}

    /** Returns the contents of the files that the texts name, and of those that these files name in turn. */
    static SortedMap<Path, String> of(Collection<String> texts, Source source) throws IOException {
        SortedMap<Path, String> found = new TreeMap<>();
        Deque<String> unread = new ArrayDeque<>(texts);
        while (!unread.isEmpty() && found.size() <= BundleContent.MAX_FILES) {
            for (Path file : pathsIn(unread.remove())) {
                if (!found.containsKey(file)) {
                    source.read(file).ifPresent(text -> {
                        found.put(file, text);
                        unread.add(text);
                    });
                }
            }
        }
        return found;
    }

    private static List<Path> pathsIn(String text) {
        return text.lines()
                .filter(line -> !line.stripLeading().startsWith("#"))
                .flatMap(line -> REFERENCE.matcher(line).results())
                .map(reference -> Path.of(reference.group(1)).normalize())
                .filter(file -> SYSTEM_TRUST_STORES.stream().noneMatch(file::endsWith))
                .toList();
    }

    /** Reads a small text file of this host. */
    static Optional<String> fromDisk(Path file) throws IOException {
        if (!Files.isRegularFile(file) || Files.size(file) == 0 || Files.size(file) > MAX_FILE_BYTES) {
            return Optional.empty();
        }
        try {
            return Optional.of(Files.readString(file));
        } catch (CharacterCodingException _) {
            return Optional.empty();
        }
    }
}
