package io.kvorum.testkit.run;

import io.kvorum.testkit.process.ClusterRuntime;
import io.kvorum.testkit.process.Session;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.annotation.Annotation;
import java.net.URL;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.platform.commons.support.AnnotationSupport;

/** The values of a class's {@code KvorumTest}, which identify a shared cluster. Immutable. */
public record ClusterSettings(Lifetime lifetime, int nodes, List<String> manifests, String snapshot) {
    private static final int MAX_NODES = 250;
    private static final String CLASS_PATH = "classpath:";

    /** The constants of {@code KvorumTest.Cluster}. */
    public enum Lifetime {
        SHARED,
        PER_CLASS,
        PER_TEST
    }

    /** Reads the annotation by name, because the class can have its own copy of this library. It does not initialize the class. */
    static Optional<ClusterSettings> of(Class<?> testClass) {
        try {
            Class<? extends Annotation> type = Class.forName(
                            "io.kvorum.testkit.KvorumTest", false, testClass.getClassLoader())
                    .asSubclass(Annotation.class);
            Annotation found = AnnotationSupport.findAnnotation(testClass, type).orElse(null);
            return found == null
                    ? Optional.empty()
                    : Optional.of(new ClusterSettings(
                            Lifetime.valueOf(type.getMethod("cluster")
                                            .invoke(found)
                                            .toString()),
                                    (Integer) type.getMethod("nodes").invoke(found),
                            List.of((String[]) type.getMethod("manifests").invoke(found)),
                                    (String) type.getMethod("snapshot").invoke(found)));
        } catch (ClassNotFoundException e) {
            return Optional.empty();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("the class path has two versions of kvorum-testkit", e);
        }
    }

    public static int checkNodes(int count) {
        if (count < 0 || count > MAX_NODES) {
            throw new IllegalArgumentException("the number of nodes must be from 0 to " + MAX_NODES + ", got " + count);
        }
        return count;
    }

    ClusterSettings asShared() {
        return new ClusterSettings(Lifetime.SHARED, nodes, manifests, snapshot);
    }

    Session startWithoutManifests(ClusterRuntime runtime) {
        return Session.start(
                runtime,
                checkNodes(nodes),
                snapshot.isEmpty() ? "" : Path.of(snapshot).toAbsolutePath().toString());
    }

    void sendManifests(Session cluster, String command, Class<?> testClass) {
        for (String manifest : manifests) {
            cluster.call(
                    command,
                    manifest.startsWith(CLASS_PATH)
                            ? resources(manifest, testClass)
                            : new Object[] {Path.of(manifest).toUri()});
        }
    }

    private static Object[] resources(String manifest, Class<?> testClass) {
        String name = manifest.substring(CLASS_PATH.length()).replaceAll("^/+|/+$", "");
        try {
            List<URL> found = Collections.list(testClass.getClassLoader().getResources(name));
            if (name.isEmpty() || found.isEmpty()) {
                throw new IllegalArgumentException(
                        manifest + " is not on the class path; if it is generated, run the build first");
            }
            Collections.reverse(found); // the first one on the class path is applied last, and so wins
            return found.stream().map(URL::toString).distinct().toArray();
        } catch (IOException e) {
            throw new UncheckedIOException("failed to find " + manifest, e);
        }
    }
}
