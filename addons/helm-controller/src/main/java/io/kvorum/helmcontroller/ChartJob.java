package io.kvorum.helmcontroller;

import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.kvorum.client.Json;
import io.kvorum.client.objects.TrustedPlacement;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Builds the Jobs that run Helm, with the arguments that K3s's image expects. Thread-safe. */
final class ChartJob {
    static final String CHART = "helmcharts.helm.cattle.io/chart";
    /** The hash of the chart that a Job installs. Jobs that K3s created do not have it. */
    static final String HASH = "kvorum.io/chart-hash";

    private static final String K3S_HASH = "helmcharts.helm.cattle.io/configHash";
    private static final int RETRIES = 1000;
    /** The Job's retry limit when each attempt leaves a pod behind. */
    private static final int FEW_RETRIES = 5;

    /** The exit code for a Helm failure that a user must resolve. */
    private static final int ABORTED = 65;
    /** Strings that Helm should parse as other types. Quoted digits, such as a password, remain a string. */
    private static final Pattern TYPED = Pattern.compile("true|false|null", Pattern.CASE_INSENSITIVE);

    private final HelmSettings settings;

    ChartJob(HelmSettings settings) {
        this.settings = settings;
    }

    static OwnerReference owner(Chart chart) {
        return new OwnerReferenceBuilder()
                .withApiVersion("helm.cattle.io/v1")
                .withKind("HelmChart")
                .withName(chart.name())
                .withUid(chart.uid())
                .withController(false)
                .withBlockOwnerDeletion(false)
                .build();
    }

    static String name(Chart chart) {
        return chart.isDeleted() ? "helm-delete-" + chart.name() : installation(chart);
    }

    /** Returns the name of the Job that installs or upgrades the chart. */
    static String installation(Chart chart) {
        return "helm-install-" + chart.name();
    }

    static String account(Chart chart) {
        return "helm-" + chart.name();
    }

    /** @param isRestricted true if the Job must run on a trusted node */
    Job of(Chart chart, Secret values, String hash, boolean isRestricted) {
        ObjectNode job = template();
        ObjectNode metadata = job.withObject("/metadata");
        metadata.put("namespace", chart.key().namespace()).put("name", name(chart));
        metadata.putObject("labels").put(CHART, chart.name());
        metadata.putObject("annotations").put(HASH, hash);
        metadata.putArray("ownerReferences").add(Json.of(owner(chart)));
        ObjectNode spec = job.withObject("/spec");
        spec.put(
                "backoffLimit",
                chart.spec().path("backOffLimit").asInt(chart.isLeftToPeople() ? FEW_RETRIES : RETRIES));
        ObjectNode podMetadata = spec.withObject("/template/metadata");
        podMetadata.putObject("labels").put(CHART, chart.name());
        podMetadata.putObject("annotations").put(K3S_HASH, "SHA256=" + hash);
        ObjectNode pod = spec.withObject("/template/spec");
        pod.put("serviceAccountName", account(chart));
        ObjectNode container = (ObjectNode) pod.path("containers").path(0);
        container.put("image", chart.text("jobImage").isEmpty() ? settings.image() : chart.text("jobImage"));
        arguments(chart).forEach(container.putArray("args")::add);
        environment(chart, container.putArray("env"));
        volumes(chart, values, pod, container);
        if (settings.resources() != null) {
            container.set("resources", Json.parse(settings.resources()));
        }
        securityContext(chart, "podSecurityContext", pod);
        securityContext(chart, "securityContext", container);
        if (chart.isLeftToPeople()) {
            abortOnFailure(spec, pod);
        }
        if (chart.is("bootstrap")) {
            runBeforeThePodNetwork(pod);
        }
        if (isRestricted) {
            TrustedPlacement.restrict(pod);
        }
        return Json.read(job.toString(), Job.class);
    }

    private static ObjectNode template() {
        try (InputStream yaml = ChartJob.class.getResourceAsStream("job.yaml")) {
            return Json.of(Json.read(new String(yaml.readAllBytes(), StandardCharsets.UTF_8), Job.class));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<String> arguments(Chart chart) {
        if (chart.isDeleted()) {
            return List.of("delete");
        }
        List<String> arguments = new ArrayList<>(List.of("install"));
        flag(chart, "createNamespace", "--create-namespace", arguments);
        flag(chart, "takeOwnership", "--take-ownership", arguments);
        merging(chart, arguments);
        if (!chart.text("timeout").isEmpty()) {
            arguments.addAll(List.of("--timeout", chart.text("timeout")));
        }
        new TreeMap<>(chart.spec().path("set").properties().stream()
                        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)))
                .forEach((name, value) -> set(name, value, arguments));
        return arguments;
    }

    private static void merging(Chart chart, List<String> arguments) {
        Optional<String> serverSide = chart.serverSide();
        // only server-side apply has field owners, and Helm 3 releases would not switch to it
        if (chart.forceConflicts().orElse(serverSide.isPresent()) && !serverSide.equals(Optional.of("false"))) {
            arguments.addAll(List.of("--server-side", "true", "--force-conflicts"));
        } else {
            serverSide.ifPresent(text -> arguments.addAll(List.of("--server-side", text)));
        }
    }

    private static void flag(Chart chart, String field, String flag, List<String> arguments) {
        if (chart.is(field)) {
            arguments.add(flag);
        }
    }

    private static void set(String name, JsonNode value, List<String> arguments) {
        String text = value.asString("");
        arguments.add(value.isNumber() || TYPED.matcher(text).matches() ? "--set" : "--set-string");
        // a comma would start the next value, and a dollar sign a container variable
        arguments.add((name + "=" + text.replaceAll("\\\\*,", "\\\\,")).replace("$", "$$"));
    }

    private void environment(Chart chart, ArrayNode into) {
        put(into, "NAME", chart.name());
        put(into, "VERSION", chart.text("version"));
        put(into, "REPO", chart.text("repo"));
        put(
                into,
                "HELM_DRIVER",
                Optional.of(chart.text("driver"))
                        .filter(text -> !text.isEmpty())
                        .orElse("secret"));
        put(into, "CHART_NAMESPACE", chart.key().namespace());
        put(into, "CHART", chart.text("chart"));
        put(into, "HELM_VERSION", chart.text("helmVersion"));
        put(into, "TARGET_NAMESPACE", chart.targetNamespace());
        for (var each : new TreeMap<>(Map.of(
                        "AUTH_PASS_CREDENTIALS", "authPassCredentials",
                        "INSECURE_SKIP_TLS_VERIFY", "insecureSkipTLSVerify",
                        "PLAIN_HTTP", "plainHTTP"))
                .entrySet()) {
            put(into, each.getKey(), Boolean.toString(chart.is(each.getValue())));
        }
        policies(chart).forEach((name, value) -> put(into, name, value));
        new TreeMap<>(settings.environment()).forEach((name, value) -> put(into, name, value));
        if (chart.is("bootstrap")) {
            put(into, "BOOTSTRAP", "true");
            put(into, "KUBERNETES_SERVICE_HOST", "127.0.0.1");
            put(into, "KUBERNETES_SERVICE_PORT", Integer.toString(settings.apiPort()));
        }
    }

    /**
     * Returns the variables for failures and conflicts. The defaults are variables that only the bundled image reads: another image
     * never uninstalls the release, and gets no flag that Helm 3 lacks.
     */
    private static Map<String, String> policies(Chart chart) {
        boolean isDefault = chart.failurePolicy().isEmpty();
        return new TreeMap<>(Map.of(
                "FAILURE_POLICY",
                isDefault ? "retry" : chart.failurePolicy(),
                // uninstalling would delete the adopted objects
                "REPEAT_FIRST_INSTALL",
                Boolean.toString(isDefault && !chart.is("takeOwnership") && !chart.wasDeployed()),
                "FORCE_CONFLICTS",
                Boolean.toString(
                        chart.forceConflicts().isEmpty() && chart.serverSide().isEmpty())));
    }

    /** Returns true if the Job handles failures and conflicts as the chart requires. */
    static boolean hasPolicies(Job job, Chart chart) {
        return Json.of(job)
                .at("/spec/template/spec/containers/0/env")
                .valueStream()
                .map(each -> Map.entry(
                        each.path("name").asString(""), each.path("value").asString("")))
                .toList()
                .containsAll(policies(chart).entrySet());
    }

    private static void put(ArrayNode environment, String name, String value) {
        environment.addObject().put("name", name).put("value", value);
    }

    private static void volumes(Chart chart, Secret values, ObjectNode pod, ObjectNode container) {
        ArrayNode volumes = pod.withArray("/volumes");
        volumes.addObject()
                .put("name", "values")
                .putObject("projected")
                .set("sources", ChartValues.valueSources(chart, values));
        volumes.addObject().put("name", "content").putObject("configMap").put("name", "chart-content-" + chart.name());
        ArrayNode mounts = container.withArray("/volumeMounts");
        chart.reference("authSecret").ifPresent(secret -> {
            volumes.addObject().put("name", "auth").putObject("secret").put("secretName", secret);
            mounts.addObject().put("name", "auth").put("mountPath", "/auth");
        });
        chart.reference("dockerRegistrySecret").ifPresent(secret -> {
            ObjectNode source = volumes.addObject().put("name", "dockerconfig").putObject("secret");
            source.put("secretName", secret)
                    .putArray("items")
                    .addObject()
                    .put("key", ".dockerconfigjson")
                    .put("path", "config.json");
            mounts.addObject().put("name", "dockerconfig").put("mountPath", "/home/klipper-helm/.docker");
        });
        ArrayNode authorities = ChartValues.authoritySources(chart, values);
        if (!authorities.isEmpty()) {
            volumes.addObject().put("name", "ca-files").putObject("projected").set("sources", authorities);
            mounts.addObject().put("name", "ca-files").put("mountPath", "/ca-files");
        }
    }

    private static void securityContext(Chart chart, String field, ObjectNode of) {
        if (chart.spec().path(field).isObject()) {
            of.set("securityContext", chart.spec().path(field));
        }
    }

    private static void abortOnFailure(ObjectNode job, ObjectNode pod) {
        pod.put("restartPolicy", "Never");
        ObjectNode rule =
                job.putObject("podFailurePolicy").putArray("rules").addObject().put("action", "FailJob");
        rule.putObject("onExitCodes")
                .put("containerName", "helm")
                .put("operator", "In")
                .putArray("values")
                .add(ABORTED);
    }

    private static void runBeforeThePodNetwork(ObjectNode pod) {
        pod.put("hostNetwork", true);
        pod.withObject("/nodeSelector").put("node-role.kubernetes.io/control-plane", "true");
        for (String taint : List.of(
                "node.kubernetes.io/not-ready",
                "node.kubernetes.io/network-unavailable",
                "node.cloudprovider.kubernetes.io/uninitialized")) {
            pod.withArray("/tolerations")
                    .addObject()
                    .put("key", taint)
                    .put("operator", "Exists")
                    .put("effect", "NoSchedule");
        }
    }
}
