package io.kvorum.cli.snapshot;

import io.kvorum.cli.options.NodeSettings;
import io.kvorum.pki.EnvelopeKey;
import io.kvorum.server.store.BundleRestore;
import io.kvorum.snapshots.SnapshotMessages.Result;
import io.kvorum.snapshots.restore.Bundle;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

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
            description = "Number of snapshots with this prefix to keep (default: all).")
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
        Result result = flags.ask(
                flags.request("save", Stream.ofNullable(name).toList(), isCompressed, retention),
                Result.class,
                spec.commandLine().getErr());
        PrintWriter out = spec.commandLine().getOut();
        result.created().forEach(each -> out.println("Snapshot " + each + " saved."));
        result.deleted().forEach(each -> out.println("Snapshot " + each + " deleted."));
        if (!result.warning().isEmpty()) {
            spec.commandLine().getErr().println(result.warning());
        }
        if (bundle != null && closing.isPresent()) {
            new Bundle(bundle)
                    .write(
                            Path.of(result.file()),
                            flags.tokenText(),
                            BundleRestore.directories(NodeSettings.CONFIG_FILE, flags.dataDir()),
                            closing.get());
            out.println("Bundle " + bundle + " written.");
        }
        out.flush();
        return SnapshotFlags.bucketOutcome(
                result.bucketFailure(), spec.commandLine().getErr());
    }
}
