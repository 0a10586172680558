package io.kvorum.helmcontroller;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobCondition;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.Json;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.event.EventRecorder;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.informer.Informers;
import io.kvorum.client.objects.HelmFailure;
import io.kvorum.client.objects.TrustedPlacement;
import io.kvorum.client.reconcile.ControlLoop;
import io.kvorum.client.reconcile.Result;
import io.kvorum.helmcontroller.migration.DefaultedFailurePolicy;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The Helm controller: runs a Job to install, upgrade or uninstall the release of each HelmChart. One instance per leader term. Reads
 * HelmCharts, HelmChartConfigs, Secrets, Jobs and the inputs of {@link JobPlacement}; writes the Jobs, their inputs, and the status of
 * HelmCharts.
 */
public final class HelmChartController implements AutoCloseable {
    /** The controller's name in the log. */
    public static final String NAME = "helm-controller";

    private static final Duration SOON = Duration.ofMillis(500);
    /** The polling interval for Secrets with values. Watching all Secrets would use too much memory. */
    private static final Duration SECRETS = Duration.ofSeconds(15);

    private static final Duration CHART_FOLLOWS = Duration.ofSeconds(20);
    /** The packaged Traefik reads its HelmChartConfig without a HelmChart. */
    private static final ObjectKey TRAEFIK = new ObjectKey("kube-system", "traefik");

    private final ObjectApi api;
    private final InstantSource clock;
    private final ChartJob jobs;
    private final ChartAccess access;
    private final JobPlacement placement;
    private final DefaultedFailurePolicy defaults;
    private final EventRecorder events;
    /** Separate informers for kinds that may not exist yet, so that no other controller waits for them. */
    private final Informers own;

    private final Informer<HelmChart> charts;
    private final Informer<HelmChartConfig> configs;
    private final ControlLoop loop;

    public HelmChartController(
            KubernetesClient client,
            Informers informers,
            HelmSettings settings,
            TrustedPlacement.Leader leader,
            InstantSource clock) {
        this.api = new ObjectApi(client);
        this.clock = clock;
        this.jobs = new ChartJob(settings);
        this.access = new ChartAccess(api);
        this.defaults = new DefaultedFailurePolicy(api);
        this.events = new EventRecorder(api, NAME, leader.name(), clock);
        this.loop = new ControlLoop(NAME, 2, this::reconcile);
        this.own = new Informers(client);
        this.charts = own.of(HelmChart.class).onChange(this::look);
        this.configs = own.of(HelmChartConfig.class).onChange(this::look);
        this.placement = new JobPlacement(
                api, informers, leader, () -> charts.all().forEach(chart -> loop.enqueue(ObjectKey.of(chart))));
        informers
                .of(Job.class)
                .onChange((before, after) -> Stream.of(Optional.ofNullable(after), Optional.ofNullable(before))
                        .flatMap(Optional::stream)
                        .findFirst()
                        .ifPresent(this::lookAtChartOf));
    }

    /** Returns the two CRDs as YAML. */
    public static String definitions() {
        try (InputStream yaml = HelmChartController.class.getResourceAsStream("definitions.yaml")) {
            return new String(yaml.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void look(@Nullable HasMetadata before, @Nullable HasMetadata after) {
        if (after != null) {
            loop.enqueue(ObjectKey.of(after));
        } else if (before != null) {
            loop.enqueue(ObjectKey.of(before));
        }
    }

    private void lookAtChartOf(Job job) {
        Optional.ofNullable(job.getMetadata().getLabels())
                .map(labels -> labels.get(ChartJob.CHART))
                .ifPresent(chart -> loop.enqueue(new ObjectKey(job.getMetadata().getNamespace(), chart)));
    }

    public void start() {
        try {
            own.start(Duration.ZERO);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        loop.start();
    }

    private Result reconcile(ObjectKey key) {
        if (!charts.isListed() || !configs.isListed() || !placement.isListed()) {
            return Result.again(SOON);
        }
        Optional<HelmChart> found = api.find(HelmChart.class, key);
        if (found.isEmpty()) {
            return configs.find(key).map(this::tellOfMissingChart).orElse(Result.done());
        }
        Chart chart = chart(found.get());
        if (chart.isUnmanaged()) {
            return Result.done();
        }
        if (chart.isDeleted()) {
            return uninstall(chart, found.get());
        }
        if (chart.text("chart").isEmpty() && chart.text("chartContent").isEmpty()) {
            events.warning(
                    found.get(), "NoChart", "nothing is installed while spec has neither chart nor chartContent");
            return Result.done();
        }
        if (defaults.migrate(key, chart.object())) {
            return Result.again(Duration.ZERO);
        }
        Result result = install(chart, found.get());
        return defaults.isPending(chart.object()) ? Result.again(SECRETS) : result;
    }

    private Chart chart(HelmChart found) {
        ObjectKey key = ObjectKey.of(found);
        JsonNode object = Json.of(found);
        // The informer may be behind, and an upgrade without the values could delete the objects that they enable.
        JsonNode config =
                api.findCurrent(HelmChartConfig.class, key).map(Json::of).orElseGet(Json::object);
        return new Chart(key, object, config.path("spec"), defaults.policy(object, config));
    }

    /** Warns that a HelmChartConfig has no HelmChart. The warning is delayed, because both objects may be created from the same file. */
    private Result tellOfMissingChart(HelmChartConfig config) {
        Instant created = Instant.parse(config.getMetadata().getCreationTimestamp());
        Duration age = Duration.between(created, clock.instant());
        if (age.compareTo(CHART_FOLLOWS) < 0) {
            return Result.again(CHART_FOLLOWS);
        }
        if (!ObjectKey.of(config).equals(TRAEFIK)) {
            events.warning(config, "NoHelmChart", "there is no HelmChart of this name, so these values have no effect");
        }
        return Result.done();
    }

    private Result install(Chart chart, HelmChart object) {
        if (!chart.isHeld()) {
            api.mergePatch(HelmChart.class, chart.key(), chart.hold());
        }
        String hash = ChartHash.of(chart, api);
        Optional<Job> job = api.find(Job.class, new ObjectKey(chart.key().namespace(), ChartJob.name(chart)));
        if (job.isPresent()) {
            if (isTrue(job.get(), "Complete") && !chart.wasDeployed()) {
                api.mergePatch(HelmChart.class, chart.key(), Chart.markDeployed());
                return Result.again(Duration.ZERO);
            }
            boolean isFailed = isTrue(job.get(), "Failed");
            if (isFinished(job.get())) {
                placement.deleteUntrustedPods(job.get());
            }
            String installed = Optional.ofNullable(job.get().getMetadata().getAnnotations())
                    .map(annotations -> annotations.get(ChartJob.HASH))
                    .orElse("");
            if (installed.isEmpty() && isTrue(job.get(), "Complete")) {
                // K3s installed the chart before the cluster was migrated
                api.mergePatch(
                        Job.class,
                        ObjectKey.of(job.get()),
                        "{\"metadata\":{\"annotations\":{\"%s\":\"%s\"}}}".formatted(ChartJob.HASH, hash));
            } else if (!installed.equals(hash)
                    || isMisplaced(job.get())
                    || (!isTrue(job.get(), "Complete") && !ChartJob.hasPolicies(job.get(), chart))
                    || (isFailed && isTriedAgain(chart, job.get()))) {
                // two Helm processes would conflict
                api.delete(job.get(), ObjectApi.Dependents.FOREGROUND);
                return Result.again(SOON);
            }
            report(chart, isFailed);
            return watchingSecrets(chart);
        }
        run(chart, hash);
        events.normal(object, "ApplyJob", "Applying HelmChart using Job " + place(chart));
        report(chart, false);
        return watchingSecrets(chart);
    }

    /**
     * Returns true if a failed Job is replaced: Helm itself did not fail, and the chart sets no {@code backOffLimit}. A Job can use up
     * its retries, for example at a site that is offline for days.
     */
    private static boolean isTriedAgain(Chart chart, Job failed) {
        boolean hasHelmFailed = failed.getStatus().getConditions().stream()
                .anyMatch(condition -> "PodFailurePolicy".equals(condition.getReason()));
        return !hasHelmFailed && !chart.spec().has("backOffLimit");
    }

    private static Result watchingSecrets(Chart chart) {
        return ChartHash.secrets(chart).isEmpty() ? Result.done() : Result.again(SECRETS);
    }

    private void run(Chart chart, String hash) {
        Secret values = ChartValues.secret(chart);
        access.grant(chart);
        access.replace(values);
        access.replace(ChartValues.content(chart));
        api.create(jobs.of(chart, values, hash, placement.isRestricted()));
    }

    private Result uninstall(Chart chart, HelmChart object) {
        if (!chart.isHeld()) {
            return Result.done();
        }
        ObjectKey key = new ObjectKey(chart.key().namespace(), ChartJob.name(chart));
        Optional<Job> job = api.find(Job.class, key);
        if (job.isPresent()) {
            if (isTrue(job.get(), "Complete")) {
                letGo(chart);
            } else if (isFinished(job.get())) {
                placement.deleteUntrustedPods(job.get());
            } else if (isMisplaced(job.get())) {
                api.delete(job.get(), ObjectApi.Dependents.FOREGROUND);
            }
            return Result.done();
        }
        Optional<Job> installing =
                api.find(Job.class, new ObjectKey(chart.key().namespace(), ChartJob.installation(chart)));
        if (installing.isPresent()) {
            api.delete(installing.get(), ObjectApi.Dependents.FOREGROUND);
            return Result.again(SOON);
        }
        try {
            run(chart, "");
            events.normal(object, "RemoveJob", "Uninstalling HelmChart using Job " + place(chart));
        } catch (KubernetesClientException e) {
            if (!access.isEnding(chart.key().namespace())) {
                throw e;
            }
            // no Job can run in a terminating namespace, whose deletion would wait for this object
            letGo(chart);
        }
        return Result.done();
    }

    private void letGo(Chart chart) {
        access.revoke(chart);
        api.mergePatch(HelmChart.class, chart.key(), chart.release());
    }

    private boolean isMisplaced(Job job) {
        return !isFinished(job) && placement.isOutdated(job);
    }

    private static boolean isFinished(Job job) {
        return isTrue(job, "Complete") || isTrue(job, "Failed");
    }

    private static boolean isTrue(Job job, String condition) {
        return job.getStatus() != null
                && job.getStatus().getConditions().stream()
                        .filter(each -> condition.equals(each.getType()))
                        .map(JobCondition::getStatus)
                        .anyMatch("True"::equals);
    }

    private static String place(Chart chart) {
        return chart.key().namespace() + "/" + ChartJob.name(chart);
    }

    private void report(Chart chart, boolean isFailed) {
        ObjectNode status = Json.object().put("jobName", ChartJob.name(chart));
        status.putArray("conditions")
                .addObject()
                .put("type", "JobCreated")
                .put("status", "True")
                .put("reason", "Job created")
                .put("message", "Applying HelmChart using Job " + place(chart));
        ObjectNode failed = status.withArray("conditions")
                .addObject()
                .put("type", "Failed")
                .put("status", isFailed ? "True" : "False");
        if (isFailed) {
            failed.put("reason", "Job failed").put("message", failure(chart));
        }
        chart.object()
                .at("/status/conditions")
                .valueStream()
                .filter(condition -> !condition.path("type").asString("").matches("JobCreated|Failed"))
                .forEach(status.withArray("conditions")::add);
        if (!status.equals(chart.object().path("status"))) {
            ObjectNode patch = Json.object();
            patch.putObject("metadata").set("resourceVersion", chart.object().at("/metadata/resourceVersion"));
            patch.set("status", status);
            api.mergePatchStatus(HelmChart.class, chart.key(), patch.toString());
        }
    }

    private String failure(Chart chart) {
        return api
                .client()
                .pods()
                .inNamespace(chart.key().namespace())
                .withLabel(ChartJob.CHART, chart.name())
                .list()
                .getItems()
                .stream()
                .flatMap(pod -> HelmFailure.of(Json.of(pod)).stream())
                .max(Comparator.comparing(HelmFailure::time))
                .map(HelmFailure::text)
                .orElse("Helm failed; see kubectl logs -n %s job/%s"
                        .formatted(chart.key().namespace(), ChartJob.name(chart)));
    }

    @Override
    public void close() {
        loop.close();
        own.close();
        events.close();
    }
}
