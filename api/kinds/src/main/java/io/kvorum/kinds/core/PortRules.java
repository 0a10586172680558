package io.kvorum.kinds.core;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.validation.Field;
import java.util.List;

/** Validates the fields that the ports of Services, Endpoints, EndpointSlices and NetworkPolicies share. */
public final class PortRules {
    public static final List<String> PROTOCOLS = List.of("SCTP", "TCP", "UDP");

    private PortRules() {}

    /** Validates one port of a Service or of Endpoints; a name is required if there are several. */
    static void check(Field port, boolean needsName) {
        if (needsName) {
            port.get("name").require();
        }
        port.get("name").checkUnlessEmpty(Names::dns1123Label);
        port.get("port").port();
        port.get("protocol").requireOneOf(PROTOCOLS);
        port.get("appProtocol").checkIfPresent(Names::qualified);
    }
}
