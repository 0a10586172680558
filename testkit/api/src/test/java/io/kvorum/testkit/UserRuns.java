package io.kvorum.testkit;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.PrintWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** Runs JUnit once for each argument, which is a value of {@code kvorum.isolation} followed by names of {@link UserClasses}. */
final class UserRuns {
    private UserRuns() {}

    public static void main(String[] runs) throws Exception {
        for (String run : runs) {
            run(List.of(run.split(" ")));
        }
        try (KubernetesClient late = UserClasses.defaultClient()) {
            late.pods().list();
        } catch (KubernetesClientException e) {
            System.out.println("after the run: " + e.getStatus().getMessage());
        }
        System.exit(0);
    }

    private static void run(List<String> words) throws Exception {
        var request = LauncherDiscoveryRequestBuilder.request()
                .configurationParameter("kvorum.isolation", words.get(0))
                .filters(TagFilter.excludeTags("filtered"));
        if (words.contains("Parallel")) {
            request.configurationParameter("junit.jupiter.execution.parallel.enabled", "true")
                    .configurationParameter("junit.jupiter.execution.parallel.mode.default", "concurrent");
        }
        var tests = new CopyingLoader(false);
        for (String name : words.subList(1, words.size())) {
            ClassLoader loader = name.startsWith("copy:") ? new CopyingLoader(true) : tests;
            request.selectors(DiscoverySelectors.selectClass(
                    loader.loadClass(UserClasses.class.getName() + "$" + name.replace("copy:", ""))));
        }
        var listener = new SummaryGeneratingListener();
        LauncherFactory.create().execute(request.build(), listener);
        var summary = listener.getSummary();
        System.out.printf("passed %d, failed %d%n", summary.getTestsSucceededCount(), summary.getTotalFailureCount());
        summary.printFailuresTo(new PrintWriter(System.out, true, StandardCharsets.UTF_8), 3);
    }

    /** Loads the test classes afresh for each run and, as Quarkus does, optionally the library too. */
    private static final class CopyingLoader extends URLClassLoader {
        private final boolean copiesLibrary;

        CopyingLoader(boolean copiesLibrary) {
            super(Stream.of(UserRuns.class, Kvorum.class)
                    .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
                    .toArray(URL[]::new));
            this.copiesLibrary = copiesLibrary;
        }

        @Override
        protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.matches(copiesLibrary ? "io\\.kvorum\\..*" : ".*\\.(UserClasses|Samples).*")) {
                return super.loadClass(name, resolve);
            }
            Class<?> loaded = findLoadedClass(name);
            return loaded != null ? loaded : findClass(name);
        }
    }
}
