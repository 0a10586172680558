package io.kvorum.testkit.run;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.http.BasicBuilder;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.Interceptor;
import java.util.Comparator;
import java.util.ServiceLoader;
import java.util.stream.Stream;

/**
 * Passes each request of a fabric8 client through the {@link ConnectionGuard}, however the client was configured. fabric8 finds it as a
 * service, and it delegates to the implementation that fabric8 would have chosen. Stateless.
 */
public final class GuardedHttpClients implements HttpClient.Factory {
    @Override
    public int priority() {
        return Integer.MAX_VALUE;
    }

    @Override
    public HttpClient.Builder newBuilder() {
        return guarded(implementation().newBuilder());
    }

    @Override
    public HttpClient.Builder newBuilder(Config config) {
        return guarded(implementation().newBuilder(config));
    }

    private static HttpClient.Builder guarded(HttpClient.Builder builder) {
        if (ConnectionGuard.isCalledFrom("io.fabric8.kubernetes.client.server.mock.")) {
            return builder;
        }
        TestRun run = TestRun.current();
        return builder.addOrReplaceInterceptor("kvorum-testkit", new Interceptor() {
            @Override
            public void before(BasicBuilder changes, HttpRequest request, RequestTags tags) {
                ConnectionGuard.check(run, request.uri());
            }
        });
    }

    private static HttpClient.Factory implementation() {
        return Stream.of(Thread.currentThread().getContextClassLoader(), HttpClient.class.getClassLoader())
                .flatMap(loader -> ServiceLoader.load(HttpClient.Factory.class, loader).stream()
                        .map(ServiceLoader.Provider::get)
                        .filter(factory -> !(factory instanceof GuardedHttpClients))
                        .max(Comparator.comparingInt(HttpClient.Factory::priority))
                        .stream())
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no HTTP client of fabric8 is on the class path"));
    }
}
