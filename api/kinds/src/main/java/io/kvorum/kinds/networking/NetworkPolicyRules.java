package io.kvorum.kinds.networking;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.SelectorRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.kinds.core.PortRules;
import io.kvorum.model.IpNetwork;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;

/** Validates NetworkPolicies. */
final class NetworkPolicyRules implements KindRules {
    @Override
    public void check(ObjectNode object, ValidationErrors problems) {
        Field spec = Field.root(object, problems).get("spec");
        SelectorRules.labels(spec.get("podSelector"));
        rules(spec.get("ingress"), "from");
        rules(spec.get("egress"), "to");
        Field types = spec.get("policyTypes");
        if (types.size() > 2) {
            types.invalid("may not specify more than two policyTypes");
        } else {
            types.items().forEach(type -> type.oneOf(List.of("Ingress", "Egress")));
        }
    }

    private static void rules(Field rules, String peers) {
        for (Field rule : rules.items()) {
            rule.get("ports").items().forEach(NetworkPolicyRules::port);
            rule.get(peers).items().forEach(NetworkPolicyRules::peer);
        }
    }

    private static void port(Field range) {
        range.get("protocol").oneOfIfPresent(PortRules.PROTOCOLS);
        Field first = range.get("port");
        Field last = range.get("endPort");
        if (!first.isPresent()) {
            last.ifPresent(end -> end.invalid("may not be specified when `port` is not specified"));
        } else if (first.value().isString()) {
            first.check(Names::portName);
            last.ifPresent(end -> end.invalid("may not be specified when `port` is non-numeric"));
        } else {
            first.port();
            if (last.isPresent() && last.number() < first.number()) {
                last.invalid("must be greater than or equal to `port`");
            }
            last.ifPresent(Field::port);
        }
    }

    private static void peer(Field peer) {
        SelectorRules.labels(peer.get("podSelector"));
        SelectorRules.labels(peer.get("namespaceSelector"));
        boolean selects = peer.get("podSelector").isPresent()
                || peer.get("namespaceSelector").isPresent();
        if (peer.get("ipBlock").isPresent()) {
            block(peer.get("ipBlock"));
            if (selects) {
                peer.forbidden("may not specify both ipBlock and another peer");
            }
        } else if (!selects) {
            peer.required("must specify a peer");
        }
    }

    private static void block(Field block) {
        if (!block.get("cidr").require()) {
            return;
        }
        network(block.get("cidr")).ifPresent(network -> {
            for (Field exception : block.get("except").items()) {
                if (network(exception).filter(part -> !network.holdsPart(part)).isPresent()) {
                    exception.invalid("must be a strict subset of `cidr`");
                }
            }
        });
    }

    private static Optional<IpNetwork> network(Field cidr) {
        Optional<IpNetwork> network = IpNetwork.cidr(cidr.text());
        if (network.isEmpty()) {
            cidr.invalid(IpNetwork.NO_NETWORK);
        }
        return network;
    }
}
