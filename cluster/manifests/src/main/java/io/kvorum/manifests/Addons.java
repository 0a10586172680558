package io.kvorum.manifests;

import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.ObjectReferenceBuilder;
import io.kvorum.client.event.EventRecorder;
import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.supervisor.ClusterApi;
import io.kvorum.supervisor.ServerComponent;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/** Applies the files in a server's {@code manifests} directory to the cluster. */
public final class Addons implements ServerComponent {
    private static final Duration LOOK = Duration.ofSeconds(15);
    /**
     * The time for which a file must be unchanged before it is applied, because a copy over a slow network may pause for this long.
     * Applying an incomplete file would prune the objects that are still missing from it.
     */
    private static final Duration SETTLED = Duration.ofSeconds(5);

    private final Manifests manifests;

    /**
     * @param directory {@code <data-dir>/server/manifests}
     * @param disabled the names of directories, and of files without their extension, that are not applied
     * @param definitions additional CustomResourceDefinitions in YAML, which manifests may use from the first start
     */
    public Addons(
            Path directory,
            Set<String> disabled,
            List<String> definitions,
            ClusterApi api,
            EventRecorder events,
            InstantSource clock) {
        var cluster = new Api(api);
        var files = new ManifestDirectory(directory, disabled, SETTLED);
        this.manifests = new Manifests(
                files,
                new K3sCrdInstaller(cluster, definitions),
                new AddonObjects(cluster),
                new ManifestApplier(
                        cluster,
                        new DirectoryObjects(files, cluster, clock),
                        new AddonEvents(events),
                        System::nanoTime),
                LOOK,
                clock);
    }

    @Override
    public String name() {
        return "manifests";
    }

    @Override
    public void start() {
        manifests.start();
    }

    /** Omits the reason, because it may quote a Secret, and problems leave the site in notifications. */
    public List<NodeProblem> problems() {
        List<Path> files = manifests.failedFiles();
        String others = files.size() > 1 ? " and %d more".formatted(files.size() - 1) : "";
        Stream<NodeProblem> failed = files.stream()
                .limit(1)
                .map(file -> new NodeProblem(
                        ProblemKind.MANIFEST_FAILED, "the manifest %s%s cannot be applied".formatted(file, others)));
        Stream<NodeProblem> waiting =
                manifests.waits().stream().limit(1).map(text -> new NodeProblem(ProblemKind.MANIFEST_INCOMPLETE, text));
        return Stream.concat(failed, waiting).toList();
    }

    @Override
    public void close() {
        manifests.close();
    }

    private record Api(ClusterApi api) implements ManifestApi {
        @Override
        public Optional<ObjectNode> find(String path) throws IOException {
            return api.find(path);
        }

        @Override
        public void replace(String path, ObjectNode object) throws IOException {
            api.replace(path, object);
        }

        @Override
        public ObjectNode apply(String path, ObjectNode object) throws IOException {
            return LenientApply.apply(object, each -> api.apply(path, each, MANAGER));
        }

        @Override
        public void delete(String path) throws IOException {
            // otherwise a Job's pods would remain
            api.delete(path + "?propagationPolicy=Background");
        }
    }

    /** Events about the Addon objects, which kubectl finds by their uid. */
    private record AddonEvents(EventRecorder events) implements ManifestApplier.Listener {
        @Override
        public void applied(Addon addon, String message) {
            events.record(reference(addon), EventRecorder.NORMAL, "AppliedManifest", message);
        }

        @Override
        public void failed(Addon addon, String message) {
            events.record(reference(addon), EventRecorder.WARNING, "ApplyManifestFailed", message);
        }

        @Override
        public void waits(Addon addon, String message) {
            events.record(reference(addon), EventRecorder.WARNING, "ManifestIncomplete", message);
        }

        private static ObjectReference reference(Addon addon) {
            return new ObjectReferenceBuilder()
                    .withApiVersion(Addon.VERSION)
                    .withKind(Addon.KIND)
                    .withNamespace(Addon.NAMESPACE)
                    .withName(addon.name())
                    .withUid(addon.uid())
                    .build();
        }
    }
}
