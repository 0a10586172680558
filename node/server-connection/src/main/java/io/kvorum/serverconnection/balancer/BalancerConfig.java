package io.kvorum.serverconnection.balancer;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The settings of the agent's load balancer.
 *
 * @param listen a loopback address; port 0 selects a free port
 * @param file stores the server list
 * @param serverUrl the address that the node joined through, which stays the last resort
 * @param spread a seed: nodes with different values prefer different servers
 * @param maxConnections further connections are closed immediately
 */
public record BalancerConfig(
        InetSocketAddress listen, Path file, String serverUrl, String spread, int maxConnections, Timeout timeout) {

    /**
     * The timeouts and intervals of the load balancer.
     *
     * @param connect the timeout for connecting to one server
     * @param firstAnswer the timeout for a server's first response; the last remaining server gets {@code lastAnswer}
     * @param checkEvery the health check interval
     * @param steady the time that a recovered server must stay healthy before it is preferred again
     */
    public record Timeout(
            Duration connect, Duration firstAnswer, Duration lastAnswer, Duration checkEvery, Duration steady) {
        /**
         * Returns the default timeouts. Together with the health check's timeout, they cause a failover within three seconds after a
         * server loses power.
         */
        public static Timeout usual() {
            return new Timeout(
                    Duration.ofMillis(1200),
                    Duration.ofSeconds(4),
                    Duration.ofSeconds(15),
                    Duration.ofMillis(500),
                    Duration.ofSeconds(10));
        }
    }

    /** Sized for one node: the agent's few connections and any tools on the node. */
    public static BalancerConfig usual(InetSocketAddress listen, Path file, String serverUrl, String nodeName) {
        return new BalancerConfig(listen, file, serverUrl, nodeName, 1024, Timeout.usual());
    }
}
