package io.kvorum.network;

import io.kvorum.model.IpFamily;
import io.kvorum.process.Command;
import io.kvorum.process.CommandFailed;
import java.time.Duration;
import java.util.List;

/** Runs several commands of {@code ip} in one process. Stateless. */
public final class IpBatch {
    private static final Duration DEADLINE = Duration.ofSeconds(30);

    private IpBatch() {}

    /** @throws CommandFailed at the first command that fails */
    public static void run(List<String> commands) {
        if (!commands.isEmpty()) {
            new Command(List.of("ip", "-batch", "-"), String.join("\n", commands) + "\n", DEADLINE).runOrThrow();
        }
    }

    /** Returns the command that adds an address, which is usable at once. */
    public static String addAddress(String cidr, String device) {
        return "address replace " + cidr + " dev " + device + IpFamily.of(cidr).select("", " nodad");
    }
}
