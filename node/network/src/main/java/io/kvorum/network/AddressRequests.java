package io.kvorum.network;

import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.files.AtomicFile;
import io.kvorum.model.IpNetwork;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a pod's new sandbox the pod's previous address, so that stored EndpointSlices are still right after a reboot without a quorum.
 * The CRI cannot request an address, so the request is a file that a wrapper of the host-local plugin reads. Thread-safe.
 */
public final class AddressRequests {
    static final String PLUGIN = "kvorum-ipam";

    private static final Logger LOG = LoggerFactory.getLogger(AddressRequests.class);

    private final Path directory;
    private final LocalPods pods;
    private long examinedSpares;

    /** @param directory holds the requests; need not survive a reboot */
    public AddressRequests(Path directory, LocalPods pods) {
        this.directory = directory;
        this.pods = pods;
    }

    void setPodCidr(IpNetwork cidr) {
        pods.in(cidr.family()).setPodCidr(cidr);
    }

    /** Returns the text of the {@link #PLUGIN}. */
    String plugin() {
        return """
                #!/bin/sh
                # Runs host-local with the address that the kubelet requests for the pod. If that fails, any address is used.
                plugin=${0%%/*}/host-local
                uid=${CNI_ARGS##*K8S_POD_UID=}
                request='%s'/${uid%%%%;*}
                if [ "$CNI_COMMAND" != ADD ] || [ ! -f "$request" ] || ! read -r address second <"$request"; then
                  exec "$plugin"
                fi
                config=
                while IFS= read -r line || [ -n "$line" ]; do config=$config$line; done
                both=$config
                [ -z "$second" ] || both='{"args":{"cni":{"ips":["'$second'"]}},'${config#*\\{}
                if result=$(printf %%s "$both" | CNI_ARGS="$CNI_ARGS;IP=$address" "$plugin"); then
                  printf %%s "$result"
                else
                  printf %%s "$config" | "$plugin"
                fi
                """.formatted(directory);
    }

    /** Creates a pod's sandbox while its request exists, and returns the result of {@code creation}. */
    public String during(Pod pod, Supplier<String> creation) {
        List<String> addresses = pods.views().stream()
                .flatMap(view -> choose(view, pod).stream())
                .toList();
        if (addresses.isEmpty()) {
            return creation.get();
        }
        Path request = directory.resolve(pod.getMetadata().getUid());
        try {
            AtomicFile.write(request, String.join(" ", addresses) + "\n", "rw-------");
        } catch (UncheckedIOException failure) {
            LOG.atWarn()
                    .addKeyValue("file", request)
                    .setCause(failure)
                    .log("failed to request a pod's address; it gets a new one");
            return creation.get();
        }
        try {
            return creation.get();
        } finally {
            AtomicFile.delete(request);
        }
    }

    private synchronized Optional<String> choose(LocalPods view, Pod pod) {
        IpNetwork cidr = view.podCidr().orElse(null);
        if (cidr == null || Boolean.TRUE.equals(pod.getSpec().getHostNetwork())) {
            return Optional.empty();
        }
        return view.find(pod)
                .flatMap(LocalPods.State::lastAddress)
                .or(() -> mayDisplace(view, pod) ? spareAddress(view, cidr) : Optional.empty());
    }

    /** Returns true if host-local could choose another pod's stored address. Static pods start before those addresses are known. */
    private static boolean mayDisplace(LocalPods pods, Pod pod) {
        return !pods.isReported()
                && (LocalPods.isStatic(pod) || !pods.vacantAddresses().isEmpty());
    }

    /** Searches downwards from the end of the range, which host-local uses last. */
    private Optional<String> spareAddress(LocalPods view, IpNetwork cidr) {
        Set<String> taken = new HashSet<>(view.vacantAddresses());
        taken.addAll(view.addresses());
        long broadcast = cidr.lastOffset();
        while (++examinedSpares < broadcast - 1) {
            String address = cidr.addressAt(broadcast - examinedSpares);
            if (!taken.contains(address)) {
                return Optional.of(address);
            }
        }
        return Optional.empty();
    }
}
