package io.kvorum.cli.snapshot;

import io.kvorum.cli.options.NodeSettings;
import io.kvorum.pki.EnvelopeKey;
import io.kvorum.server.store.BundleRestore;
import io.kvorum.snapshots.restore.Bundle;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code etcd-snapshot save}. */
@Command(name = "save", mixinStandardHelpOptions = true, description = "Save a snapshot now and verify it.")
final class SnapshotSaveCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private SnapshotFlags flags;

    @Option(names = "--name", paramLabel = "NAME", description = "Name prefix of the snapshot (default on-demand).")
    private @Nullable String name;

    @Option(
            names = {"--snapshot-compress", "--etcd-snapshot-compress"},
            arity = "0..1",
            fallbackValue = "true",
            description = "Compress the snapshot.")
    private @Nullable Boolean isCompressed;

    @Option(
            names = {"--snapshot-retention", "--etcd-snapshot-retention"},
            paramLabel = "COUNT",
            description =
                    "Number of snapshots with this prefix to keep (default 10, or the server's setting if higher).")
    private @Nullable Integer retention;

    @Option(
            names = "--bundle",
            paramLabel = "FILE",
            description =
                    "Also write a bundle for restoring on a new host: snapshot, token, configuration and manifests "
                            + "in one file.")
    private @Nullable Path bundle;

    @Mixin
    private BundleEncryptionFlags seal;

    @Override
    public Integer call() {
        Optional<EnvelopeKey> closing = bundle == null ? Optional.empty() : Optional.of(seal.toClose());
        ObjectNode request = flags.request("save");
        if (name != null) {
            request.putArray("name").add(name);
        }
        if (isCompressed != null) {
            request.put("compress", isCompressed);
        }
        if (retention != null) {
            request.put("retention", retention);
        }
        JsonNode result = flags.ask(request, spec.commandLine().getErr());
        PrintWriter out = spec.commandLine().getOut();
        result.path("created").forEach(each -> out.println("Snapshot " + each.asString() + " saved."));
        result.path("deleted").forEach(each -> out.println("Snapshot " + each.asString() + " deleted."));
        result.optional("warning").ifPresent(text -> spec.commandLine().getErr().println(text.asString()));
        if (bundle != null && closing.isPresent()) {
            new Bundle(bundle)
                    .write(
                            Path.of(result.path("file").asString("")),
                            flags.tokenText(),
                            BundleRestore.directories(NodeSettings.CONFIG_FILE, flags.dataDir()),
                            closing.get());
            out.println("Bundle " + bundle + " written.");
        }
        out.flush();
        return SnapshotFlags.bucketOutcome(result, spec.commandLine().getErr());
    }
}
