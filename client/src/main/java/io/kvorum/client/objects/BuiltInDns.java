package io.kvorum.client.objects;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.kvorum.client.ObjectKey;
import java.util.Map;
import java.util.Objects;

/** Identifies the objects in {@code kube-system} that represent the nodes' built-in DNS servers. Stateless. */
public final class BuiltInDns {
    /** Marks an object that {@code --disable=coredns} removes. On the Deployment, its value is the placeholder image. */
    public static final String ANNOTATION = "kvorum.io/built-in-dns";

    /** Marks the objects of {@code --coredns-pods}. On the Service, it means that the pods have taken over. */
    public static final String PODS_ANNOTATION = "kvorum.io/coredns-pods";

    public static final ObjectKey SERVICE = new ObjectKey("kube-system", "kube-dns");

    /** The key of both the Deployment and the ConfigMap. */
    public static final ObjectKey COREDNS = new ObjectKey("kube-system", "coredns");

    private BuiltInDns() {}

    public static boolean isMarked(HasMetadata object) {
        Map<String, String> annotations = object.getMetadata().getAnnotations();
        return annotations != null && annotations.containsKey(ANNOTATION);
    }

    public static boolean isForPods(HasMetadata object) {
        Map<String, String> annotations = object.getMetadata().getAnnotations();
        return annotations != null && annotations.containsKey(PODS_ANNOTATION);
    }

    /** Returns true for the Deployment that has no pods. Once a user sets another image, it is an ordinary Deployment. */
    public static boolean isPlaceholder(Deployment deployment) {
        return ObjectKey.of(deployment).equals(COREDNS)
                && isMarked(deployment)
                && deployment.getSpec().getTemplate().getSpec().getContainers().stream()
                        .allMatch(container -> Objects.equals(
                                container.getImage(),
                                deployment.getMetadata().getAnnotations().get(ANNOTATION)));
    }
}
