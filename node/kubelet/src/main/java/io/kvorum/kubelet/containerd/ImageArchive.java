package io.kvorum.kubelet.containerd;

import io.kvorum.client.image.ImageReferences;
import io.kvorum.process.Command;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** An image archive in OCI or Docker format: a tar file that may be compressed with gzip or zstd. */
record ImageArchive(Path file) {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration DEADLINE = Duration.ofMinutes(10);
    private static final long SLOWEST_BYTES_PER_SECOND = 200_000;
    static final String NAME = "io.containerd.image.name";

    /** The deadline of an import grows with its size, because ctr reports no progress. */
    static Duration deadline(long bytes) {
        return DEADLINE.plusSeconds(bytes / SLOWEST_BYTES_PER_SECOND);
    }

    /** A command that reads the archive. The file name, or {@code -} for a compressed archive, is placed between the two lists. */
    Command readBy(List<String> before, List<String> after) {
        String name = file.getFileName().toString();
        List<String> words = new ArrayList<>();
        if (name.endsWith(".tar")) {
            words.addAll(before);
            words.add(file.toString());
        } else {
            String script =
                    "command -v %1$s >/dev/null || { echo '%1$s is not installed' >&2; exit 127; }; %1$s -dc -- \"$0\" | \"$@\""
                            .formatted(name.endsWith(".zst") ? "zstd" : "gzip");
            words.addAll(List.of("sh", "-c", script, file.toString()));
            words.addAll(before);
            words.add("-");
        }
        words.addAll(after);
        return new Command(words, "", deadline(file.toFile().length()));
    }

    /**
     * The full names of its images, from its index. The output of ctr cannot be used: version 2 shortens the names.
     *
     * @throws io.kvorum.process.CommandFailed if tar cannot be run
     */
    SortedSet<String> imageNames() {
        String indexes = indexes();
        SortedSet<String> names = new TreeSet<>();
        try {
            // The documents are concatenated without a separator.
            JSON.readerFor(JsonNode.class)
                    .<JsonNode>readValues(JSON.createParser(indexes))
                    .forEachRemaining(document -> {
                        document.findValues(NAME).forEach(name -> names.add(ImageReferences.fullName(name.asString())));
                        document.findValues("RepoTags")
                                .forEach(tags ->
                                        tags.forEach(tag -> names.add(ImageReferences.fullName(tag.asString()))));
                    });
        } catch (JacksonException malformed) {
            return names; // ctr reports what is wrong with the archive
        }
        return names;
    }

    private String indexes() {
        // tar reports the files that this archive lacks as an error.
        return readBy(List.of("tar", "-xOf"), List.of("index.json", "./index.json", "manifest.json", "./manifest.json"))
                .run()
                .output();
    }
}
