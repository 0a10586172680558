package io.kvorum.network.probe;

import io.fabric8.kubernetes.api.model.Node;
import io.kvorum.client.objects.NodeClaims;
import io.kvorum.model.IpFamily;
import io.kvorum.model.IpNetwork;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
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

    private static final String OWNER = "kvorum-probe\r\neth0";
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
        long broadcast = (1L << Math.min(podCidr.bits() - podCidr.prefix(), Integer.SIZE)) - 1;
        return LongStream.iterate(broadcast - 1, number -> number > 1, number -> number - 1)
                .limit(MAX_CANDIDATES)
                .mapToObj(podCidr::addressAt)
                .filter(isOfPod.negate());
    }

    /** Returns false if a pod has the address. */
    boolean reserve(String address) throws IOException {
        Path file = reservations.resolve(address);
        if (Files.notExists(file)) {
            try {
                Files.writeString(
                        Files.createDirectories(reservations).resolve(address), OWNER, StandardOpenOption.CREATE_NEW);
            } catch (FileAlreadyExistsException _) {
                return false;
            }
        }
        return Files.readString(file, StandardCharsets.ISO_8859_1).equals(OWNER);
    }
}
