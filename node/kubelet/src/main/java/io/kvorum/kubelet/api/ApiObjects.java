package io.kvorum.kubelet.api;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.authentication.TokenRequest;
import io.fabric8.kubernetes.api.model.authentication.TokenRequestBuilder;
import io.fabric8.kubernetes.api.model.node.v1.RuntimeClass;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.ApiResource;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.kubelet.desired.ClaimedVolume;
import io.kvorum.kubelet.desired.ClusterObjects;
import io.kvorum.kubelet.desired.PodRef;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * {@link ClusterObjects} backed by the API server. Single objects are read on demand, as the node's permissions allow; Services come
 * from an informer. Thread-safe; blocks.
 */
public final class ApiObjects implements ClusterObjects {
    private static final Set<String> RESIZING = Set.of("Resizing", "FileSystemResizePending");

    private final ObjectApi api;
    private final Informer<Service> services;
    private final InstantSource clock;
    private final RootCaCache rootCa;

    public ApiObjects(ObjectApi api, Informer<Service> services, InstantSource clock) {
        this.api = api;
        this.services = services;
        this.clock = clock;
        this.rootCa = new RootCaCache(
                namespace -> api.find(ConfigMap.class, new ObjectKey(namespace, RootCaCache.NAME)), System::nanoTime);
    }

    @Override
    public Optional<ConfigMap> configMap(String namespace, String name) {
        return name.equals(RootCaCache.NAME)
                ? rootCa.find(namespace)
                : api.find(ConfigMap.class, new ObjectKey(namespace, name));
    }

    @Override
    public Optional<Secret> secret(String namespace, String name) {
        return api.find(Secret.class, new ObjectKey(namespace, name));
    }

    @Override
    public Optional<ClaimedVolume> claim(String namespace, String name) {
        return api.find(PersistentVolumeClaim.class, new ObjectKey(namespace, name))
                .flatMap(claim -> Optional.ofNullable(claim.getSpec().getVolumeName())
                        .filter(volume -> !volume.isEmpty())
                        .flatMap(volume -> api.find(PersistentVolume.class, ObjectKey.ofCluster(volume)))
                        .map(volume -> new ClaimedVolume(claim, volume)));
    }

    @Override
    public Optional<ResourceClaim> resourceClaim(String namespace, String name) {
        return api.find(ResourceClaim.class, new ObjectKey(namespace, name));
    }

    @Override
    public void tellCapacity(PersistentVolumeClaim claim, Quantity capacity) {
        String deletions = RESIZING.stream()
                .map(type -> "{\"type\":\"" + type + "\",\"$patch\":\"delete\"}")
                .collect(Collectors.joining(","));
        api.strategicPatchStatus(PersistentVolumeClaim.class, ObjectKey.of(claim), """
                {"status":{"capacity":{"storage":"%s"},"conditions":[%s],"allocatedResourceStatuses":{"storage":null}}}
                """.formatted(capacity, deletions));
    }

    @Override
    public Optional<CSIDriver> storageDriver(String name) {
        return api.find(CSIDriver.class, ObjectKey.ofCluster(name));
    }

    /** The node authorizer denies reading an attachment that does not exist, so a denial means not found. */
    @Override
    public Optional<VolumeAttachment> attachment(String name) {
        try {
            return api.find(VolumeAttachment.class, ObjectKey.ofCluster(name));
        } catch (KubernetesClientException rejected) {
            if (rejected.getCode() == 403) {
                return Optional.empty();
            }
            throw rejected;
        }
    }

    @Override
    public Optional<Node> node(String name) {
        return api.find(Node.class, ObjectKey.ofCluster(name));
    }

    /** A binding adds no managed field. Informers drop the managed fields, so this reads the pod. */
    @Override
    public boolean isCreatedWithNodeName(PodRef pod) {
        return api.findAt(ApiResource.of(Pod.class).path(new ObjectKey(pod.namespace(), pod.name()))).stream()
                .flatMap(stored -> stored.at("/metadata/managedFields").valueStream())
                .anyMatch(entry -> !entry.has("subresource")
                        && entry.at("/fieldsV1/f:spec").has("f:nodeName"));
    }

    @Override
    public Optional<String> runtimeHandler(String runtimeClass) {
        return api.find(RuntimeClass.class, ObjectKey.ofCluster(runtimeClass)).map(RuntimeClass::getHandler);
    }

    @Override
    public List<Service> services(String namespace) {
        return services.all();
    }

    @Override
    public Token token(PodRef pod, String serviceAccount, Optional<String> audience, long expirationSeconds) {
        TokenRequestBuilder request = new TokenRequestBuilder()
                .withNewSpec()
                .withExpirationSeconds(expirationSeconds)
                .withNewBoundObjectRef()
                .withApiVersion("v1")
                .withKind("Pod")
                .withName(pod.name())
                .withUid(pod.uid())
                .endBoundObjectRef()
                .endSpec();
        audience.ifPresent(name -> request.editSpec().withAudiences(name).endSpec());
        Instant issued = clock.instant();
        TokenRequest answer = api.client()
                .serviceAccounts()
                .inNamespace(pod.namespace())
                .withName(serviceAccount)
                .tokenRequest(request.build());
        return new Token(
                answer.getStatus().getToken(),
                issued,
                Instant.parse(answer.getStatus().getExpirationTimestamp()));
    }
}
