package io.kvorum.server.config;

import io.kvorum.model.GoBoolean;
import io.kvorum.model.GoDuration;
import io.kvorum.model.IpFamily;
import io.kvorum.model.IpNetwork;
import io.kvorum.server.config.Option.Kind;
import io.kvorum.snapshot.schedule.CronTimes;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Function;

/**
 * Value type of an {@link Option}. Immutable.
 *
 * @param name shown in the flag reference
 * @param expected completes "must be" in the error message
 * @param parser parses the value, or one element of a list; throws {@link IllegalArgumentException} if it is invalid
 */
public record OptionType<T>(String name, Kind kind, String expected, Function<String, T> parser) {
    /** Placeholder in {@code expected} for the option's default. */
    static final String DEFAULT = "{default}";

    static final OptionType<String> STRING = text("string", Kind.VALUE);
    static final OptionType<String> SECRET = text("secret", Kind.SECRET);
    static final OptionType<String> SECRETS = text("secret list", Kind.SECRETS);
    static final OptionType<String> LIST = text("list", Kind.LIST);
    static final OptionType<String> ARGUMENTS = text("key=value", Kind.ARGUMENTS);
    static final OptionType<Boolean> BOOLEAN = new OptionType<>(
            "boolean",
            Kind.SWITCH,
            "true or false",
            text -> GoBoolean.parse(text).orElseThrow(() -> new IllegalArgumentException(text)));

    /** A switch whose value the consumer parses. */
    static final OptionType<String> UNPARSED_BOOLEAN = text("boolean", Kind.SWITCH);

    /** K3s's switch, which also accepts the value {@code strict}. */
    static final OptionType<Boolean> BOOLEAN_OR_STRICT = new OptionType<>(
            "boolean", Kind.SWITCH, "true or strict", text -> text.equals("strict") || text.equals("true"));

    static final OptionType<Path> PATH = value("path", "a path", Path::of);
    static final OptionType<Integer> PORT = value("port", "a port from 1 to 65535", OptionType::port);
    static final OptionType<Integer> COUNT =
            value("integer", "0 or a positive number", text -> within(0, Integer.MAX_VALUE, Integer.parseInt(text)));
    static final OptionType<Integer> SERVER_COUNT =
            value("integer", "a number from 1 to 7", text -> within(1, 7, Integer.parseInt(text)));
    static final OptionType<String> IP_ADDRESS = value("IP address", "an IP address", OptionType::address);
    static final OptionType<String> IP_ADDRESSES =
            new OptionType<>("IP address list", Kind.LIST, "an IP address", OptionType::address);
    static final OptionType<String> CIDRS = new OptionType<>(
            "CIDR list",
            Kind.LIST,
            "an IPv4 range such as " + DEFAULT + ", or an IPv6 range from /32 to /124",
            OptionType::network);
    static final OptionType<PortRange> PORT_RANGE =
            value("port range", "a range such as " + DEFAULT, OptionType::portRange);
    static final OptionType<URI> SERVER_URL =
            value("URL", "a URL such as https://10.0.0.1:6443", OptionType::serverUrl);
    static final OptionType<String> CRON = value("cron", "five fields such as \"" + DEFAULT + "\"", OptionType::cron);

    static final OptionType<Duration> INTERVAL =
            value("duration", "0, or a duration of at least 1s such as " + DEFAULT, OptionType::interval);

    /** Parses an octal mode into a string such as {@code rw-r--r--}. */
    static final OptionType<String> FILE_MODE = value("file mode", "an octal mode such as 644", OptionType::mode);

    /** An inclusive range of ports. */
    record PortRange(int first, int last) {}

    private static OptionType<String> text(String name, Kind kind) {
        return new OptionType<>(name, kind, "a string", text -> text);
    }

    private static <T> OptionType<T> value(String name, String expected, Function<String, T> parser) {
        return new OptionType<>(name, Kind.VALUE, expected, parser);
    }

    private static int within(int minimum, int maximum, int value) {
        if (value < minimum || value > maximum) {
            throw new IllegalArgumentException(Integer.toString(value));
        }
        return value;
    }

    private static int port(String text) {
        return within(1, 65535, Integer.parseInt(text));
    }

    /** Parses FIRST-LAST or FIRST+OFFSET. A range may start at 0, which is never allocated. */
    private static PortRange portRange(String text) {
        String[] ends = text.strip().split("[-+]", -1);
        if (ends.length != 2) {
            throw new IllegalArgumentException(text);
        }
        int start = Integer.parseInt(ends[0]);
        int first = Math.max(1, start);
        int last = Integer.parseInt(ends[1]) + (text.contains("+") ? start : 0);
        return new PortRange(first, within(first, 65535, last));
    }

    private static String address(String text) {
        return IpNetwork.canonical(InetAddress.ofLiteral(text).getHostAddress());
    }

    private static String network(String text) {
        IpNetwork network = IpNetwork.parse(text);
        if (!network.isIpv4()
                && (!network.isUnicastBeyondHost()
                        || IpNetwork.parse(IpFamily.IPV6.multicastCidr()).contains(network))) {
            throw new IllegalArgumentException(text);
        }
        return network.subnet(0, network.isIpv4() ? within(8, 30, network.prefix()) : within(32, 124, network.prefix()))
                .toString();
    }

    private static URI serverUrl(String text) {
        URI url = URI.create(text.strip());
        if (!"https".equals(url.getScheme()) || url.getHost() == null) {
            throw new IllegalArgumentException(text);
        }
        return URI.create("https://" + (url.getPort() < 0 ? url.getHost() + ":443" : url.getAuthority()));
    }

    private static String cron(String text) {
        CronTimes.parse(text, ZoneOffset.UTC);
        return text;
    }

    private static Duration interval(String text) {
        return GoDuration.read(text)
                .filter(interval -> interval.isZero() || interval.toSeconds() >= 1)
                .orElseThrow(() -> new IllegalArgumentException(text));
    }

    private static String mode(String octal) {
        int bits = within(0, 0777, Integer.parseInt(octal, 8));
        Set<PosixFilePermission> permissions = EnumSet.noneOf(PosixFilePermission.class);
        PosixFilePermission[] fromOwnerRead = PosixFilePermission.values();
        for (int i = 0; i < 9; i++) {
            if ((bits & (0400 >> i)) != 0) {
                permissions.add(fromOwnerRead[i]);
            }
        }
        return PosixFilePermissions.toString(permissions);
    }
}
