package io.kvorum.testkit.run;

import io.quarkus.test.junit.callback.QuarkusTestAfterConstructCallback;

/** Receives the test instances that Quarkus creates. Quarkus finds it as a service. Stateless. */
public final class QuarkusInstances implements QuarkusTestAfterConstructCallback {
    @Override
    public void afterConstruct(Object instance) {
        Applications.constructedByQuarkus(instance);
    }
}
