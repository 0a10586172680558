package io.kvorum.testkit.run;

import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the server of a client, or of an object that has one. It names the types, because each library may be missing. Stateless. */
final class ClientServers {
    private static final Map<String, String> GETTERS = Map.of(
            "io.fabric8.kubernetes.client.Client", "getMasterUrl",
            "io.kubernetes.client.openapi.ApiClient", "getBasePath",
            "io.javaoperatorsdk.operator.junit.HasKubernetesClient", "getKubernetesClient");
    /** The base path of an official client that has not been configured. */
    private static final String UNCONFIGURED = "http://localhost";

    private ClientServers() {}

    /** Returns the URL without a final slash; empty for other objects and for mocks. */
    static Optional<String> of(@Nullable Object object) {
        if (object == null || object.getClass().getName().contains("$MockitoMock$")) {
            return Optional.empty();
        }
        return supertypes(object.getClass())
                .flatMap(type -> getter(type).flatMap(name -> read(type, name, object)).stream())
                .findFirst()
                .flatMap(value ->
                        value instanceof URL || value instanceof String ? normalize(value.toString()) : of(value));
    }

    private static Optional<String> normalize(String url) {
        return url.isEmpty() || url.equals(UNCONFIGURED)
                ? Optional.empty()
                : Optional.of(url.replaceFirst("/+$", "").replace("//localhost:", "//127.0.0.1:"));
    }

    private static Optional<String> getter(Class<?> type) {
        return type.getName().matches("io\\.kubernetes\\.client\\.openapi\\.apis\\.\\w+Api")
                ? Optional.of("getApiClient")
                : Optional.ofNullable(GETTERS.get(type.getName()));
    }

    private static Stream<Class<?>> supertypes(Class<?> type) {
        Stream<Class<?>> direct =
                Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()));
        return Stream.concat(Stream.of(type), direct.flatMap(ClientServers::supertypes));
    }

    private static Optional<Object> read(Class<?> type, String getter, Object object) {
        try {
            return Optional.ofNullable(type.getMethod(getter).invoke(object));
        } catch (InvocationTargetException e) { // only a fake throws here
            return Optional.empty();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot check the server of this version of " + type.getName(), e);
        }
    }
}
