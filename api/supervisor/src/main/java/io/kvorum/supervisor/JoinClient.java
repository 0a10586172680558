package io.kvorum.supervisor;

import io.kvorum.http.Exchange;
import io.kvorum.supervisor.SupervisorCaller.Role;

/**
 * A client of the supervisor, for the limits per client. Agents share their token, so a client without a node's certificate is known only
 * by its address.
 *
 * @param id the node's user name, or else the address
 * @param address the source IP address
 * @param isTrusted true for a server or an administrator
 */
public record JoinClient(String id, String address, boolean isTrusted) {
    static JoinClient of(SupervisorCaller caller, Exchange exchange) {
        String address = exchange.remoteAddress().replaceFirst(":\\d+$", "");
        return new JoinClient(
                caller.nodeName() == null ? address : "system:node:" + caller.nodeName(),
                address,
                caller.role() == Role.SERVER || caller.role() == Role.ADMINISTRATOR);
    }
}
