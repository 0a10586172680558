package io.kvorum.controllers.images;

import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.image.ImagePlan;
import io.kvorum.client.image.NodeImages;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.informer.Informers;
import io.kvorum.client.objects.PodState;
import io.kvorum.controllers.Owners;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Reads the images of all workloads from the informers. Thread-safe. */
final class WorkloadImages {
    private static final Comparator<ImagePlan.Key> ORDER = Comparator.comparing(ImagePlan.Key::namespace)
            .thenComparing(ImagePlan.Key::workload)
            .thenComparing(ImagePlan.Key::image);

    /** Later than the creation of any pod, so that a CronJob's template prevails. */
    private static final String LATEST = "9999";

    private final Informer<Pod> pods;
    private final Informer<CronJob> cronJobs;
    private final Informer<ServiceAccount> accounts;
    private final Informer<ReplicaSet> replicaSets;
    private final Informer<StatefulSet> statefulSets;
    private final Informer<Job> jobs;

    WorkloadImages(Informers informers, Runnable changed) {
        this.pods = informers.of(Pod.class).onChange((_, _) -> changed.run());
        this.cronJobs = informers.of(CronJob.class).onChange((_, _) -> changed.run());
        this.accounts = informers.of(ServiceAccount.class).onChange((_, _) -> changed.run());
        this.replicaSets = informers.of(ReplicaSet.class);
        this.statefulSets = informers.of(StatefulSet.class);
        this.jobs = informers.of(Job.class);
        all().forEach(informer -> informer.onListed(changed));
    }

    boolean areListed() {
        return all().allMatch(Informer::isListed);
    }

    private Stream<Informer<?>> all() {
        return Stream.of(pods, cronJobs, accounts, replicaSets, statefulSets, jobs);
    }

    Collection<WorkloadImage> read() {
        Map<ImagePlan.Key, WorkloadImage> images = new TreeMap<>(ORDER);
        for (Pod pod : pods.all()) {
            // A node writes its mirror pods, and could name any image in them.
            if (pod.getMetadata().getAnnotations().containsKey("kubernetes.io/config.mirror")) {
                continue;
            }
            Optional<WorkloadImage.Model> model =
                    PodState.isFinished(pod) ? Optional.empty() : Optional.of(modelOf(pod));
            for (String name : NodeImages.imagesOf(pod.getSpec())) {
                WorkloadImage image = images.computeIfAbsent(ImagePlan.Key.of(pod, name), WorkloadImage::new);
                image.add(pod);
                model.ifPresent(image::add);
            }
        }
        for (CronJob cronJob : cronJobs.all()) {
            String namespace = cronJob.getMetadata().getNamespace();
            PodSpec spec = withPullSecrets(
                    namespace,
                    cronJob.getSpec().getJobTemplate().getSpec().getTemplate().getSpec());
            for (String name : NodeImages.imagesOf(spec)) {
                var key = new ImagePlan.Key(
                        namespace, "CronJob/" + cronJob.getMetadata().getName(), name);
                WorkloadImage image = images.computeIfAbsent(key, WorkloadImage::new);
                image.add(new WorkloadImage.Model(spec, nodeOf(spec), true, LATEST));
                image.isScheduled = !Boolean.TRUE.equals(cronJob.getSpec().getSuspend());
            }
        }
        return images.values();
    }

    /** The pod cannot move while its controller is unknown, whose template may name a node. */
    private WorkloadImage.Model modelOf(Pod pod) {
        String created = Objects.requireNonNullElse(pod.getMetadata().getCreationTimestamp(), "");
        Optional<OwnerReference> owner = Owners.controllerOf(pod);
        var key = new ObjectKey(
                pod.getMetadata().getNamespace(),
                owner.map(OwnerReference::getName).orElse(""));
        String kind =
                owner.map(each -> each.getApiVersion() + "/" + each.getKind()).orElse("");
        Optional<PodTemplateSpec> template;
        switch (kind) {
            case "apps/v1/ReplicaSet" ->
                template = replicaSets.find(key).map(set -> set.getSpec().getTemplate());
            case "apps/v1/StatefulSet" ->
                template = statefulSets.find(key).map(set -> set.getSpec().getTemplate());
            case "batch/v1/Job" ->
                template = jobs.find(key).map(job -> job.getSpec().getTemplate());
            default -> {
                boolean canMove = !kind.isEmpty() && !kind.equals("apps/v1/DaemonSet");
                return new WorkloadImage.Model(pod.getSpec(), "", canMove, created);
            }
        }
        String node = template.map(each -> nodeOf(each.getSpec())).orElse("");
        return new WorkloadImage.Model(pod.getSpec(), node, template.isPresent(), created);
    }

    /** Admission gives a pod without pull secrets those of its ServiceAccount. */
    private PodSpec withPullSecrets(String namespace, PodSpec spec) {
        String name = Objects.requireNonNullElse(spec.getServiceAccountName(), "");
        return accounts.find(new ObjectKey(namespace, name.isEmpty() ? "default" : name))
                .filter(account -> spec.getImagePullSecrets().isEmpty()
                        && !account.getImagePullSecrets().isEmpty())
                .map(account -> new PodSpecBuilder(spec)
                        .withImagePullSecrets(account.getImagePullSecrets())
                        .build())
                .orElse(spec);
    }

    private static String nodeOf(PodSpec template) {
        return Objects.requireNonNullElse(template.getNodeName(), "");
    }
}
