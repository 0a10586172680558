package io.kvorum.kubelet.containerd;

import io.kvorum.cri.ImageRecords;
import io.kvorum.process.Command;
import io.kvorum.process.CommandFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** A directory of blobs from which containerd imports an image under the given names. Not thread-safe. */
public record ImageLayout(Path directory) {
    private static final ObjectMapper JSON = new ObjectMapper();

    public Blobs blobs() {
        return new Blobs(directory.resolve("blobs/sha256"));
    }

    /** @param importCommand the command that imports an archive, without the file name */
    public void importAs(List<String> aliases, ImageRecords.Target target, List<String> importCommand)
            throws IOException {
        ObjectNode index = JSON.createObjectNode().put("schemaVersion", 2);
        ArrayNode manifests = index.putArray("manifests");
        for (String name : aliases) {
            manifests
                    .addObject()
                    .put("mediaType", target.mediaType())
                    .put("digest", target.digest())
                    .put("size", Files.size(blobs().file(target.digest())))
                    .putObject("annotations")
                    .put(ImageArchive.NAME, name);
        }
        Files.writeString(directory.resolve("index.json"), index.toString());
        Files.writeString(directory.resolve("oci-layout"), "{\"imageLayoutVersion\":\"1.0.0\"}");
        List<String> files = new ArrayList<>(List.of("oci-layout", "index.json"));
        long bytes = 0;
        for (String digest : blobs().reachableFrom(target.digest())) {
            if (Files.exists(blobs().file(digest))) {
                files.add(directory.relativize(blobs().file(digest)).toString());
                bytes += Files.size(blobs().file(digest));
            }
        }
        List<String> words =
                new ArrayList<>(List.of("sh", "-c", "tar -cf - -C \"$0\" -T - | \"$@\" -", directory.toString()));
        words.addAll(importCommand);
        runImport(new Command(words, String.join("\n", files) + "\n", ImageArchive.deadline(bytes)));
    }

    /** containerd adds the image's ID as a name when the first name appears. An import that creates it at the same time fails. */
    private static void runImport(Command command) {
        try {
            command.runOrThrow();
        } catch (CommandFailed failure) {
            if (!String.valueOf(failure.getMessage()).contains("already exists")) {
                throw failure;
            }
            command.runOrThrow();
        }
    }
}
