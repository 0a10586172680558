package io.kvorum.network.probe;

import io.fabric8.kubernetes.api.model.Node;
import io.kvorum.client.objects.NodeClaims;
import io.kvorum.model.IpFamily;
import io.kvorum.model.IpNetwork;
import io.kvorum.model.health.HealthProblem.Severity;
import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.network.BridgeNetwork;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Reserves the probe's address among those of the pods, in the directory of the host-local plugin. The plugin itself is not called for
 * this, because it would then restart its round-robin order and reuse the addresses of recently deleted pods. Thread-safe.
 */
record ProbeAddress(Path reservations) {
    /** The value is the address and the node's release. After a rollback, the annotation remains, but nothing responds. */
    static final String ANNOTATION = "kvorum.io/network-probe";

    private static final String OWNER = BridgeNetwork.reservation("kvorum-probe");
    private static final int MAX_CANDIDATES = 256;

    static String annotation(String address, String version) {
        return address + " " + version;
    }

    static String annotationOf(Node node) {
        return Optional.ofNullable(node.getMetadata().getAnnotations())
                .map(annotations -> annotations.get(ANNOTATION))
                .orElse("");
    }

    /** Returns the address that a node has announced, if it is in that node's pod CIDR. */
    static Optional<String> announced(Node node, IpFamily family) {
        return IpNetwork.address(annotationOf(node).split(" ", 2)[0])
                .filter(address -> NodeClaims.podCidr(node, family)
                        .filter(cidr -> cidr.contains(address))
                        .isPresent())
                .map(IpNetwork::addressText);
    }

    /** Searches downwards from the end of the range, which host-local uses last. */
    static Stream<String> candidates(IpNetwork podCidr, Predicate<String> isOfPod) {

        return LongStream.iterate(podCidr.lastOffset() - 1, number -> number > 1, number -> number - 1)
                .limit(MAX_CANDIDATES)
                .mapToObj(podCidr::addressAt)
                .filter(isOfPod.negate());
    }

    /** @throws NoneFree if pods have all addresses */
    String reserveAny(IpNetwork podCidr, Predicate<String> isOfPod) throws IOException {
        for (String address : candidates(podCidr, isOfPod).toList()) {
            if (reserve(address)) {
                return address;
            }
        }
        throw new NoneFree(podCidr);
    }

    /** Returns false if a pod has the address. */
    boolean reserve(String address) throws IOException {
        Path file = reservations.resolve(address);
        if (Files.notExists(file)) {
            // The link appears with its content. An empty file would hold the address for nobody.
            Path prepared = Files.createDirectories(reservations).resolve(".kvorum-probe");
            Files.deleteIfExists(prepared);
            try {
                Files.createLink(file, Files.writeString(prepared, OWNER));
            } catch (FileAlreadyExistsException _) {
                return false;
            } finally {
                Files.deleteIfExists(prepared);
            }
        }
        return Files.readString(file, StandardCharsets.ISO_8859_1).equals(OWNER);
    }

    /** The pod CIDR is full. That is only advice, because the running pods work, and a workload that lacks pods is reported itself. */
    static final class NoneFree extends IOException {
        private static final long serialVersionUID = 1;

        NoneFree(IpNetwork podCidr) {
            super("the pod CIDR %s has no free address for new pods or for the network probe".formatted(podCidr));
        }

        NodeProblem problem() {
            return new NodeProblem(
                    ProblemKind.POD_NETWORK_SETUP_FAILED, Severity.ADVICE, String.valueOf(getMessage()), List.of());
        }
    }
}
