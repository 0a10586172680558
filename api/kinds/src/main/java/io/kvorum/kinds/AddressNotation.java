package io.kvorum.kinds;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.apimachinery.validation.ValidationPath;
import io.kvorum.model.IpNetwork;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Rejects IP addresses and CIDRs that programs parse differently, such as {@code 010.1.1.1}, unless the stored object has them.
 * Warns of IPv6 values that are not in canonical form. Thread-safe.
 */
public final class AddressNotation {
    private AddressNotation() {}

    /** @param before null for a new object */
    static void check(Kind kind, ObjectNode object, @Nullable ObjectNode before, ValidationErrors problems) {
        check(kind.addressFields(), object, before, problems, AddressNotation::error);
    }

    /** Rejects loopback addresses that the object did not have before. */
    public static void checkLoopback(
            List<AddressField> fields, ObjectNode object, @Nullable ObjectNode before, ValidationErrors problems) {
        check(
                fields,
                object,
                before,
                problems,
                (_, text) -> IpNetwork.address(text)
                        .filter(IpNetwork::isLoopback)
                        .map(_ -> "may not be in the loopback range (127.0.0.0/8, ::1/128)"));
    }

    private static void check(
            List<AddressField> fields,
            ObjectNode object,
            @Nullable ObjectNode before,
            ValidationErrors problems,
            BiFunction<AddressField, String, Optional<String>> error) {
        for (AddressField field : fields) {
            Set<String> kept = new HashSet<>();
            if (before != null) {
                each(before, field, (place, text) -> kept.add(text));
            }
            each(object, field, (place, text) -> {
                if (!kept.contains(text)) {
                    error.apply(field, text).ifPresent(why -> problems.invalid(place, text, why));
                }
            });
        }
    }

    /** Rejects an IP address in a field for a host name. */
    public static void checkNotAnAddress(Field host) {
        if (IpNetwork.address(host.text()).isPresent()) {
            host.invalid("must be a DNS name, not an IP address");
        }
    }

    /** Validates a CIDR that no {@link AddressField} covers. */
    public static void checkNetwork(Field network) {
        error(AddressField.network(""), network.text()).ifPresent(network::invalid);
    }

    /** Validates the address of an endpoint that no {@link AddressField} covers. */
    public static void checkDestination(Field address) {
        error(AddressField.address("").asDestination(), address.text()).ifPresent(address::invalid);
    }

    public static List<String> warnings(Kind kind, ObjectNode object) {
        return warnings(kind.addressFields(), object);
    }

    /** Warns of values that are not in canonical form. */
    public static List<String> warnings(List<AddressField> fields, ObjectNode object) {
        List<String> warnings = new ArrayList<>();
        for (AddressField field : fields) {
            each(object, field, (place, text) -> {
                String best = canonical(text);
                if (!field.isNetwork()
                        && IpNetwork.address(text).filter(IpNetwork::isIpv4).isPresent()
                        && !text.equals(best)) {
                    warnings.add(
                            "%s: non-standard IP address \"%s\" will be considered invalid in a future Kubernetes release: use \"%s\""
                                    .formatted(place.path(), text, best));
                } else if (text.contains(":") && error(field, text).isEmpty() && !text.equals(best)) {
                    warnings.add("%s: IPv6 %s \"%s\" should be in RFC 5952 canonical format (\"%s\")"
                            .formatted(place.path(), field.isNetwork() ? "CIDR value" : "address", text, best));
                }
            });
        }
        return warnings;
    }

    private static Optional<String> error(AddressField field, String text) {
        Optional<IpNetwork> read = field.isNetwork() ? IpNetwork.cidr(text.strip()) : IpNetwork.address(text);
        if (read.isEmpty()) {
            return field.isJudgedByRules()
                    ? Optional.empty()
                    : Optional.of(field.isNetwork() ? IpNetwork.NO_NETWORK : IpNetwork.NO_ADDRESS);
        }
        if (hasLeadingZero(text.strip())) {
            return Optional.of("must not have leading 0s" + (field.isNetwork() ? " in IP or prefix length" : ""));
        }
        if (read.get().isIpv4() && text.contains(":")) {
            return Optional.of("must not %s an IPv4-mapped IPv6 address".formatted(field.isNetwork() ? "have" : "be"));
        }
        if (read.get().hasHostBits()) {
            return Optional.of("must not have bits set beyond the prefix length");
        }
        return field.isDestination() ? reserved(read.get()) : Optional.empty();
    }

    private static Optional<String> reserved(IpNetwork address) {
        if (address.isUnspecified()) {
            return Optional.of("may not be unspecified (%s)".formatted(address.addressText()));
        }
        if (address.isLinkLocal()) {
            return Optional.of("may not be in the link-local range (169.254.0.0/16, fe80::/10)");
        }
        return address.isLinkLocalMulticast()
                ? Optional.of("may not be in the link-local multicast range (224.0.0.0/24, ff02::/10)")
                : Optional.empty();
    }

    /** Returns true if the text has a forbidden leading zero. In IPv6, a leading zero is forbidden only in the prefix length. */
    private static boolean hasLeadingZero(String text) {
        String decimal = text.contains(":") ? text.substring(text.indexOf('/') + 1) : text;
        return !decimal.contains(":") && decimal.matches("(.*[./])?0[0-9].*");
    }

    private static String canonical(String text) {
        int slash = text.indexOf('/');
        String address = slash < 0 ? text : text.substring(0, slash);
        return IpNetwork.address(address).map(IpNetwork::addressText).orElse(address)
                + (slash < 0 ? "" : text.substring(slash));
    }

    private static void each(ObjectNode object, AddressField field, BiConsumer<ValidationPath, String> visitor) {
        each(object, ValidationPath.ROOT, List.of(field.path().split("\\.")), visitor);
    }

    private static void each(
            JsonNode node, ValidationPath at, List<String> path, BiConsumer<ValidationPath, String> visitor) {
        if (path.isEmpty()) {
            boolean isListItem = at.path().endsWith("]");
            if (isListItem || !node.asString("").isEmpty()) {
                visitor.accept(at, node.asString(""));
            }
            return;
        }
        List<String> rest = path.subList(1, path.size());
        String name = path.getFirst().replace("[]", "");
        if (name.equals(path.getFirst())) {
            each(Tree.at(node, name), at.field(name), rest, visitor);
            return;
        }
        List<JsonNode> list = Tree.list(node, name);
        for (int i = 0; i < list.size(); i++) {
            each(list.get(i), at.field(name).index(i), rest, visitor);
        }
    }
}
