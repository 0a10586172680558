package io.kvorum.site.install;

import io.kvorum.files.Directories;
import io.kvorum.files.FileDamage;
import io.kvorum.model.OperatorError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A service of the host's init system. It need not be installed. Used by one thread. */
sealed interface Service permits SystemdService, OpenRcService {
    String name();

    /** Returns the systemd unit or the OpenRC script. */
    Path unit();

    Path environmentFile();

    /** Returns the installed definition; without words if there is none, or if it does not start k3s. */
    ServiceDefinition read();

    /** Writes the unit last, because it makes the service exist. */
    void write(ServiceDefinition definition) throws IOException;

    void enable();

    boolean isActive();

    /** Returns false if the service did not start. */
    boolean restart() throws InterruptedException;

    /** Returns what a started service reports that it is doing; empty if it is unknown. */
    String status();

    default boolean exists() {
        return Files.exists(unit());
    }

    /** Has the location of the releases. In the environment file, a changed location would restart the service. */
    default Path releasesFile() {
        return Path.of(environmentFile().toString().replaceFirst("\\.env$", ".releases"));
    }

    default List<String> texts() {
        return List.of(
                FileDamage.text(unit()).orElse(""),
                FileDamage.text(environmentFile()).orElse(""));
    }

    static Service named(String name, InstallHost host) {
        if (!name.matches("[\\w.-]+")) {
            throw new OperatorError("invalid service name " + name);
        }
        if (!SystemdService.isRunning(host)
                && host.command("sh", "-c", "command -v openrc-run").run().succeeded()) {
            return new OpenRcService(name, host);
        }
        // The host may be an image that is not running yet.
        if (SystemdService.isRunning(host)
                || (!host.startsService()
                        && host.command("sh", "-c", "command -v systemctl")
                                .run()
                                .succeeded())) {
            return new SystemdService(name, SystemdService.directoryOf(host), host);
        }
        throw new OperatorError("neither systemd nor OpenRC is running; start k3s with your init system");
    }

    /** Returns the services that run a node. */
    static List<Service> installed(InstallHost host) throws IOException {
        return Directories.names(named("k3s", host).unit().resolveSibling("")).stream()
                .filter(file ->
                        file.matches("k3s(-[\\w.-]+)?(\\.service)?") && !file.matches(".*\\.(d|env|new|releases)"))
                .map(file -> named(file.replaceFirst("\\.service$", ""), host))
                .filter(service -> service.exists()
                        && (service.name().matches("k3s(-agent)?")
                                || service.read().role().isPresent()))
                .toList();
    }
}
