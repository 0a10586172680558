package io.kvorum.server.host;

import io.kvorum.model.IpFamily;
import io.kvorum.model.IpNetwork;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.nodestate.NodeRecord;
import io.kvorum.pki.Pem;
import io.kvorum.pki.PkiException;
import java.nio.file.Path;
import java.security.cert.CertificateParsingException;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The file with the interface and address that the node has used in each IP family. A damaged file counts as absent. Stateless. */
record InterfaceRecord(Path agentDirectory) {
    private static final int IP_ADDRESS_NAME = 7;

    Path file() {
        return NodeFile.NODE_INTERFACES.inAgent(agentDirectory);
    }

    Map<IpFamily, NodeInterface> read() {
        Map<IpFamily, NodeInterface> found = new EnumMap<>(IpFamily.class);
        stored().read()
                .orElse("")
                .lines()
                .flatMap(line -> NodeInterface.parse(line).stream())
                .forEach(each -> found.put(each.cidr().family(), each));
        return found;
    }

    private NodeRecord stored() {
        return new NodeRecord(NodeFile.NODE_INTERFACES, file());
    }

    void write(Map<IpFamily, NodeInterface> interfaces) {
        stored().update(interfaces.values().stream().map(each -> each + "\n").collect(Collectors.joining()));
    }

    /** Returns the addresses in the kubelet's certificate; none if it is missing or damaged. */
    List<String> certifiedAddresses() {
        try {
            return Stream.ofNullable(Pem.certificates(NodeFile.KUBELET_SERVING_CERTIFICATE.inAgent(agentDirectory))
                            .getFirst()
                            .getSubjectAlternativeNames())
                    .flatMap(Collection::stream)
                    .filter(name -> name.getFirst().equals(IP_ADDRESS_NAME))
                    .map(name -> IpNetwork.canonical(name.get(1).toString()))
                    .toList();
        } catch (PkiException | CertificateParsingException _) {
            return List.of();
        }
    }
}
