package io.kvorum.supervisor;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.function.Supplier;

/** Supplies the join passwords. Read at each use, because they can be rotated. Thread-safe. */
public record JoinTokens(Supplier<String> serverPassword, Supplier<String> agentPassword) {
    boolean isServers(String password) {
        return isSame(serverPassword.get(), password);
    }

    /** Returns true if the password is valid for agents. The server password is valid for them too. */
    boolean isAgents(String password) {
        // always compare both, so that timing does not reveal which one matched
        boolean isServers = isServers(password);
        boolean isAgents = isSame(agentPassword.get(), password);
        return isServers || isAgents;
    }

    String agentMark() {
        return AgentTokenDigest.of(serverPassword.get(), agentPassword.get());
    }

    private static boolean isSame(String expected, String shown) {
        return MessageDigest.isEqual(expected.getBytes(StandardCharsets.UTF_8), shown.getBytes(StandardCharsets.UTF_8));
    }

    /** Redacts both tokens. */
    @Override
    public String toString() {
        return "JoinTokens[]";
    }
}
