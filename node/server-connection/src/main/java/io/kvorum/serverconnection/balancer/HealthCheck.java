package io.kvorum.serverconnection.balancer;

/** Checks a server's health, with its own timeout. Called from one thread per server. */
@FunctionalInterface
public interface HealthCheck {
    boolean isServing(ServerAddress server);
}
