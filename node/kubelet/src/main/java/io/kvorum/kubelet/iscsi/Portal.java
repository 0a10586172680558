package io.kvorum.kubelet.iscsi;

import io.kvorum.kubelet.desired.SetupFailed;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The address of an iSCSI target.
 *
 * @param address a host name, or an IP address without brackets
 */
record Portal(String address, int port) {
    private static final int USUAL_PORT = 3260;
    private static final Pattern FORM = Pattern.compile(
            "(?:\\[(?<bracketed>[0-9A-Fa-f:]+)]|(?<bare>[0-9A-Fa-f]*(?::[0-9A-Fa-f]*){2,})|(?<other>[A-Za-z0-9][A-Za-z0-9._-]*))"
                    + "(?::(?<port>\\d{1,5}))?");

    /** Parses a volume's portal. The port is optional; without it, so are the brackets of an IPv6 address. */
    static Portal parse(String text) {
        Matcher form = FORM.matcher(text);
        if (!form.matches()) {
            throw new SetupFailed(
                    "FailedMount",
                    "\"%s\" is not a valid iSCSI portal; use address:port, or [address]:port for IPv6".formatted(text));
        }
        String address = Optional.ofNullable(form.group("bracketed"))
                .or(() -> Optional.ofNullable(form.group("bare")))
                .orElseGet(() -> form.group("other"));
        return new Portal(
                address,
                Optional.ofNullable(form.group("port")).map(Integer::parseInt).orElse(USUAL_PORT));
    }

    /** The format of iscsiadm(8). */
    @Override
    public String toString() {
        return (address.contains(":") ? "[%s]:%d" : "%s:%d").formatted(address, port);
    }
}
