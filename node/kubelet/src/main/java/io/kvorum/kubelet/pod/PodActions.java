package io.kvorum.kubelet.pod;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.LocalObjectReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.cri.CriException;
import io.kvorum.cri.runtime.ContainerConfig;
import io.kvorum.cri.runtime.Image;
import io.kvorum.cri.runtime.PodSandboxConfig;
import io.kvorum.cri.runtime.RuntimeHandlerFeatures;
import io.kvorum.files.DataMount;
import io.kvorum.kubelet.desired.ClaimedVolume;
import io.kvorum.kubelet.desired.ContainerEnvironment;
import io.kvorum.kubelet.desired.PodFields;
import io.kvorum.kubelet.desired.PodRef;
import io.kvorum.kubelet.desired.PodResources;
import io.kvorum.kubelet.desired.SetupFailed;
import io.kvorum.kubelet.pod.runtime.ContainerDevices;
import io.kvorum.kubelet.pod.runtime.ContainerMounts;
import io.kvorum.kubelet.pod.runtime.ContainerSpec;
import io.kvorum.kubelet.pod.runtime.DnsSettings;
import io.kvorum.kubelet.pod.runtime.HostsFile;
import io.kvorum.kubelet.pod.runtime.LogFiles;
import io.kvorum.kubelet.pod.runtime.PodIsolationCheck;
import io.kvorum.kubelet.pod.runtime.RuntimeHandler;
import io.kvorum.kubelet.pod.runtime.SandboxSpec;
import io.kvorum.kubelet.pod.runtime.SeccompProfiles;
import io.kvorum.kubelet.pod.runtime.UserNamespaces;
import io.kvorum.kubelet.pod.state.ObservedContainer;
import io.kvorum.kubelet.pod.state.ObservedSandbox;
import io.kvorum.kubelet.volume.FileVariables;
import io.kvorum.network.policy.PoliciesNotEnforced;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Executes one pod's actions on the runtime and the disk. Used only by the pod worker's thread. */
final class PodActions {
    private static final Logger LOG = LoggerFactory.getLogger(PodActions.class);

    private final PodWorkerContext environment;
    private final PodRef ref;
    private final ContainerEnvironment variables;
    private final UserNamespaces userNamespaces;
    private Optional<Boolean> supportsRecursiveReadOnly = Optional.empty();

    PodActions(PodWorkerContext environment, PodRef ref) {
        this.environment = environment;
        this.ref = ref;
        this.variables = new ContainerEnvironment(environment.objects());
        this.userNamespaces = new UserNamespaces(environment.paths(), Path.of("/etc"));
    }

    PodFields fields(Pod pod, List<String> addresses) {
        return new PodFields(
                pod,
                environment.config().identity().addresses(),
                addresses,
                environment.allocatableCpuMilli(),
                environment.allocatableMemoryBytes(),
                environment.allocatableStorageBytes());
    }

    /** Creates the cgroup, volumes, log directory and sandbox, and returns the sandbox ID. */
    String createSandbox(Pod pod, int attempt) {
        checkSupport(pod);
        if (environment.config().isDrill()) {
            new DrillIsolation(
                            claim -> environment
                                    .objects()
                                    .claim(ref.namespace(), claim)
                                    .map(ClaimedVolume::volume),
                            DataMount.OF_HOST::reachesNetwork)
                    .check(pod);
        }
        support()
                .shortcoming(pod)
                .ifPresent(text -> environment.events().warning(pod, Optional.empty(), "SELinuxNotApplied", text));
        userNamespaces.allocate(pod, () -> runtimeSupports(pod, RuntimeHandlerFeatures::getUserNamespaces));
        String handler = RuntimeHandler.of(pod, environment.objects());
        environment.cgroups().apply(pod, new PodResources(pod).total());
        environment.claimedDevices().prepare(pod);
        environment.volumes().setUp(fields(pod, List.of()));
        makeDirectory(new SandboxSpec(pod).logDirectory(environment.paths()));
        reportMissingPullSecrets(pod);
        dns(pod).omission()
                .ifPresent(text -> environment.events().warning(pod, Optional.empty(), "DNSConfigForming", text));
        return environment
                .addressRequests()
                .during(pod, () -> environment.cri().runPodSandbox(sandboxConfig(pod, attempt), handler));
    }

    private void reportMissingPullSecrets(Pod pod) {
        try {
            String missing = pod.getSpec().getImagePullSecrets().stream()
                    .map(LocalObjectReference::getName)
                    .filter(name -> name != null
                            && !name.isEmpty()
                            && environment
                                    .objects()
                                    .secret(ref.namespace(), name)
                                    .isEmpty())
                    .collect(Collectors.joining(", "));
            if (!missing.isEmpty()) {
                String message =
                        "Unable to retrieve some image pull secrets (%s); attempting to pull the image may not succeed."
                                .formatted(missing);
                environment.events().warning(pod, Optional.empty(), "FailedToRetrieveImagePullSecret", message);
            }
        } catch (KubernetesClientException unreachable) {
            LOG.atDebug()
                    .addKeyValue("pod", ref.fullName())
                    .setCause(unreachable)
                    .log("failed to read image pull secrets");
        }
    }

    private DnsSettings dns(Pod pod) {
        var dns = environment.config().podDns(environment.hasBuiltInDns().getAsBoolean());
        return DnsSettings.of(pod, dns, DnsSettings.ofMachine(dns.resolvConf()));
    }

    /** @throws SetupFailed if this node cannot isolate the pod as it requests */
    void checkSupport(Pod pod) {
        support().check(pod);
        environment.config().limits().security().sysctls().check(pod);
    }

    private PodIsolationCheck support() {
        return new PodIsolationCheck(environment.machine().security(), this::keepsToGivenGroups);
    }

    private boolean keepsToGivenGroups() {
        return environment.cri().statusOf(false).getFeatures().getSupplementalGroupsPolicy();
    }

    private PodSandboxConfig sandboxConfig(Pod pod, int attempt) {
        String domain = environment.config().clusterDomain();

        PodSandboxConfig.Builder config =
                new SandboxSpec(pod).config(attempt, environment.paths(), dns(pod), domain).toBuilder();
        config.getLinuxBuilder().setCgroupParent(environment.cgroups().path(pod));
        userNamespaces.addTo(config, pod);
        return config.build();
    }

    /** Brings the volumes up to date, which also refreshes ConfigMaps, Secrets and tokens. */
    void refreshVolumes(Pod pod, List<String> addresses) {
        environment.volumes().refresh(fields(pod, addresses), failure -> warn(pod, failure));
    }

    /** Records an event for the failure and for each of its suppressed exceptions. */
    void warn(Pod pod, SetupFailed failure) {
        environment.events().warning(pod, Optional.empty(), failure.reason(), failure.message());
        for (Throwable further : failure.getSuppressed()) {
            environment.events().warning(pod, Optional.empty(), failure.reason(), String.valueOf(further.getMessage()));
        }
    }

    /** Creates and starts a container whose image is on the node as {@code reference}, and returns its ID. */
    String startContainer(
            Pod pod,
            Container container,
            String reference,
            int attempt,
            ObservedSandbox sandbox,
            Optional<String> processesOf) {
        ContainerSpec spec = new ContainerSpec(pod, container);
        Optional<Image> image = environment.cri().imageStatus(reference);
        image.ifPresent(spec::checkUser);
        List<String> addresses = addressesOf(pod, sandbox);
        awaitPolicies(pod, addresses);
        writeHosts(pod, addresses);
        var places = environment.volumes().refresh(fields(pod, addresses), failure -> warn(pod, failure));
        Map<String, String> values =
                variables.of(container, fields(pod, addresses), new FileVariables(pod, places)::of);
        Path podDirectory = environment.paths().pod(ref.uid());
        var mounts = new ContainerMounts(environment.volumes(), podDirectory, () -> canMountReadOnlyBelow(pod))
                .of(pod, container, attempt, places, values);
        Path logs = new SandboxSpec(pod).logDirectory(environment.paths());
        makeDirectory(logs.resolve(container.getName()));
        ContainerConfig config = spec.config(new ContainerSpec.Given(
                attempt,
                image,
                values,
                mounts,
                ContainerDevices.of(container, places),
                environment.machine().memoryBytes(),
                new SeccompProfiles(
                        environment.paths().kubelet().resolve("seccomp"),
                        environment.config().limits().security().seccompByDefault()),
                processesOf));
        ContainerConfig isolated = environment.cgroups().addTo(config, pod, container);
        ContainerConfig withDevices = environment.devices().give(pod, container).addTo(isolated);
        ContainerConfig.Builder complete = environment.claimedDevices().addTo(withDevices, pod, container).toBuilder();
        complete.getImageBuilder().setImage(reference);
        userNamespaces.addTo(complete, pod);
        String id = create(sandbox, complete.build(), sandboxConfig(pod, sandbox.attempt()));
        environment
                .events()
                .normal(pod, Optional.of(container.getName()), "Created", "Created container: " + container.getName());
        linkLog(logs.resolve(config.getLogPath()), container.getName(), id);
        environment.cri().startContainer(id);
        environment
                .events()
                .normal(pod, Optional.of(container.getName()), "Started", "Started container " + container.getName());
        return id;
    }

    /** Waits until the pod's network policies are enforced. If its containers started before that, they would briefly be unprotected. */
    private void awaitPolicies(Pod pod, List<String> addresses) {
        try {
            environment.policies().ifPresent(policies -> addresses.forEach(each -> policies.awaitInForce(pod, each)));
        } catch (PoliciesNotEnforced failure) {
            throw new SetupFailed("NetworkNotReady", String.valueOf(failure.getMessage()));
        }
    }

    boolean canMountReadOnlyBelow(Pod pod) {
        try {
            supportsRecursiveReadOnly = supportsRecursiveReadOnly.or(
                    () -> Optional.of(runtimeSupports(pod, RuntimeHandlerFeatures::getRecursiveReadOnlyMounts)));
            return supportsRecursiveReadOnly.orElseThrow();
        } catch (SetupFailed noRuntimeClass) {
            return false;
        }
    }

    private boolean runtimeSupports(Pod pod, Predicate<RuntimeHandlerFeatures> feature) {
        String runtime = RuntimeHandler.of(pod, environment.objects());
        return environment.cri().statusOf(false).getRuntimeHandlersList().stream()
                .filter(handler -> handler.getName().equals(runtime))
                .anyMatch(handler -> feature.test(handler.getFeatures()));
    }

    private String create(ObservedSandbox sandbox, ContainerConfig config, PodSandboxConfig sandboxConfig) {
        try {
            return environment.cri().createContainer(sandbox.id(), config, sandboxConfig);
        } catch (CriException failure) {
            throw new SetupFailed("CreateContainerError", failure.reason());
        }
    }

    List<String> addressesOf(Pod pod, ObservedSandbox sandbox) {
        return Boolean.TRUE.equals(pod.getSpec().getHostNetwork())
                ? environment.config().identity().addresses()
                : sandbox.addresses();
    }

    private void writeHosts(Pod pod, List<String> addresses) {
        SandboxSpec spec = new SandboxSpec(pod);
        Path file = environment.paths().pod(ref.uid()).resolve("etc-hosts");
        try {
            Files.createDirectories(file.getParent());
            String text = spec.hostNetwork()
                    ? HostsFile.ofHostNetwork(pod, Files.readString(Path.of("/etc/hosts")))
                    : HostsFile.of(
                            pod,
                            addresses,
                            spec.hostname(),
                            spec.domainName(environment.config().clusterDomain()));
            if (!Files.exists(file)
                    || Files.size(file) != text.getBytes(StandardCharsets.UTF_8).length
                    || !text.equals(new String(Files.readAllBytes(file), StandardCharsets.UTF_8))) {
                Files.writeString(file, text); // in place, because running containers have the file mounted
            }
            Files.setAttribute(file, "unix:mode", 0644);
        } catch (IOException failure) {
            throw new SetupFailed("CreateContainerConfigError", "hosts file: " + failure);
        }
    }

    private static void makeDirectory(Path directory) {
        try {
            Files.createDirectories(directory);
        } catch (IOException failure) {
            throw new SetupFailed("CreateContainerConfigError", "log directory: " + failure);
        }
    }

    /** Creates the link through which log collectors find a container's log. */
    private void linkLog(Path log, String container, String id) {
        Path link = logLink(container, id);
        try {
            Files.createDirectories(link.getParent());
            Path fresh = link.resolveSibling(link.getFileName() + ".new");
            Files.deleteIfExists(fresh);
            Files.createSymbolicLink(fresh, log);
            Files.move(fresh, link, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException failure) {
            LOG.atWarn().addKeyValue("link", link).setCause(failure).log("failed to link a container log");
        }
    }

    private Path logLink(String container, String id) {
        return environment
                .paths()
                .containerLogs()
                .resolve("%s_%s_%s-%s.log".formatted(ref.name(), ref.namespace(), container, id));
    }

    void removeContainer(ObservedContainer container) {
        environment.cri().removeContainer(container.id());
        try {
            Files.deleteIfExists(logLink(container.name(), container.id()));
            if (!container.logPath().isEmpty()) {
                LogFiles.delete(Path.of(container.logPath()));
            }
        } catch (IOException failure) {
            LOG.atWarn()
                    .addKeyValue("container", container.name())
                    .setCause(failure)
                    .log("failed to remove a container log");
        }
    }

    /** Removes the pod's files and cgroups, after its containers and sandboxes have been removed. */
    void tearDown(Pod pod, List<ObservedContainer> containers) {
        releaseClaims(pod);
        environment.devices().release(ref.uid());
        try {
            environment.volumes().tearDown(ref.uid());
            for (ObservedContainer container : containers) {
                Files.deleteIfExists(logLink(container.name(), container.id()));
            }
            deleteLogs();
        } catch (IOException failure) {
            throw stuck(pod, failure);
        }
        environment.cgroups().remove(ref.uid());
        environment.images().forget(ref.uid());
        environment.policies().ifPresent(policies -> policies.forget(ref.uid()));
    }

    /** Releases the devices and volumes of a terminated pod. Its logs stay. */
    void letGo(Pod pod) {
        environment.devices().release(ref.uid());
        try {
            environment.volumes().letGo(ref.uid());
            environment.volumes().deleteContents(ref.uid());
        } catch (IOException failure) {
            throw stuck(pod, failure);
        }
    }

    /** Unprepares the devices of the pod's claims, after its containers have exited. */
    void releaseClaims(Pod pod) {
        try {
            environment.claimedDevices().release(ref.uid());
        } catch (IOException failure) {
            throw stuck(pod, "FailedUnprepareDynamicResources", failure);
        }
    }

    private UncheckedIOException stuck(Pod pod, IOException failure) {
        return stuck(pod, "FailedUnmount", failure);
    }

    private UncheckedIOException stuck(Pod pod, String reason, IOException failure) {
        environment.events().warning(pod, Optional.empty(), reason, String.valueOf(failure.getMessage()));
        return new UncheckedIOException(
                "failed to clean up pod %s: %s".formatted(ref.fullName(), failure.getMessage()), failure);
    }

    private void deleteLogs() throws IOException {
        Path directory = environment.paths().podLogs().resolve(ref.fullName());
        if (Files.isDirectory(directory)) {
            try (var files = Files.walk(directory)) {
                for (Path each :
                        files.sorted(java.util.Comparator.reverseOrder()).toList()) {
                    Files.deleteIfExists(each);
                }
            }
        }
    }
}
