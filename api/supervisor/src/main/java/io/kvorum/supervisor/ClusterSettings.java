package io.kvorum.supervisor;

import java.net.InetAddress;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The cluster-wide settings that {@code /v1-k3s/config} returns.
 *
 * @param clusterCidrs one for each IP family, such as {@code 10.42.0.0/16}
 * @param leadsServices whether nodes run the service proxy
 * @param critical the settings that must be equal on all servers, by flag name without dashes
 */
public record ClusterSettings(
        List<String> clusterCidrs,
        List<String> serviceCidrs,
        List<String> clusterDns,
        String clusterDomain,
        String flannelBackend,
        boolean leadsServices,
        boolean hasBuiltInDns,
        boolean usesExternalAddresses,
        SortedMap<String, String> critical) {
    /** Fields of the document without the prefix Kvorum use K3s's names. */
    public static final String CRITICAL = "KvorumCriticalFlags";

    /** The flag that selects how servers reach nodes. */
    private static final String EGRESS = "egress-selector-mode";

    private static final String NO_POLICIES = "disable-network-policy";

    public ClusterSettings {
        critical = Collections.unmodifiableSortedMap(new TreeMap<>(critical));
    }

    ObjectNode document() {
        ObjectNode document = JsonMapper.shared().createObjectNode();
        clusterCidrs.forEach(cidr -> putRange(document, "ClusterIPRange", cidr));
        serviceCidrs.forEach(cidr -> putRange(document, "ServiceIPRange", cidr));
        document.put("ClusterDNS", clusterDns.getFirst());
        clusterDns.forEach(document.putArray("ClusterDNSs")::add);
        document.put("FlannelExternalIP", usesExternalAddresses);
        document.put("ClusterDomain", clusterDomain);
        document.put("FlannelBackend", flannelBackend);
        document.put("DisableNPC", Boolean.parseBoolean(critical.getOrDefault(NO_POLICIES, "false")));
        document.put("DisableKubeProxy", !leadsServices);
        document.put("KvorumDisableDNS", !hasBuiltInDns);
        document.put("EgressSelectorMode", critical.getOrDefault(EGRESS, "agent"));
        ObjectNode flags = document.putObject(CRITICAL);
        critical.forEach(flags::put);
        return document;
    }

    /** Adds a CIDR to a list as Go does, as address and mask. The first one also has its own field. */
    private static void putRange(ObjectNode document, String name, String cidr) {
        int slash = cidr.indexOf('/');
        String address = cidr.substring(0, slash);
        int prefix = Integer.parseInt(cidr.substring(slash + 1));
        byte[] mask = new byte[InetAddress.ofLiteral(address).getAddress().length];
        for (int bit = 0; bit < prefix; bit++) {
            mask[bit / 8] |= (byte) (0x80 >> (bit % 8));
        }
        ObjectNode range = JsonMapper.shared()
                .createObjectNode()
                .put("IP", address)
                .put("Mask", Base64.getEncoder().encodeToString(mask));
        document.putIfAbsent(name, range);
        document.withArrayProperty(name + "s").add(range.deepCopy());
    }
}
