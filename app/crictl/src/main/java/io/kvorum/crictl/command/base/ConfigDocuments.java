package io.kvorum.crictl.command.base;

import com.google.protobuf.Message;
import io.kvorum.apimachinery.codec.YamlDocuments;
import io.kvorum.cri.runtime.ContainerConfig;
import io.kvorum.cri.runtime.PodSandboxConfig;
import io.kvorum.crictl.print.ProtoTree;
import io.kvorum.crictl.session.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

/** Reads pod and container configuration files in JSON or YAML. */
public final class ConfigDocuments {
    private ConfigDocuments() {}

    public static PodSandboxConfig pod(Path file) {
        PodSandboxConfig.Builder config = PodSandboxConfig.newBuilder();
        fill(config, file);
        Subcommand.demand(
                !config.getMetadata().getName().isEmpty()
                        && !config.getMetadata().getNamespace().isEmpty(),
                "%s: metadata needs a name and a namespace".formatted(file));
        if (config.getMetadata().getUid().isEmpty()) {
            config.getMetadataBuilder().setUid(UUID.randomUUID().toString());
        }
        return config.build();
    }

    public static ContainerConfig container(Path file) {
        ContainerConfig.Builder config = ContainerConfig.newBuilder();
        fill(config, file);
        Subcommand.demand(!config.getMetadata().getName().isEmpty(), "%s: name is not in metadata".formatted(file));
        Subcommand.demand(
                !config.getImage().getImage().isEmpty(), "%s: image field is not set in image".formatted(file));
        if (config.getImage().getUserSpecifiedImage().isEmpty()) {
            config.getImageBuilder().setUserSpecifiedImage(config.getImage().getImage());
        }
        return config.build();
    }

    private static void fill(Message.Builder config, Path file) {
        Subcommand.demand(Files.exists(file), "config at %s not found".formatted(file));
        try {
            ProtoTree.fill(config, YamlDocuments.readSettings(Files.readString(file)), file.toString());
        } catch (IOException | IllegalArgumentException failure) {
            throw new Failure("%s cannot be read: %s".formatted(file, failure.getMessage()));
        }
    }
}
