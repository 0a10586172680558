package io.kvorum.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaCodeUnitAccess;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.kvorum.model.task.Threads;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Rejects threads that are not created through {@code io.kvorum.model.task}, which names and supervises them. */
class BareThreadsTest {
    /** The task package itself, short-lived command-line tools, the test library's API for Java 17, and test fixtures. */
    private static final List<String> EXEMPT = List.of(
            "io.kvorum.model.task.",
            "io.kvorum.etcdctl.",
            "io.kvorum.crictl.",
            "io.kvorum.testkit.",
            "io.kvorum.store.testing.");

    private static final Set<String> THREAD_SOURCES = Set.of("ofVirtual", "ofPlatform", "startVirtualThread", "<init>");

    @Test
    void productCreatesNoBareThreads() {
        List<JavaClass> checked = DirectionsTest.Product.read().stream()
                .filter(type -> EXEMPT.stream().noneMatch(type.getName()::startsWith))
                .toList();

        assertThat(checked).hasSizeGreaterThan(1000);
        assertThat(checked.stream().flatMap(BareThreadsTest::violations))
                .as(
                        "use a BackgroundTask for work that repeats or lasts as long as its component, and Threads for other work")
                .isEmpty();
    }

    @Test
    void everyWayToCreateABareThreadIsDetected() {
        assertThat(violations(new ClassFileImporter().importClass(Violating.class)))
                .hasSize(9);
    }

    @Test
    void threadsFromTheTaskPackageAreAccepted() {
        assertThat(violations(new ClassFileImporter().importClass(Conforming.class)))
                .isEmpty();
    }

    private static Stream<String> violations(JavaClass type) {
        return type.getCodeUnitAccessesFromSelf().stream()
                .filter(BareThreadsTest::createsBareThread)
                .map(access -> "%s.%s %s"
                        .formatted(
                                access.getTargetOwner().getSimpleName(),
                                access.getName(),
                                access.getSourceCodeLocation()))
                .sorted();
    }

    private static boolean createsBareThread(JavaCodeUnitAccess<?> access) {
        String name = access.getName();
        boolean lacksFactory = access.getTarget().getRawParameterTypes().stream()
                .noneMatch(parameter -> parameter.isEquivalentTo(ThreadFactory.class));
        return switch (access.getTargetOwner().getName()) {
            case "java.lang.Thread" -> THREAD_SOURCES.contains(name);
            case "java.util.concurrent.Executors" ->
                name.equals("defaultThreadFactory") || (name.startsWith("new") && lacksFactory);
            case "java.util.concurrent.ThreadPoolExecutor",
                    "java.util.concurrent.ScheduledThreadPoolExecutor",
                    "java.util.Timer" -> name.equals("<init>") && lacksFactory;
            default -> false;
        };
    }

    static final class Violating {
        List<Object> create(Runnable work) {
            Supplier<Thread.Builder> reference = Thread::ofVirtual;
            return List.of(
                    reference,
                    Thread.ofVirtual(),
                    Thread.ofPlatform(),
                    Thread.startVirtualThread(work),
                    new Thread(work),
                    Executors.newVirtualThreadPerTaskExecutor(),
                    Executors.newFixedThreadPool(1),
                    Executors.defaultThreadFactory(),
                    new ScheduledThreadPoolExecutor(1));
        }
    }

    static final class Conforming {
        List<Object> create(Runnable work) {
            return List.of(
                    Thread.currentThread(),
                    Threads.start("request", work),
                    Threads.platform("shutdown").newThread(work),
                    Executors.newThreadPerTaskExecutor(Threads.virtual("request")),
                    new ScheduledThreadPoolExecutor(1, Threads.platform("timeout")));
        }
    }
}
