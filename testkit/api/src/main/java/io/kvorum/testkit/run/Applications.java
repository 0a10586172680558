package io.kvorum.testkit.run;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.platform.commons.support.AnnotationSupport;

/** Recognizes tests of frameworks that start an application, and keep it for later classes. Thread-safe. */
public final class Applications {
    /** The newest instance of each test class. */
    private static final Map<Class<?>, Object> QUARKUS_INSTANCES = new ConcurrentHashMap<>();

    private Applications() {}

    public static boolean isApplicationTest(Class<?> testClass) {
        return isSpringTest(testClass) || hasExtension(testClass, "io.quarkus.");
    }

    public static boolean isSpringTest(Class<?> testClass) {
        return hasExtension(testClass, "org.springframework.");
    }

    /** Returns the object whose test methods run. Quarkus runs them on a bean instead of JUnit's instance. */
    public static Object actualInstance(Object instance) {
        return QUARKUS_INSTANCES.getOrDefault(instance.getClass(), instance);
    }

    static void constructedByQuarkus(Object bean) {
        Class<?> type = bean.getClass();
        // Quarkus generates a subclass for a test with interceptors.
        QUARKUS_INSTANCES.put(type.getName().endsWith("_Subclass") ? type.getSuperclass() : type, bean);
    }

    private static boolean hasExtension(Class<?> testClass, String prefix) {
        return AnnotationSupport.findRepeatableAnnotations(testClass, ExtendWith.class).stream()
                .flatMap(annotation -> Stream.of(annotation.value()))
                .anyMatch(extension -> extension.getName().startsWith(prefix));
    }
}
