package io.kvorum.testkit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Runs the tests of a JUnit 5 or 6 class against a Kubernetes cluster, each in a new namespace.
 *
 * <pre>{@code
 * @KvorumTest
 * class ShopOperatorTest {
 *     @Test
 *     void createsDeploymentForShop(KubernetesClient client, Kvorum kvorum) { ... }
 * }
 * }</pre>
 *
 * <p>It injects these types into parameters, and into fields that are neither final nor initialized: {@link Kvorum}, fabric8's {@code
 * KubernetesClient}, the official client's {@code ApiClient}, and a {@link Kubeconfig}. Static fields and the parameters of {@code
 * BeforeAll} methods get a namespace that lasts for the class. Injected objects are closed automatically.
 *
 * <p>In a run that includes such a class, fabric8 clients with the default configuration use a test cluster, in all classes. A test
 * fails before it runs if one of its clients would use another cluster. The configuration parameter {@code kvorum.isolation=class} leaves
 * the other classes alone, and {@code kvorum.isolation=unchecked} also omits the checks.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@ExtendWith({KvorumExtension.class, IsolationExtension.class})
public @interface KvorumTest {
    /** The lifetime of the cluster. */
    Cluster cluster() default Cluster.SHARED;

    /** The number of simulated nodes, from 0 to 250. */
    int nodes() default 1;

    /**
     * Files or directories to {@linkplain Kvorum#apply apply} when the cluster starts: relative to the working directory, or resources such as
     * {@code classpath:META-INF/fabric8}. Objects that an earlier class has deleted are applied again.
     */
    String[] manifests() default {};

    /** An etcd snapshot with the cluster's initial objects; empty for none. */
    String snapshot() default "";

    /** The lifetime of a cluster. */
    enum Cluster {
        /** All classes with the same nodes, manifests and snapshot use one cluster. Cluster-scoped objects outlast their test. */
        SHARED,
        /** The class has its own cluster. */
        PER_CLASS,
        /** Each test has its own cluster, and uses its namespace {@code default}. Nothing is injected into static members. */
        PER_TEST
    }
}
