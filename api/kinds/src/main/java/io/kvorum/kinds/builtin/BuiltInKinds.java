package io.kvorum.kinds.builtin;

import io.kvorum.apimachinery.type.BuiltInCatalogue;
import io.kvorum.apimachinery.type.GroupVersionResource;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.Kinds;
import io.kvorum.kinds.apps.ControllerRevision;
import io.kvorum.kinds.apps.DaemonSet;
import io.kvorum.kinds.apps.Deployment;
import io.kvorum.kinds.apps.ReplicaSet;
import io.kvorum.kinds.apps.ReplicationController;
import io.kvorum.kinds.apps.StatefulSet;
import io.kvorum.kinds.autoscaling.HorizontalPodAutoscaler;
import io.kvorum.kinds.batch.CronJob;
import io.kvorum.kinds.batch.Job;
import io.kvorum.kinds.certificates.CertificateSigningRequest;
import io.kvorum.kinds.coordination.Lease;
import io.kvorum.kinds.core.ComponentStatus;
import io.kvorum.kinds.core.ConfigMap;
import io.kvorum.kinds.core.Endpoints;
import io.kvorum.kinds.core.Namespace;
import io.kvorum.kinds.core.Pod;
import io.kvorum.kinds.core.PodTemplate;
import io.kvorum.kinds.core.Secret;
import io.kvorum.kinds.core.Service;
import io.kvorum.kinds.core.ServiceAccount;
import io.kvorum.kinds.core.event.Event;
import io.kvorum.kinds.core.limits.LimitRange;
import io.kvorum.kinds.core.limits.ResourceQuota;
import io.kvorum.kinds.core.node.Node;
import io.kvorum.kinds.core.volume.PersistentVolume;
import io.kvorum.kinds.core.volume.PersistentVolumeClaim;
import io.kvorum.kinds.discovery.EndpointSlice;
import io.kvorum.kinds.events.EventsV1Event;
import io.kvorum.kinds.extension.AdmissionPolicy;
import io.kvorum.kinds.extension.AdmissionPolicyBinding;
import io.kvorum.kinds.extension.ApiService;
import io.kvorum.kinds.extension.CustomResourceDefinition;
import io.kvorum.kinds.extension.WebhookConfiguration;
import io.kvorum.kinds.flowcontrol.FlowSchema;
import io.kvorum.kinds.flowcontrol.PriorityLevelConfiguration;
import io.kvorum.kinds.k3s.EtcdSnapshotFile;
import io.kvorum.kinds.networking.Ingress;
import io.kvorum.kinds.networking.IngressClass;
import io.kvorum.kinds.networking.IpAddress;
import io.kvorum.kinds.networking.NetworkPolicy;
import io.kvorum.kinds.networking.ServiceCidr;
import io.kvorum.kinds.node.RuntimeClass;
import io.kvorum.kinds.policy.PodDisruptionBudget;
import io.kvorum.kinds.rbac.Role;
import io.kvorum.kinds.rbac.RoleBinding;
import io.kvorum.kinds.resource.DeviceClass;
import io.kvorum.kinds.resource.ResourceClaim;
import io.kvorum.kinds.resource.ResourceClaimTemplate;
import io.kvorum.kinds.resource.ResourceSlice;
import io.kvorum.kinds.scheduling.PriorityClass;
import io.kvorum.kinds.storage.CsiDriver;
import io.kvorum.kinds.storage.CsiNode;
import io.kvorum.kinds.storage.CsiStorageCapacity;
import io.kvorum.kinds.storage.StorageClass;
import io.kvorum.kinds.storage.VolumeAttachment;
import io.kvorum.kinds.storage.VolumeAttributesClass;

/** The kinds that every Kubernetes server has. Stateless. */
public final class BuiltInKinds {
    private BuiltInKinds() {}

    /** Reads names and verbs; each schema and kind is loaded on first use. */
    public static Kinds load() {
        return new Kinds(BuiltInCatalogue.load(), BuiltInKinds::of);
    }

    /** Returns the kind of a resource in any version; {@link Kind#PLAIN} if it has no specific behaviour. */
    static Kind of(GroupVersionResource id) {
        return switch (id.qualified()) {
            case "pods" -> new Pod();
            case "podtemplates" -> new PodTemplate();
            case "services" -> new Service();
            case "endpoints" -> new Endpoints();
            case "namespaces" -> new Namespace();
            case "nodes" -> new Node();
            case "secrets" -> new Secret();
            case "configmaps" -> new ConfigMap();
            case "serviceaccounts" -> new ServiceAccount();
            case "events" -> new Event();
            case "limitranges" -> new LimitRange();
            case "resourcequotas" -> new ResourceQuota();
            case "persistentvolumes" -> new PersistentVolume();
            case "persistentvolumeclaims" -> new PersistentVolumeClaim();
            case "componentstatuses" -> new ComponentStatus();
            case "deployments.apps" -> new Deployment();
            case "replicasets.apps" -> new ReplicaSet();
            case "replicationcontrollers" -> new ReplicationController();
            case "statefulsets.apps" -> new StatefulSet();
            case "daemonsets.apps" -> new DaemonSet();
            case "controllerrevisions.apps" -> new ControllerRevision();
            case "jobs.batch" -> new Job();
            case "cronjobs.batch" -> new CronJob();
            case "horizontalpodautoscalers.autoscaling" -> new HorizontalPodAutoscaler();
            case "ingresses.networking.k8s.io" -> new Ingress();
            case "ingressclasses.networking.k8s.io" -> new IngressClass();
            case "networkpolicies.networking.k8s.io" -> new NetworkPolicy();
            case "ipaddresses.networking.k8s.io" -> new IpAddress();
            case "servicecidrs.networking.k8s.io" -> new ServiceCidr();
            case "endpointslices.discovery.k8s.io" -> new EndpointSlice();
            case "storageclasses.storage.k8s.io" -> new StorageClass();
            case "volumeattributesclasses.storage.k8s.io" -> new VolumeAttributesClass();
            case "volumeattachments.storage.k8s.io" -> new VolumeAttachment();
            case "csidrivers.storage.k8s.io" -> new CsiDriver();
            case "csinodes.storage.k8s.io" -> new CsiNode();
            case "csistoragecapacities.storage.k8s.io" -> new CsiStorageCapacity();
            case "roles.rbac.authorization.k8s.io" -> new Role(true);
            case "clusterroles.rbac.authorization.k8s.io" -> new Role(false);
            case "rolebindings.rbac.authorization.k8s.io" -> new RoleBinding(true);
            case "clusterrolebindings.rbac.authorization.k8s.io" -> new RoleBinding(false);
            case "poddisruptionbudgets.policy" -> new PodDisruptionBudget();
            case "priorityclasses.scheduling.k8s.io" -> new PriorityClass();
            case "runtimeclasses.node.k8s.io" -> new RuntimeClass();
            case "leases.coordination.k8s.io" -> new Lease();
            case "events.events.k8s.io" -> new EventsV1Event();
            case "certificatesigningrequests.certificates.k8s.io" -> new CertificateSigningRequest();
            case "deviceclasses.resource.k8s.io" -> new DeviceClass();
            case "resourceclaims.resource.k8s.io" -> new ResourceClaim();
            case "resourceclaimtemplates.resource.k8s.io" -> new ResourceClaimTemplate();
            case "resourceslices.resource.k8s.io" -> new ResourceSlice();
            case "flowschemas.flowcontrol.apiserver.k8s.io" -> new FlowSchema();
            case "prioritylevelconfigurations.flowcontrol.apiserver.k8s.io" -> new PriorityLevelConfiguration();
            case "customresourcedefinitions.apiextensions.k8s.io" -> new CustomResourceDefinition();
            case "apiservices.apiregistration.k8s.io" -> new ApiService();
            case "mutatingwebhookconfigurations.admissionregistration.k8s.io" -> new WebhookConfiguration(true);
            case "validatingwebhookconfigurations.admissionregistration.k8s.io" -> new WebhookConfiguration(false);
            case "mutatingadmissionpolicies.admissionregistration.k8s.io" -> new AdmissionPolicy(true);
            case "validatingadmissionpolicies.admissionregistration.k8s.io" -> new AdmissionPolicy(false);
            case "mutatingadmissionpolicybindings.admissionregistration.k8s.io" -> new AdmissionPolicyBinding(true);
            case "validatingadmissionpolicybindings.admissionregistration.k8s.io" -> new AdmissionPolicyBinding(false);
            case "etcdsnapshotfiles.k3s.cattle.io" -> new EtcdSnapshotFile();
            default -> Kind.PLAIN;
        };
    }
}
